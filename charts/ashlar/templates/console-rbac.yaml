{{- $console := include "ashlar.console" . | fromJson }}
{{- /* Otherwise, the console has no permissions of its own. */}}
{{- if and $console.enabled $console.readOnly .Values.rbac.create }}
{{- $name := printf "%s-console" (include "ashlar.clusterName" .) }}
{{- $reads := list (dict "apiGroups" (list "ashlar.dev") "resources" (list "workspaces" "runs" "planapprovals" "pullrequests") "verbs" (list "get" "list" "watch")) (dict "apiGroups" (list "ashlar.dev") "resources" (list "plans") "verbs" (list "get")) }}
{{- $reviews := list (dict "apiGroups" (list "authorization.k8s.io") "resources" (list "subjectaccessreviews") "verbs" (list "create")) }}
{{- /* The empty namespace stands for the cluster. */}}
{{- range $namespace := prepend (.Values.watchNamespaces | default list) "" }}
{{- $kind := empty $namespace | ternary "ClusterRole" "Role" }}
{{- $metadata := dict "name" $name "labels" (include "ashlar.consoleLabels" $ | fromYaml) }}
{{- $rules := empty $.Values.watchNamespaces | ternary (concat $reads $reviews) $reviews }}
{{- if $namespace }}
{{- $_ := set $metadata "namespace" $namespace }}
{{- $rules = $reads }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  {{- toYaml $rules | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "ashlar.consoleName" $ }}, namespace: {{ quote $.Release.Namespace }}}
{{- end }}
{{- end }}
