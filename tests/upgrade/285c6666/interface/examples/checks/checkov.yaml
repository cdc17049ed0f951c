# Denies public S3 buckets with Checkov. Needs the chart value checks.namespace=ashlar-checks.
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkov
  namespace: ashlar-checks
data:
  CKV_PARSE_ERROR_FAIL: "true"   # by default, Checkov passes a plan that it cannot parse
  CKV_SKIP_PACKAGE_UPDATE_CHECK: "true"
---
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: checkov
spec:
  rules:
    - name: buckets
      effect: Deny
      expression: plan.creates + plan.updates + plan.imports > 0
      message: The plan must pass Checkov's checks for public buckets.
      check:
        image: bridgecrew/checkov:3.2.489
        command:
          - checkov
          - --file=/ashlar/plan.json
          - --framework=terraform_plan
          - --check=CKV_AWS_20,CKV_AWS_53,CKV_AWS_54,CKV_AWS_55,CKV_AWS_56,CKV_AWS_57,CKV_AWS_70
          - --skip-download
          - --compact
          - --quiet
        envFrom:
          - configMapRef: {name: checkov}
