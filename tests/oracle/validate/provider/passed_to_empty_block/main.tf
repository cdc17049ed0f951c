terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
module "m" {
  source    = "./m"
  providers = { kiln.x = kiln }
}
