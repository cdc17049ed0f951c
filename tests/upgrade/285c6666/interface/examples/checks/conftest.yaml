# Denies public S3 buckets with conftest. Needs the chart value checks.namespace=ashlar-checks.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rego
  namespace: ashlar-checks
data:
  buckets.rego: |
    package main

    deny contains message if {
      some resource in input.resource_changes
      resource.type in {"aws_s3_bucket", "aws_s3_bucket_acl"}
      acl := resource.change.after.acl
      acl in {"public-read", "public-read-write", "authenticated-read"}
      message := sprintf("%s has the ACL %s", [resource.address, acl])
    }

    deny contains message if {
      some resource in input.resource_changes
      resource.type == "aws_s3_bucket_acl"
      resource.change.after_unknown.acl
      message := sprintf("the ACL of %s is not known until the apply", [resource.address])
    }
---
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: conftest
spec:
  rules:
    - name: buckets
      effect: Deny
      expression: plan.creates + plan.updates + plan.imports > 0
      message: The plan must pass the Rego policies.
      check:
        image: openpolicyagent/conftest:v0.68.0
        command:
          - conftest
          - test
          - /ashlar/plan.json
          - --policy=/ashlar/files/rego
          - --all-namespaces        # the default ignores packages other than main
          - --show-builtin-errors   # the default ignores a rule in which a function fails
          - --no-color
        filesFrom:
          - configMapRef: {name: rego}
