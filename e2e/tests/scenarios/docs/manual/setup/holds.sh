#!/usr/bin/env bash
# A Workspace whose pending plan deletes a database.
set -euo pipefail

kubectl apply -f - <<'EOF'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: app
spec:
  approval: {policy: Auto}
  source:
    inline:
      files:
        main.tf: |
          variable "size" { default = 1 }
          resource "terraform_data" "server" { input = var.size }
          resource "terraform_data" "database" {}
EOF
kubectl wait workspace/app --for=condition=Ready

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
          variable "size" { default = 1 }
          resource "terraform_data" "server" { input = var.size }
EOF
kubectl wait workspace/app --for=condition=AwaitingApproval
