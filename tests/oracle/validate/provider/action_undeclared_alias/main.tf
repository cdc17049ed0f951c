terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
action "kiln_fire" "a" {
  provider = kiln.b
}
