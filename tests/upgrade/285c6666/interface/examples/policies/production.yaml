# In production namespaces, every plan needs two approvers other than its author, and is applied during office hours.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: production
spec:
  namespaceSelector:
    matchLabels: {environment: production}
  rules:
    - name: two-approvers
      effect: RequireApproval
      require: {count: 2, excludeAuthor: true, expireAfter: 72h}
    - name: deletions
      effect: Warn
      changes: {actions: [delete]}
      message: Check that there is a backup.
  applyWindows:
    - {name: office-hours, kind: Allow, schedule: "0 9 * * MON-FRI", duration: 8h, timeZone: Europe/Berlin}
