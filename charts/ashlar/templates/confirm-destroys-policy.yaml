{{- $values := include "ashlar.values" . | fromJson }}
{{- if $values.approvals.confirmDestroys }}
{{- if not $values.clusterResources }}
{{- fail "approvals.confirmDestroys needs a PlanPolicy: set clusterResources to true" }}
{{- end }}
# Requires an approval before the deletion of a Workspace destroys its resources.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: {{ include "ashlar.clusterName" . }}-confirm-destroys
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
    - name: undeclared
      effect: RequireApproval
      {{- /*
      During an upgrade, the previous operator can find this policy without knowing the variable. The rule is then inconclusive,
      and the selector limits the resulting approvals to plans that remove objects.
      */}}
      changes: {actions: [delete, forget]}
      expression: plan.undeclaredDestroy
      message: The Workspace was deleted, and spec.mode did not declare this destroy. To declare it, set spec.mode to Destroy.
{{- end }}
