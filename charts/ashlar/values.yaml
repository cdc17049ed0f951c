# The comment above each value is also its description in README.md and values.schema.json.

# Number of operator replicas. They divide the Workspaces between them. See docs/scaling.md.
replicaCount: 1
# With more than one replica, create a PodDisruptionBudget that allows one of them to be unavailable.
podDisruptionBudget: true

# Operator image.
image:
  # Image repository. A published chart defaults to its release's image. In a checkout, set this to the repository of your own build.
  repository: ashlar
  # Image tag. If empty, the chart's `appVersion` is used.
  tag: ""
  # Image digest, starting with `sha256:`. If set, it takes precedence over the tag.
  digest: ""
  # Image pull policy: `Always`, `IfNotPresent` or `Never`.
  pullPolicy: IfNotPresent
# Secrets for pulling images, such as `[{name: registry}]`.
imagePullSecrets: []

# Replaces the chart name in object names and labels.
nameOverride: ""
# Replaces the base name of all objects. If empty, the name is derived from the release and chart names.
fullnameOverride: ""

# CustomResourceDefinitions.
crds:
  # Install and upgrade the CRDs with the chart.
  install: true
  # Keep the CRDs when the release is uninstalled. If false, uninstalling deletes every Workspace.
  keep: true

# Namespaces in which the operator manages Workspaces and can access Secrets. If empty, all namespaces.
watchNamespaces: []
# Label selector for the Workspaces that this release manages, such as `sharding.fluxcd.io/key=shard1`. If empty, all.
watchLabelSelector: ""
# Name of the Secret with the key that encrypts stored plans. If empty, it is the Deployment's name followed by `-key`.
# Shards must use the same Secret.
keySecret: ""

# Limits on concurrent runs. Namespaces that are below their share of a limit can together exceed it by up to four runs,
# unless it is 1. See docs/scaling.md.
concurrency:
  # Maximum number of concurrent plans per replica, apart from the reserve for namespaces below their share.
  plan: 8
  # Maximum number of periodic checks that run in addition to `concurrency.plan` while CPU and memory are free. -1 means
  # four times `concurrency.plan`, or 0 if that is below 8.
  check: -1
  # Maximum number of concurrent applies per replica, apart from the reserve for namespaces below their share.
  apply: 8
  # Maximum number of concurrent source downloads, and of state replica checks, per operator replica, apart from the
  # reserve for namespaces below their share.
  fetch: 4
  # Maximum number of concurrent previews and submitted plans per replica, apart from the reserve for namespaces below
  # their share. Previews do not count against `concurrency.plan`.
  preview: 4

# Limits on the evaluation of each plan and apply. See docs/security.md.
evaluation:
  # Maximum total number of resource, data source, module, action and import instances. 0 means 150000, or 16 per MiB
  # of `resources.limits.memory` if that is less.
  maxInstances: 0
  # Maximum total size of planned values, in MiB. 0 means 256, or 1/64 of `resources.limits.memory` if that is less.
  maxPlannedMiB: 0
  # Maximum total size of the strings and collections that expressions hold at one time, in MiB. 0 means 1024, or
  # 1/4 of `resources.limits.memory` if that is less.
  maxMemoryMiB: 0
  # Maximum nesting depth of a value, up to 1024. 0 means 512.
  maxValueDepth: 0
  # Maximum total time for evaluating expressions, in seconds. Resource operations do not count. 0 means 30.
  maxSeconds: 0

# Forward proxy for the operator, providers and `extraContainers`. See docs/proxies.md.
proxy:
  # Proxy URL for HTTP requests (`HTTP_PROXY`). If empty, they connect directly.
  http: ""
  # Proxy URL for HTTPS requests (`HTTPS_PROXY`), such as `http://proxy.example.com:3128`. If empty, they connect
  # directly.
  https: ""
  # Secret in the release's namespace with the key `HTTPS_PROXY` and optionally `HTTP_PROXY`. Use it instead of
  # `proxy.http` and `proxy.https` if the URL contains a password. Providers receive the URL, so Workspace authors
  # can read that password.
  existingSecret: ""
  # Hosts, domains and CIDR ranges that bypass the proxy (`NO_PROXY`). The API server, names that end in `.svc` or
  # `.cluster.local`, and cloud metadata (`169.254.0.0/16`, `metadata.google.internal`) always bypass it.
  noProxy: []

