terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
module "n" {
  source    = "./n"
  providers = { kiln = kiln }
}
