# A minimal plan that lacks a rejected change does not end its hold.
minimal-refresh
freeze
remove a
poll
reject
unfreeze
revert
change b glaze blue
poll
remove a
poll
approve
