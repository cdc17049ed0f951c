terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
data "kiln_echo" "a" {
  lifecycle {
    postcondition {
      condition     = self.nope
      error_message = "No."
    }
  }
}
data "kiln_pot" "b" {
  name = "b"
  lifecycle {
    postcondition {
      condition     = self.name[0]
      error_message = self.name.x
    }
  }
}
ephemeral "kiln_key" "c" {
  name = "c"
  lifecycle {
    postcondition {
      condition     = self.nope
      error_message = "No."
    }
  }
}
ephemeral "kiln_key" "d" {
  name = "d"
  lifecycle {
    postcondition {
      condition     = self.name.x
      error_message = "No."
    }
  }
}
