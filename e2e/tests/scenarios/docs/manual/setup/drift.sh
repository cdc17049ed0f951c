#!/usr/bin/env bash
# A Workspace whose file is gone. The working directory is private, so destroying a second resource deletes the file.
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
          resource "local_file" "settings" {
            filename = "settings.txt"
            content  = "debug = false"
          }
          resource "local_file" "duplicate" {
            filename = "settings.txt"
            content  = "debug = false"
          }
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
          resource "local_file" "settings" {
            filename = "settings.txt"
            content  = "debug = false"
          }
EOF
kubectl wait workspace/app --for=condition=AwaitingApproval
kubectl ashlar approve app
kubectl wait workspace/app --for=condition=Ready
