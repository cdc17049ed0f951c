# For `promtool test rules`. Every problem raises an alert, and an alert lasts as long as its problem.
rule_files: [rules.json]
evaluation_interval: 1m
tests:
  # The reason changes while the alert is pending and while it fires. Another Pod takes over after 8 minutes without
  # samples, and the repair is in the 60th minute.
  - interval: 1m
    input_series:
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="a", kind="Workspace", namespace="team", name="app", reason="PlanFailed"}', values: 1+60x9 stale}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="a", kind="Workspace", namespace="team", name="app", reason="ApplyFailed"}', values: _x10 600+60x24 stale}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="b", kind="Workspace", namespace="team", name="app", reason="Unreadable"}', values: _x43 2580+60x16 stale}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="b", kind="Workspace", namespace="team", name="app"}', values: _x60 0+0x10}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="b", kind="Workspace", namespace="team", name="fine"}', values: 0+0x70}
    alert_rule_test:
      - {alertname: AshlarNeedsAttention, eval_time: 29m}
      - alertname: AshlarNeedsAttention
        eval_time: 30m
        exp_alerts: &apply-failed
          - exp_labels: &app {job: ops/ashlar, kind: Workspace, namespace: team, name: app, severity: warning}
            exp_annotations:
              summary: 'Workspace team/app needs attention: ApplyFailed.'
              runbook_url: docs/troubleshooting.md#applyfailed
      - {alertname: AshlarNeedsAttention, eval_time: 42m, exp_alerts: *apply-failed}
      - alertname: AshlarNeedsAttention
        eval_time: 43m
        exp_alerts:
          - exp_labels: *app
            exp_annotations:
              summary: 'Workspace team/app needs attention: Unreadable.'
              runbook_url: docs/troubleshooting.md#unreadable
      - {alertname: AshlarNeedsAttention, eval_time: 62m}

  # Two replicas raise one alert. A problem that keeps returning counts, and one that a retry repairs does not.
  - interval: 1m
    input_series:
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="a", kind="Notifier", namespace="team", name="chat", reason="InputMissing"}', values: 1+0x14 0 1+0x20}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="b", kind="Notifier", namespace="team", name="chat", reason="InputMissing"}', values: _x25 1+0x10}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="a", kind="Workspace", namespace="team", name="retried", reason="PlanFailed"}', values: 1+60x24 stale}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", pod="b", kind="Workspace", namespace="team", name="retried"}', values: _x25 0+0x10}
      - {series: 'ashlar_problem_seconds{job="other", kind="Workspace", namespace="team", name="app", reason="PlanFailed"}', values: 1+0x35}
    alert_rule_test:
      - alertname: AshlarNeedsAttention
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, kind: Notifier, namespace: team, name: chat, severity: warning}
            exp_annotations:
              summary: 'Notifier team/chat needs attention: InputMissing.'
              runbook_url: docs/troubleshooting.md#inputmissing

  # Replica a can never work. Replica b can work in one of two namespaces, until the 40th minute.
  - interval: 1m
    input_series:
      - {series: 'up{job="ops/ashlar", instance="a"}', values: 1+0x50}
      - {series: 'up{job="ops/ashlar", instance="b"}', values: 1+0x50}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", instance="a", kind="Operator", namespace="gone", reason="CannotWatchWorkspaces"}', values: 1+60x50}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", instance="b", kind="Operator", namespace="gone", reason="CannotWatchWorkspaces"}', values: 1+60x50}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", instance="b", kind="Operator", namespace="team"}', values: 0+0x39 stale}
      - {series: 'ashlar_problem_seconds{job="ops/ashlar", instance="b", kind="Operator", namespace="team", reason="CannotWatchWorkspaces"}', values: _x40 1+60x10}
    alert_rule_test:
      - alertname: AshlarNeedsAttention
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, kind: Operator, namespace: gone, severity: warning}
            exp_annotations:
              summary: 'Operator gone needs attention: CannotWatchWorkspaces.'
              runbook_url: docs/troubleshooting.md#cannotwatchworkspaces
      - {alertname: AshlarDown, eval_time: 44m}
      - alertname: AshlarDown
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No replica of ops/ashlar can be scraped and can watch Workspaces.}

  # No sample arrives from the 125th to the 132nd minute. Another Pod then takes over, and everything is repaired in
  # the 136th minute. The suspended Workspace stays silent throughout.
  - interval: 1m
    input_series:
      - {series: 'ashlar_suspended{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 0+0x124 stale}
      - {series: 'ashlar_suspended{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _x133 0+0x2 0}
      - {series: 'ashlar_apply_in_progress{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 1+0x124 stale}
      - {series: 'ashlar_apply_in_progress{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _x133 1+0x2 0}
      - {series: 'ashlar_lock_wait_seconds{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 4000+0x124 stale}
      - {series: 'ashlar_lock_wait_seconds{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _x133 4000+0x2 0}
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 1+0x124 stale}
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _x133 1+0x2 0}
      - {series: 'ashlar_awaiting_approval_seconds{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 90000+0x124 stale}
      - {series: 'ashlar_awaiting_approval_seconds{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _x133 90000+0x2 0}
      - {series: 'ashlar_stalled{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 1+0x124 stale}
      - {series: 'ashlar_stalled{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _x133 1+0x2 0}
      - {series: 'ashlar_condition{job="ops/ashlar", pod="a", namespace="team", name="app", type="Drifted", status="True"}', values: 1+0x124 stale}
      - {series: 'ashlar_condition{job="ops/ashlar", pod="b", namespace="team", name="app", type="Drifted", status="True"}', values: _x133 1+0x2 stale}
      - {series: 'ashlar_retained_states{job="ops/ashlar", pod="a", namespace="team"}', values: 1+0x124 stale}
      - {series: 'ashlar_retained_states{job="ops/ashlar", pod="b", namespace="team"}', values: _x133 1+0x2 0}
      - {series: 'ashlar_suspended{job="ops/ashlar", pod="a", namespace="team", name="paused"}', values: 1+0x124 stale}
      - {series: 'ashlar_suspended{job="ops/ashlar", pod="b", namespace="team", name="paused"}', values: _x133 1+0x2 1}
      - {series: 'ashlar_stalled{job="ops/ashlar", pod="a", namespace="team", name="paused"}', values: 1+0x124 stale}
      - {series: 'ashlar_stalled{job="ops/ashlar", pod="b", namespace="team", name="paused"}', values: _x133 1+0x2 1}
    promql_expr_test:
      - expr: &firing count(ALERTS{alertstate="firing", alertname!="AshlarDown"})
        eval_time: 124m
        exp_samples: [{value: 7}]
      - {expr: *firing, eval_time: 132m, exp_samples: [{value: 7}]}
      - {expr: *firing, eval_time: 135m, exp_samples: [{value: 7}]}
      - {expr: *firing, eval_time: 136m, exp_samples: []}

  # A Pod's last sample does not count once another Pod reports the Workspace.
  - interval: 1m
    input_series:
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", pod="a", namespace="team", name="app"}', values: 1 stale}
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", pod="b", namespace="team", name="app"}', values: _ _ 0+0x10}
    alert_rule_test:
      - {alertname: AshlarUncertainResources, eval_time: 6m}
