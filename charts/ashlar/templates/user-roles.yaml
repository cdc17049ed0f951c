{{- $values := include "ashlar.values" . | fromJson }}
{{- if and .Values.rbac.create $values.clusterResources }}
{{- range $role := list "viewer" "plan-viewer" "editor" "integrator" "approver" "state-admin" "submitter" "reporter" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "ashlar.clusterName" $ }}-{{ $role }}
  labels:
    {{- include "ashlar.labels" $ | nindent 4 }}
    {{- if and $values.rbac.aggregate (eq $role "viewer") }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    {{- else if and $values.rbac.aggregate (has $role (list "editor" "integrator")) }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    {{- end }}
rules:
  - apiGroups: [ashlar.dev]
    resources: [workspaces, runs, planapprovals, planpolicies, operations, repositories, pullrequests, notifiers]
    verbs: [get, list, watch]
  - apiGroups: ["", events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  {{- if not (has $role (list "viewer" "integrator")) }}
  - apiGroups: [ashlar.dev]
    resources: [plans]
    verbs: [get, list, watch]
  {{- end }}
  {{- if has $role (list "editor" "state-admin") }}
  - apiGroups: [ashlar.dev]
    resources: [operations]
    verbs: [create, delete]
  # Each type of Operation needs its own verb.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [cancel, cutover, import, resolve, state-move, state-remove, taint, untaint]
  {{- end }}
  {{- if has $role (list "editor" "submitter" "reporter") }}
  # A user who submits a plan runs code with the identity that plans, and can read the Workspace's state and source.
  - apiGroups: [ashlar.dev]
    resources: [planrequests]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [submit]
  {{- end }}
  {{- if eq $role "reporter" }}
  # A report can complete the commit status of a pull request.
  - apiGroups: [ashlar.dev]
    resources: [repositories]
    verbs: [report]
  {{- else if eq $role "state-admin" }}
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [force-unlock, recover, restore-state]
  {{- else if eq $role "editor" }}
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [create, update, patch, delete, deletecollection]
  {{- else if eq $role "integrator" }}
  # The operator reads the Secrets that these objects name with its own permissions. Grant this role only to users who may
  # read the namespace's Secrets.
  - apiGroups: [ashlar.dev]
    resources: [repositories, notifiers]
    verbs: [create, update, patch, delete, deletecollection]
  {{- else if eq $role "approver" }}
  # Without delete, an approver cannot remove another's rejection.
  - apiGroups: [ashlar.dev]
    resources: [planapprovals, operations]
    verbs: [create]
  # Each type of Operation needs its own verb, so an approver can create only the type Preview.
  - apiGroups: [ashlar.dev]
    resources: [workspaces]
    verbs: [approve, preview]
  {{- end }}
{{- end }}
{{- end }}
