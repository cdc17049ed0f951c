terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln", configuration_aliases = [kiln.a] }
  }
}
module "m" {
  source    = "./m"
  providers = { kiln = kiln.a }
}
