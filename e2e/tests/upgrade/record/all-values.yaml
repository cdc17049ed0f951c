# Sets every chart value. Each differs from its default, except the switches that would omit an object.
replicaCount: 2
image:
  repository: registry.example.test/ashlar
  tag: custom
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  pullPolicy: Always
imagePullSecrets: [{name: pull}]
nameOverride: short
fullnameOverride: full
crds: {install: true, keep: false}
watchNamespaces: [team-a, team-b]
concurrency: {plan: 3, apply: 2, fetch: 1}
sources:
  permittedNetworks: [127.0.0.0/8]
  allowCrossNamespaceRefs: true
  cache: {existingClaim: sources, sizeLimit: 2Gi}
  limits: {cacheMiB: 1001, packageMiB: 102, unpackedMiB: 503, files: 1004, gitMiB: 105, timeoutSeconds: 106}
requireFence: false
allowLocalExec: true
sidecars:
  registry.terraform.io/hashicorp/random:
    {network: unix, address: /sidecars/random.sock, protocol: 5, version: 3.9.0, namespaces: [team-a], remote: false}
extraContainers: [{name: random, image: registry.example.test/random}]
providerMirrors: [/providers, /more-providers]
providers:
  installation:
    - network_mirror: {url: "https://mirror.example.test/", include: ["example.test/*/*"]}
    - direct: {exclude: ["example.test/*/*"]}
  secret: provider-settings
  limits:
    cacheMiB: 2001
    packageMiB: 202
    timeoutSeconds: 203
    unpackedMiB: 1204
    memoryMiB: 2005
    openFiles: 2006
    fileMiB: 207
    processes: 2008
  cgroup: {memoryMiB: 3001, millicores: 302, tasks: 303}
  uid: 65533
writableFolders: [/shared]
warmProviders: {idleSeconds: 401, ageSeconds: 402, memoryMiB: 803, providerMiB: 404, perWorkspace: 5, count: 46}
metrics: {port: 9090}
cache: {existingClaim: providers, sizeLimit: 4Gi}
work: {sizeLimit: 1Gi}
log: {filter: debug}
serviceAccount: {create: true, name: account, annotations: {example.test/role: operator}}
rbac: {create: true}
terminationGracePeriodSeconds: 900
resources:
  requests: {cpu: 200m, memory: 512Mi}
  limits: {memory: 4Gi}
podAnnotations: {example.test/note: annotated}
podLabels: {example.test/team: platform}
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: dedicated, operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: example.test/pool, operator: Exists}]}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}]
priorityClassName: important
runtimeClassName: sandboxed
extraEnv: [{name: EXTRA, value: extra}]
extraArgs: [--log-format, text]
extraVolumes: [{name: shared, emptyDir: {}}]
extraVolumeMounts: [{name: shared, mountPath: /shared}]
