terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
    kilnv5 = { source = "forge.test/studio/kilnv5" }
  }
}
resource "kiln_pot" "a" {
  provider = kilnv5.b
  name     = "a"
}
