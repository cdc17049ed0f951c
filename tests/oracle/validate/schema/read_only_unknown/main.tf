terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
variable "v" {}
resource "kiln_pot" "a" {
  name = "a"
  id = var.v
}
data "kiln_pot" "b" {
  name = "a"
  id = "x"
}
