{{- $values := include "ashlar.values" . | fromJson }}
{{- $name := print (include "ashlar.clusterName" .) "-state-encryption" }}
{{- if $values.requireStateEncryption }}
{{- if not $values.clusterResources }}
{{- fail "requireStateEncryption needs an admission policy: set clusterResources to true" }}
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  {{- include "ashlar.ignoreOtherTests" $name | nindent 2 }}
  validations:
    # A Workspace that predates the policy remains editable, so that it can still be suspended, approved and finalized.
    {{- /* Rule: state-encryption/active-key */}}
    - expression: >-
        object.spec.?state.?encryption.?activeKey.hasValue() ||
        (oldObject != null && !oldObject.spec.?state.?encryption.?activeKey.hasValue())
      message: >-
        this cluster requires encrypted states. Create a Secret with a key of at least 32 random bytes, and set
        spec.state.encryption.secretRef.name and spec.state.encryption.activeKey
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" $name "root" .) }}
{{- end }}
