terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
data "kiln_pot" "a" {
  provider = kiln.b
  name     = "a"
}
ephemeral "kiln_key" "a" {
  provider = kiln.c
  name     = "a"
}
