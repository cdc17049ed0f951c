{{- $cache := include "ashlar.providerCache" . | fromJson }}
{{- if $cache.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $cache.service }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "ashlar.selector" . | nindent 4 }}
  # A Job stores a schema with the replica that lacked it.
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP: {timeoutSeconds: 300}
  ports:
    - name: providers
      port: {{ int $cache.port }}
      targetPort: providers
      appProtocol: tcp
{{- end }}
