# The same by Flux, where it is installed. What Flux can fetch and verify, a Workspace can take.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: infrastructure
spec:
  url: https://github.com/example/infrastructure
  ref:
    branch: main
  interval: 5m
  ignore: |
    # What no plan reads need not be in the artifact.
    /*
    !/network
    !/modules
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: network
spec:
  source:
    sourceRef:
      kind: GitRepository
      name: infrastructure
    path: ./network
  approval:
    policy: Manual
