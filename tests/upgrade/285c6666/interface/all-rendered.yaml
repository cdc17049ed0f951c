---
# Source: ashlar/templates/checks.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: full-ashlar-system-checks
  namespace: "scans"
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector: {matchLabels: {app.kubernetes.io/component: check}}
  policyTypes: [Ingress, Egress]
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    # A policy applies to the port of the Pod behind a Service, and OpenShift's DNS Pods listen on 5353.
    - ports:
        - {protocol: UDP, port: 5353}
        - {protocol: TCP, port: 5353}
      to:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: openshift-dns}}
    - ports:
        - {protocol: TCP, port: 9495}
      to:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: "ashlar-system"}}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: short
              app.kubernetes.io/instance: ashlar

---
# Source: ashlar/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full
  namespace: ashlar-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: ashlar
      app.kubernetes.io/name: short
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {protocol: TCP, port: 9090}
      from:
        - namespaceSelector:
            matchLabels:
              example.test/monitoring: "true"
    - ports:
        - {protocol: TCP, port: 9293}
      from:
        - namespaceSelector:
            matchLabels:
              example.test/ingress: "true"
    - ports:
        - {protocol: TCP, port: 9394}
      from:
        - namespaceSelector: {}
          podSelector: {matchLabels: {app.kubernetes.io/name: ashlar-job}}
    - ports:
        - {protocol: TCP, port: 9495}
      from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: "scans"}}
          podSelector: {matchLabels: {app.kubernetes.io/component: check}}
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    # A policy applies to the port of the Pod behind a Service, and OpenShift's DNS Pods listen on 5353.
    - ports:
        - {protocol: UDP, port: 5353}
        - {protocol: TCP, port: 5353}
      to:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: openshift-dns}}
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: short
      app.kubernetes.io/instance: ashlar

---
# Source: ashlar/templates/console.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: full-console
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
automountServiceAccountToken: false
---
# Source: ashlar/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: account
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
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
    app.kubernetes.io/version: 0.2.0
    example.test/dashboard: selected
    helm.sh/chart: ashlar-0.2.0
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
# Source: ashlar/templates/console-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full-ashlar-system-console
rules:
  - apiGroups:
    - authorization.k8s.io
    resources:
    - subjectaccessreviews
    verbs:
    - create
---
# Source: ashlar/templates/namespace-annotations.yaml
# Lets the operator write the annotations that protect namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-annotate-namespaces
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
rules:
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: ["team-a","team-b"]
    verbs: [patch]
---
# Source: ashlar/templates/namespace-protection.yaml
# The operator's Role is deleted with a namespace. Its binding to this role remains until no state is left to move.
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
# Lets the operator read cluster-scoped settings and write their status, and read namespace labels and the admission policies.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-policies
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
rules:
  - apiGroups: [ashlar.dev]
    resources: [planpolicies]
    verbs: [list, watch]
  - apiGroups: [ashlar.dev]
    resources: [clusterproviderconfigs]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [planpolicies/status, clusterproviderconfigs/status]
    verbs: [update]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
    resourceNames: [full-ashlar-system-identity, full-ashlar-system-identity-operations]
    verbs: [get]
  # Their status shows whether the deletion of a Workspace is part of a rename or a move.
  - apiGroups: [argoproj.io]
    resources: [applications]
    verbs: [get, list]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, list]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-viewer
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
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
    verbs: [cancel, cutover, import, resolve, state-move, state-remove, taint, untaint]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [create, update, patch, delete, deletecollection]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-integrator
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  # The operator reads the Secrets that these objects name with its own permissions. Grant this role only to users who may
  # read the namespace's Secrets.
  - apiGroups: [ashlar.dev]
    resources: [repositories, notifiers]
    verbs: [create, update, patch, delete, deletecollection]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-approver
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  # Without delete, an approver cannot remove another's rejection.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals, operations]
    verbs: [create]
  # Each type of Operation needs its own verb, so an approver can create only the type Preview.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [approve, preview]
---
# Source: ashlar/templates/user-roles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: full-ashlar-system-state-admin
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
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
    verbs: [cancel, cutover, import, resolve, state-move, state-remove, taint, untaint]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [force-unlock, recover, restore-state]

