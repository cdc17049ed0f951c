# Objects that are dropped in the wrong account must stay held at their new addresses.
mode observe
credentials other
move a d
edit-spec
approve
credentials main
mode manage
