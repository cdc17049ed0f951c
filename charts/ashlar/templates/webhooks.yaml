{{- $webhooks := include "ashlar.webhooks" . | fromJson }}
{{- $ingress := $webhooks.ingress }}
{{- $name := include "ashlar.webhooksName" . }}
{{- if $webhooks.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "ashlar.selector" . | nindent 4 }}
  ports:
    - name: webhooks
      port: {{ int $webhooks.port }}
      targetPort: webhooks
{{- end }}
{{- if $ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecretName }}
  tls:
    - secretName: {{ quote . }}
      {{- with $ingress.host }}
      hosts: [{{ quote . }}]
      {{- end }}
  {{- end }}
  rules:
    - http:
        paths:
          - path: /hooks/
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port: {name: webhooks}
      {{- with $ingress.host }}
      host: {{ quote . }}
      {{- end }}
{{- end }}
