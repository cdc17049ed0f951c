{{- $values := include "ashlar.values" . | fromJson }}
{{- if and $values.clusterResources (ne (include "ashlar.jobMode" .) "disabled") }}
{{- $name := print (include "ashlar.clusterName" .) "-job-tokens" }}
# Jobs store states as Secrets. Kubernetes fills one type of Secret with a token of any ServiceAccount in its namespace, so the
# Job of a plan could otherwise obtain the account of spec.applyIdentity.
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
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [CREATE, UPDATE]}
  matchConditions:
    - name: storage-account
      expression: request.userInfo.username == 'system:serviceaccount:' + request.namespace + ':ashlar-job'
  validations:
    {{- /* Rule: job-tokens/type */}}
    - expression: object.?type.orValue('') != 'kubernetes.io/service-account-token'
      message: a Job must not write the token Secret of a ServiceAccount
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" $name "root" .) }}
{{- end }}
