#!/usr/bin/env bash
# A retained state, and a new Workspace with the same configuration.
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
EOF
kubectl wait workspace/network --for=condition=Ready
kubectl delete workspace network
kubectl apply -f - <<'EOF'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: vpc}
spec:
  approval: {policy: Manual}
  source:
    inline:
      files:
        main.tf: |
          resource "terraform_data" "vpc" {}
EOF
kubectl wait workspace/vpc --for=condition=AwaitingApproval
