#!/usr/bin/env bash
# Creates the Workspace `network`, which has the output `vpc_id`.
set -euo pipefail

kubectl apply -f - <<'YAML'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: network}
spec:
  approval: {policy: Auto}
  # Only a reader with a ServiceAccount needs this.
  outputs: {shareWith: [dependencies]}
  source:
    inline:
      files:
        main.tf: |
          resource "terraform_data" "vpc" {}
          output "vpc_id" { value = terraform_data.vpc.id }
YAML
kubectl wait workspace/network --for=condition=Ready
