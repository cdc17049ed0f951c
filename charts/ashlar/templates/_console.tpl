{{- /* The `console` values as JSON. Values that are reused from an older chart lack the defaults. */ -}}
{{- define "ashlar.console" -}}
{{- $values := include "ashlar.values" . | fromJson }}
{{- $oidc := dict "scopes" (list "email" "profile") "usernameClaim" "email" "groupsClaim" "groups" }}
{{- $resources := dict "requests" (dict "cpu" "50m" "memory" "128Mi") "limits" (dict "memory" "1Gi") }}
{{- $defaults := dict "replicaCount" 1 "oidc" $oidc "resources" $resources "ingress" dict "httpRoute" dict }}
{{- $console := mergeOverwrite $defaults ($values.console | default dict) }}
{{- with $console.url }}
{{- if not (regexMatch `^(https://[a-z0-9][-a-z0-9.]*|http://(localhost|127\.0\.0\.1))(:[0-9]+)?/?$` .) }}
{{- fail (printf "console.url must be an HTTPS URL in lowercase and without a path, such as https://ashlar.example.com, not %q" .) }}
{{- end }}
{{- if and (or $console.ingress.enabled $console.httpRoute.enabled) (regexMatch `//[0-9.]+([:/]|$)` .) }}
{{- fail "console.ingress and console.httpRoute need a DNS name in console.url, not an IP address" }}
{{- end }}
{{- end }}
{{- if $console.enabled }}
{{- if and (or $console.oidc.usernamePrefix $console.oidc.groupsPrefix) (not $console.readOnly) }}
{{- fail "the prefixes in console.oidc need console.readOnly; otherwise the API server's settings determine the names" }}
{{- end }}
{{- range $name, $value := dict "url" $console.url "oidc.issuer" $console.oidc.issuer "oidc.clientID" $console.oidc.clientID }}
{{- if not $value }}
{{- fail (printf "console.enabled needs console.%s" $name) }}
{{- end }}
{{- end }}
{{- if and (gt (int $console.replicaCount) 1) (not $console.oidc.secretName) }}
{{- fail "replicas of the console must share a key: set console.oidc.secretName to a Secret with cookieKey" }}
{{- end }}
{{- if and $console.readOnly (not $values.clusterResources) $values.rbac.create }}
{{- fail "console.readOnly needs a ClusterRole for SubjectAccessReviews: set clusterResources to true, or rbac.create to false" }}
{{- end }}
{{- if and $console.httpRoute.enabled (not $console.httpRoute.parentRefs) }}
{{- fail "console.httpRoute needs a Gateway: set console.httpRoute.parentRefs" }}
{{- end }}
{{- else if or $console.ingress.enabled $console.httpRoute.enabled }}
{{- fail "console.ingress and console.httpRoute need the console: set console.enabled to true" }}
{{- end }}
{{- toJson $console }}
{{- end }}

{{- /* The name of the console's objects. */ -}}
{{- define "ashlar.consoleName" -}}
{{- include "ashlar.fullname" . | trunc 55 | trimSuffix "-" }}-console
{{- end }}

{{- /* The selectors for the operator's Pods must not match the console's. */ -}}
{{- define "ashlar.consoleSelector" -}}
app.kubernetes.io/name: {{ include "ashlar.name" . | trunc 55 | trimSuffix "-" }}-console
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "ashlar.consoleLabels" -}}
{{- merge (include "ashlar.consoleSelector" . | fromYaml) (include "ashlar.labels" . | fromYaml) | toYaml }}
{{- end }}

{{- define "ashlar.consoleMetadata" -}}
name: {{ include "ashlar.consoleName" . }}
namespace: {{ .Release.Namespace }}
labels:
  {{- include "ashlar.consoleLabels" . | nindent 2 }}
{{- end }}
