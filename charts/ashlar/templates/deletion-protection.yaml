{{- $values := include "ashlar.values" . | fromJson }}
{{- $name := include "ashlar.clusterName" . }}
{{- if $values.clusterResources }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-deletion-protection
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [DELETE]}
  validations:
    # In a terminating namespace, the finalizer holds the Workspace, and its status explains why.
    {{- /* Rule: deletion-protection/protected */}}
    - expression: >-
        !oldObject.spec.?deletionProtection.orValue(false) || request.userInfo.username in {{ include "ashlar.namespaceControllers" . }}
      message: set spec.deletionProtection to false before you delete this Workspace
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" (print $name "-deletion-protection") "root" .) }}
{{- end }}
