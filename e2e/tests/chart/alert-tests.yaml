# For `promtool test rules`. Each alert is checked shortly before it fires, and when it fires.
rule_files: [rules.json]
evaluation_interval: 1m
tests:
  # One reachable replica is enough, and another job does not count.
  - interval: 1m
    input_series:
      - {series: 'up{job="ops/ashlar", pod="a"}', values: 0+0x30}
      - {series: 'up{job="ops/ashlar", pod="b"}', values: 1+0x9 0+0x20}
      - {series: 'up{job="other"}', values: 1+0x30}
    alert_rule_test:
      - {alertname: AshlarDown, eval_time: 14m}
      - alertname: AshlarDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No replica of ops/ashlar can be scraped and can watch Workspaces.}

  # The share of failures rises from 5% to 33%.
  - interval: 1m
    input_series:
      - {series: 'ashlar_reconcile_total{job="ops/ashlar", result="succeeded"}', values: 0+100x60}
      - {series: 'ashlar_reconcile_total{job="ops/ashlar", result="failed"}', values: 0+5x30 200+50x29}
    alert_rule_test:
      - {alertname: AshlarReconcileErrors, eval_time: 40m}
      - alertname: AshlarReconcileErrors
        eval_time: 55m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, severity: warning}
            exp_annotations: {summary: More than 10% of the reconciles of ops/ashlar fail.}

  # Two shorter applies do not add up.
  - interval: 1m
    input_series:
      - {series: 'ashlar_apply_in_progress{job="ops/ashlar", namespace="team", name="app"}', values: 1+0x130}
      - {series: 'ashlar_apply_in_progress{job="ops/ashlar", namespace="team", name="twice"}', values: 1+0x60 0 1+0x70}
    alert_rule_test:
      - {alertname: AshlarApplyStuck, eval_time: 119m}
      - alertname: AshlarApplyStuck
        eval_time: 120m
        exp_alerts:
          - exp_labels: {namespace: team, name: app, severity: warning}
            exp_annotations: {summary: Workspace team/app has been applying for over 120 minutes.}

  # Only the Workspace that waits is reported.
  - interval: 1m
    input_series:
      - {series: 'ashlar_lock_wait_seconds{job="ops/ashlar", namespace="team", name="app"}', values: 0+60x70}
      - {series: 'ashlar_lock_wait_seconds{job="ops/ashlar", namespace="team", name="free"}', values: 0+0x70}
    alert_rule_test:
      - {alertname: AshlarLockOrphaned, eval_time: 60m}
      - alertname: AshlarLockOrphaned
        eval_time: 61m
        exp_alerts:
          - exp_labels: {namespace: team, name: app, severity: warning}
            exp_annotations: {summary: Workspace team/app has waited for its state lock for over 60 minutes.}

  # The alert survives a move to another replica.
  - interval: 1m
    input_series:
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", namespace="team", name="app", pod="a"}', values: 2+0x2 stale}
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", namespace="team", name="app", pod="b"}', values: _ _ 2+0x8}
      - {series: 'ashlar_uncertain_resources{job="ops/ashlar", namespace="team", name="fine"}', values: 0+0x10}
    alert_rule_test:
      - {alertname: AshlarUncertainResources, eval_time: 4m}
      - alertname: AshlarUncertainResources
        eval_time: 5m
        exp_alerts:
          - exp_labels: {namespace: team, name: app, severity: critical}
            exp_annotations: {summary: Workspace team/app has changes with an unknown outcome.}

  # Two replicas raise one alert, and a state that is adopted within the hour raises none.
  - interval: 1m
    input_series:
      - {series: 'ashlar_retained_states{job="ops/ashlar", namespace="team", pod="a"}', values: 2+0x20 stale}
      - {series: 'ashlar_retained_states{job="ops/ashlar", namespace="team", pod="b"}', values: 2+0x70}
      - {series: 'ashlar_retained_states{job="ops/ashlar", namespace="adopted", pod="b"}', values: 1+0x50 stale}
      - {series: 'ashlar_retained_states{job="other", namespace="elsewhere"}', values: 1+0x70}
    alert_rule_test:
      - {alertname: AshlarStatesRetained, eval_time: 59m}
      - alertname: AshlarStatesRetained
        eval_time: 60m
        exp_alerts:
          - exp_labels: {namespace: team, severity: warning}
            exp_annotations: {summary: Namespace team has left states that no Workspace uses. List them with kubectl ashlar state adopt.}

  # A suspended Workspace is not reported.
  - interval: 1m
    input_series:
      - {series: 'ashlar_awaiting_approval_seconds{job="ops/ashlar", namespace="team", name="app"}', values: 86100+60x10}
      - {series: 'ashlar_awaiting_approval_seconds{job="ops/ashlar", namespace="team", name="paused"}', values: 90000+60x10}
      - {series: 'ashlar_suspended{job="ops/ashlar", namespace="team", name="paused"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: AshlarApprovalOverdue, eval_time: 5m}
      - alertname: AshlarApprovalOverdue
        eval_time: 6m
        exp_alerts:
          - exp_labels: {namespace: team, name: app, severity: warning}
            exp_annotations: {summary: Workspace team/app has awaited approval for over 1440 minutes.}

  # A false condition and a suspended Workspace are not reported.
  - interval: 1m
    input_series:
      - {series: 'ashlar_condition{job="ops/ashlar", namespace="team", name="app", type="Drifted", status="True"}', values: 1+0x40}
      - {series: 'ashlar_condition{job="ops/ashlar", namespace="team", name="fine", type="Drifted", status="False"}', values: 1+0x40}
      - {series: 'ashlar_condition{job="ops/ashlar", namespace="team", name="paused", type="Drifted", status="True"}', values: 1+0x40}
      - {series: 'ashlar_suspended{job="ops/ashlar", namespace="team", name="paused"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: AshlarDrifted, eval_time: 29m}
      - alertname: AshlarDrifted
        eval_time: 30m
        exp_alerts:
          - exp_labels: {namespace: team, name: app, severity: warning}
            exp_annotations: {summary: Workspace team/app has resources that were changed outside Ashlar.}

  # Another condition and a suspended Workspace are not reported.
  - interval: 1m
    input_series:
      - {series: 'ashlar_condition{job="ops/ashlar", namespace="team", name="app", type="Stalled", status="True"}', values: 1+0x20}
      - {series: 'ashlar_condition{job="ops/ashlar", namespace="team", name="fine", type="Ready", status="True"}', values: 1+0x20}
      - {series: 'ashlar_condition{job="ops/ashlar", namespace="team", name="paused", type="Stalled", status="True"}', values: 1+0x20}
      - {series: 'ashlar_suspended{job="ops/ashlar", namespace="team", name="paused"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: AshlarStalled, eval_time: 14m}
      - alertname: AshlarStalled
        eval_time: 15m
        exp_alerts:
          - exp_labels: {namespace: team, name: app, severity: warning}
            exp_annotations: {summary: Workspace team/app is stalled. See its Ready condition.}

  # One lost message is enough, and the alert ends by itself.
  - interval: 1m
    input_series:
      - {series: 'ashlar_notification_total{job="ops/ashlar", result="delivered"}', values: 0+1x60}
      - {series: 'ashlar_notification_total{job="ops/ashlar", result="failed"}', values: 0+0x9 1+0x50}
    alert_rule_test:
      - {alertname: AshlarNotificationsFailing, eval_time: 9m}
      - alertname: AshlarNotificationsFailing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, severity: warning}
            exp_annotations:
              summary: ops/ashlar failed to deliver a notification. Run kubectl get notifiers.ashlar.dev --all-namespaces.
      - {alertname: AshlarNotificationsFailing, eval_time: 41m}

  # A single failure is not reported, and healthy Repositories do not hide one that fails from the 40th minute.
  - interval: 1m
    input_series:
      - {series: 'ashlar_git_host_poll_total{job="ops/ashlar", result="succeeded"}', values: 0+100x80}
      - {series: 'ashlar_git_host_poll_total{job="ops/ashlar", result="failed"}', values: 0+0x4 1+0x34 2+1x40}
    alert_rule_test:
      - {alertname: AshlarGitHostPollsFailing, eval_time: 35m}
      - {alertname: AshlarGitHostPollsFailing, eval_time: 69m}
      - alertname: AshlarGitHostPollsFailing
        eval_time: 70m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, severity: warning}
            exp_annotations:
              summary: ops/ashlar repeatedly fails to poll a Git host. Run kubectl get repositories.ashlar.dev --all-namespaces.

  # The last plan ends in the 10th minute, and others stay queued.
  - interval: 1m
    input_series:
      - {series: 'ashlar_queue_depth{job="ops/ashlar", lane="plan"}', values: 5+0x80}
      - {series: 'ashlar_plan_duration_seconds_count{job="ops/ashlar"}', values: 0+1x10 10+0x70}
    alert_rule_test:
      - {alertname: AshlarPlansBlocked, eval_time: 45m}
      - alertname: AshlarPlansBlocked
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, lane: plan, severity: warning}
            exp_annotations: {summary: 'ops/ashlar has queued plans or checks, but finishes none.'}

  # Every check is over 15 minutes late from the 20th minute.
  - interval: 1m
    input_series:
      - {series: 'ashlar_check_delay_seconds_bucket{job="ops/ashlar", le="900.0"}', values: 0+100x19 1900+0x60}
      - {series: 'ashlar_check_delay_seconds_bucket{job="ops/ashlar", le="3600.0"}', values: 0+100x80}
      - {series: 'ashlar_check_delay_seconds_bucket{job="ops/ashlar", le="+Inf"}', values: 0+100x80}
    alert_rule_test:
      - {alertname: AshlarChecksLate, eval_time: 45m}
      - alertname: AshlarChecksLate
        eval_time: 55m
        exp_alerts:
          - exp_labels: {job: ops/ashlar, severity: warning}
            exp_annotations: {summary: ops/ashlar cannot keep up with its periodic checks.}
