"""The patch series as data: every line of every file knows the patch that adds it and the one that removes it.

model   patches, lines and files             store   patches/, series, the source directories and git
csource top-level definitions of C files     absorb  edits of the sources -> owners of lines
recut   move, split, merge, reorder, rename  verify  what an operation must not break
"""
