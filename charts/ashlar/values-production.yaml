# Values for docs/production.md. README.md describes each one. Set `image.repository` and `image.tag` too.

# The replicas divide the Workspaces between them. If one replica fails, the other takes over.
replicaCount: 2

resources:
  # The storage holds the caches of providers and sources.
  requests: {cpu: 100m, memory: 256Mi, ephemeral-storage: 4Gi}
  limits: {memory: 1Gi, ephemeral-storage: 13Gi}

identity:
  # Each Workspace acts as a ServiceAccount of its namespace, and exchanges that account's token for cloud credentials.
  serviceAccounts: required
  # `kubectl ashlar onboard` generates `terraform` for plans, and `terraform-apply` for approved applies. Previews can use
  # `planner`; see docs/pull-requests.md.
  allowedNames: [terraform, terraform-apply, planner]

jobs:
  # Plans and applies run in the Workspace's namespace, and continue while the operator restarts.
  # The operator can create Jobs as any ServiceAccount in the namespaces that it watches. See docs/jobs.md.
  mode: required
  # A team's plans and drift checks share a Pod. Each apply gets a new one.
  reuse: true
  # Jobs copy the providers that the image lacks from the operator, instead of downloading them.
  providerCache: {enabled: true}
  # Enough for a small stack with one `aws` provider, even if it must be copied. A Workspace can set its own in
  # `spec.execution.resources`.
  resources:
    requests: {cpu: 100m, memory: 768Mi, ephemeral-storage: 2Gi}
    limits: {memory: 2Gi, ephemeral-storage: 6Gi}
  extraEnv:
    # A Job starts no provider on a node without Landlock. Keep this entry if you add others.
    - {name: ASHLAR_REQUIRE_FENCE, value: "true"}

# The API server rejects a new Workspace without `spec.state.encryption`. Each team supplies its own key.
requireStateEncryption: true

# The providers that you have built into the image.
providerMirrors: [/providers]

providers:
  # Download the other providers and versions.
  installation: [{direct: {}}]
  # A provider runs with the Workspace's credentials before anyone approves the plan. List the providers that you trust.
  allowed: [hashicorp/aws, hashicorp/random]

approvals:
  # A plan with changes needs the approval of a user who is not its author. If an author is unknown, two users must approve.
  twoPerson: true
  # Even without `twoPerson`, a destroy needs approval unless `mode: Destroy` declared it. A GitOps move then destroys nothing.
  confirmDestroys: true
  # Records who edits each Workspace. It needs Kubernetes 1.36, or the MutatingAdmissionPolicy feature in 1.34 or 1.35.
  recordAuthor: true
  # List CI systems and shared accounts that are not ServiceAccounts. If one is missing, a person can make a change through
  # that account and then approve the change alone.
  automationUsers: []

# These objects need the Prometheus Operator. Replace both labels with those that your Prometheus selects.
metrics:
  port: 8080
  serviceMonitor:
    enabled: true
    labels: {release: prometheus}
  prometheusRule:
    enabled: true
    labels: {release: prometheus}
