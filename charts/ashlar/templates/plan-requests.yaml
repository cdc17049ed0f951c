{{- $values := include "ashlar.values" . | fromJson }}
{{- if $values.clusterResources }}
{{- $prefix := include "ashlar.clusterName" . }}
{{- $name := print $prefix "-identity-plan-requests" }}
# Proves who submits a PlanRequest, and what that user may do.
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
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [planrequests], operations: [CREATE]}
  {{- include "ashlar.ignoreOtherTests" $name | nindent 2 }}
  variables:
    - name: workspaces
      expression: authorizer.group('ashlar.dev').resource('workspaces').namespace(request.namespace)
  validations:
    {{- /* Rule: identity-plan-requests/requester */}}
    - expression: object.spec.requester == request.userInfo.username
      messageExpression: "'spec.requester must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    {{- /* Rule: identity-plan-requests/submit */}}
    - expression: "!has(object.spec.workspace) || variables.workspaces.name(object.spec.workspace).check('submit').allowed()"
      message: >-
        submitting a plan needs the verb submit on the Workspace, which the ClusterRoles {{ $prefix }}-submitter and
        {{ $prefix }}-editor grant
      reason: Forbidden
    {{- /* Rule: identity-plan-requests/can-edit */}}
    - expression: >-
        !object.spec.?canEdit.orValue(false) ||
        variables.workspaces.name(object.spec.?workspace.orValue('')).check('patch').allowed()
      message: spec.canEdit needs permission to patch the Workspace
      reason: Forbidden
    {{- /* Rule: identity-plan-requests/can-create */}}
    - expression: "!object.spec.?canCreate.orValue(false) || variables.workspaces.check('create').allowed()"
      message: spec.canCreate needs permission to create Workspaces
      reason: Forbidden
    {{- /* Rule: identity-plan-requests/finalizers */}}
    - expression: "size(object.metadata.?finalizers.orValue([])) == 0"
      message: a PlanRequest must be able to expire, so remove metadata.finalizers
      reason: Forbidden
    {{- /* Rule: identity-plan-requests/report */}}
    - expression: >-
        !has(object.spec.report) ||
        authorizer.group('ashlar.dev').resource('repositories').namespace(request.namespace)
        .name(object.spec.report.repository).check('report').allowed()
      message: >-
        reporting to a pull request needs the verb report on the Repository, which the ClusterRole {{ $prefix }}-reporter grants
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" $name "root" .) }}
{{- end }}
