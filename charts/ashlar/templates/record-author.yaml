{{- $values := include "ashlar.values" . | fromJson }}
{{- if $values.approvals.recordAuthor }}
{{- if not $values.clusterResources }}
{{- fail "approvals.recordAuthor needs an admission policy: set clusterResources to true" }}
{{- end }}
{{- $apiVersion := "" }}
{{- range list "admissionregistration.k8s.io/v1beta1" "admissionregistration.k8s.io/v1" }}
{{- if $.Capabilities.APIVersions.Has (print . "/MutatingAdmissionPolicy") }}
{{- $apiVersion = . }}
{{- end }}
{{- end }}
{{- if not $apiVersion }}
{{- fail "approvals.recordAuthor needs MutatingAdmissionPolicy, which the cluster does not serve: use Kubernetes 1.36, or enable the feature in 1.34 or 1.35. With helm template, pass --api-versions admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" }}
{{- end }}
{{- $name := print (include "ashlar.clusterName" .) "-record-author" }}
{{- $automation := $values.approvals.automationUsers }}
{{- /* Match conditions cannot refer to variables. */}}
{{- $sameContent := include "ashlar.sameContent" (dict "new" "object" "old" "oldObject") }}
{{- $author := "metadata.?annotations[?'ashlar.dev/author'].orValue('')" }}
{{- $authorType := "metadata.?annotations[?'ashlar.dev/author-type'].orValue('')" }}
# Records who changes a Workspace. The policy {{ include "ashlar.clusterName" . }}-identity then verifies the result.
apiVersion: {{ $apiVersion }}
kind: MutatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
spec:
  failurePolicy: Fail
  # A later webhook can change the spec.
  reinvocationPolicy: IfNeeded
  matchConstraints:
    resourceRules:
      - {apiGroups: [ashlar.dev], apiVersions: ["*"], resources: [workspaces], operations: [CREATE, UPDATE]}
  matchConditions:
    # A request that only drops or edits the annotations, as a replacement does, gets the stored author back.
    - name: changes-content-or-author
      expression: >-
        request.operation == 'CREATE' || !(
        {{- $sameContent | nindent 10 }}
        ) || (oldObject.{{ $author }} != '' && (
          object.{{ $author }} != oldObject.{{ $author }} ||
          object.{{ $authorType }} != oldObject.{{ $authorType }}))
    # An administrator's restore retains the author. A GitOps controller has the same permission, but applies what others wrote.
    - name: is-not-a-restore
      expression: >-
        request.operation != 'CREATE' || object.{{ $author }} in ['', request.userInfo.username] ||
        {{ include "ashlar.isAutomation" (dict "user" "request.userInfo.username" "listed" $automation) }} ||
        !authorizer.group('').resource('users').check('impersonate').allowed()
  variables:
    - name: author
      expression: >-
        request.operation == 'CREATE' || !(
        {{- $sameContent | nindent 10 }}
        ) ? request.userInfo.username : string(oldObject.{{ $author }})
    - name: authorType
      expression: >-
        {{ include "ashlar.isAutomation" (dict "user" "variables.author" "listed" $automation) }} ? 'Automation' : 'User'
  mutations:
    {{- /* Rule: record-author/annotations */}}
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          (has(object.metadata.annotations) ? [] : [JSONPatch{op: 'add', path: '/metadata/annotations', value: {}}]) + [
            JSONPatch{op: 'add', path: '/metadata/annotations/ashlar.dev~1author', value: variables.author},
            JSONPatch{op: 'add', path: '/metadata/annotations/ashlar.dev~1author-type', value: variables.authorType}
          ]
---
apiVersion: {{ $apiVersion }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "ashlar.selector" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  {{- with .Values.watchNamespaces }}
  matchResources:
    {{- include "ashlar.namespaceSelector" . | nindent 4 }}
  {{- end }}
{{- end }}
