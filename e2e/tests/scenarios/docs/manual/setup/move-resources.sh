#!/usr/bin/env bash
# Two applied Workspaces with one resource each. The imports give those objects the IDs that the guide shows.
set -euo pipefail

create() {
  kubectl apply -f - <<EOF
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: $1}
spec:
  approval: {policy: Auto}
  source:
    inline:
      files:
        main.tf: |
          resource "terraform_data" "$2" {}
          import {
            to = terraform_data.$2
            id = "$3"
          }
EOF
}

create network zone zone-1234
create dns gateway gw-5678
kubectl wait workspace/network workspace/dns --for=condition=Ready
