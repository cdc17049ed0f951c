locals {
  a = 1
}
output "c0" {
  value = 1
  precondition {
    condition     = local.a == 2
    error_message = "No."
  }
}
output "c1" {
  value = 1
  precondition {
    condition     = local.a == 1
    error_message = "No."
  }
}
output "c2" {
  value = 1
  precondition {
    condition     = local.a == 1 ? null : true
    error_message = "No."
  }
}
output "c3" {
  value = 1
  precondition {
    condition     = local.a == 1
    error_message = []
  }
}
output "c4" {
  value = 1
  precondition {
    condition     = local.a == 1
    error_message = terraform_data.nope.id
  }
}
