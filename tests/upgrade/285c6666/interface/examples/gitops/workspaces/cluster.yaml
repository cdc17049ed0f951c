# Has one node for each subnet of the network.
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: cluster
spec:
  approval:
    policy: Auto
  deletionPolicy: Destroy
  variables:
    - name: subnets
      valueFrom:
        outputRef: {name: network, output: subnets}
  outputs:
    configMapRef: {name: cluster}
  source:
    inline:
      files:
        main.tf: |
          variable "subnets" {
            type = map(string)
          }

          resource "random_pet" "node" {
            for_each = var.subnets
            keepers  = { subnet = each.value }
          }

          output "nodes" {
            value = [for node in random_pet.node : node.id]
          }
