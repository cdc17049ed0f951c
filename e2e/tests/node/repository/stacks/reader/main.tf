# This stack stays with Terraform.
data "terraform_remote_state" "app" {
  backend = "s3"
  config = {
    bucket         = "states"
    key            = "prod/app.tfstate"
    region         = "us-east-1"
    use_path_style = true
  }
}

output "image" {
  value = data.terraform_remote_state.app.outputs.image
}
