{{- $values := include "ashlar.values" . | fromJson }}
{{- if $values.approvals.twoPerson }}
{{- if not $values.clusterResources }}
{{- fail "approvals.twoPerson needs a PlanPolicy: set clusterResources to true" }}
{{- end }}
# Requires the approval of a user who is not an author of the change.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: {{ include "ashlar.clusterName" . }}-two-person
  labels:
    {{- include "ashlar.labels" . | nindent 4 }}
  {{- with include "ashlar.policyAnnotations" . }}
  {{- . | nindent 2 }}
  {{- end }}
spec:
  {{- with .Values.watchNamespaces }}
  {{- include "ashlar.namespaceSelector" . | nindent 2 }}
  {{- end }}
  rules:
    - name: two-person
      effect: RequireApproval
      message: Every change needs the approval of a second person.
      require: {count: 1, excludeAuthor: true}
{{- end }}
