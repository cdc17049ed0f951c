variable "environment" { type = string }
variable "release" { type = string }

# The name changes if the resource is ever created again.
resource "random_pet" "name" {
  prefix = var.environment
  length = 3
}

resource "terraform_data" "deployment" {
  input = "${random_pet.name.id}:${var.release}"
}

output "image" {
  value = terraform_data.deployment.output
}
