# The default values of the first release. Do not update them.
replicaCount: 1
image:
  repository: ashlar
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
crds:
  install: true
  keep: true
watchNamespaces: []
concurrency:
  plan: 8
  apply: 8
  fetch: 4
sources:
  permittedNetworks: []
  allowCrossNamespaceRefs: false
  cache:
    existingClaim: ""
    sizeLimit: 3Gi
  limits:
    cacheMiB: 2048
    packageMiB: 256
    unpackedMiB: 1024
    files: 50000
    gitMiB: 512
    timeoutSeconds: 300
requireFence: true
allowLocalExec: false
sidecars: {}
extraContainers: []
providerMirrors: []
providers:
  installation: []
  secret: ""
  limits:
    cacheMiB: 3072
    packageMiB: 512
    timeoutSeconds: 600
    unpackedMiB: 2048
    memoryMiB: 0
    openFiles: 16384
    fileMiB: 1024
    processes: 0
  cgroup:
    memoryMiB: 0
    millicores: 0
    tasks: 0
  uid: 0
writableFolders: []
warmProviders:
  idleSeconds: 600
  ageSeconds: 600
  memoryMiB: 1024
  providerMiB: 512
  perWorkspace: 8
  count: 64
metrics:
  port: 0
cache:
  existingClaim: ""
  sizeLimit: 5632Mi
work:
  sizeLimit: 3Gi
log:
  filter: info
serviceAccount:
  create: true
  name: ""
  annotations: {}
rbac:
  create: true
terminationGracePeriodSeconds: 600
resources:
  requests:
    cpu: 100m
    memory: 256Mi
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
runtimeClassName: ""
extraEnv: []
extraArgs: []
extraVolumes: []
extraVolumeMounts: []