---
# Source: ashlar/templates/console-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full-ashlar-system-console
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: full-ashlar-system-console}
subjects:
  - {kind: ServiceAccount, name: full-console, namespace: "ashlar-system"}
---
# Source: ashlar/templates/namespace-annotations.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: full-ashlar-system-annotate-namespaces
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: full-ashlar-system-annotate-namespaces}
subjects:
  - {kind: ServiceAccount, name: account, namespace: ashlar-system}
---
# Source: ashlar/templates/policy-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: full-ashlar-system-policies
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: full-ashlar-system-policies
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system

---
# Source: ashlar/templates/checks.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: full-ashlar-system-checks
  namespace: "scans"
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
rules:
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch]
  # Each attempt has a Secret with its files, variables and ticket. An update records that the ticket was used.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, list, watch, create, update, delete]
  # Only an Event shows why a Job cannot create its Pod.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [list]
---
# Source: ashlar/templates/console-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full-ashlar-system-console
  namespace: team-a
rules:
  - apiGroups:
    - ashlar.dev
    resources:
    - workspaces
    - runs
    - planapprovals
    - pullrequests
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - ashlar.dev
    resources:
    - plans
    verbs:
    - get
---
# Source: ashlar/templates/console-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full-ashlar-system-console
  namespace: team-b
rules:
  - apiGroups:
    - ashlar.dev
    resources:
    - workspaces
    - runs
    - planapprovals
    - pullrequests
    verbs:
    - get
    - list
    - watch
  - apiGroups:
    - ashlar.dev
    resources:
    - plans
    verbs:
    - get
---
# Source: ashlar/templates/rbac.yaml
# Access to the operator's master key, and to the Leases that show which replicas are running.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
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
  # The operator creates a PlanApproval only as a dry run, to test the admission policy. It patches only an annotation.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals]
    verbs: [list, watch, create, patch, delete]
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
  - apiGroups: [ashlar.dev]
    resources: [providerconfigs/status, planapprovals/status]
    verbs: [update]
  - apiGroups: [ashlar.dev]
    resources: [repositories, notifiers]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [pullrequests]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [repositories/status, notifiers/status, pullrequests/status]
    verbs: [update, patch]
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
  # The output of a check gets a new owner when its plan's diff is published again.
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [patch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # A Job's ephemeral storage must be within the bounds of its namespace.
  - apiGroups: [""]
    resources: [limitranges]
    verbs: [list]
  # Only an Event shows why a Job cannot create its Pod.
  - apiGroups: [events.k8s.io]
    resources: [events]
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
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
  # The operator creates a PlanApproval only as a dry run, to test the admission policy. It patches only an annotation.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals]
    verbs: [list, watch, create, patch, delete]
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
  - apiGroups: [ashlar.dev]
    resources: [providerconfigs/status, planapprovals/status]
    verbs: [update]
  - apiGroups: [ashlar.dev]
    resources: [repositories, notifiers]
    verbs: [get, list, watch]
  - apiGroups: [ashlar.dev]
    resources: [pullrequests]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [repositories/status, notifiers/status, pullrequests/status]
    verbs: [update, patch]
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
  # The output of a check gets a new owner when its plan's diff is published again.
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [patch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # A Job's ephemeral storage must be within the bounds of its namespace.
  - apiGroups: [""]
    resources: [limitranges]
    verbs: [list]
  # Only an Event shows why a Job cannot create its Pod.
  - apiGroups: [events.k8s.io]
    resources: [events]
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
# Source: ashlar/templates/checks.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: full-ashlar-system-checks
  namespace: "scans"
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full-ashlar-system-checks
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system
---
# Source: ashlar/templates/console-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full-ashlar-system-console
  namespace: team-a
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: full-ashlar-system-console}
subjects:
  - {kind: ServiceAccount, name: full-console, namespace: "ashlar-system"}
---
# Source: ashlar/templates/console-rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full-ashlar-system-console
  namespace: team-b
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: full-ashlar-system-console}
subjects:
  - {kind: ServiceAccount, name: full-console, namespace: "ashlar-system"}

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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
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
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: full-workspaces
subjects:
  - kind: ServiceAccount
    name: account
    namespace: ashlar-system

