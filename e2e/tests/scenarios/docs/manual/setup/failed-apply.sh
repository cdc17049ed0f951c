#!/usr/bin/env bash
# The apply of `network` fails after its first resource, because the subnet's range is unknown during the plan.
set -euo pipefail

kubectl apply -f - <<'YAML'
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: network
spec:
  retryInterval: 1h
  variables: [{name: bits, value: 24}]
  source:
    inline:
      files:
        main.tf: |
          variable "bits" { type = number }
          resource "terraform_data" "network" { input = "10.0.0.0/16" }
          resource "terraform_data" "subnet" {
            input = cidrsubnet(terraform_data.network.output, var.bits, 1)
          }
YAML
kubectl wait workspace/network --for=condition=AwaitingApproval
kubectl ashlar approve network --yes --digest "$(kubectl get workspace network -o jsonpath='{.status.plan.digest}')"
kubectl wait workspace/network --for=condition=Applied=false
