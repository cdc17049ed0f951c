resource "terraform_data" "a" {
}
output "c0" {
  value = 1
  precondition {
    condition     = terraform_data.a.id.x
    error_message = "No."
  }
}
output "c1" {
  value = 1
  precondition {
    condition     = self.id
    error_message = "No."
  }
}
output "c2" {
  value = 1
  precondition {
    condition     = terraform_data.a
    error_message = "No."
  }
}
