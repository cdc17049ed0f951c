#!/usr/bin/env bash
# Two applied Workspaces.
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
kubectl apply -f - <<'EOF'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: app}
spec:
  approval: {policy: Auto}
  source:
    inline:
      files:
        main.tf: |
          resource "terraform_data" "server" {}
EOF
kubectl wait workspace/app --for=condition=Ready
