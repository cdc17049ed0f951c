{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
{{- if and $policy.egress (not $policy.apiServerCIDRs) }}
{{- fail "networkPolicy.egress would block the API server: set networkPolicy.apiServerCIDRs" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "ashlar.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "ashlar.selector" . | nindent 6 }}
  policyTypes: [Ingress{{ if $policy.apiServerCIDRs }}, Egress{{ end }}]
  {{- if .Values.metrics.port }}
  ingress:
    - ports:
        - {protocol: TCP, port: {{ int .Values.metrics.port }}}
      {{- with $policy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- end }}
  {{- with $policy.apiServerCIDRs }}
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
    - to:
        {{- range . }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- end }}
    {{- with $policy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
{{- end }}
