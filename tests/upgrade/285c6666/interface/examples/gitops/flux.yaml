# Syncs the three Workspaces in this directory from a Git repository. Set the URL to your own copy.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: infrastructure
spec:
  url: https://git.example.com/platform/infrastructure.git
  ref:
    branch: main
  interval: 1m
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: infrastructure
spec:
  sourceRef: {kind: GitRepository, name: infrastructure}
  path: ./workspaces
  targetNamespace: default
  interval: 10m
  timeout: 2m
  prune: true
  wait: true
