{{- $values := include "ashlar.values" . | fromJson }}
{{- if and .Values.rbac.create $values.clusterResources }}
{{- $name := include "ashlar.clusterName" . }}
# Lets the operator read cluster-scoped settings and write their status, and read namespace labels and the admission policies.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-policies
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    {{- include "ashlar.permissionAnnotations" $ | nindent 4 }}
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
    resourceNames: [{{ $name }}-identity, {{ $name }}-identity-operations, {{ $name }}-identity-plan-requests]
    verbs: [get]
  {{- if dig "gitops" "read" true $values }}
  # Their status shows whether the deletion of a Workspace is part of a rename or a move.
  - apiGroups: [argoproj.io]
    resources: [applications]
    verbs: [get, list]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [get, list]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [get, list]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-policies
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
  annotations:
    {{- include "ashlar.permissionAnnotations" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}-policies
subjects:
  - kind: ServiceAccount
    name: {{ include "ashlar.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
