# Two rounds: the key of the second resource is not known before the first exists. See docs/deferral.md.

resource "terraform_data" "network" {}

resource "terraform_data" "subnet" {
  for_each = toset([terraform_data.network.id])
  input    = "subnet of ${each.key}"
}

output "subnets" {
  value = [for subnet in terraform_data.subnet : subnet.output]
}
