# Sets every chart value. Each differs from its default, except the switches that would omit an object, the values
# that exclude another one, and `approvals.recordAuthor`, which depends on the cluster's version.
replicaCount: 2
podDisruptionBudget: true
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
watchLabelSelector: example.test/shard=one
keySecret: shared-key
gitops: {read: true}
evaluation: {maxInstances: 501, maxPlannedMiB: 52, maxMemoryMiB: 503, maxValueDepth: 54, maxSeconds: 55}
proxy:
  http: http://proxy.example.test:3128
  https: http://proxy.example.test:3129
  existingSecret: ""
  noProxy: [.example.test]
caBundle: {configMap: authorities, secret: "", key: bundle.pem}
concurrency: {plan: 3, apply: 2, fetch: 1, preview: 5, check: 7}
sources:
  permittedNetworks: [127.0.0.0/8]
  allowCrossNamespaceRefs: true
  publicRegistry: opentofu
  cache: {existingClaim: sources, sizeLimit: 2Gi}
  limits: {cacheMiB: 1001, packageMiB: 102, unpackedMiB: 503, files: 1004, gitMiB: 105, timeoutSeconds: 106}
requireFence: false
requireStateEncryption: true
allowLocalExec: true
sidecars:
  registry.terraform.io/hashicorp/random:
    {network: unix, address: /sidecars/random.sock, protocol: 5, version: 3.9.0, namespaces: [team-a], remote: false}
extraContainers: [{name: random, image: registry.example.test/random}]
providerMirrors: [/providers, /more-providers]
providers:
  allowed: [hashicorp/*]
  downloads: true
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
warmProviders: {idleSeconds: 401, ageSeconds: 402, memoryMiB: 803, providerMiB: 404, perWorkspace: 5, count: 46, shareForChecks: true}
metrics:
  port: 9090
  service: {enabled: true, annotations: {example.test/scrape: "true"}}
  serviceMonitor: {enabled: true, interval: 45s, labels: {example.test/monitor: selected}}
  prometheusRule:
    enabled: true
    labels: {example.test/rules: selected}
    disabled: [AshlarReconcileErrors]
    applyMinutes: 121
    lockMinutes: 62
    approvalMinutes: 1443
    driftMinutes: 34
    checkDelayMinutes: 16
  dashboard: {enabled: true, labels: {example.test/dashboard: selected}, annotations: {example.test/folder: platform}}
otel: {endpoint: "http://collector.example.test:4318"}
notifications: {address: "http://notifications.example.test/"}
previews: {requireOwnIdentity: true, requireJobs: true}
webhooks:
  enabled: true
  port: 9293
  ingress:
    enabled: true
    className: public
    host: hooks.example.test
    annotations: {example.test/note: ingress}
    tlsSecretName: hooks-tls
networkPolicy:
  enabled: true
  metricsFrom: [{namespaceSelector: {matchLabels: {example.test/monitoring: "true"}}}]
  webhooksFrom: [{namespaceSelector: {matchLabels: {example.test/ingress: "true"}}}]
  apiServerCIDRs: [192.0.2.1/32]
  cilium: true
  egress: [{to: [{ipBlock: {cidr: 198.51.100.0/24}}]}]
health: {port: 9441}
startupProbe: {httpGet: {path: /readyz}, periodSeconds: 3, timeoutSeconds: 6, failureThreshold: 151}
livenessProbe: {httpGet: {path: /readyz}, periodSeconds: 21, timeoutSeconds: 11, failureThreshold: 7}
readinessProbe: {httpGet: {path: /healthz}, periodSeconds: 8, timeoutSeconds: 9}
cache: {existingClaim: providers, sizeLimit: 4Gi}
work: {sizeLimit: 1Gi, planFilesMiB: 65}
log: {filter: debug}
serviceAccount: {create: true, name: account, annotations: {example.test/role: operator}}
rbac: {create: true, aggregate: true}
identity: {serviceAccounts: optional, allowedNames: [terraform]}
console:
  enabled: true
  url: https://ashlar.example.test
  readOnly: true
  oidc:
    issuer: https://issuer.example.test
    clientID: console
    secretName: console-oidc
    scopes: [email, groups]
    usernameClaim: name
    usernamePrefix: "user:"
    groupsClaim: teams
    groupsPrefix: "team:"
  replicaCount: 2
  resources: {requests: {cpu: 60m, memory: 192Mi}, limits: {memory: 2Gi}}
  podAnnotations: {example.test/note: console}
  podLabels: {example.test/team: console}
  ingress: {enabled: true, className: public, annotations: {example.test/note: ingress}, tlsSecretName: console-tls}
  httpRoute: {enabled: true, parentRefs: [{name: gateway}]}
jobs:
  mode: optional
  allowedImages: [registry.example.test/ashlar/*]
  shareProviderSecret: true
  providerCache: {enabled: true, port: 9394}
  resources: {requests: {cpu: 300m, memory: 384Mi}}
  imagePullSecrets: [{name: job-pull}]
  podAnnotations: {example.test/note: job}
  podLabels: {example.test/team: jobs}
  nodeSelector: {example.test/pool: jobs}
  tolerations: [{key: jobs, operator: Exists}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: example.test/jobs, operator: Exists}]}]
  priorityClassName: batch
  runtimeClassName: isolated
  extraEnv: [{name: JOB_EXTRA, value: extra}]
  extraVolumes: [{name: scratch, emptyDir: {}}]
  extraVolumeMounts: [{name: scratch, mountPath: /scratch}]
checks:
  namespace: scans
  maxConcurrent: 6
  port: 9495
  resources: {limits: {memory: 3Gi}}
  imagePullSecrets: [{name: check-pull}]
  nodeSelector: {example.test/pool: checks}
  tolerations: [{key: checks, operator: Exists}]
approvals: {restrictSpec: true, twoPerson: true, confirmDestroys: true, recordAuthor: false, automationUsers: [ci]}
clusterResources: true
protectNamespaces: true
terminationGracePeriodSeconds: 900
uninstallHook: true
resources:
  requests: {cpu: 200m, memory: 512Mi}
  limits: {memory: 4Gi}
podSecurityContext:
  {runAsNonRoot: false, runAsUser: 1001, runAsGroup: 1002, fsGroup: 1003, seccompProfile: {type: Unconfined}}
securityContext: {allowPrivilegeEscalation: true, readOnlyRootFilesystem: false, capabilities: {drop: [NET_RAW]}}
hostAliases: [{ip: 192.0.2.2, hostnames: [git.example.test]}]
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
