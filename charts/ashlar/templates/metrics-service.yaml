{{- $metrics := include "ashlar.metrics" . | fromJson }}
{{- if or $metrics.service.enabled $metrics.serviceMonitor.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ashlar.fullname" . | trunc 55 | trimSuffix "-" }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
  {{- with $metrics.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  # Each replica reports only its own Workspaces, so each must be scraped.
  clusterIP: None
  selector:
    {{- include "ashlar.selector" . | nindent 4 }}
  ports:
    - name: metrics
      port: {{ int $metrics.port }}
      targetPort: metrics
{{- end }}
