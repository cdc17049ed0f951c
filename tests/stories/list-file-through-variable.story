# A file whose path is a variable must be read, also inside try.
list-path variable
reconcile
