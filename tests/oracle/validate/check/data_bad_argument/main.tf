terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
check "a" {
  data "kiln_pot" "a" {
    name = "a"
    nope = 1
  }
  assert {
    condition     = data.kiln_pot.a.id != ""
    error_message = "No."
  }
}
