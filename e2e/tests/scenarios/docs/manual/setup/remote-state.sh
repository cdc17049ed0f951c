#!/usr/bin/env bash
# Stores a state with the output `vpc_id`, as Terraform's `kubernetes` backend would for the suffix `network`.
set -euo pipefail

gzip >tfstate <<'JSON'
{
  "version": 4, "terraform_version": "1.15.5", "serial": 1, "lineage": "5b0c1f0e-7a43-4d1c-9f55-0c6d2f1e8a37",
  "outputs": {"vpc_id": {"value": "vpc-0a1b2c", "type": "string"}},
  "resources": []
}
JSON
kubectl create secret generic tfstate-default-network --from-file=tfstate
kubectl label secret tfstate-default-network app.kubernetes.io/managed-by=terraform \
  tfstate=true tfstateSecretSuffix=network tfstateWorkspace=default
