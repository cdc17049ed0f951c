# A module from a Flux GitRepository. Requires Flux's source-controller.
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
    # Include only the directories that the plan reads.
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
