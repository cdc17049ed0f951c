---
# Source: ashlar/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: short
      app.kubernetes.io/instance: ashlar
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {protocol: TCP, port: 9090}
      from:
        - namespaceSelector:
            matchLabels:
              example.test/monitoring: "true"
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    - to:
        - ipBlock: {cidr: "192.0.2.1/32"}
    - to:
      - ipBlock:
          cidr: 198.51.100.0/24

---
# Source: ashlar/templates/pdb.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: short
      app.kubernetes.io/instance: ashlar

---
# Source: ashlar/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: account
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    example.test/role: operator

---
# Source: ashlar/templates/dashboard.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: full-dashboard
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short
    app.kubernetes.io/version: 0.1.0
    example.test/dashboard: selected
    helm.sh/chart: ashlar-0.1.0
  annotations:
    example.test/folder: platform
data:
  ashlar.json: |
    {
      "uid": "ashlar",
      "title": "Ashlar",
      "schemaVersion": 39,
      "time": {"from": "now-6h", "to": "now"},
      "refresh": "1m",
      "templating": {"list": [
        {
          "name": "datasource",
          "label": "Data source",
          "type": "datasource",
          "query": "prometheus"
        },
        {
          "name": "job",
          "label": "Release",
          "type": "query",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "query": "label_values(ashlar_build_info, job)",
          "refresh": 2,
          "multi": true,
          "includeAll": true,
          "allValue": ".+",
          "current": {"text": "All", "value": "$__all"}
        },
        {
          "name": "namespace",
          "label": "Namespace",
          "type": "query",
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "query": "label_values(ashlar_suspended{job=~\"$job\"}, namespace)",
          "refresh": 2,
          "multi": true,
          "includeAll": true,
          "allValue": ".+",
          "current": {"text": "All", "value": "$__all"}
        }
      ]},
      "panels": [
        {
          "id": 1,
          "title": "Workspaces",
          "type": "stat",
          "gridPos": {"x": 0, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "count(max by (namespace, name) (ashlar_suspended{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 2,
          "title": "Ready",
          "type": "stat",
          "gridPos": {"x": 3, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_condition{job=~\"$job\", namespace=~\"$namespace\", type=\"Ready\", status=\"True\"} or 0 * ashlar_suspended{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 3,
          "title": "Stalled",
          "type": "stat",
          "gridPos": {"x": 6, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_condition{job=~\"$job\", namespace=~\"$namespace\", type=\"Stalled\", status=\"True\"} or 0 * ashlar_suspended{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 4,
          "title": "Drifted",
          "type": "stat",
          "gridPos": {"x": 9, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_condition{job=~\"$job\", namespace=~\"$namespace\", type=\"Drifted\", status=\"True\"} or 0 * ashlar_suspended{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 5,
          "title": "Awaiting approval",
          "type": "stat",
          "gridPos": {"x": 12, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_condition{job=~\"$job\", namespace=~\"$namespace\", type=\"AwaitingApproval\", status=\"True\"} or 0 * ashlar_suspended{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 6,
          "title": "Applying",
          "type": "stat",
          "gridPos": {"x": 15, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_apply_in_progress{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 7,
          "title": "Suspended",
          "type": "stat",
          "gridPos": {"x": 18, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_suspended{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 8,
          "title": "Uncertain changes",
          "type": "stat",
          "gridPos": {"x": 21, "y": 0, "w": 3, "h": 4},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "options": {"colorMode": "none"},
          "targets": [{"refId": "A", "expr": "sum(max by (namespace, name) (ashlar_uncertain_resources{job=~\"$job\", namespace=~\"$namespace\"}))", "instant": true}]
        },
        {
          "id": 9,
          "title": "Longest waits for approval",
          "type": "timeseries",
          "gridPos": {"x": 0, "y": 4, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "topk(10, max by (namespace, name) (ashlar_awaiting_approval_seconds{job=~\"$job\", namespace=~\"$namespace\"}))", "legendFormat": "{{namespace}}/{{name}}"}]
        },
        {
          "id": 10,
          "title": "Pending changes",
          "type": "timeseries",
          "gridPos": {"x": 8, "y": 4, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (action) (max by (namespace, name, action) (ashlar_planned_changes{job=~\"$job\", namespace=~\"$namespace\"}))", "legendFormat": "{{action}}"}]
        },
        {
          "id": 11,
          "title": "Largest states",
          "type": "timeseries",
          "gridPos": {"x": 16, "y": 4, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "bytes", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "topk(10, max by (namespace, name) (ashlar_state_bytes{job=~\"$job\", namespace=~\"$namespace\"}))", "legendFormat": "{{namespace}}/{{name}}"}]
        },
        {
          "id": 12,
          "title": "Plans (all namespaces)",
          "type": "timeseries",
          "gridPos": {"x": 0, "y": 12, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (result) (increase(ashlar_plan_total{job=~\"$job\"}[$__rate_interval]))", "legendFormat": "{{result}}"}]
        },
        {
          "id": 13,
          "title": "Applies (all namespaces)",
          "type": "timeseries",
          "gridPos": {"x": 8, "y": 12, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (result) (increase(ashlar_apply_total{job=~\"$job\"}[$__rate_interval]))", "legendFormat": "{{result}}"}]
        },
        {
          "id": 14,
          "title": "Approvals (all namespaces)",
          "type": "timeseries",
          "gridPos": {"x": 16, "y": 12, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (decision, path) (increase(ashlar_approval_total{job=~\"$job\"}[$__rate_interval]))", "legendFormat": "{{decision}}: {{path}}"}]
        },
        {
          "id": 15,
          "title": "Run duration, 95th percentile",
          "type": "timeseries",
          "gridPos": {"x": 0, "y": 20, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "histogram_quantile(0.95, sum by (le) (rate(ashlar_plan_duration_seconds_bucket{job=~\"$job\"}[$__rate_interval])))", "legendFormat": "plan"}, {"refId": "B", "expr": "histogram_quantile(0.95, sum by (le) (rate(ashlar_apply_duration_seconds_bucket{job=~\"$job\"}[$__rate_interval])))", "legendFormat": "apply"}]
        },
        {
          "id": 16,
          "title": "Resource operations, 95th percentile",
          "type": "timeseries",
          "gridPos": {"x": 8, "y": 20, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "histogram_quantile(0.95, sum by (action, le) (rate(ashlar_resource_operation_duration_seconds_bucket{job=~\"$job\"}[$__rate_interval])))", "legendFormat": "{{action}}"}]
        },
        {
          "id": 17,
          "title": "Queue wait, 95th percentile",
          "type": "timeseries",
          "gridPos": {"x": 16, "y": 20, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "histogram_quantile(0.95, sum by (lane, le) (rate(ashlar_queue_wait_seconds_bucket{job=~\"$job\"}[$__rate_interval])))", "legendFormat": "{{lane}}"}]
        },
        {
          "id": 18,
          "title": "Queue depth",
          "type": "timeseries",
          "gridPos": {"x": 0, "y": 28, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (lane) (ashlar_queue_depth{job=~\"$job\"})", "legendFormat": "{{lane}}"}]
        },
        {
          "id": 19,
          "title": "Reconciles",
          "type": "timeseries",
          "gridPos": {"x": 8, "y": 28, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "ops", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (result) (rate(ashlar_reconcile_total{job=~\"$job\"}[$__rate_interval]))", "legendFormat": "{{result}}"}]
        },
        {
          "id": 20,
          "title": "Provider processes",
          "type": "timeseries",
          "gridPos": {"x": 16, "y": 28, "w": 8, "h": 8},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []},
          "targets": [{"refId": "A", "expr": "sum by (state) (ashlar_provider_processes{job=~\"$job\"})", "legendFormat": "{{state}}"}]
        }
      ]
    }

---
# Source: ashlar/templates/namespace-protection.yaml
# The operator's Role is deleted with a namespace. Its binding to this role remains until the operator deletes it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-rescue
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
rules:
  - {apiGroups: [ashlar.dev], resources: [workspaces], verbs: [get, list]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, update, delete]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, update]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], resourceNames: [full-ashlar-system-rescue], verbs: [delete]}
---
# Source: ashlar/templates/policy-rbac.yaml
# Lets the operator read cluster-scoped settings, the namespace labels that they select, and the admission policies.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-policies
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [planpolicies]
    verbs: [list, watch]
  - apiGroups: [ashlar.dev]
    resources: [clusterproviderconfigs]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [full-ashlar-system-identity, full-ashlar-system-identity-operations]
    verbs: [get]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-viewer
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-plan-viewer
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-editor
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [create, delete]
  # Each type of Operation needs its own verb.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [cancel, import, resolve, state-move, state-remove, taint, untaint]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [create, update, patch, delete, deletecollection]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-approver
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  # Without delete, an approver cannot remove another's rejection.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals]
    verbs: [create]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [approve]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-state-admin
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [create, delete]
  # Each type of Operation needs its own verb.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [cancel, import, resolve, state-move, state-remove, taint, untaint]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [force-unlock, restore-state]

---
# Source: ashlar/templates/policy-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: full-ashlar-system-policies
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: full-ashlar-system-policies
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system

---
# Source: ashlar/templates/rbac.yaml
# Access to the operator's master key, and to the Leases that show which replicas are running.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [shared-key]
    verbs: [get]
  # RBAC cannot restrict create by resource name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # The states and destroy plans of deleted namespaces.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, create, update, delete]
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: full-workspaces
  namespace: team-a
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [get, list, watch, patch]
  - apiGroups: [ashlar.dev]
    resources: [workspaces/status]
    verbs: [update]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [runs]
    verbs: [get, list, create, patch, delete]
  # The operator creates a PlanApproval only as a dry run, to test the admission policy.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals]
    verbs: [list, watch, create, delete]
  # The same holds for an Operation.
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [ashlar.dev]
    resources: [operations/status]
    verbs: [patch]
  - apiGroups: [ashlar.dev]
    resources: [providerconfigs]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, update]
  # The operator reads inputs from Secrets, and stores states, journals, plans and outputs in them.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, delete]
  # The status of a Flux source contains the URL of its artifact.
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories, ocirepositories, buckets, externalartifacts]
    verbs: [get, list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [patch]
  # The account with which Jobs store states and plans. Its Role can grant only permissions that the operator has.
  - apiGroups: [""]
    resources: [serviceaccounts]
    resourceNames: [ashlar-job]
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    resourceNames: [ashlar-job]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    resourceNames: [ashlar-job]
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [impersonate]
    resourceNames: ["terraform"]
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    verbs: [create]
    resourceNames: ["terraform"]
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: full-workspaces
  namespace: team-b
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [get, list, watch, patch]
  - apiGroups: [ashlar.dev]
    resources: [workspaces/status]
    verbs: [update]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [runs]
    verbs: [get, list, create, patch, delete]
  # The operator creates a PlanApproval only as a dry run, to test the admission policy.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals]
    verbs: [list, watch, create, delete]
  # The same holds for an Operation.
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [ashlar.dev]
    resources: [operations/status]
    verbs: [patch]
  - apiGroups: [ashlar.dev]
    resources: [providerconfigs]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, update]
  # The operator reads inputs from Secrets, and stores states, journals, plans and outputs in them.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, delete]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, delete]
  # The status of a Flux source contains the URL of its artifact.
  - apiGroups: [source.toolkit.fluxcd.io]
    resources: [gitrepositories, ocirepositories, buckets, externalartifacts]
    verbs: [get, list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [patch]
  # The account with which Jobs store states and plans. Its Role can grant only permissions that the operator has.
  - apiGroups: [""]
    resources: [serviceaccounts]
    resourceNames: [ashlar-job]
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    resourceNames: [ashlar-job]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    resourceNames: [ashlar-job]
    verbs: [create, patch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [impersonate]
    resourceNames: ["terraform"]
  - apiGroups: [""]
    resources: [serviceaccounts/token]
    verbs: [create]
    resourceNames: ["terraform"]
---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-ashlar-system-rescue
  namespace: team-a
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: full-ashlar-system-rescue}
subjects:
  - {kind: ServiceAccount, name: account, namespace: ashlar-system}
---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-ashlar-system-rescue
  namespace: team-b
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: full-ashlar-system-rescue}
subjects:
  - {kind: ServiceAccount, name: account, namespace: ashlar-system}

---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-workspaces
  namespace: team-a
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full-workspaces
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system
---
# Source: ashlar/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-workspaces
  namespace: team-b
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full-workspaces
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system

---
# Source: ashlar/templates/metrics-service.yaml
apiVersion: v1
kind: Service
metadata:
  name: full-metrics
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    example.test/scrape: "true"
spec:
  # Each replica reports only its own Workspaces, so each must be scraped.
  clusterIP: None
  selector:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
  ports:
    - name: metrics
      port: 9090
      targetPort: metrics

---
# Source: ashlar/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.1.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
spec:
  replicas: 2
  # An old Pod stops only after its replacement is ready.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: short
      app.kubernetes.io/instance: ashlar
  template:
    metadata:
      labels:
        helm.sh/chart: ashlar-0.1.0
        app.kubernetes.io/name: short
        app.kubernetes.io/instance: ashlar
        app.kubernetes.io/version: "0.1.0"
        app.kubernetes.io/managed-by: Helm
        example.test/team: platform
      annotations:
        example.test/note: annotated
    spec:
      # Makes the pause container PID 1, so that it reaps orphaned provider processes.
      shareProcessNamespace: true
      serviceAccountName: account
      imagePullSecrets:
        - name: pull
      terminationGracePeriodSeconds: 900
      runtimeClassName: sandboxed
      priorityClassName: important
      hostAliases:
        - hostnames:
          - git.example.test
          ip: 192.0.2.2
      securityContext:
        fsGroup: 1003
        runAsGroup: 1002
        runAsNonRoot: false
        runAsUser: 1001
        seccompProfile:
          type: Unconfined
      containers:
        - name: operator
          image: registry.example.test/ashlar@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
          imagePullPolicy: Always
          args:
            - run
            - "--log-format"
            - "text"
          env:
            - name: ASHLAR_OPERATOR_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: ASHLAR_REPLICA_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ASHLAR_KEY_SECRET
              value: shared-key
            - name: ASHLAR_SERVICE_ACCOUNTS
              value: optional
            - name: ASHLAR_SERVICE_ACCOUNT_NAMES
              value: "terraform"
            - name: ASHLAR_JOBS
              value: optional
            - name: ASHLAR_JOB_TEMPLATE
              value: "{\"metadata\":{\"annotations\":{\"cluster-autoscaler.kubernetes.io/safe-to-evict\":\"false\",\"example.test/note\":\"job\"},\"labels\":{\"app.kubernetes.io/name\":\"ashlar-job\",\"example.test/team\":\"jobs\"}},\"spec\":{\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{\"nodeSelectorTerms\":[{\"matchExpressions\":[{\"key\":\"example.test/jobs\",\"operator\":\"Exists\"}]}]}}},\"containers\":[{\"env\":[{\"name\":\"ASHLAR_CACHE_DIR\",\"value\":\"/cache\"},{\"name\":\"ASHLAR_SOURCE_CACHE_DIR\",\"value\":\"/sources\"},{\"name\":\"ASHLAR_WORK_DIR\",\"value\":\"/work\"},{\"name\":\"ASHLAR_SHUTDOWN_GRACE\",\"value\":\"900\"},{\"name\":\"JOB_EXTRA\",\"value\":\"extra\"}],\"image\":\"registry.example.test/ashlar@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef\",\"imagePullPolicy\":\"Always\",\"name\":\"ashlar\",\"resources\":{\"requests\":{\"cpu\":\"300m\",\"memory\":\"384Mi\"}},\"securityContext\":{\"allowPrivilegeEscalation\":true,\"capabilities\":{\"drop\":[\"NET_RAW\"]},\"readOnlyRootFilesystem\":false},\"terminationMessagePolicy\":\"FallbackToLogsOnError\",\"volumeMounts\":[{\"mountPath\":\"/cache\",\"name\":\"cache\"},{\"mountPath\":\"/sources\",\"name\":\"sources\"},{\"mountPath\":\"/work\",\"name\":\"work\"},{\"mountPath\":\"/scratch\",\"name\":\"scratch\"}]}],\"hostAliases\":[{\"hostnames\":[\"git.example.test\"],\"ip\":\"192.0.2.2\"}],\"imagePullSecrets\":[{\"name\":\"job-pull\"}],\"nodeSelector\":{\"example.test/pool\":\"jobs\"},\"priorityClassName\":\"batch\",\"runtimeClassName\":\"isolated\",\"securityContext\":{\"fsGroup\":1003,\"runAsGroup\":1002,\"runAsNonRoot\":false,\"runAsUser\":1001,\"seccompProfile\":{\"type\":\"Unconfined\"}},\"shareProcessNamespace\":true,\"terminationGracePeriodSeconds\":900,\"tolerations\":[{\"key\":\"jobs\",\"operator\":\"Exists\"}],\"volumes\":[{\"emptyDir\":{\"sizeLimit\":\"4Gi\"},\"name\":\"cache\"},{\"emptyDir\":{\"sizeLimit\":\"2Gi\"},\"name\":\"sources\"},{\"emptyDir\":{\"sizeLimit\":\"1Gi\"},\"name\":\"work\"},{\"emptyDir\":{},\"name\":\"scratch\"}]}}"
            - name: ASHLAR_JOB_ALLOWED_IMAGES
              value: "registry.example.test/ashlar/*"
            - name: ASHLAR_JOB_SHARE_PROVIDER_SECRET
              value: "true"
            - name: ASHLAR_JOB_CA_FILE
              value: /etc/ssl/ashlar/ca.crt
            - name: ASHLAR_PROTECT_NAMESPACES
              value: "true"
            - name: ASHLAR_RESCUE_BINDING
              value: full-ashlar-system-rescue
            - name: ASHLAR_SHUTDOWN_GRACE
              value: "900"
            - name: ASHLAR_WATCH_LABEL_SELECTOR
              value: "example.test/shard=one"
            - name: ASHLAR_NAMESPACES
              value: "team-a,team-b"
            - name: ASHLAR_PLUGIN_MIRROR
              value: "/providers:/more-providers"
            - name: ASHLAR_PROVIDER_DOWNLOADS
              value: "true"
            - name: ASHLAR_PROVIDER_INSTALLATION
              value: "[{\"network_mirror\":{\"include\":[\"example.test/*/*\"],\"url\":\"https://mirror.example.test/\"}},{\"direct\":{\"exclude\":[\"example.test/*/*\"]}}]"
            - name: ASHLAR_PROVIDER_SECRET_DIR
              value: /etc/ashlar/providers
            - name: ASHLAR_PROVIDER_CACHE_MIB
              value: "2001"
            - name: ASHLAR_PROVIDER_PACKAGE_MIB
              value: "202"
            - name: ASHLAR_PROVIDER_UNPACKED_MIB
              value: "1204"
            - name: ASHLAR_PROVIDER_TIMEOUT
              value: "203"
            - name: ASHLAR_PROVIDER_MEMORY_MIB
              value: "2005"
            - name: ASHLAR_PROVIDER_OPEN_FILES
              value: "2006"
            - name: ASHLAR_PROVIDER_FILE_MIB
              value: "207"
            - name: ASHLAR_PROVIDER_PROCESSES
              value: "2008"
            - name: ASHLAR_PROVIDER_CGROUP_MIB
              value: "3001"
            - name: ASHLAR_PROVIDER_CGROUP_MILLICORES
              value: "302"
            - name: ASHLAR_PROVIDER_CGROUP_TASKS
              value: "303"
            - name: ASHLAR_PROVIDER_UID
              value: "65533"
            - name: ASHLAR_WRITABLE
              value: "/shared"
            - name: ASHLAR_CACHE_DIR
              value: /cache
            - name: ASHLAR_WORK_DIR
              value: /work
            - name: ASHLAR_PLAN_FILES_MIB
              value: "65"
            - name: ASHLAR_CONCURRENCY_PLAN
              value: "3"
            - name: ASHLAR_CONCURRENCY_APPLY
              value: "2"
            - name: ASHLAR_CONCURRENCY_FETCH
              value: "1"
            - name: ASHLAR_MAX_INSTANCES
              value: "501"
            - name: ASHLAR_MAX_PLANNED_MIB
              value: "52"
            - name: ASHLAR_MAX_EVALUATION_MIB
              value: "503"
            - name: ASHLAR_MAX_VALUE_DEPTH
              value: "54"
            - name: ASHLAR_MAX_EVALUATION_SECONDS
              value: "55"
            - name: ASHLAR_SOURCE_CACHE_DIR
              value: /sources
            - name: ASHLAR_PERMIT_NETWORKS
              value: "127.0.0.0/8"
            - name: ASHLAR_PUBLIC_REGISTRY
              value: "opentofu"
            - name: ASHLAR_ALLOW_CROSS_NAMESPACE_REFS
              value: "true"
            - name: ASHLAR_SOURCE_CACHE_MIB
              value: "1001"
            - name: ASHLAR_SOURCE_PACKAGE_MIB
              value: "102"
            - name: ASHLAR_SOURCE_UNPACKED_MIB
              value: "503"
            - name: ASHLAR_SOURCE_FILES
              value: "1004"
            - name: ASHLAR_SOURCE_GIT_MIB
              value: "105"
            - name: ASHLAR_SOURCE_TIMEOUT
              value: "106"
            - name: ASHLAR_SIDECARS
              value: "{\"registry.terraform.io/hashicorp/random\":{\"address\":\"/sidecars/random.sock\",\"namespaces\":[\"team-a\"],\"network\":\"unix\",\"protocol\":5,\"remote\":false,\"version\":\"3.9.0\"}}"
            - name: ASHLAR_WARM_IDLE
              value: "401"
            - name: ASHLAR_WARM_AGE
              value: "402"
            - name: ASHLAR_WARM_MIB
              value: "803"
            - name: ASHLAR_WARM_PROVIDER_MIB
              value: "404"
            - name: ASHLAR_WARM_PER_WORKSPACE
              value: "5"
            - name: ASHLAR_WARM_COUNT
              value: "46"
            - name: ASHLAR_METRICS_ADDRESS
              value: "0.0.0.0:9090"
            - name: ASHLAR_OTLP_ENDPOINT
              value: "http://collector.example.test:4318"
            - name: ASHLAR_EVENTS_ADDRESS
              value: "http://notifications.example.test/"
            - name: ASHLAR_HEALTH_ADDRESS
              value: "[::]:9441"
            - name: ASHLAR_ADMISSION_POLICY
              value: full-ashlar-system-identity
            - name: ASHLAR_REQUIRE_POLICY_ACCESS
              value: "true"
            - name: ASHLAR_REQUIRE_FENCE
              value: "false"
            - name: ASHLAR_ALLOW_LOCAL_EXEC
              value: "true"
            - name: ASHLAR_ALLOWED_PROVIDERS
              value: "hashicorp/*"
            - name: RUST_LOG
              value: "debug"
            - name: EXTRA
              value: extra
            - name: HTTP_PROXY
              value: http://proxy.example.test:3128
            - name: HTTPS_PROXY
              value: http://proxy.example.test:3129
            - name: NO_PROXY
              value: .example.test,.svc,.cluster.local,.cluster.local.,$(KUBERNETES_SERVICE_HOST),169.254.0.0/16,169.254.169.254,metadata.google.internal
            - name: SSL_CERT_DIR
              value: /etc/ssl/certs:/etc/ssl/ashlar
          ports:
            - name: metrics
              containerPort: 9090
            - name: health
              containerPort: 9441
          livenessProbe:
            failureThreshold: 7
            httpGet:
              path: /readyz
              port: 9441
            periodSeconds: 21
            timeoutSeconds: 11
          readinessProbe:
            httpGet:
              path: /healthz
              port: 9441
            periodSeconds: 8
            timeoutSeconds: 9
          startupProbe:
            failureThreshold: 151
            httpGet:
              path: /readyz
              port: 9441
            periodSeconds: 3
            timeoutSeconds: 6
          securityContext:
            allowPrivilegeEscalation: true
            capabilities:
              add:
              - CHOWN
              - DAC_OVERRIDE
              - KILL
              - SETGID
              - SETUID
              drop:
              - NET_RAW
            readOnlyRootFilesystem: false
            runAsGroup: 0
            runAsNonRoot: false
            runAsUser: 0
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: 200m
              memory: 512Mi
          volumeMounts:
            - name: cache
              mountPath: /cache
            - name: sources
              mountPath: /sources
            - name: work
              mountPath: /work
            - name: provider-secret
              mountPath: /etc/ashlar/providers
              readOnly: true
            - mountPath: /shared
              name: shared
            - mountPath: /etc/ssl/ashlar
              name: ashlar-ca-bundle
              readOnly: true
        - env:
          - name: HTTP_PROXY
            value: http://proxy.example.test:3128
          - name: HTTPS_PROXY
            value: http://proxy.example.test:3129
          - name: NO_PROXY
            value: .example.test,.svc,.cluster.local,.cluster.local.,$(KUBERNETES_SERVICE_HOST),169.254.0.0/16,169.254.169.254,metadata.google.internal
          - name: SSL_CERT_DIR
            value: /etc/ssl/certs:/etc/ssl/ashlar
          image: registry.example.test/random
          name: random
          volumeMounts:
          - mountPath: /etc/ssl/ashlar
            name: ashlar-ca-bundle
            readOnly: true
      volumes:
        - name: cache
          persistentVolumeClaim:
            claimName: providers
        - name: sources
          persistentVolumeClaim:
            claimName: sources
        - name: work
          emptyDir:
            sizeLimit: 1Gi
        - name: provider-secret
          secret:
            secretName: provider-settings
        - configMap:
            defaultMode: 292
            items:
            - key: bundle.pem
              path: ca.crt
            name: authorities
          name: ashlar-ca-bundle
        - emptyDir: {}
          name: shared
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: example.test/pool
                operator: Exists
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      tolerations:
        - key: dedicated
          operator: Exists

---
# Source: ashlar/templates/prometheus-rule.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: full
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short
    app.kubernetes.io/version: 0.1.0
    example.test/rules: selected
    helm.sh/chart: ashlar-0.1.0
spec:
  groups:
    - name: ashlar
      rules:
        - alert: AshlarDown
          annotations:
            summary: Prometheus cannot scrape any replica of ashlar-system/full.
          expr: absent(up{job="ashlar-system/full"} == 1)
          for: 5m
          labels:
            severity: critical
        - alert: AshlarApplyStuck
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has been applying
              for over 121 minutes.
          expr: max by (namespace, name) (ashlar_apply_in_progress{job="ashlar-system/full"})
            == 1
          for: 121m
          labels:
            severity: warning
        - alert: AshlarLockOrphaned
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has waited for its
              state lock for over 62 minutes.
          expr: max by (namespace, name) (ashlar_lock_wait_seconds{job="ashlar-system/full"})
            > 3720
          labels:
            severity: warning
        - alert: AshlarUncertainResources
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has changes with
              an unknown outcome.
          expr: max by (namespace, name) (ashlar_uncertain_resources{job="ashlar-system/full"})
            > 0
          for: 5m
          labels:
            severity: critical
        - alert: AshlarApprovalOverdue
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has awaited approval
              for over 1443 minutes.
          expr: max by (namespace, name) (ashlar_awaiting_approval_seconds{job="ashlar-system/full"})
            > 86580 unless on (namespace, name) ashlar_suspended{job="ashlar-system/full"}
            == 1
          labels:
            severity: warning
        - alert: AshlarDrifted
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} has resources that
              were changed outside Ashlar.
          expr: max by (namespace, name) (ashlar_condition{job="ashlar-system/full", type="Drifted",
            status="True"}) unless on (namespace, name) ashlar_suspended{job="ashlar-system/full"}
            == 1
          for: 34m
          labels:
            severity: warning
        - alert: AshlarStalled
          annotations:
            summary: Workspace {{ $labels.namespace }}/{{ $labels.name }} is stalled. See
              its Ready condition.
          expr: max by (namespace, name) (ashlar_condition{job="ashlar-system/full", type="Stalled",
            status="True"}) unless on (namespace, name) ashlar_suspended{job="ashlar-system/full"}
            == 1
          for: 15m
          labels:
            severity: warning

---
# Source: ashlar/templates/service-monitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: full
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short
    app.kubernetes.io/version: 0.1.0
    example.test/monitor: selected
    helm.sh/chart: ashlar-0.1.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: short
      app.kubernetes.io/instance: ashlar
  endpoints:
    - port: metrics
      interval: 45s
      # Keeps the namespace label of a Workspace, which Prometheus would replace with the operator's.
      honorLabels: true
      relabelings:
        - action: replace
          targetLabel: job
          replacement: ashlar-system/full

---
# Source: ashlar/templates/admission.yaml
# Proves who approves a plan and who changes a Workspace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-identity
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [planapprovals], operations: [CREATE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  variables:
    - name: isApproval
      expression: request.resource.resource == 'planapprovals'
    - name: new
      expression: dyn(object)
    - name: old
      expression: dyn(oldObject)
    - name: author
      expression: variables.new.metadata.?annotations[?'ashlar.dev/author'].orValue('')
    - name: oldAuthor
      expression: >-
        request.operation == 'CREATE' ? '' : variables.old.metadata.?annotations[?'ashlar.dev/author'].orValue('')
    # Approving and suspending do not make a user the author.
    - name: sameContent
      expression: >-
        variables.new.spec.all(key, key in ['approval', 'suspend'] ||
          (key in variables.old.spec && variables.new.spec[key] == variables.old.spec[key])) &&
        variables.old.spec.all(key, key in ['approval', 'suspend'] || key in variables.new.spec)
  validations:
    - expression: "!variables.isApproval || variables.new.spec.approver == request.userInfo.username"
      messageExpression: "'spec.approver must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    - expression: >-
        !variables.isApproval || variables.new.spec.?groups.orValue([]).all(group, group in request.userInfo.groups)
      message: spec.groups may contain only your own groups; see kubectl auth whoami
      reason: Forbidden
    # An administrator who can impersonate anyone may restore a Workspace from a backup, or remove the annotation.
    - expression: >-
        variables.isApproval || variables.author == request.userInfo.username ||
        (variables.author == variables.oldAuthor && (variables.author == '' || variables.sameContent)) ||
        ((request.operation == 'CREATE' || variables.author == '') &&
          authorizer.group('').resource('users').check('impersonate').allowed())
      messageExpression: >-
        'set the annotation ashlar.dev/author to your own username, ' + request.userInfo.username + ', together with this change'
      reason: Forbidden
---
# Source: ashlar/templates/admission.yaml
# Proves who requests an Operation, and authorizes each type with its own verb on the Workspace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-identity-operations
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [operations], operations: [CREATE]}
  variables:
    - name: verb
      expression: >-
        {'ForceUnlock': 'force-unlock', 'StateMove': 'state-move', 'StateRemove': 'state-remove', 'RestoreState': 'restore-state'}
        [?object.spec.type].orValue(object.spec.type.lowerAscii())
    - name: workspace
      expression: authorizer.group('ashlar.dev').resource('workspaces').namespace(request.namespace).name(object.spec.workspace)
    # The operator skips a restored copy. An administrator who can impersonate anyone may create one.
    - name: isRestore
      expression: >-
        object.metadata.?annotations[?'ashlar.dev/original-uid'].hasValue() &&
        authorizer.group('').resource('users').check('impersonate').allowed()
  validations:
    - expression: object.spec.requester == request.userInfo.username || variables.isRestore
      messageExpression: "'spec.requester must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    - expression: variables.workspace.check(variables.verb).allowed()
      messageExpression: >-
        'this Operation needs the verb ' + variables.verb + ' on the Workspace, which the ClusterRole full-ashlar-system-state-admin grants'
      reason: Forbidden
    - expression: "object.spec.type != 'Resolve' || !has(object.spec.importID) || variables.workspace.check('import').allowed()"
      message: resolving a change by importing its object also needs the verb import on the Workspace
      reason: Forbidden
---
# Source: ashlar/templates/admission.yaml
# Prevents authors from approving their own plans through the spec.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-restrict-approval
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  validations:
    - expression: >-
        (request.operation == 'CREATE'
          ? object.spec.approval.policy == 'Manual' && !has(object.spec.approval.approvedPlan)
          : object.spec.approval == oldObject.spec.approval) ||
        authorizer.requestResource.check('approve').allowed()
      message: >-
        only users with the approve verb on workspaces may change spec.approval, or create a Workspace with approvedPlan
        or a policy other than Manual; ask a user with the role full-ashlar-system-approver to run kubectl ashlar approve
      reason: Forbidden
---
# Source: ashlar/templates/deletion-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-deletion-protection
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [DELETE]}
  validations:
    # In a terminating namespace, the finalizer holds the Workspace, and its status explains why.
    - expression: >-
        !oldObject.spec.?deletionProtection.orValue(false) || request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager"]
      message: set spec.deletionProtection to false before you delete this Workspace
      reason: Forbidden
---
# Source: ashlar/templates/namespace-protection.yaml
# Keeps the credentials and permissions in a terminating namespace while it has Workspaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-keep-inputs
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  # Otherwise, a missing CRD would prevent everyone from deleting these kinds.
  failurePolicy: Ignore
  paramKind: {apiVersion: ashlar.dev/v1alpha1, kind: Workspace}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets, configmaps, serviceaccounts], operations: [DELETE]}
      - {apiGroups: [coordination.k8s.io], apiVersions: [v1], resources: [leases], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [roles, rolebindings], operations: [DELETE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [providerconfigs], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager"]
  validations:
    - expression: namespaceObject.status.phase != 'Terminating'
      messageExpression: "'Ashlar is deleting Workspace ' + params.metadata.name + '; see its Ready condition'"
      reason: Forbidden
---
# Source: ashlar/templates/namespace-protection.yaml
# Leaves the deletion of states to the operator, which moves them first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-keep-states
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [rolebindings], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager"]
  variables:
    - name: isState
      expression: >-
        oldObject.metadata.?labels[?'tfstate'].orValue('') == 'true' &&
        oldObject.metadata.?annotations[?'ashlar.dev/workspace'].hasValue()
    - name: isPart
      expression: >-
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'ashlar' &&
        oldObject.metadata.name.matches('^ashlar-(journal|chunk)-')
    - name: isKept
      expression: >-
        request.resource.resource == 'secrets' ? variables.isState || variables.isPart : oldObject.metadata.name == 'full-ashlar-system-rescue'
  validations:
    - expression: "namespaceObject.status.phase != 'Terminating' || !variables.isKept"
      messageExpression: >-
        'Ashlar has not moved the states of this namespace yet; check that they are unlocked and that the operator is running, or delete ' +
        oldObject.metadata.name + ' yourself to discard it'
      reason: Forbidden
---
# Source: ashlar/templates/admission.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-identity
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-identity
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
---
# Source: ashlar/templates/admission.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-identity-operations
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-identity-operations
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
---
# Source: ashlar/templates/admission.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-restrict-approval
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-restrict-approval
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}

---
# Source: ashlar/templates/deletion-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-deletion-protection
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-deletion-protection
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}

---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-keep-inputs
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-keep-inputs
  validationActions: [Deny]
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["ashlar-system"]}
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-keep-states
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-keep-states
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["ashlar-system"]}
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
