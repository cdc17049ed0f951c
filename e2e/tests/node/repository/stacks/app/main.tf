terraform {
  # Terraform rejects a state whose digest in the table is outdated.
  backend "s3" {
    region         = "us-east-1"
    dynamodb_table = "locks"
    encrypt        = true
    use_lockfile   = true
    use_path_style = true
  }
}

variable "environment" { type = string }
variable "release" { type = string }

module "service" {
  source      = "../../modules/service"
  environment = var.environment
  release     = var.release
}

output "image" {
  value = module.service.image
}
