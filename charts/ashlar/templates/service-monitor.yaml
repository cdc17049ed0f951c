{{- $monitor := (include "ashlar.metrics" . | fromJson).serviceMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "ashlar.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labelsWith" (list . $monitor.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "ashlar.selector" . | nindent 6 }}
  endpoints:
    - port: metrics
      {{- with $monitor.interval }}
      interval: {{ . }}
      {{- end }}
      # Keeps the namespace label of a Workspace, which Prometheus would replace with the operator's.
      honorLabels: true
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ include "ashlar.metricsJob" . }}
{{- end }}
