#!/usr/bin/env bash
# A Workspace with a pending plan.
set -euo pipefail

kubectl apply -f - <<'EOF'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: app
spec:
  source:
    inline:
      files:
        main.tf: |
          resource "terraform_data" "database" {}
EOF
kubectl wait workspace/app --for=condition=AwaitingApproval