# Additional CA certificates for the operator, providers and `extraContainers`. See docs/proxies.md.
caBundle:
  # ConfigMap in the release's namespace with PEM certificates to trust in addition to the public CAs. Restart the
  # operator after the certificates change.
  configMap: ""
  # Secret to use instead of `caBundle.configMap`.
  secret: ""
  # Key of the ConfigMap or Secret that contains the certificates.
  key: ca.crt

# Downloads of Workspace sources and child modules.
sources:
  # CIDR ranges to exempt from the address block list, such as `127.0.0.0/8`. Downloads from loopback, unspecified,
  # link-local, multicast and cloud metadata addresses are blocked. All other addresses are allowed, including
  # cluster-internal ones: use a NetworkPolicy to restrict them. The same list applies to Repositories and Notifiers.
  permittedNetworks: []
  # Allow `spec.source.sourceRef` to refer to another namespace. Any Workspace author can then read every Flux source.
  # For a namespace outside `watchNamespaces`, also grant the operator get, list and watch on its Flux sources.
  allowCrossNamespaceRefs: false
  # Registry for the providers and modules on registry.terraform.io, the default host: `terraform` or `opentofu`. Each
  # registry has its own terms of use.
  publicRegistry: terraform
  # Volume that caches sources and modules.
  cache:
    # PersistentVolumeClaim for the source cache, which replicas can share. If empty, an emptyDir is used.
    existingClaim: ""
    # Size limit of the emptyDir. Allow 1.5 times `sources.limits.cacheMiB`, to leave space for downloads in progress.
    sizeLimit: 3Gi
  # Size and time limits for sources and modules.
  limits:
    # Maximum size of the source cache, in MiB. Packages in use are never evicted.
    cacheMiB: 2048
    # Maximum download size of one source or module package, in MiB.
    packageMiB: 256
    # Maximum unpacked size of one package, in MiB.
    unpackedMiB: 1024
    # Maximum number of files, directories and links in one package.
    files: 50000
    # Maximum size of one Git fetch, in MiB.
    gitMiB: 512
    # Time limit for one fetch, in seconds.
    timeoutSeconds: 300

# Require the Landlock sandbox. If true, plans that start a provider fail on nodes without Landlock. If false,
# providers on those nodes can read the operator's token, and with it every Secret that the operator can read.
requireFence: true

# Allow `local-exec` provisioners. They run in the provider sandbox with the operator's network access, and need
# Linux 6.12 and an image with a shell. This value does not restrict providers such as `hashicorp/external`.
allowLocalExec: false

# Providers that run in their own containers, keyed by source address. Each entry has `network`, `address`, `protocol`
# and `version`, and optionally `namespaces` and `remote`. Connections are not encrypted or authenticated. See
# docs/providers.md.
sidecars: {}
# Additional containers in the operator's Pod, such as provider sidecars. Give them a different `runAsUser` from the
# operator's. They receive the `proxy` and `caBundle` variables, except those that their own `env` sets.
extraContainers: []

# Directories in the operator container that are filesystem mirrors of providers, searched in order. Mount them with
# `extraVolumes` and `extraVolumeMounts`.
providerMirrors: []

