{{- if .Values.crds.install }}
{{- /*
Argo CD before 3.5 reports a CRD as Degraded until it is established, and does not refresh the Application when that happens.
The operator's readiness already depends on the Workspace CRD.
*/}}
{{- $annotations := dict "argocd.argoproj.io/ignore-healthcheck" "true" }}
{{- if .Values.crds.keep }}
{{- $_ := set $annotations "helm.sh/resource-policy" "keep" }}
{{- end }}
{{- range $path, $_ := .Files.Glob "definitions/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- $_ := set $crd.metadata "annotations" (merge (dict) $annotations (default dict $crd.metadata.annotations)) }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
