#!/usr/bin/env bash
# A Workspace that has applied a database and a cache.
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
          variable "size" { default = "small" }
          resource "terraform_data" "database" { input = var.size }
          resource "terraform_data" "cache" {}
EOF
kubectl wait workspace/app --for=condition=Ready