# Installation and resource limits of providers.
providers:
  # Providers that Workspaces may use, such as `[hashicorp/aws, example.com/team/*]`. The default host is
  # registry.terraform.io. An empty list allows all.
  allowed: []
  # Allow provider downloads. Providers come from their registries unless you set `providerMirrors`, `sidecars` or
  # `providers.installation`. If false, only filesystem mirrors and sidecars are used.
  downloads: true
  # Installation methods, as in the `provider_installation` block of Terraform's CLI configuration. Use a list, such as
  # `[{network_mirror: {url: "https://mirror.example.com/"}}]`, or the text of a CLI configuration file.
  installation: []
  # Secret in the release's namespace for private provider registries. Its optional keys are `terraformrc` (a CLI
  # configuration with tokens), `.dockerconfigjson` and `ca.crt`. Tokens are reloaded; other changes need a restart.
  secret: ""
  # Limits on provider packages and processes.
  limits:
    # Maximum size of the provider cache, in MiB, including packages being unpacked. Unused packages are evicted, and
    # an installation fails if its package still does not fit.
    cacheMiB: 3072
    # Maximum download size of one provider package, in MiB. Up to four are downloaded concurrently.
    packageMiB: 512
    # Time limit for downloading one provider package, in seconds.
    timeoutSeconds: 600
    # Maximum total size of the packages being unpacked at one time, in MiB. At most `providers.limits.cacheMiB`.
    unpackedMiB: 2048
    # Maximum private memory of each provider process, in MiB. A provider that needs more fails. 0 means no limit.
    memoryMiB: 0
    # Maximum number of open files and connections of each provider process. 0 means no limit.
    openFiles: 16384
    # Maximum size of a file that a provider writes, in MiB. 0 means no limit.
    fileMiB: 1024
    # Maximum number of processes and threads of all providers together. Requires `providers.uid`. 0 means no limit.
    processes: 0
  # Limits for each provider together with its child processes. If any is set, the container's cgroup must be writable,
  # or the operator does not start. See docs/security.md.
  cgroup:
    # Memory limit of each provider and its children, in MiB. Requires a writable cgroup. 0 means no limit.
    memoryMiB: 0
    # CPU limit of each provider and its children, in millicores (at least 10). Requires a writable cgroup. 0 means no
    # limit.
    millicores: 0
    # Process and thread limit of each provider and its children. Requires a writable cgroup. 0 means no limit.
    tasks: 0
  # Separate user ID for provider processes, such as 65533. 0 turns this feature off and does not mean root: providers
  # then run as the operator's non-root user. With any other value, the operator container runs as root so that it can
  # switch users, and the Pod no longer meets Pod Security `restricted`. See docs/security.md.
  uid: 0

# Additional directories that providers can write to, such as mounted volumes. All Workspaces share them.
writableFolders: []

# Additional directories that providers can read and run programs from, such as `/opt/az` in a custom image. All Workspaces
# share them. See docs/short-lived-credentials.md.
readOnlyFolders: []

# Reuse of provider processes between runs. See docs/providers.md.
warmProviders:
  # Let the periodic checks of Workspaces with the same namespace, ServiceAccount, credentials and provider configuration
  # use one process. That process sees the resources and secrets of all these Workspaces. See docs/scaling.md.
  shareForChecks: false
  # Maximum seconds before an idle provider process is stopped. Idle processes hold credentials in memory. 0 disables reuse.
  idleSeconds: 600
  # Maximum age of a process that is reused, in seconds. Keep it below the lifetime of the tokens that providers obtain
  # when they are configured, which can be 20 minutes.
  ageSeconds: 600
  # Maximum total memory of idle provider processes, in MiB. The default is lowered to half of the container's memory
  # limit if that is less.
  memoryMiB: 1024
  # Maximum memory of one idle provider process, in MiB.
  providerMiB: 512
  # Maximum number of idle provider processes per Workspace.
  perWorkspace: 8
  # Maximum number of idle provider processes per replica.
  count: 64

# Prometheus metrics.
metrics:
  # Container port that serves Prometheus metrics at `/metrics`. 0 disables the endpoint.
  port: 0
  # Headless Service for the metrics endpoint.
  service:
    # Create the Service. `metrics.serviceMonitor.enabled` also creates it. Requires `metrics.port`.
    enabled: false
    # Annotations for the Service.
    annotations: {}
  # ServiceMonitor for the Prometheus Operator.
  serviceMonitor:
    # Create the ServiceMonitor. Requires `metrics.port` and the Prometheus Operator's CRDs.
    enabled: false
    # Scrape interval, such as `30s`. If empty, Prometheus's default is used.
    interval: ""
    # Additional labels, by which Prometheus selects the ServiceMonitor.
    labels: {}
  # Alert rules for the Prometheus Operator. See docs/monitoring.md.
  prometheusRule:
    # Create the PrometheusRule. Requires the Prometheus Operator's CRDs.
    enabled: false
    # Additional labels, by which Prometheus selects the PrometheusRule.
    labels: {}
    # Names of alerts to omit, such as `[AshlarDrifted]`.
    disabled: []
    # Address of the manual's Troubleshooting page, to which `AshlarNeedsAttention` links. The default is its path in the
    # repository and the release archive.
    runbookURL: docs/troubleshooting.md
    # Minutes that an apply can run before `AshlarApplyStuck` fires.
    applyMinutes: 120
    # Minutes that a Workspace can wait for its state lock before `AshlarLockOrphaned` fires.
    lockMinutes: 60
    # Minutes that a Workspace can await approval before `AshlarApprovalOverdue` fires.
    approvalMinutes: 1440
    # Minutes that drift can last before `AshlarDrifted` fires.
    driftMinutes: 30
    # Minutes by which a tenth of the periodic checks can be late before `AshlarChecksLate` fires.
    checkDelayMinutes: 15
  # Grafana dashboard.
  dashboard:
    # Create a ConfigMap with the dashboard, for Grafana's sidecar to load.
    enabled: false
    # Labels by which the sidecar selects the ConfigMap. If empty, `grafana_dashboard: "1"`.
    labels: {}
    # Annotations for the ConfigMap, such as the sidecar's folder annotation.
    annotations: {}

