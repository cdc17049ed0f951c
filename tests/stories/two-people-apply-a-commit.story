# The last editor gives the extra approval that the commit's unknown author requires.
edit-spec --as alice
policy review-deletes --exclude-author
remove a
reconcile
approve --as alice
approve --as bob
