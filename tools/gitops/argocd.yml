# The globals of a script in argocd-cm, for selene.
base: lua51
globals:
  obj:
    any: true
  actionParams:
    any: true