# OpenTelemetry traces. See docs/monitoring.md.
otel:
  # Base URL of an OTLP/HTTP collector, such as `http://collector.monitoring.svc:4318`. Jobs use it too. If empty, no
  # traces are sent.
  endpoint: ""

# Events for Flux alerts. See docs/gitops.md.
notifications:
  # URL of Flux's notification-controller, such as `http://notification-controller.flux-system.svc`. If empty, no events
  # are posted.
  address: ""

# Requirements for previews of pull requests and for submitted plans, which run code that has not been reviewed.
previews:
  # Preview only Workspaces that set `serviceAccountName` or `configRefs` in `spec.pullRequests`. If false, the previews
  # of other Workspaces use the Workspace's credentials.
  requireOwnIdentity: false
  # Never execute a preview in the operator's Pod. Requires a `jobs.mode` other than `disabled`.
  requireJobs: false

# Endpoint for the webhooks of Git hosts. Without it, the operator finds pushes and pull requests by polling.
webhooks:
  # Serve `POST /hooks/NAMESPACE/REPOSITORY` on every replica, and create a Service for it.
  enabled: false
  # Port of the container and the Service, which serve plain HTTP. It must differ from `health.port` and `metrics.port`.
  port: 9292
  # Ingress that routes only the prefix `/hooks/` to the Service.
  ingress:
    # Create the Ingress. Requires `webhooks.enabled`.
    enabled: false
    # Name of the IngressClass. If empty, the cluster's default is used.
    className: ""
    # Host name, such as `ashlar.example.com`. If empty, the Ingress matches every host.
    host: ""
    # Annotations for the Ingress.
    annotations: {}
    # Secret in the release's namespace with the TLS certificate. If empty, the Ingress has no TLS settings. GitLab sends
    # the webhook's secret in a header, so use TLS with it.
    tlsSecretName: ""

# The hosted web console, which has its own Deployment. `kubectl ashlar ui` needs none of these values.
console:
  # Deploy the console, with a Service on port 8470. Its Pods use the operator's image, security contexts, `nodeSelector`,
  # `tolerations`, node affinity, `hostAliases`, `proxy` and `caBundle`.
  enabled: false
  # Address at which users open the console, such as `https://ashlar.example.com`, without a path. If set, comments, commit
  # statuses and notifications link to it.
  url: ""
  # Set this if the API server does not trust the issuer. The console then reads with its own ServiceAccount, checks each
  # user's access with SubjectAccessReviews, and cannot approve.
  readOnly: false
  # Sign-in with OpenID Connect.
  oidc:
    # HTTPS URL of the issuer.
    issuer: ""
    # Client ID. Unless `readOnly` is set, the API server must accept it as an audience.
    clientID: ""
    # Secret in the release's namespace with the optional keys `clientSecret`, `cookieKey` (at least 32 random bytes) and
    # `ca.crt` (the issuer's CA). Without `cookieKey`, a restart ends all sessions.
    secretName: ""
    # Scopes to request in addition to `openid`. docs/console.md lists those for common issuers.
    scopes: [email, profile]
    # With `readOnly`, the claim that holds the username.
    usernameClaim: email
    # With `readOnly`, text to put before the username.
    usernamePrefix: ""
    # With `readOnly`, the claim that holds the groups.
    groupsClaim: groups
    # With `readOnly`, text to put before each group.
    groupsPrefix: ""
  # Number of Pods. More than one need `cookieKey` in `oidc.secretName`.
  replicaCount: 1
  # Resources of the container. The memory limit allows for comparing two diffs of the maximum size.
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 1Gi}
  # Annotations for the console's Pods.
  podAnnotations: {}
  # Additional labels for the console's Pods.
  podLabels: {}
  # Ingress for the host in `url`.
  ingress:
    # Create the Ingress.
    enabled: false
    # Name of the IngressClass. If empty, the cluster's default is used.
    className: ""
    # Annotations for the Ingress.
    annotations: {}
    # Secret in the release's namespace with the TLS certificate. If empty, the Ingress has no TLS settings.
    tlsSecretName: ""
  # Gateway API HTTPRoute for the host in `url`.
  httpRoute:
    # Create the HTTPRoute.
    enabled: false
    # Gateways to attach it to, such as `[{name: public, namespace: gateways}]`.
    parentRefs: []

