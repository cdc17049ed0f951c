terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
check "a" {
  data "kiln_pot" "a" {
    name = "a"
    lifecycle {
      postcondition {
        condition     = self.nope
        error_message = "No."
      }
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
    lifecycle {
      precondition {
        condition     = var.nope
        error_message = "No."
      }
    }
  }
  assert {
    condition     = data.kiln_pot.b.id != ""
    error_message = "No."
  }
}
