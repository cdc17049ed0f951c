#!/bin/bash
# Runs the operator in a test machine, and checks what becomes of the Workspace `app`.
set -euo pipefail
export KUBECONFIG=/operator/admin-kubeconfig

# Repeats a command until it prints the text.
wait_for_text() {
    local text=$1
    shift
    until "$@" 2>&1 | tee /tmp/last | grep -F -- "$text"; do
        kill -0 "$operator"
        ((SECONDS < 600))
        sleep 2
    done
}

mkdir /tmp/world
mapfile -d '' command </operator/command
env -i "${command[@]}" >/tmp/operator.log 2>&1 &
operator=$!
trap 'status=$?; kill "$operator"; ((status == 0)) || tail -n 30 /tmp/operator.log /tmp/last' EXIT

if ((ASHLAR_TEST_LANDLOCK == 0)); then
    wait_for_text 'providers cannot start' cat /tmp/operator.log
    wait_for_text 'requires Landlock' kubectl-ashlar get app -o yaml
    if ashlar check-node --require-fence; then exit 1; fi
    exit 0
fi

ashlar check-node --require-fence
if ((ASHLAR_TEST_LANDLOCK < 6)); then
    wait_for_text 'providers can send signals' cat /tmp/operator.log
fi
wait_for_text AwaitingApproval kubectl-ashlar get app
kubectl-ashlar approve app <<<yes
wait_for_text 'permission denied' kubectl-ashlar output app
wait_for_text Applied kubectl-ashlar get app
grep -rq vase /tmp/world
echo 'The sandboxed providers applied the module, and could not read the token.'
