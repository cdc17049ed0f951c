variable "name" {}
variable "revision" {}
variable "uri" {}
variable "repository" {}
variable "token" { sensitive = true }

provider "restapi" {
  uri                  = var.uri
  bearer_token         = var.token
  update_method        = "PATCH"
  write_returns_object = true
}

resource "restapi_object" "label" {
  path                    = "/repos/${var.repository}/labels"
  data                    = jsonencode({ name = var.name, color = "00aabb", description = "revision-${var.revision}" })
  ignore_server_additions = true
}

locals {
  user = jsonencode({
    username             = "deployer"
    login_name           = "deployer"
    email                = "deployer@example.test"
    password             = sensitive("${join("", ["Qv7Lm2Xw9", "Rt4Zk8Bn"])}${var.revision}")
    must_change_password = false
  })
}

# Gitea never returns the password. With ignore_all_server_changes, only a change of update_data causes an update.
resource "restapi_object" "user" {
  path                      = "/admin/users"
  read_path                 = "/users/{id}"
  id_attribute              = "username"
  ignore_all_server_changes = true
  data                      = local.user
  update_data               = local.user
}
