#!/usr/bin/env bash
# An applied Workspace with an output.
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
          output "cidr" { value = "10.0.0.0/16" }
EOF
kubectl wait workspace/network --for=condition=Ready
