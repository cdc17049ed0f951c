#!/usr/bin/env bash
# A Workspace whose subnet was removed from the state.
set -euo pipefail

kubectl apply -f - <<'EOF'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: network}
spec:
  approval: {policy: Auto}
  source:
    inline:
      files:
        main.tf: |
          resource "terraform_data" "vpc" {}
          resource "terraform_data" "subnet" {}
EOF
kubectl wait workspace/network --for=condition=Ready
kubectl ashlar state rm network terraform_data.subnet
kubectl wait operations --all --for=jsonpath='{.status.phase}'=Succeeded
kubectl wait workspace/network --for=condition=AwaitingApproval
kubectl patch workspace network --type=merge -p 'spec: {approval: {policy: Manual}}'
