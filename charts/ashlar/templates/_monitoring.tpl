{{- /* The `metrics` values as JSON. Values that are reused from an older chart lack the defaults. */ -}}
{{- define "ashlar.metrics" -}}
{{- $rule := dict "applyMinutes" 120 "lockMinutes" 60 "approvalMinutes" 1440 "driftMinutes" 30 "checkDelayMinutes" 15 "disabled" list "runbookURL" "docs/troubleshooting.md" }}
{{- $defaults := dict "service" dict "serviceMonitor" dict "prometheusRule" $rule "dashboard" dict }}
{{- $metrics := mergeOverwrite $defaults (include "ashlar.values" . | fromJson).metrics }}
{{- range list "service" "serviceMonitor" "prometheusRule" }}
{{- if and (get $metrics .).enabled (not $metrics.port) }}
{{- fail (printf "metrics.%s needs the metrics endpoint: set metrics.port, for example to 8080" .) }}
{{- end }}
{{- end }}
{{- toJson $metrics }}
{{- end }}

{{- /* The `job` label of this release's metrics. It includes the namespace, because `namespace` is that of a Workspace. */ -}}
{{- define "ashlar.metricsJob" -}}
{{- .Release.Namespace }}/{{ include "ashlar.fullname" . }}
{{- end }}

{{- /* The chart's labels with additional ones, given the root context and a map. */ -}}
{{- define "ashlar.labelsWith" -}}
{{- mergeOverwrite (include "ashlar.labels" (first .) | fromYaml) (last . | default dict) | toYaml }}
{{- end }}
