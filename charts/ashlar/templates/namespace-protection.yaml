{{- define "ashlar.protectedNamespaces" -}}
matchResources:
  namespaceSelector:
    matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [{{ quote .Release.Namespace }}]}
      {{- with .Values.watchNamespaces }}
      - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
      {{- end }}
{{- end }}

{{- /* The prefix of this release's namespace annotations. */}}
{{- define "ashlar.annotationPrefix" -}}
{{ include "ashlar.clusterName" . }}.ashlar.dev
{{- end }}

{{- /* A CEL expression: whether a terminating namespace has this condition, with all these texts in its message. */}}
{{- define "ashlar.hasCondition" -}}
(has(namespaceObject.status.conditions) && namespaceObject.status.conditions.exists(condition,
  condition.type == '{{ first . }}' && condition.status == 'True' && has(condition.message)
  {{- range rest . }} && condition.message.contains('{{ . }}'){{ end }}))
{{- end }}

{{- if include "ashlar.protectsNamespaces" . }}
{{- $name := include "ashlar.clusterName" . }}
{{- $prefix := include "ashlar.annotationPrefix" . }}
{{- /* The garbage collector deletes an object whose owner the namespace controller has deleted. */}}
{{- $controllers := append (include "ashlar.namespaceControllers" . | fromJsonArray) "system:serviceaccount:kube-system:generic-garbage-collector" | toJson }}
{{- $labels := include "ashlar.selector" . }}
{{- $bindingMessage := "Ashlar keeps this RoleBinding until no state remains" }}
# Keeps the credentials and permissions in a terminating namespace while it has Workspaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-keep-inputs
  labels:
    {{- $labels | nindent 4 }}
spec:
  # The policy has no parameters, because an API server that has just started can fail to resolve their kind.
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets, configmaps, serviceaccounts], operations: [DELETE]}
      - {apiGroups: [coordination.k8s.io], apiVersions: [v1], resources: [leases], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [roles, rolebindings], operations: [DELETE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [providerconfigs], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in {{ $controllers }}
  variables:
    - name: isAnnotated
      expression: >-
        has(namespaceObject.metadata.annotations) && '{{ $prefix }}/has-workspaces' in namespaceObject.metadata.annotations
    # Covers a namespace that is already terminating and has no annotation yet, as during an upgrade.
    - name: hasFinalizers
      expression: >-
        {{- include "ashlar.hasCondition" (list "NamespaceFinalizersRemaining" " ashlar.dev/workspace in ") | nindent 8 }}
    # The conditions appear after the namespace controller's first attempt. With watchNamespaces, that attempt must fail, because
    # it would delete the operator's Role. Otherwise, this would delay every namespace of the cluster.
    - name: isFirstAttempt
      expression: >-
        {{- if .Values.watchNamespaces }}
        !{{ include "ashlar.hasCondition" (list "NamespaceDeletionContentFailure") | indent 8 | trim }}
        {{- else }}
        false
        {{- end }}
  validations:
    {{- /* Rule: keep-inputs/inputs */}}
    - expression: >-
        namespaceObject.status.phase != 'Terminating' ||
        !(variables.isAnnotated || variables.hasFinalizers || variables.isFirstAttempt)
      messageExpression: >-
        'Ashlar is deleting the Workspaces of this namespace; see their Ready conditions. If none remain and the operator is not running, run ' +
        'kubectl annotate namespace ' + namespaceObject.metadata.name + ' {{ $prefix }}/has-workspaces-'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-keep-inputs
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}-keep-inputs
  validationActions: [Deny]
  {{- include "ashlar.protectedNamespaces" . | nindent 2 }}
---
# Leaves the deletion of states to the operator, which moves them first.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-keep-states
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [secrets], operations: [DELETE]}
      - {apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [rolebindings], operations: [DELETE]}
  matchConditions:
    - name: namespace-controller
      expression: request.userInfo.username in {{ $controllers }}
  variables:
    # isState and isPart must match is_held in the store, which selects the Secrets that the operator moves or deletes.
    - name: isState
      expression: >-
        oldObject.metadata.?labels[?'tfstate'].orValue('') == 'true' &&
        oldObject.metadata.?annotations[?'ashlar.dev/workspace'].hasValue()
    - name: isPart
      expression: >-
        oldObject.metadata.?labels[?'app.kubernetes.io/managed-by'].orValue('') == 'ashlar' &&
        oldObject.metadata.name.matches('^ashlar-(journal|chunk)-')
    - name: isTerminating
      expression: namespaceObject.status.phase == 'Terminating'
    # The namespace controller reports one error for each kind. If the only one is about the RoleBinding, no Secret is held.
    - name: onlyBindingRemains
      expression: >-
        {{- include "ashlar.hasCondition" (list "NamespaceDeletionContentFailure" " 1 remaining: " $bindingMessage) | nindent 8 }}
  validations:
    {{- /* Rule: keep-states/role-binding */}}
    - expression: >-
        !variables.isTerminating || request.resource.resource == 'secrets' ||
        oldObject.metadata.name != '{{ $name }}-rescue' || variables.onlyBindingRemains
      message: {{ $bindingMessage }}
      reason: Forbidden
    {{- /* Rule: keep-states/secrets */}}
    - expression: >-
        !variables.isTerminating || request.resource.resource != 'secrets' || !(variables.isState || variables.isPart)
      messageExpression: >-
        'Ashlar has not moved the states of this namespace yet; check that they are unlocked and that the operator is running, or delete ' +
        oldObject.metadata.name + ' yourself to discard it'
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-keep-states
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}-keep-states
  validationActions: [Deny]
  {{- include "ashlar.protectedNamespaces" . | nindent 2 }}
---
# Rejects the deletion of a namespace in which a destroy could not finish.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-namespace-deletion
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE]}
  validations:
    {{- /* Rule: namespace-deletion/blocked */}}
    - expression: >-
        has(oldObject.metadata.deletionTimestamp) || !has(oldObject.metadata.annotations) ||
        !('{{ $prefix }}/deletion-blocked' in oldObject.metadata.annotations)
      messageExpression: >-
        string(oldObject.metadata.annotations['{{ $prefix }}/deletion-blocked']) +
        ' If this is out of date because the operator is not running, run kubectl annotate namespace ' +
        oldObject.metadata.name + ' {{ $prefix }}/deletion-blocked-'
      message: Ashlar could not finish destroying resources in a terminating namespace; see its annotation {{ $prefix }}/deletion-blocked
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-namespace-deletion
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $name }}-namespace-deletion
  validationActions: [Deny]
  {{- include "ashlar.protectedNamespaces" . | nindent 2 }}
{{- if .Values.watchNamespaces }}
---
# The operator's Role is deleted with a namespace. Its binding to this role remains until no state is left to move.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-rescue
  labels:
    {{- $labels | nindent 4 }}
rules:
  - {apiGroups: [ashlar.dev], resources: [workspaces], verbs: [get, list]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, update, delete]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, update]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], resourceNames: [{{ $name }}-rescue], verbs: [delete]}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-rescue
  namespace: {{ . }}
  labels:
    {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}-rescue}
subjects:
  - {kind: ServiceAccount, name: {{ include "ashlar.serviceAccount" $ }}, namespace: {{ $.Release.Namespace }}}
{{- end }}
{{- end }}
{{- end }}