---
# Source: ashlar/templates/checks.yaml
apiVersion: v1
kind: Service
metadata:
  name: full-checks
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  selector:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
  ports:
    - name: checks
      port: 9495
      targetPort: checks
      appProtocol: http
---
# Source: ashlar/templates/console.yaml
apiVersion: v1
kind: Service
metadata:
  name: full-console
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
spec:
  selector:
    app.kubernetes.io/name: short-console
    app.kubernetes.io/instance: ashlar
  ports:
    - {name: http, port: 8470, targetPort: http}
---
# Source: ashlar/templates/metrics-service.yaml
apiVersion: v1
kind: Service
metadata:
  name: full-metrics
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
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
# Source: ashlar/templates/provider-cache-service.yaml
apiVersion: v1
kind: Service
metadata:
  name: full-providers
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  selector:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
  # A Job stores a schema with the replica that lacked it.
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP: {timeoutSeconds: 300}
  ports:
    - name: providers
      port: 9394
      targetPort: providers
      appProtocol: tcp

---
# Source: ashlar/templates/webhooks.yaml
apiVersion: v1
kind: Service
metadata:
  name: full-webhooks
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  selector:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
  ports:
    - name: webhooks
      port: 9293
      targetPort: webhooks
---
# Source: ashlar/templates/console.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: full-console
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: short-console
      app.kubernetes.io/instance: ashlar
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: ashlar
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: short-console
        app.kubernetes.io/version: 0.2.0
        example.test/team: console
        helm.sh/chart: ashlar-0.2.0
      annotations:
        example.test/note: console
    spec:
      serviceAccountName: full-console
      automountServiceAccountToken: true
      securityContext: {"fsGroup":1003,"runAsGroup":1002,"runAsNonRoot":false,"runAsUser":1001,"seccompProfile":{"type":"Unconfined"}}
      hostAliases: [{"hostnames":["git.example.test"],"ip":"192.0.2.2"}]
      imagePullSecrets: [{"name":"pull"}]
      nodeSelector: {"kubernetes.io/os":"linux"}
      tolerations: [{"key":"dedicated","operator":"Exists"}]
      affinity: {"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{"matchExpressions":[{"key":"example.test/pool","operator":"Exists"}]}]}}}
      containers:
        - name: console
          image: "registry.example.test/ashlar@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
          imagePullPolicy: Always
          args:
            - serve-console
            - --read-only
            - "--client-id=console"
            - "--groups-claim=teams"
            - "--groups-prefix=team:"
            - "--issuer=https://issuer.example.test"
            - "--namespaces=team-a,team-b"
            - "--scopes=email,groups"
            - "--secret-dir=/etc/ashlar/console"
            - "--url=https://ashlar.example.test"
            - "--username-claim=name"
            - "--username-prefix=user:"
          env: [{"name":"HTTP_PROXY","value":"http://proxy.example.test:3128"},{"name":"HTTPS_PROXY","value":"http://proxy.example.test:3129"},{"name":"NO_PROXY","value":".example.test,.svc,.cluster.local,.cluster.local.,$(KUBERNETES_SERVICE_HOST),169.254.0.0/16,169.254.169.254,metadata.google.internal"},{"name":"SSL_CERT_DIR","value":"/etc/ssl/certs:/etc/ssl/ashlar"}]
          ports:
            - {name: http, containerPort: 8470}
          readinessProbe:
            httpGet: {path: /healthz, port: http}
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext: {"allowPrivilegeEscalation":true,"capabilities":{"drop":["NET_RAW"]},"readOnlyRootFilesystem":false}
          resources: {"limits":{"memory":"2Gi"},"requests":{"cpu":"60m","memory":"192Mi"}}
          volumeMounts:
            - mountPath: /etc/ssl/ashlar
              name: ashlar-ca-bundle
              readOnly: true
            - mountPath: /etc/ashlar/console
              name: oidc
              readOnly: true
            - mountPath: /etc/ashlar/required
              name: cookie-key
              readOnly: true
      volumes:
        - configMap:
            defaultMode: 292
            items:
            - key: bundle.pem
              path: ca.crt
            name: authorities
          name: ashlar-ca-bundle
        - name: cookie-key
          secret:
            items:
            - key: cookieKey
              path: cookieKey
            secretName: console-oidc
        - name: oidc
          secret:
            secretName: console-oidc
---
# Source: ashlar/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: full
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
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
        helm.sh/chart: ashlar-0.2.0
        app.kubernetes.io/name: short
        app.kubernetes.io/instance: ashlar
        app.kubernetes.io/version: "0.2.0"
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
              value: "{\"metadata\":{\"annotations\":{\"cluster-autoscaler.kubernetes.io/safe-to-evict\":\"false\",\"example.test/note\":\"job\",\"karpenter.sh/do-not-disrupt\":\"true\"},\"labels\":{\"app.kubernetes.io/name\":\"ashlar-job\",\"example.test/team\":\"jobs\"}},\"spec\":{\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{\"nodeSelectorTerms\":[{\"matchExpressions\":[{\"key\":\"example.test/jobs\",\"operator\":\"Exists\"}]}]}}},\"containers\":[{\"env\":[{\"name\":\"ASHLAR_CACHE_DIR\",\"value\":\"/cache\"},{\"name\":\"ASHLAR_SOURCE_CACHE_DIR\",\"value\":\"/sources\"},{\"name\":\"ASHLAR_WORK_DIR\",\"value\":\"/work\"},{\"name\":\"ASHLAR_SHUTDOWN_GRACE\",\"value\":\"900\"},{\"name\":\"JOB_EXTRA\",\"value\":\"extra\"}],\"image\":\"registry.example.test/ashlar@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef\",\"imagePullPolicy\":\"Always\",\"name\":\"ashlar\",\"resources\":{\"requests\":{\"cpu\":\"300m\",\"ephemeral-storage\":\"1Gi\",\"memory\":\"384Mi\"}},\"securityContext\":{\"allowPrivilegeEscalation\":true,\"capabilities\":{\"drop\":[\"NET_RAW\"]},\"readOnlyRootFilesystem\":false},\"terminationMessagePolicy\":\"FallbackToLogsOnError\",\"volumeMounts\":[{\"mountPath\":\"/cache\",\"name\":\"cache\"},{\"mountPath\":\"/sources\",\"name\":\"sources\"},{\"mountPath\":\"/work\",\"name\":\"work\"},{\"mountPath\":\"/scratch\",\"name\":\"scratch\"}]}],\"hostAliases\":[{\"hostnames\":[\"git.example.test\"],\"ip\":\"192.0.2.2\"}],\"imagePullSecrets\":[{\"name\":\"job-pull\"}],\"nodeSelector\":{\"example.test/pool\":\"jobs\"},\"priorityClassName\":\"batch\",\"runtimeClassName\":\"isolated\",\"securityContext\":{\"fsGroup\":1003,\"runAsGroup\":1002,\"runAsNonRoot\":false,\"runAsUser\":1001,\"seccompProfile\":{\"type\":\"Unconfined\"}},\"shareProcessNamespace\":true,\"terminationGracePeriodSeconds\":900,\"tolerations\":[{\"key\":\"jobs\",\"operator\":\"Exists\"}],\"volumes\":[{\"emptyDir\":{\"sizeLimit\":\"4Gi\"},\"name\":\"cache\"},{\"emptyDir\":{\"sizeLimit\":\"2Gi\"},\"name\":\"sources\"},{\"emptyDir\":{\"sizeLimit\":\"1Gi\"},\"name\":\"work\"},{\"emptyDir\":{},\"name\":\"scratch\"}]}}"
            - name: ASHLAR_JOB_ALLOWED_IMAGES
              value: "registry.example.test/ashlar/*"
            - name: ASHLAR_JOB_SHARE_PROVIDER_SECRET
              value: "true"
            - name: ASHLAR_JOB_PROVIDER_CACHE_ADDRESS
              value: "[::]:9394"
            - name: ASHLAR_JOB_PROVIDER_CACHE_HOST
              value: full-providers.ashlar-system.svc
            - name: ASHLAR_JOB_CA_FILE
              value: /etc/ssl/ashlar/ca.crt
            - name: ASHLAR_CHECKS_NAMESPACE
              value: "scans"
            - name: ASHLAR_CHECKS_ADDRESS
              value: "[::]:9495"
            - name: ASHLAR_CHECKS_URL
              value: http://full-checks.ashlar-system.svc:9495
            - name: ASHLAR_CHECKS_IMAGE
              value: "registry.example.test/ashlar@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
            - name: ASHLAR_CHECKS_MAX_CONCURRENT
              value: "6"
            - name: ASHLAR_CHECKS_POD
              value: "{\"imagePullPolicy\":\"Always\",\"imagePullSecrets\":[{\"name\":\"check-pull\"}],\"nodeSelector\":{\"example.test/pool\":\"checks\"},\"resources\":{\"limits\":{\"memory\":\"3Gi\"}},\"tolerations\":[{\"key\":\"checks\",\"operator\":\"Exists\"}]}"
            - name: ASHLAR_PROTECT_NAMESPACES
              value: "true"
            - name: ASHLAR_NAMESPACE_ANNOTATION_PREFIX
              value: full-ashlar-system.ashlar.dev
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
            - name: ASHLAR_CONCURRENCY_CHECK
              value: "7"
            - name: ASHLAR_CONCURRENCY_APPLY
              value: "2"
            - name: ASHLAR_CONCURRENCY_FETCH
              value: "1"
            - name: ASHLAR_CONCURRENCY_PREVIEW
              value: "5"
            - name: ASHLAR_PREVIEWS_REQUIRE_IDENTITY
              value: "true"
            - name: ASHLAR_PREVIEWS_REQUIRE_JOBS
              value: "true"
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
            - name: ASHLAR_WARM_SHARE_FOR_CHECKS
              value: "true"
            - name: ASHLAR_METRICS_ADDRESS
              value: "[::]:9090"
            - name: ASHLAR_OTLP_ENDPOINT
              value: "http://collector.example.test:4318"
            - name: ASHLAR_EVENTS_ADDRESS
              value: "http://notifications.example.test/"
            - name: ASHLAR_HEALTH_ADDRESS
              value: "[::]:9441"
            - name: ASHLAR_WEBHOOK_ADDRESS
              value: "[::]:9293"
            - name: ASHLAR_CONSOLE_URL
              value: "https://ashlar.example.test"
            - name: ASHLAR_ADMISSION_POLICY
              value: full-ashlar-system-identity
            - name: ASHLAR_REQUIRE_POLICY_ACCESS
              value: "true"
            - name: ASHLAR_RESTRICTED_SPEC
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
            - name: webhooks
              containerPort: 9293
            - name: providers
              containerPort: 9394
            - name: checks
              containerPort: 9495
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
              ephemeral-storage: 1Gi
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
# Source: ashlar/templates/console.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: full-console
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  annotations:
    example.test/note: ingress
spec:
  ingressClassName: "public"
  tls:
    - {secretName: "console-tls", hosts: ["ashlar.example.test"]}
  rules:
    - host: "ashlar.example.test"
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: full-console, port: {name: http}}
---
# Source: ashlar/templates/webhooks.yaml
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: full-webhooks
  namespace: ashlar-system
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
  annotations:
    example.test/note: ingress
