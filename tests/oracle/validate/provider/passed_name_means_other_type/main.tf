terraform {
  required_providers {
    other = { source = "forge.test/studio/kiln" }
    kiln = { source = "forge.test/studio/kilnv5" }
  }
}
module "m" {
  source    = "./m"
  providers = { kiln = other }
}
