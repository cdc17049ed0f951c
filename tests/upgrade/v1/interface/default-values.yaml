# How many replicas. Each workspace has a lock of its own, so several share the work.
replicaCount: 1

image:
  repository: ashlar
  # The chart's appVersion when empty.
  tag: ""
  # Wins over the tag: sha256:…
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Names of objects: by default made of the release's and the chart's name.
nameOverride: ""
fullnameOverride: ""

crds:
  # Install and upgrade the custom resource definitions with the chart.
  install: true
  # Keep them, and with them all Workspaces, when the release is uninstalled.
  keep: true

# Namespaces whose workspaces are looked after; all when empty. The operator can then read Secrets in these alone.
watchNamespaces: []

concurrency:
  # Plans and applies at once, per replica.
  plan: 8
  apply: 8
  # Sources fetched at once.
  fetch: 4

sources:
  # Networks from which sources and modules may be fetched although they are refused otherwise, as 127.0.0.0/8: loopback,
  # unspecified, link-local and multicast addresses and those of the clouds' metadata servers are. All others may be fetched
  # from, the cluster's own services, its nodes and the API server among them; narrow that by a NetworkPolicy.
  permittedNetworks: []
  # Let Workspaces take a Flux source of another namespace. Whoever may write a Workspace reads all sources then. With
  # watchNamespaces the operator needs a right to get, list and watch sources there, which the chart does not give.
  allowCrossNamespaceRefs: false
  # What was fetched, kept from one plan to the next.
  cache:
    # Name of a PersistentVolumeClaim; an emptyDir when empty. Replicas may share one.
    existingClaim: ""
    # Of the emptyDir; half as much again as limits.cacheMiB, for what is being fetched.
    sizeLimit: 3Gi
  limits:
    # Most that the cache keeps; what is in use stays.
    cacheMiB: 2048
    # Of one package: as it is sent, with all its files unpacked, and their number.
    packageMiB: 256
    unpackedMiB: 1024
    files: 50000
    # Most that a git server may send for one fetch.
    gitMiB: 512
    # Time for one fetch.
    timeoutSeconds: 300

# Start no provider that the kernel cannot fence in. Without a fence a provider reads what the operator can read: its token,
# and with that every Secret it has a right to. The fence is Landlock: from Linux 5.13 it keeps a provider to its own files;
# from 6.2 also from cutting short those of others; from 6.12 also from signalling the operator and other providers.
requireFence: true

# Let Workspaces run programs of the operator's image by local-exec provisioners, in its container, within the fence of providers;
# where the kernel cannot build it none runs. Whoever may write a Workspace then runs any program there is, with the network of
# the operator.
allowLocalExec: false

# Providers that run elsewhere and are reached by socket, instead of being started: a member for each provider's address, as
#   registry.terraform.io/hashicorp/random:
#     {network: unix, address: /sidecars/random.sock, protocol: 5, version: 3.9.0, namespaces: [team-a]}
# network is unix or tcp, protocol what the provider speaks, version its release, and namespaces those whose workspaces may use it (all, if
# it is left out); spec.providers.sidecars of a Workspace chooses among them. An address of TCP is an IP address with a port, of this Pod unless remote is true, which wants a single replica: a sidecar
# has one configuration at a time. Nothing on the way is encrypted, and
# whoever can connect has the provider: see docs/providers.md and docs/security.md. `ashlar sidecar --listen unix:/sidecars/random.sock PROGRAM` runs one.
sidecars: {}
# Containers beside the operator, such as those. Have them run as another user, and share a folder by extraVolumes.
extraContainers: []

# Folders in the container with provider packages, tried in order. Mount them by extraVolumes.
providerMirrors: []

providers:
  # How else providers are installed, as provider_installation in Terraform's CLI configuration says it: a list of methods, or the text of
  # such a file. Nothing is fetched as long as this is empty and the Secret has none of it. See docs/providers.md.
  #   installation:
  #     - network_mirror: {url: "https://mirror.example.com/providers/", include: ["example.com/*/*"]}
  #     - direct: {exclude: ["example.com/*/*"]}
  installation: []
  # Name of a Secret of the release's namespace with more of it: terraformrc (a CLI configuration, with tokens), .dockerconfigjson (accounts of
  # OCI registries), ca.crt (certificate authorities to trust). New tokens are seen by themselves; all else after a restart.
  secret: ""
  limits:
    # Most that the cache keeps, what is being unpacked counted. What is in use stays, and what finds no room beside it is refused.
    cacheMiB: 3072
    # Of one package as it is sent, and time for it. Four are fetched at once.
    packageMiB: 512
    timeoutSeconds: 600
    # Of one package with all its files unpacked, and of all that are being unpacked at once. At most cacheMiB.
    unpackedMiB: 2048
    # Of each process of a provider, 0 is no limit: memory that is its own (a provider that needs more fails), open files and connections, and
    # the largest file that it may write.
    memoryMiB: 0
    openFiles: 16384
    fileMiB: 1024
    # Of all providers together, processes and threads; it wants a uid.
    processes: 0
  # Of each provider together with all that it starts, by a control group; 0 is no limit. With any of them the operator's container must be
  # able to write to its own control group, or the operator does not start: see docs/security.md.
  cgroup:
    memoryMiB: 0
    # 1000 is one processor.
    millicores: 0
    # Processes and threads.
    tasks: 0
  # User that providers run as, such as 65533; 0: the operator's. With one, the kernel keeps them from whatever is the operator's, modes
  # of files as well (see docs/security.md). The operator's container runs as root then, with no capabilities but those to change users and owners, to read what others own,
  # and to end their processes. Packages in mirrors must be readable by all, and writableFolders writable by that user.
  uid: 0

# Folders in the container that providers may write to beside their private ones, such as volumes mounted by extraVolumes.
# The providers of all workspaces share them.
writableFolders: []

# Providers that outlive runs: the next run of a workspace that has the same files and variables starts none. What they hold in
# memory stays there meanwhile, credentials as well.
warmProviders:
  # How long one may serve nobody before it is ended. 0: each run starts its own and ends them.
  idleSeconds: 600
  # How old one may get. Some providers make themselves a token when they are configured that lasts twenty minutes.
  ageSeconds: 600
  # Most memory of all that serve nobody, and of one.
  memoryMiB: 1024
  providerMiB: 512
  # Most of them that one workspace has, and of all.
  perWorkspace: 8
  count: 64

metrics:
  # Port of the Pod that serves metrics at /metrics, in Prometheus' text form; 0: none.
  port: 0

# Where packed providers are unpacked, fetched ones kept, and what is known of them. Programs are started from here.
cache:
  # Name of a PersistentVolumeClaim; an emptyDir when empty. Replicas may share one.
  existingClaim: ""
  # Of the emptyDir: providers.limits.cacheMiB, four times packageMiB for what is being fetched, and 512 MiB for what is known of providers
  # (their schemas and checksums).
  sizeLimit: 5632Mi
work:
  sizeLimit: 3Gi

log:
  # What is logged, as RUST_LOG: error, warn, info, debug, or by module.
  filter: info

serviceAccount:
  create: true
  # Made from the release's name when empty.
  name: ""
  annotations: {}

rbac:
  create: true

# Time for a running apply to come to an end when the Pod is stopped.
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
# Further environment of the operator. Providers do not see it.
extraEnv: []
extraArgs: []
extraVolumes: []
extraVolumeMounts: []
