#!/usr/bin/env bash
# An applied Workspace whose next plan needs approval.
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
kubectl patch workspace network --type=merge -p 'spec: {approval: {policy: Manual}}'
