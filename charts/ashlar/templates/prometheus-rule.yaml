{{- /*
A gauge for each Workspace, given the `job` matcher and the gauge's selector. While no replica reports the Workspace, as during
a restart, the result is the gauge's last value. Every reported Workspace has the series ashlar_suspended.
*/ -}}
{{- define "ashlar.workspaceGauge" -}}
(max by (namespace, name) ({{ last . }}) or (max by (namespace, name) (last_over_time({{ last . }}[10m])) unless on (namespace, name) ashlar_suspended{ {{- first . }}}))
{{- end }}

{{- define "ashlar.alerts" -}}
{{- $job := printf "job=%q" .job }}
{{- $workspace := "Workspace {{ $labels.namespace }}/{{ $labels.name }}" }}
{{- $gauge := dict }}
{{- range list "ashlar_suspended" "ashlar_stalled" "ashlar_apply_in_progress" "ashlar_lock_wait_seconds" "ashlar_uncertain_resources" "ashlar_awaiting_approval_seconds" }}
{{- $_ := set $gauge . (include "ashlar.workspaceGauge" (list $job (printf "%s{%s}" . $job))) }}
{{- end }}
{{- range list "Drifted" "Stalled" }}
{{- $_ := set $gauge . (include "ashlar.workspaceGauge" (list $job (printf `ashlar_condition{%s, type=%q, status="True"}` $job .))) }}
{{- end }}
{{- $suspended := printf "unless on (namespace, name) %s == 1" $gauge.ashlar_suspended }}
{{- /* Prometheus expands these two when the alert is active. $reason queries the object's latest reason. */}}
{{- $object := "{{ $labels.kind }}{{ with $labels.namespace }} {{ . }}{{ end }}{{ with $labels.name }}/{{ . }}{{ end }}" }}
{{- $reason := `{{ $series := printf "ashlar_problem_seconds{job=%q, kind=%q, namespace=%q, name=%q}" $labels.job $labels.kind $labels.namespace $labels.name }}{{ $reason := printf "%s > 0 or on () last_over_time(%s[10m]) > 0" $series $series | query | first | label "reason" }}` }}
{{- /* A replica counts if it can watch Workspaces in any of its namespaces. */}}
- alert: AshlarDown
  expr: >-
    absent(up{ {{- $job }}} == 1 unless on (instance) (
    ashlar_problem_seconds{ {{- $job }}, kind="Operator", reason="CannotWatchWorkspaces"}
    unless on (instance) ashlar_problem_seconds{ {{- $job }}, kind="Operator", reason!="CannotWatchWorkspaces"}))
  for: 5m
  labels: {severity: critical}
  annotations:
    summary: No replica of {{ .job }} can be scraped and can watch Workspaces.
{{- /*
The reason is not a label, because each change of a label would resolve the alert and restart its timer. The short range
covers a problem that is briefly absent, and the long one a restart.
*/}}
- alert: AshlarNeedsAttention
  expr: >-
    (max by (job, kind, namespace, name) (max_over_time(ashlar_problem_seconds{ {{- $job }}}[2m]))
    or max by (job, kind, namespace, name) (last_over_time(ashlar_problem_seconds{ {{- $job }}}[10m]))) > 0
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: {{ printf "%s%s needs attention: {{ $reason }}." $reason $object | toJson }}
    runbook_url: {{ printf "%s%s#{{ toLower $reason }}" $reason .runbookURL | toJson }}
- alert: AshlarReconcileErrors
  expr: >-
    sum by (job) (rate(ashlar_reconcile_total{ {{- $job }}, result="failed"}[10m]))
    / sum by (job) (rate(ashlar_reconcile_total{ {{- $job }}}[10m])) > 0.1
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: More than 10% of the reconciles of {{ .job }} fail.
- alert: AshlarApplyStuck
  expr: {{ $gauge.ashlar_apply_in_progress }} == 1
  for: {{ int .applyMinutes }}m
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has been applying for over {{ int .applyMinutes }} minutes.
- alert: AshlarLockOrphaned
  expr: {{ $gauge.ashlar_lock_wait_seconds }} > {{ mul .lockMinutes 60 }}
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has waited for its state lock for over {{ int .lockMinutes }} minutes.
- alert: AshlarUncertainResources
  expr: {{ $gauge.ashlar_uncertain_resources }} > 0
  for: 5m
  labels: {severity: critical}
  annotations:
    summary: {{ $workspace }} has changes with an unknown outcome.
- alert: AshlarStatesRetained
  expr: >-
    (max by (namespace) (ashlar_retained_states{ {{- $job }}})
    or on () max by (namespace) (last_over_time(ashlar_retained_states{ {{- $job }}}[10m]))) > 0
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: {{ "Namespace {{ $labels.namespace }}" }} has left states that no Workspace uses. List them with kubectl ashlar state adopt.
- alert: AshlarApprovalOverdue
  expr: >-
    {{ $gauge.ashlar_awaiting_approval_seconds }} > {{ mul .approvalMinutes 60 }}
    {{ $suspended }}
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has awaited approval for over {{ int .approvalMinutes }} minutes.
- alert: AshlarDrifted
  expr: >-
    {{ $gauge.Drifted }}
    {{ $suspended }}
  for: {{ int .driftMinutes }}m
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has resources that were changed outside Ashlar.
{{- /* The gauge continues during a new plan. An earlier release of the operator has only the condition. */}}
- alert: AshlarStalled
  expr: >-
    ({{ $gauge.Stalled }}
    or {{ $gauge.ashlar_stalled }} == 1)
    {{ $suspended }}
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} is stalled. See its Ready condition.
- alert: AshlarChecksLate
  expr: >-
    histogram_quantile(0.9, sum by (job, le) (rate(ashlar_check_delay_seconds_bucket{ {{- $job }}}[15m])))
    > {{ mul 60 .checkDelayMinutes }}
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: {{ .job }} cannot keep up with its periodic checks.
- alert: AshlarPlansBlocked
  expr: >-
    ashlar_queue_depth{ {{- $job }}, lane="plan"} > 0
    unless ignoring (lane) increase(ashlar_plan_duration_seconds_count{ {{- $job }}}[15m]) > 0
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: {{ .job }} has queued plans or checks, but finishes none.
- alert: AshlarNotificationsFailing
  expr: sum by (job) (increase(ashlar_notification_total{ {{- $job }}, result="failed"}[30m])) > 0
  labels: {severity: warning}
  annotations:
    summary: {{ .job }} failed to deliver a notification. Run kubectl get notifiers.ashlar.dev --all-namespaces.
- alert: AshlarGitHostPollsFailing
  expr: sum by (job) (increase(ashlar_git_host_poll_total{ {{- $job }}, result="failed"}[15m])) > 0
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: {{ .job }} repeatedly fails to poll a Git host. Run kubectl get repositories.ashlar.dev --all-namespaces.
{{- end }}

{{- $rule := (include "ashlar.metrics" . | fromJson).prometheusRule }}
{{- if $rule.enabled }}
{{- $alerts := list }}
{{- range include "ashlar.alerts" (set $rule "job" (include "ashlar.metricsJob" .)) | fromYamlArray }}
{{- if not (has .alert $rule.disabled) }}
{{- $alerts = append $alerts . }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "ashlar.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ashlar.labelsWith" (list . $rule.labels) | nindent 4 }}
spec:
  groups:
    - name: ashlar
      rules:
        {{- toYaml $alerts | nindent 8 }}
{{- end }}
