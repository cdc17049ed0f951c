{{- /* The `webhooks` values as JSON. Values that are reused from an older chart lack the defaults. */ -}}
{{- define "ashlar.webhooks" -}}
{{- $values := include "ashlar.values" . | fromJson }}
{{- $webhooks := mergeOverwrite (dict "port" 9292 "ingress" dict) ($values.webhooks | default dict) }}
{{- if and $webhooks.ingress.enabled (not $webhooks.enabled) }}
{{- fail "webhooks.ingress needs the webhook endpoint: set webhooks.enabled to true" }}
{{- end }}
{{- range list "health" "metrics" }}
{{- if and $webhooks.enabled (eq (int $webhooks.port) (int (get $values .).port)) }}
{{- fail (printf "webhooks.port and %s.port are both %d: set them to different ports" . (int $webhooks.port)) }}
{{- end }}
{{- end }}
{{- toJson $webhooks }}
{{- end }}

{{- /* The name of the Service and the Ingress. */ -}}
{{- define "ashlar.webhooksName" -}}
{{- include "ashlar.fullname" . | trunc 54 | trimSuffix "-" }}-webhooks
{{- end }}
