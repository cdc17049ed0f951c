#!/usr/bin/env bash
# Creates a Kustomize base with one Workspace.
set -euo pipefail

mkdir -p workspaces/base
cp examples/quickstart/workspace.yaml workspaces/base
echo 'resources: [workspace.yaml]' >workspaces/base/kustomization.yaml
