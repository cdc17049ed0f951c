{{- define "ashlar.alerts" -}}
{{- $job := printf "job=%q" .job }}
{{- $workspace := "Workspace {{ $labels.namespace }}/{{ $labels.name }}" }}
{{- $suspended := printf "unless on (namespace, name) ashlar_suspended{%s} == 1" $job }}
- alert: AshlarDown
  expr: absent(up{ {{- $job }}} == 1)
  for: 5m
  labels: {severity: critical}
  annotations:
    summary: Prometheus cannot scrape any replica of {{ .job }}.
- alert: AshlarReconcileErrors
  expr: >-
    sum by (job) (rate(ashlar_reconcile_total{ {{- $job }}, result="failed"}[10m]))
    / sum by (job) (rate(ashlar_reconcile_total{ {{- $job }}}[10m])) > 0.1
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: More than 10% of the reconciles of {{ .job }} fail.
- alert: AshlarApplyStuck
  expr: max by (namespace, name) (ashlar_apply_in_progress{ {{- $job }}}) == 1
  for: {{ int .applyMinutes }}m
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has been applying for over {{ int .applyMinutes }} minutes.
- alert: AshlarLockOrphaned
  expr: max by (namespace, name) (ashlar_lock_wait_seconds{ {{- $job }}}) > {{ mul .lockMinutes 60 }}
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has waited for its state lock for over {{ int .lockMinutes }} minutes.
- alert: AshlarUncertainResources
  expr: max by (namespace, name) (ashlar_uncertain_resources{ {{- $job }}}) > 0
  for: 5m
  labels: {severity: critical}
  annotations:
    summary: {{ $workspace }} has changes with an unknown outcome.
- alert: AshlarStatesRetained
  expr: max by (namespace) (ashlar_retained_states{ {{- $job }}}) > 0
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: {{ "Namespace {{ $labels.namespace }}" }} has left states that no Workspace uses. List them with kubectl ashlar state adopt.
- alert: AshlarApprovalOverdue
  expr: >-
    max by (namespace, name) (ashlar_awaiting_approval_seconds{ {{- $job }}}) > {{ mul .approvalMinutes 60 }}
    {{ $suspended }}
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has awaited approval for over {{ int .approvalMinutes }} minutes.
- alert: AshlarDrifted
  expr: >-
    max by (namespace, name) (ashlar_condition{ {{- $job }}, type="Drifted", status="True"})
    {{ $suspended }}
  for: {{ int .driftMinutes }}m
  labels: {severity: warning}
  annotations:
    summary: {{ $workspace }} has resources that were changed outside Ashlar.
- alert: AshlarStalled
  expr: >-
    max by (namespace, name) (ashlar_condition{ {{- $job }}, type="Stalled", status="True"})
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
