# shellcheck shell=bash
# Runs each kubectl command as the least privileged user of the production guide who may run it.
# The guide's section "Follow the other guides" lists the commands that need an administrator.

kubectl() {
  local manifest='' user=(--as=erin --as-group=developers)
  if [ "$1" = wait ]; then set -- wait --timeout=150s "${@:2}"; fi
  if [ "$1 ${2-}" = 'apply -f' ]; then
    manifest=$(cat "$3")
    set -- apply -f - "${@:4}"
  fi

  case "$* $manifest" in
    # The production guide has created this key.
    'create secret generic state-keys'*) return ;;
    *' --as '* | 'ashlar onboard '* | 'create rolebinding '* | *' secret '*) user=() ;;
    'ashlar state adopt'*) user=() ;;
    *'kind: PlanPolicy'* | *'kind: ProviderConfig'* | *'kind: RoleBinding'* | 'wait '*' -f dns.yaml'*) user=() ;;
    *'kind: Notifier'*) user=(--as=lee --as-group=leads) ;;
    'ashlar approve '* | 'ashlar reject '*) user=(--as=bob --as-group=sre) ;;
    'ashlar state restore '*) user=(--as=sasha --as-group=sre) ;;
  esac

  if [ -n "$manifest" ]; then
    command kubectl "$@" "${user[@]}" <<<"$manifest"
  else
    command kubectl "$@" "${user[@]}"
  fi
}