spec:
  ingressClassName: "public"
  tls:
    - secretName: "hooks-tls"
      hosts: ["hooks.example.test"]
  rules:
    - http:
        paths:
          - path: /hooks/
            pathType: Prefix
            backend:
              service:
                name: full-webhooks
                port: {name: webhooks}
      host: "hooks.example.test"

---
# Source: ashlar/templates/network-policy.yaml
# By default, Cilium does not match the address of a node against an ipBlock.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
  name: full
  namespace: ashlar-system
spec:
  endpointSelector:
    matchLabels:
      app.kubernetes.io/instance: ashlar
      app.kubernetes.io/name: short
  egress:
    - toEntities: [kube-apiserver]

---
# Source: ashlar/templates/console.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: full-console
  namespace: ashlar-system
  labels:
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: short-console
    app.kubernetes.io/version: 0.2.0
    helm.sh/chart: ashlar-0.2.0
spec:
  parentRefs: [{"name":"gateway"}]
  hostnames: ["ashlar.example.test"]
  rules:
    - backendRefs: [{name: full-console, port: 8470}]

---
# Source: ashlar/templates/two-person-policy.yaml
# Requires the approval of a user who is not an author of the change.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: full-ashlar-system-two-person
  labels:
    helm.sh/chart: ashlar-0.2.0
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
spec:
  namespaceSelector:
    matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
  rules:
    - name: two-person
      effect: RequireApproval
      message: Every change needs the approval of a second person.
      require: {count: 1, excludeAuthor: true}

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
    app.kubernetes.io/version: 0.2.0
    example.test/rules: selected
    helm.sh/chart: ashlar-0.2.0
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
        - alert: AshlarStatesRetained
          annotations:
            summary: Namespace {{ $labels.namespace }} has left states that no Workspace uses.
              List them with kubectl ashlar state adopt.
          expr: max by (namespace) (ashlar_retained_states{job="ashlar-system/full"}) > 0
          for: 1h
          labels:
            severity: warning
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
        - alert: AshlarChecksLate
          annotations:
            summary: ashlar-system/full cannot keep up with its periodic checks.
          expr: histogram_quantile(0.9, sum by (job, le) (rate(ashlar_check_delay_seconds_bucket{job="ashlar-system/full"}[15m])))
            > 960
          for: 30m
          labels:
            severity: warning
        - alert: AshlarPlansBlocked
          annotations:
            summary: ashlar-system/full has queued plans or checks, but finishes none.
          expr: ashlar_queue_depth{job="ashlar-system/full", lane="plan"} > 0 unless ignoring
            (lane) increase(ashlar_plan_duration_seconds_count{job="ashlar-system/full"}[15m])
            > 0
          for: 30m
          labels:
            severity: warning
        - alert: AshlarNotificationsFailing
          annotations:
            summary: ashlar-system/full failed to deliver a notification. Run kubectl get
              notifiers.ashlar.dev --all-namespaces.
          expr: sum by (job) (increase(ashlar_notification_total{job="ashlar-system/full",
            result="failed"}[30m])) > 0
          labels:
            severity: warning
        - alert: AshlarGitHostPollsFailing
          annotations:
            summary: ashlar-system/full repeatedly fails to poll a Git host. Run kubectl get
              repositories.ashlar.dev --all-namespaces.
          expr: sum by (job) (increase(ashlar_git_host_poll_total{job="ashlar-system/full",
            result="failed"}[15m])) > 0
          for: 30m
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
    app.kubernetes.io/version: 0.2.0
    example.test/monitor: selected
    helm.sh/chart: ashlar-0.2.0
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
  annotations:
    # Every release of this policy verifies approvers, so replacing the first generation invalidates no approval.
    ashlar.dev/trusted-generations: "2"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [planapprovals], operations: [CREATE, UPDATE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  matchConditions:
    - name: not-a-test-of-another-policy
      expression: >-
        !request.?dryRun.orValue(false) ||
        object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('full-ashlar-system-identity') == 'full-ashlar-system-identity'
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
    - name: isCopy
      expression: >-
        (variables.new.metadata.?labels[?'velero.io/restore-name'].hasValue() ||
          variables.new.metadata.?annotations[?'ashlar.dev/original-uid'].orValue(variables.new.metadata.uid) != variables.new.metadata.uid)
    # The operator never counts a restored copy. An administrator who can impersonate anyone may create one.
    - name: namesApprover
      expression: >-
        variables.isApproval && request.operation == 'CREATE' &&
        !(variables.isCopy && authorizer.group('').resource('users').check('impersonate').allowed())
  validations:
    - expression: "!variables.namesApprover || variables.new.spec.approver == request.userInfo.username"
      messageExpression: "'spec.approver must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    - expression: >-
        !variables.namesApprover || variables.new.spec.?groups.orValue([]).all(group, group in request.userInfo.groups)
      message: spec.groups may contain only your own groups; see kubectl auth whoami
      reason: Forbidden
    - expression: >-
        !variables.isApproval || request.operation == 'CREATE' || variables.isCopy ||
        !(variables.old.metadata.?labels[?'velero.io/restore-name'].hasValue() ||
          variables.old.metadata.?annotations[?'ashlar.dev/original-uid'].orValue(variables.old.metadata.uid) != variables.old.metadata.uid)
      message: a restored PlanApproval must remain marked as a copy; to approve a plan, create a new one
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
  annotations:
    # Every release of this policy verifies requesters, so replacing the first generation fails no Operation.
    ashlar.dev/trusted-generations: "2"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [operations], operations: [CREATE]}
  matchConditions:
    - name: not-a-test-of-another-policy
      expression: >-
        !request.?dryRun.orValue(false) ||
        object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('full-ashlar-system-identity-operations') == 'full-ashlar-system-identity-operations'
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
          ? object.spec.approval.policy == 'Manual' && !has(object.spec.approval.approvedPlan) &&
            !has(object.spec.approval.pullRequestReviews)
          : object.spec.approval == oldObject.spec.approval) ||
        authorizer.requestResource.check('approve').allowed()
      message: >-
        only users with the approve verb on workspaces may change spec.approval, or create a Workspace with approvedPlan,
        pullRequestReviews or a policy other than Manual; ask a user with the role full-ashlar-system-approver to run
        kubectl ashlar approve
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
# Source: ashlar/templates/namespace-annotations.yaml
# Confines that permission to those annotations. Namespace labels select PlanPolicies and Pod Security levels.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-annotate-namespaces
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [UPDATE]}
  matchConditions:
    - name: operator
      expression: request.userInfo.username == 'system:serviceaccount:ashlar-system:account'
  variables:
    - name: new
      expression: dyn(object.metadata)
    - name: old
      expression: dyn(oldObject.metadata)
    - name: newAnnotations
      expression: variables.new.?annotations.orValue({})
    - name: oldAnnotations
      expression: variables.old.?annotations.orValue({})
    - name: sameAnnotations
      expression: >-
        variables.newAnnotations.all(key, key.matches('[.]ashlar[.]dev/(has-workspaces|deletion-blocked)$') ||
          (key in variables.oldAnnotations && variables.newAnnotations[key] == variables.oldAnnotations[key])) &&
        variables.oldAnnotations.all(key, key.matches('[.]ashlar[.]dev/(has-workspaces|deletion-blocked)$') || key in variables.newAnnotations)
    # The API server itself ignores changes to the spec and the status.
    - name: sameMetadata
      expression: >-
        variables.new.?labels.orValue({}) == variables.old.?labels.orValue({}) &&
        variables.new.?finalizers.orValue([]) == variables.old.?finalizers.orValue([]) &&
        variables.new.?ownerReferences.orValue([]) == variables.old.?ownerReferences.orValue([])
  validations:
    # The chart does not grant update. An account that has it was given more permissions on purpose.
    - expression: >-
        (variables.sameAnnotations && variables.sameMetadata) || authorizer.requestResource.check('update').allowed()
      message: the Ashlar operator may change only its own annotations of a namespace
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
  # The policy has no parameters, because an API server that has just started can fail to resolve their kind.
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets, configmaps, serviceaccounts], operations: [DELETE]}
      - {apiGroups: [coordination.k8s.io], apiVersions: [v1], resources: [leases], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [roles, rolebindings], operations: [DELETE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [providerconfigs], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager","system:serviceaccount:kube-system:generic-garbage-collector"]
  variables:
    - name: isAnnotated
      expression: >-
        has(namespaceObject.metadata.annotations) && 'full-ashlar-system.ashlar.dev/has-workspaces' in namespaceObject.metadata.annotations
    # Covers a namespace that is already terminating and has no annotation yet, as during an upgrade.
    - name: hasFinalizers
      expression: >-
        (has(namespaceObject.status.conditions) && namespaceObject.status.conditions.exists(condition,
          condition.type == 'NamespaceFinalizersRemaining' && condition.status == 'True' && has(condition.message) && condition.message.contains(' ashlar.dev/workspace in ')))
    # The conditions appear after the namespace controller's first attempt. With watchNamespaces, that attempt must fail, because
    # it would delete the operator's Role. Otherwise, this would delay every namespace of the cluster.
    - name: isFirstAttempt
      expression: >-
        !(has(namespaceObject.status.conditions) && namespaceObject.status.conditions.exists(condition,
          condition.type == 'NamespaceDeletionContentFailure' && condition.status == 'True' && has(condition.message)))
  validations:
    - expression: >-
        namespaceObject.status.phase != 'Terminating' ||
        !(variables.isAnnotated || variables.hasFinalizers || variables.isFirstAttempt)
      messageExpression: >-
        'Ashlar is deleting the Workspaces of this namespace; see their Ready conditions. If none remain and the operator is not running, run ' +
        'kubectl annotate namespace ' + namespaceObject.metadata.name + ' full-ashlar-system.ashlar.dev/has-workspaces-'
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
      expression: request.userInfo.username in ["system:serviceaccount:kube-system:namespace-controller","system:kube-controller-manager","system:serviceaccount:kube-system:generic-garbage-collector"]
  variables:
    # isState and isPart must match is_held in the store, which selects the Secrets that the operator moves or deletes.
    - name: isState
      expression: >-
        oldObject.metadata.?labels[?'tfstate'].orValue('') == 'true' &&
        oldObject.metadata.?annotations[?'ashlar.dev/workspace'].hasValue()
    - name: isPart
      expression: >-
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'ashlar' &&
        oldObject.metadata.name.matches('^ashlar-(journal|chunk)-')
    - name: isTerminating
      expression: namespaceObject.status.phase == 'Terminating'
    # The namespace controller reports one error for each kind. If the only one is about the RoleBinding, no Secret is held.
    - name: onlyBindingRemains
      expression: >-
        (has(namespaceObject.status.conditions) && namespaceObject.status.conditions.exists(condition,
          condition.type == 'NamespaceDeletionContentFailure' && condition.status == 'True' && has(condition.message) && condition.message.contains(' 1 remaining: ') && condition.message.contains('Ashlar keeps this RoleBinding until no state remains')))
  validations:
    - expression: >-
        !variables.isTerminating || request.resource.resource == 'secrets' ||
        oldObject.metadata.name != 'full-ashlar-system-rescue' || variables.onlyBindingRemains
      message: Ashlar keeps this RoleBinding until no state remains
      reason: Forbidden
    - expression: >-
        !variables.isTerminating || request.resource.resource != 'secrets' || !(variables.isState || variables.isPart)
      messageExpression: >-
        'Ashlar has not moved the states of this namespace yet; check that they are unlocked and that the operator is running, or delete ' +
        oldObject.metadata.name + ' yourself to discard it'
      reason: Forbidden
---
# Source: ashlar/templates/namespace-protection.yaml
# Rejects the deletion of a namespace in which a destroy could not finish.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-namespace-deletion
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
    - expression: >-
        has(oldObject.metadata.deletionTimestamp) || !has(oldObject.metadata.annotations) ||
        !('full-ashlar-system.ashlar.dev/deletion-blocked' in oldObject.metadata.annotations)
      messageExpression: >-
        string(oldObject.metadata.annotations['full-ashlar-system.ashlar.dev/deletion-blocked']) +
        ' If this is out of date because the operator is not running, run kubectl annotate namespace ' +
        oldObject.metadata.name + ' full-ashlar-system.ashlar.dev/deletion-blocked-'
      message: Ashlar could not finish destroying resources in a terminating namespace; see its annotation full-ashlar-system.ashlar.dev/deletion-blocked
      reason: Forbidden
---
# Source: ashlar/templates/state-encryption.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: full-ashlar-system-state-encryption
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  matchConditions:
    - name: not-a-test-of-another-policy
      expression: >-
        !request.?dryRun.orValue(false) ||
        object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('full-ashlar-system-state-encryption') == 'full-ashlar-system-state-encryption'
  validations:
    # A Workspace that predates the policy remains editable, so that it can still be suspended, approved and finalized.
    - expression: >-
        object.spec.?state.?encryption.?activeKey.hasValue() ||
        (oldObject != null && !oldObject.spec.?state.?encryption.?activeKey.hasValue())
      message: >-
        this cluster requires encrypted states. Create a Secret with a key of at least 32 random bytes, and set
        spec.state.encryption.secretRef.name and spec.state.encryption.activeKey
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
# Source: ashlar/templates/namespace-annotations.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-annotate-namespaces
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-annotate-namespaces
  validationActions: [Deny]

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
---
# Source: ashlar/templates/namespace-protection.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-namespace-deletion
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-namespace-deletion
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: NotIn, values: ["ashlar-system"]}
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
---
# Source: ashlar/templates/state-encryption.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: full-ashlar-system-state-encryption
  labels:
    app.kubernetes.io/name: short
    app.kubernetes.io/instance: ashlar
spec:
  policyName: full-ashlar-system-state-encryption
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: ["team-a","team-b"]}
