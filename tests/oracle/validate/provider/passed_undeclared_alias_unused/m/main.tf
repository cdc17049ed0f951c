terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
