{{- if include "ashlar.protectsNamespaces" . }}
{{- $name := print (include "ashlar.clusterName" .) "-annotate-namespaces" }}
{{- $account := include "ashlar.serviceAccount" . }}
{{- $labels := include "ashlar.selector" . }}
{{- /* Any release's prefix is allowed, because shards can share a ServiceAccount. */}}
{{- $ownKeys := "[.]ashlar[.]dev/(has-workspaces|deletion-blocked)$" }}
# Lets the operator write the annotations that protect namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  annotations:
    {{- include "ashlar.permissionAnnotations" . | nindent 4 }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [namespaces]
    {{- with .Values.watchNamespaces }}
    resourceNames: {{ toJson . }}
    {{- end }}
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  annotations:
    {{- include "ashlar.permissionAnnotations" . | nindent 4 }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace }}}
---
# Confines that permission to those annotations. Namespace labels select PlanPolicies and Pod Security levels.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [UPDATE]}
  matchConditions:
    - name: operator
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ $account }}'
  variables:
    - name: new
      expression: dyn(object.metadata)
    - name: old
      expression: dyn(oldObject.metadata)
    - name: newAnnotations
      expression: variables.new.?annotations.orValue({})
    - name: oldAnnotations
      expression: variables.old.?annotations.orValue({})
    - name: sameAnnotations
      expression: >-
        variables.newAnnotations.all(key, key.matches('{{ $ownKeys }}') ||
          (key in variables.oldAnnotations && variables.newAnnotations[key] == variables.oldAnnotations[key])) &&
        variables.oldAnnotations.all(key, key.matches('{{ $ownKeys }}') || key in variables.newAnnotations)
    # The API server itself ignores changes to the spec and the status.
    - name: sameMetadata
      expression: >-
        variables.new.?labels.orValue({}) == variables.old.?labels.orValue({}) &&
        variables.new.?finalizers.orValue([]) == variables.old.?finalizers.orValue([]) &&
        variables.new.?ownerReferences.orValue([]) == variables.old.?ownerReferences.orValue([])
  validations:
    # The chart does not grant update. An account that has it was given more permissions on purpose.
    {{- /* Rule: annotate-namespaces/own-annotations */}}
    - expression: >-
        (variables.sameAnnotations && variables.sameMetadata) || authorizer.requestResource.check('update').allowed()
      message: the Ashlar operator may change only its own annotations of a namespace
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