# NetworkPolicy for the operator's Pods, including their providers. It does not select the Jobs of runs.
networkPolicy:
  # Create the NetworkPolicy. It denies all ingress except to `metrics.port` and, if enabled, `webhooks.port`,
  # `jobs.providerCache.port` and `checks.port`. A second policy lets checks connect only to DNS and the operator.
  enabled: false
  # Peers that may connect to `metrics.port`, as in the `from` field of an ingress rule. If empty, all.
  metricsFrom: []
  # Peers that may connect to `webhooks.port`, such as the ingress controller's Pods. If empty, all.
  webhooksFrom: []
  # Addresses of the API server's endpoints, such as `[10.0.0.1/32]`. If set, egress is limited to them, DNS and
  # `networkPolicy.egress`. If empty, egress is not restricted unless `networkPolicy.cilium` is true.
  apiServerCIDRs: []
  # Allow the API server with a CiliumNetworkPolicy, and limit other egress to DNS and `networkPolicy.egress`. Use it
  # with Cilium, which by default does not match nodes against `networkPolicy.apiServerCIDRs`.
  cilium: false
  # Additional egress rules for sources, registries, provider APIs, Git hosts, notifications and the trace collector.
  # Requires `networkPolicy.apiServerCIDRs` or `networkPolicy.cilium`.
  egress: []

# Health endpoints.
health:
  # Container port that serves `/healthz` and `/readyz`. It may equal `metrics.port`. 0 disables the endpoints and
  # their probes.
  port: 9440

# Startup probe. In all probes, an `httpGet` without a port uses `health.port`. Set to null to remove the probe.
startupProbe:
  httpGet: {path: /healthz}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 150
# Liveness probe. It tolerates two minutes of failures, because a restart interrupts applies. Set to null to remove it.
livenessProbe:
  httpGet: {path: /healthz}
  periodSeconds: 20
  timeoutSeconds: 10
  failureThreshold: 6
# Readiness probe. It succeeds once the settings are valid and the Workspaces are listed. Set to null to remove it.
readinessProbe:
  httpGet: {path: /readyz}
  periodSeconds: 5
  timeoutSeconds: 5

# Volume that caches provider packages and schemas.
cache:
  # PersistentVolumeClaim for the provider cache, which replicas can share. It must allow executing files. If empty, an
  # emptyDir is used.
  existingClaim: ""
  # Size limit of the emptyDir. Allow `providers.limits.cacheMiB`, plus four times `providers.limits.packageMiB` for
  # downloads, plus 512 MiB for schemas and checksums. A shared `cache.existingClaim` also needs
  # `providers.limits.unpackedMiB` for each additional replica.
  sizeLimit: 5632Mi
# Volume for the working directories of runs.
work:
  # Size limit of the emptyDir for working directories. The kubelet evicts the Pod if it is exceeded.
  sizeLimit: 3Gi
  # Maximum total size of the files that one plan writes, such as `archive_file` outputs, in MiB (at most 256). They
  # are stored with the plan. A quarter of this size limits the files that are kept after an apply.
  planFilesMiB: 64

# Logging.
log:
  # Log filter in `RUST_LOG` syntax: `error`, `warn`, `info`, `debug`, or per module, as in
  # `info,ashlar_controller=debug`.
  filter: info

# ServiceAccount of the operator.
serviceAccount:
  # Create the ServiceAccount.
  create: true
  # Name of the ServiceAccount. If empty, it is the Deployment's name, or `default` if `serviceAccount.create` is false.
  name: ""
  # Annotations for the ServiceAccount that the chart creates.
  annotations: {}

