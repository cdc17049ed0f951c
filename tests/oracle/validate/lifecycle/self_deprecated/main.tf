terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
resource "kiln_pot" "a" {
  name = "a"
  lifecycle {
    postcondition {
      condition     = self.old_name != ""
      error_message = "No."
    }
  }
  provisioner "local-exec" {
    command = self.old_name
  }
}
