terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
import {
  to       = kiln_pot.a
  id       = "a"
  provider = kiln.b
}
