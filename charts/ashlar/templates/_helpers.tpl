{{- define "ashlar.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "ashlar.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride | trunc 63 | trimSuffix "-" }}
{{- else if contains (include "ashlar.name" .) .Release.Name }}
{{- .Release.Name | trunc 63 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" .Release.Name (include "ashlar.name" .) | trunc 63 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{- /* The base name of cluster-scoped objects. Releases with watchNamespaces can have the same name in different namespaces. */ -}}
{{- define "ashlar.clusterName" -}}
{{- include "ashlar.fullname" . }}{{ if .Values.watchNamespaces }}-{{ .Release.Namespace }}{{ end }}
{{- end }}

{{- define "ashlar.selector" -}}
app.kubernetes.io/name: {{ include "ashlar.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "ashlar.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{ include "ashlar.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- /* Argo CD deletes a lower wave only once the higher ones are gone, so the operator has its permissions until it stops. */ -}}
{{- define "ashlar.permissionAnnotations" -}}
argocd.argoproj.io/sync-wave: "-1"
{{- end }}

{{- define "ashlar.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}
{{- default (include "ashlar.fullname" .) .Values.serviceAccount.name }}
{{- else }}
{{- default "default" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{- define "ashlar.keySecret" -}}
{{- default (print (include "ashlar.fullname" .) "-key") .Values.keySecret }}
{{- end }}

{{- define "ashlar.serviceAccountMode" -}}
{{- (.Values.identity | default dict).serviceAccounts | default "disabled" }}
{{- end }}

{{- define "ashlar.image" -}}
{{- if .Values.image.digest }}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest }}
{{- else }}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) }}
{{- end }}
{{- end }}

{{- /* The permissions that the operator needs in each namespace with Workspaces. */ -}}
{{- define "ashlar.workspaceRules" -}}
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
# The operator creates a PlanRequest only as a dry run too.
- apiGroups: [ashlar.dev]
  resources: [planrequests]
  verbs: [get, list, watch, create, delete]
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
  resources: [repositories/status, notifiers/status, pullrequests/status, planrequests/status]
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
{{- if (.Values.checks | default dict).namespace }}
# The output of a check gets a new owner when its plan's diff is published again.
- apiGroups: [ashlar.dev]
  resources: [plans]
  verbs: [patch]
{{- end }}
{{- if ne (include "ashlar.jobMode" .) "disabled" }}
{{ include "ashlar.jobRules" . }}
{{- end }}
{{- if ne (include "ashlar.serviceAccountMode" .) "disabled" }}
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get, list, watch]
{{- range $resource, $verb := dict "serviceaccounts" "impersonate" "serviceaccounts/token" "create" }}
- apiGroups: [""]
  resources: [{{ $resource }}]
  verbs: [{{ $verb }}]
  {{- with $.Values.identity.allowedNames }}
  resourceNames: {{ toJson . }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Empty if states are not protected from the deletion of their namespace. Reused values can lack the setting. */ -}}
{{- define "ashlar.protectsNamespaces" -}}
{{- $values := include "ashlar.values" . | fromJson }}
{{- if and $values.clusterResources $values.rbac.create (dig "protectNamespaces" true $values) }}true{{ end }}
{{- end }}

{{- /* The users as which Kubernetes deletes the content of a namespace. */ -}}
{{- define "ashlar.namespaceControllers" -}}
{{- list "system:serviceaccount:kube-system:namespace-controller" "system:kube-controller-manager" | toJson }}
{{- end }}