# Permissions of the operator and its users.
rbac:
  # Create the roles and bindings that the operator needs, and the viewer, plan-viewer, editor, integrator, approver,
  # state-admin, submitter and reporter ClusterRoles.
  create: true
  # Add the viewer role to the built-in `view` role, and the editor and integrator roles to `edit` and `admin`.
  aggregate: true

# An identity for each Workspace. See docs/identity.md.
identity:
  # Whether Workspaces may set `spec.serviceAccountName`: `disabled`, `optional` or `required`. Unless it is `disabled`,
  # the operator can impersonate ServiceAccounts and create their tokens in the namespaces that it watches.
  serviceAccounts: disabled
  # Names of the ServiceAccounts to which the operator's permission is limited. If empty, it covers all of them.
  allowedNames: []

# Plans and applies as Kubernetes Jobs in each Workspace's namespace. Jobs use `image`, `hostAliases`, the security
# contexts and `terminationGracePeriodSeconds` like the operator. See docs/jobs.md.
jobs:
  # Whether Workspaces execute as Jobs: `disabled`, `optional`, `default` or `required`. Unless it is `disabled`, the
  # operator can create Jobs in the namespaces that it watches.
  mode: disabled
  # Let one Job execute the plans and drift checks of all Workspaces in a namespace whose Pods would be equal. It needs
  # Landlock on the Job's node. Applies, Operations and previews still get a Pod each. See docs/jobs.md.
  reuse: false
  # Images that `spec.execution.image` may name, such as `[registry.example.com/ashlar/*]`. A trailing `*` matches any
  # suffix. A Workspace's author controls its runs through the image, including the evaluation of policies.
  allowedImages: []
  # Copy the registry credentials of `providers.secret` to the namespace of each Job. If false, Jobs get only its `ca.crt`.
  shareProviderSecret: false
  # The operator's provider cache, as a source for Jobs.
  providerCache:
    # Send providers and their schemas from the operator to Jobs, through a Service. If false, each Job downloads them.
    enabled: false
    # Container port and Service port of the cache.
    port: 9393
  # Resource requests and limits of Jobs whose Workspace sets none. The memory request covers one `aws` provider, and is
  # lowered to a smaller limit. Unless you set `ephemeral-storage`, Jobs request 1Gi of it. See docs/scaling.md.
  resources:
    requests:
      cpu: 100m
      memory: 768Mi
  # Secrets for pulling images, such as `[{name: registry}]`. They must exist in each Workspace's namespace.
  imagePullSecrets: []
  # Annotations for the Pods of Jobs.
  podAnnotations: {}
  # Labels for the Pods of Jobs.
  podLabels: {}
  # Node labels that the Pods of Jobs require. A Workspace can add others.
  nodeSelector: {}
  # Tolerations of the Pods of Jobs. A Workspace can add others.
  tolerations: []
  # Affinity rules of the Pods of Jobs.
  affinity: {}
  # PriorityClass of Jobs whose Workspace sets none. If empty, the cluster's default is used.
  priorityClassName: ""
  # RuntimeClass of the Pods of Jobs. If empty, the node's default runtime is used.
  runtimeClassName: ""
  # Additional environment variables for Jobs. They replace the operator's settings, such as `ASHLAR_ALLOW_LOCAL_EXEC`.
  extraEnv: []
  # Additional volumes for the Pods of Jobs. The objects that they refer to must exist in each Workspace's namespace.
  extraVolumes: []
  # Additional volume mounts for Jobs, such as the directories in `providerMirrors`.
  extraVolumeMounts: []

# Containers that examine plans for PlanPolicy rules. They do not need `jobs.mode`. See docs/checks.md.
checks:
  # Existing, dedicated namespace for the Jobs, ConfigMaps and Secrets of checks. Only administrators should have access
  # to it. The operator ignores Workspaces, Repositories and Notifiers there. If empty, every check is inconclusive.
  namespace: ""
  # Maximum number of concurrent checks.
  maxConcurrent: 4
  # Container port and Service port from which checks fetch their plans.
  port: 9494
  # Resource requests and limits of a check. By default, it requests 100m CPU, 256Mi of memory and 128Mi of ephemeral
  # storage, with limits of 2, 2Gi and 2Gi.
  resources: {}
  # Secrets for pulling the images of checks and of the operator, such as `[{name: registry}]`. They must exist in
  # `checks.namespace`.
  imagePullSecrets: []
  # Node labels that the Pods of checks require.
  nodeSelector: {}
  # Tolerations of the Pods of checks.
  tolerations: []

