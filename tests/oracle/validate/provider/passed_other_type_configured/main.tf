terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
    kilnv5 = { source = "forge.test/studio/kilnv5" }
  }
}
provider "kiln" {
  alias = "b"
}
provider "kilnv5" {
  alias = "b"
}
module "m" {
  source    = "./m"
  providers = { kiln = kilnv5.b }
}
