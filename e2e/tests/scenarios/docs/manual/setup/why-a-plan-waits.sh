#!/usr/bin/env bash
# A pending plan in a frozen namespace.
set -euo pipefail

kubectl apply -f - <<'EOF'
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: release
spec:
  namespaceSelector:
    matchLabels: {kubernetes.io/metadata.name: why-a-plan-waits}
  freeze: true
EOF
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
kubectl wait workspace/app --for=jsonpath='{.status.obstacles[?(@.reason=="Frozen")].effect}'=Delay
