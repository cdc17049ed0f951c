{{- /* These objects have no version labels, because a write to one of them can invalidate pending approvals. */}}
{{- define "ashlar.admissionBinding" -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ .name }}
  labels:
    {{- include "ashlar.selector" .root | nindent 4 }}
spec:
  policyName: {{ .name }}
  validationActions: [Deny]
  {{- with .root.Values.watchNamespaces }}
  matchResources:
    {{- include "ashlar.namespaceSelector" . | nindent 4 }}
  {{- end }}
{{- end }}

{{- /* The API server reports only one denial, so a policy ignores the dry runs that test another release's policy. */}}
{{- define "ashlar.ignoreOtherTests" -}}
matchConditions:
  - name: not-a-test-of-another-policy
    expression: >-
      !request.?dryRun.orValue(false) ||
      object.metadata.?annotations[?'ashlar.dev/tested-policy'].orValue('{{ . }}') == '{{ . }}'
{{- end }}

{{- $values := include "ashlar.values" . | fromJson }}
{{- $name := include "ashlar.clusterName" . }}
{{- if $values.clusterResources }}
# Proves who approves a plan and who changes a Workspace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-identity
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
  annotations:
    # Every release of this policy verifies approvers, so replacing the first generation invalidates no approval.
    ashlar.dev/trusted-generations: "2"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [planapprovals], operations: [CREATE, UPDATE]}
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  {{- include "ashlar.ignoreOtherTests" (print $name "-identity") | nindent 2 }}
  variables:
    - name: isApproval
      expression: request.resource.resource == 'planapprovals'
    - name: new
      expression: dyn(object)
    - name: old
      expression: dyn(oldObject)
    - name: author
      expression: variables.new.metadata.?annotations[?'ashlar.dev/author'].orValue('')
    - name: oldAuthor
      expression: >-
        request.operation == 'CREATE' ? '' : variables.old.metadata.?annotations[?'ashlar.dev/author'].orValue('')
    # Approving and suspending do not make a user the author.
    - name: sameContent
      expression: >-
        {{- include "ashlar.sameContent" (dict "new" "variables.new" "old" "variables.old") | nindent 8 }}
    - name: isCopy
      expression: >-
        {{- include "ashlar.isCopy" "variables.new" | nindent 8 }}
    # The operator never counts a restored copy. An administrator who can impersonate anyone may create one.
    - name: namesApprover
      expression: >-
        variables.isApproval && request.operation == 'CREATE' &&
        !(variables.isCopy && authorizer.group('').resource('users').check('impersonate').allowed())
  validations:
    {{- /* Rule: identity/approver */}}
    - expression: "!variables.namesApprover || variables.new.spec.approver == request.userInfo.username"
      messageExpression: "'spec.approver must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    {{- /* Rule: identity/groups */}}
    - expression: >-
        !variables.namesApprover || variables.new.spec.?groups.orValue([]).all(group, group in request.userInfo.groups)
      message: spec.groups may contain only your own groups; see kubectl auth whoami
      reason: Forbidden
    {{- /* Rule: identity/restored-copy */}}
    - expression: >-
        !variables.isApproval || request.operation == 'CREATE' || variables.isCopy ||
        !{{ include "ashlar.isCopy" "variables.old" | indent 8 | trim }}
      message: a restored PlanApproval must remain marked as a copy; to approve a plan, create a new one
      reason: Forbidden
    # An administrator who can impersonate anyone may restore a Workspace from a backup, or remove the annotation.
    {{- /* Rule: identity/author */}}
    - expression: >-
        variables.isApproval || variables.author == request.userInfo.username ||
        (variables.author == variables.oldAuthor && (variables.author == '' || variables.sameContent)) ||
        ((request.operation == 'CREATE' || variables.author == '') &&
          authorizer.group('').resource('users').check('impersonate').allowed())
      messageExpression: >-
        'set the annotation ashlar.dev/author to your own username, ' + request.userInfo.username + ', together with this change'
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" (print $name "-identity") "root" .) }}
---
# Proves who requests an Operation, and authorizes each type with its own verb on the Workspace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-identity-operations
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
  annotations:
    # Every release of this policy verifies requesters, so replacing the first generation fails no Operation.
    ashlar.dev/trusted-generations: "2"
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [operations], operations: [CREATE]}
  {{- include "ashlar.ignoreOtherTests" (print $name "-identity-operations") | nindent 2 }}
  variables:
    - name: verb
      expression: >-
        {'ForceUnlock': 'force-unlock', 'StateMove': 'state-move', 'StateRemove': 'state-remove', 'RestoreState': 'restore-state'}
        [?object.spec.type].orValue(object.spec.type.lowerAscii())
    - name: workspace
      expression: authorizer.group('ashlar.dev').resource('workspaces').namespace(request.namespace).name(object.spec.workspace)
    # The operator skips a restored copy. An administrator who can impersonate anyone may create one.
    - name: isRestore
      expression: >-
        object.metadata.?annotations[?'ashlar.dev/original-uid'].hasValue() &&
        authorizer.group('').resource('users').check('impersonate').allowed()
  validations:
    {{- /* Rule: identity-operations/requester */}}
    - expression: object.spec.requester == request.userInfo.username || variables.isRestore
      messageExpression: "'spec.requester must be your own username, ' + request.userInfo.username"
      reason: Forbidden
    {{- /* The approver role grants the verb preview, and the client corrects this message. Editing the message would create
    another generation of the policy, which can exceed trusted-generations and fail Operations during an upgrade. */}}
    {{- /* Rule: identity-operations/verb */}}
    - expression: variables.workspace.check(variables.verb).allowed()
      messageExpression: >-
        'this Operation needs the verb ' + variables.verb + ' on the Workspace, which the ClusterRole {{ $name }}-state-admin grants'
      reason: Forbidden
    {{- /* Rule: identity-operations/import */}}
    - expression: "object.spec.type != 'Resolve' || !has(object.spec.importID) || variables.workspace.check('import').allowed()"
      message: resolving a change by importing its object also needs the verb import on the Workspace
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" (print $name "-identity-operations") "root" .) }}
{{- end }}
{{- if $values.approvals.restrictSpec }}
{{- if not $values.clusterResources }}
{{- fail "approvals.restrictSpec needs an admission policy: set clusterResources to true" }}
{{- end }}
---
# Prevents authors from approving their own plans through the spec.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-restrict-approval
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  validations:
    {{- /* Rule: restrict-approval/approve-verb */}}
    - expression: >-
        (request.operation == 'CREATE'
          ? object.spec.approval.policy == 'Manual' && !has(object.spec.approval.approvedPlan) &&
            !has(object.spec.approval.pullRequestReviews)
          : object.spec.approval == oldObject.spec.approval) ||
        authorizer.requestResource.check('approve').allowed()
      message: >-
        only users with the approve verb on workspaces may change spec.approval, or create a Workspace with approvedPlan,
        pullRequestReviews or a policy other than Manual; ask a user with the role {{ $name }}-approver to run
        kubectl ashlar approve
      reason: Forbidden
---
{{ include "ashlar.admissionBinding" (dict "name" (print $name "-restrict-approval") "root" .) }}
{{- end }}
