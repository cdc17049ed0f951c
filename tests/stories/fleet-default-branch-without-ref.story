# A commit is applied in dependency order, whether a Workspace names the default branch or omits the ref.
fleet
add net --no-ref
add db net
add app db --no-ref
commit net db app
reconcile app