# Approval of plans. See docs/approvals.md.
approvals:
  # Allow only users with the `approve` verb on Workspaces to change `spec.approval`. If false, every Workspace author
  # can approve their own plans, unless a PlanPolicy prevents it.
  restrictSpec: false
  # Install a PlanPolicy that requires, for every plan with changes, a PlanApproval from a user who is not its author.
  # If an author is unknown, two users must approve.
  twoPerson: false
  # Install a PlanPolicy that requires a PlanApproval before the deletion of a Workspace destroys resources, unless
  # `mode: Destroy` declared that destroy. See docs/gitops.md.
  confirmDestroys: false
  # Record the user who changes a Workspace in its `ashlar.dev/author` annotation, with a MutatingAdmissionPolicy. It needs
  # Kubernetes 1.36, or that feature enabled in 1.34 or 1.35.
  recordAuthor: false
  # Usernames that apply changes for other people, such as a CI system's. With `recordAuthor`, the author of their changes
  # counts as unknown. ServiceAccounts are always treated this way.
  automationUsers: []

# Create the admission policies, the roles for users, and the operator's permission to read PlanPolicies. Set to false
# only if you cannot create cluster-scoped objects. PlanPolicies and approvals by PlanApproval then have no effect.
clusterResources: true

# Access to the objects of GitOps tools.
gitops:
  # Let the operator read Argo CD Applications, and Flux Kustomizations and HelmReleases, in all namespaces, to distinguish
  # the removal of a Workspace from a rename or a move. It needs `clusterResources` and `rbac.create`, and works without those
  # tools. Applications and HelmReleases can contain secrets in Helm values. See docs/reference/gitops-safeguards.md.
  read: true

# When a namespace is deleted, keep its Secrets until its Workspaces are finalized, and move its states to the release's
# namespace. It needs `clusterResources` and `rbac.create`. Otherwise, deleting a namespace deletes its states. See
# docs/deletion.md.
protectNamespaces: true

# Reject new Workspaces without `spec.state.encryption.activeKey`, and edits that remove this field. Existing Workspaces
# without encryption keep working. It needs `clusterResources`. See docs/state.md.
requireStateEncryption: false

# Seconds that a stopping Pod has to finish provider operations in progress and save the state.
terminationGracePeriodSeconds: 600
# Stop the operator with a pre-delete hook, so that an apply can record its changes before Helm deletes the operator's
# permissions. It needs `rbac.create`. See docs/scaling.md.
uninstallHook: true

# Resource requests and limits of the operator container, which also runs the provider processes. With a memory
# limit, provider starts wait for free memory. Unless you set `ephemeral-storage`, the container requests 1Gi of it. See
# docs/providers.md and docs/scaling.md for sizing.
resources:
  requests:
    cpu: 100m
    memory: 256Mi

# Security context of the Pod. Set a field to null to remove it: on OpenShift, `runAsUser`, `runAsGroup` and `fsGroup`.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
# Security context of the operator container. `providers.uid` overrides the user and group, and adds capabilities.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# Entries for the Pod's `/etc/hosts`, such as `[{ip: 10.0.0.5, hostnames: [registry.example.com]}]`.
hostAliases: []
# Annotations for the Pod.
podAnnotations: {}
# Additional labels for the Pod.
podLabels: {}
# Node labels that the Pod requires.
nodeSelector: {}
# Tolerations of the Pod.
tolerations: []
# Affinity rules of the Pod.
affinity: {}
# Topology spread constraints of the Pod.
topologySpreadConstraints: []
# PriorityClass of the Pod. If empty, the cluster's default is used.
priorityClassName: ""
# RuntimeClass of the Pod. If empty, the node's default runtime is used.
runtimeClassName: ""
# Additional environment variables for the operator. Providers inherit only proxy and CA variables; set others in a
# Workspace's `spec.env`.
extraEnv: []
# Additional arguments for `ashlar run`, such as `[--log-format, text]`.
extraArgs: []
# Additional volumes for the Pod.
extraVolumes: []
# Additional volume mounts for the operator container.
extraVolumeMounts: []
