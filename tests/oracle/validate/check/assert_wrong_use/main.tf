resource "terraform_data" "a" {
}
check "c0" {
  assert {
    condition     = terraform_data.a.id.x
    error_message = "No."
  }
}
check "c1" {
  assert {
    condition     = terraform_data.a
    error_message = "No."
  }
}
check "c2" {
  assert {
    condition     = nope(terraform_data.a.id)
    error_message = "No."
  }
}
