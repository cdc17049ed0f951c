terraform {
  required_providers {
    kilnv5 = { source = "forge.test/studio/kilnv5" }
  }
}
variable "v" {}
resource "kilnv5_pot" "a" {
  name = "a"
  id = "x"
}
resource "kilnv5_pot" "b" {
  name = "a"
  revision = 1
}
resource "kilnv5_pot" "c" {
  name = "a"
  revision = var.v
}
data "kilnv5_pot" "d" {
  name = "a"
  revision = 1
}
