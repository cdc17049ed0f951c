# Together, these examples set every string field that exceptions.rs does not list. The scenario replaces each $NAME.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata: {name: $NAMESPACE}
spec:
  namespaceSelector:
    matchLabels: {kubernetes.io/metadata.name: $NAMESPACE}
    matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: In, values: [$NAMESPACE]}
  rules:
    - name: keep-red-pots
      effect: Deny
      changes: {types: [kiln_pot], actions: [delete]}
      expression: >-
        change.type == 'kiln_pot' && change.provider == 'forge.test/studio/kiln' && change.before.glaze == 'red' &&
        workspace.name != 'legacy' && change.module != 'module.shelf' && change.address != 'terraform_data.spare'
    - name: forgets
      effect: RequireApproval
      expression: plan.forgets > 0 && workspace.namespace == '$NAMESPACE'
      require: {expireAfter: 8h}
    - {name: every-plan, effect: Warn}
  applyWindows:
    - {name: always, kind: Allow, schedule: "0 0 * * *", duration: 48h, timeZone: Europe/Berlin}
---
apiVersion: ashlar.dev/v1alpha1
kind: ProviderConfig
metadata: {name: kiln}
spec:
  provider: forge.test/studio/kiln
  env:
    - {name: KILN_DIR, valueFrom: {secretKeyRef: {name: inputs, key: directory}}}
    - {name: REGION, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
  credentialFiles:
    - {name: secret, valueFrom: {secretKeyRef: {name: inputs, key: password}}}
    - {name: public, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
---
apiVersion: ashlar.dev/v1alpha1
kind: ClusterProviderConfig
metadata: {name: $NAMESPACE}
spec:
  provider: forge.test/studio/kiln
  allowJobs: true
  namespaceSelector:
    matchLabels: {kubernetes.io/metadata.name: $NAMESPACE}
    matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: In, values: [$NAMESPACE]}
  env:
    - {name: KILN_DIR, valueFrom: {secretKeyRef: {name: inputs, key: directory}}}
    - {name: REGION, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
  credentialFiles:
    - {name: secret, valueFrom: {secretKeyRef: {name: inputs, key: password}}}
    - {name: public, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
---
apiVersion: ashlar.dev/v1alpha1
kind: Repository
metadata: {name: infra}
spec:
  provider: GitLab
  url: "$REPOSITORY_URL"
  apiURL: "$API_URL"
  secretRef: {name: git-host}
  webhook: {secretRef: {name: webhook}}
  pullRequests: {interval: 1h, forks: Approved, comment: Diff}
---
apiVersion: ashlar.dev/v1alpha1
kind: Notifier
metadata: {name: alerts}
spec:
  type: Webhook
  secretRef: {name: receiver}
  selector:
    matchExpressions: [{key: muted, operator: DoesNotExist}]
  events: [UncertainChanges]
  remindAfter: 8h
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: base}
spec:
  source:
    inline:
      files:
        main.tf: |
          terraform {
            required_providers {
              kiln = { source = "forge.test/studio/kiln" }
            }
          }
          resource "terraform_data" "a" {}
          output "network" { value = "shared" }
  serviceAccountName: infra
  providers:
    kubeconfig: false
    configRefs: [{kind: ClusterProviderConfig, name: $NAMESPACE}]
  approval: {policy: Auto}
  plan: {replace: [terraform_data.a]}
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: app}
spec:
  source: {configMapRef: {name: module}}
  terraformWorkspace: production
  dialect: Terraform
  requiredVersion: Enforce
  mode: Manage
  deletionPolicy: Retain
  interval: 1h
  retryInterval: 10m
  timeout: 10m
  variables:
    - {name: flag, hcl: "true"}
    - {name: password, valueFrom: {secretKeyRef: {name: inputs, key: password}}}
    - {name: region, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
    - {name: network, valueFrom: {outputRef: {name: base, namespace: $NAMESPACE, output: network}}}
  variableFiles: [production.tfvars]
  variablesFrom:
    - {kind: ConfigMap, name: settings, key: more.tfvars, format: TFVars}
  env:
    - {name: KILN_DIR, valueFrom: {secretKeyRef: {name: inputs, key: directory}}}
    - {name: REGION, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
    - {name: TF_VAR_zone, value: north}
  credentialFiles:
    - {name: secret, valueFrom: {secretKeyRef: {name: inputs, key: password}}}
    - {name: public, valueFrom: {configMapKeyRef: {name: settings, key: region}}}
  providers:
    configRefs: [{kind: ProviderConfig, name: kiln}]
  approval:
    policy: AutoWhen
    safeguards: Enabled
    require: {expireAfter: 8h}
    autoWhen:
      - plan.changes.all(item, item.mode == 'managed' && !item.actions.exists(action, action == 'delete'))
  applyWindows:
    - {name: always, kind: Allow, schedule: "0 0 * * *", duration: 48h, timeZone: Europe/Berlin}
  driftDetection:
    mode: Correct
    ignore: [{address: kiln_pot.a, attributes: [glaze]}]
  dependsOn: [{name: base, namespace: $NAMESPACE}]
  outputs:
    secretRef: {name: outputs}
    include: [{name: endpoint}]
  state:
    secretSuffix: main
    encryption: {secretRef: {name: state-keys}, activeKey: first}
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: git}
spec:
  source:
    git: {url: "http://$GIT/git/root.git", ref: {branch: main}, secretRef: {name: login}, interval: 1h}
    path: deploy
  variableFiles: [prod.tfvars]
  moduleCredentials: [{host: "$GIT", secretRef: {name: login}}]
  approval: {policy: Auto}
  plan: {targets: [terraform_data.a]}
  pullRequests:
    upstreamOutputs: Planned
    repositoryRef: {name: infra}
    configRefs: [{kind: ProviderConfig, name: kiln}]
    executionMode: InProcess
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: oci}
spec:
  source:
    oci: {url: "oci://$OCI/root", ref: {tag: stable}, secretRef: {name: login}, interval: 1h}
  approval: {policy: Auto}
  plan: {exclude: [terraform_data.b]}
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: trial}
spec:
  source: {configMapRef: {name: backend}}
  mode: PlanOnly
  state:
    backend: {type: s3, configFiles: [prod.tfbackend], config: {key: trial}}
    replica: {type: s3}
---
apiVersion: ashlar.dev/v1alpha1
kind: Operation
metadata: {name: request}
spec: {workspace: app, type: Taint, requester: "$USER", address: kiln_pot.a}
---
apiVersion: ashlar.dev/v1alpha1
kind: PlanApproval
metadata: {name: request}
spec:
  workspace: app
  digest: "sha256:0000000000000000000000000000000000000000000000000000000000000000"
  decision: Reject
  approver: "$USER"
  groups: ["system:authenticated"]
