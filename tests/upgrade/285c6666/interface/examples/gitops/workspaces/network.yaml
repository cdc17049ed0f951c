# The plans of this Workspace need approval: commit the digest as spec.approval.approvedPlan.
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: network
spec:
  approval:
    policy: Manual
  deletionPolicy: Destroy
  variables:
    - {name: zones, value: [a, b]}
  source:
    inline:
      files:
        main.tf: |
          variable "zones" {
            type = set(string)
          }

          resource "random_id" "subnet" {
            for_each    = var.zones
            prefix      = "subnet-${each.key}-"
            byte_length = 4
          }

          output "subnets" {
            value = { for zone, subnet in random_id.subnet : zone => subnet.hex }
          }
