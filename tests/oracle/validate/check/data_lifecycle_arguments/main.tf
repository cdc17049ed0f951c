terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
check "a" {
  data "kiln_pot" "a" {
    name = "a"
    lifecycle {
      prevent_destroy = true
    }
  }
  assert {
    condition     = data.kiln_pot.a.id != ""
    error_message = "No."
  }
}
check "b" {
  data "kiln_pot" "b" {
    name = "a"
    count = 1
  }
  assert {
    condition     = data.kiln_pot.b.id != ""
    error_message = "No."
  }
}
