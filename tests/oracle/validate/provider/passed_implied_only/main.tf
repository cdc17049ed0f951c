resource "random_pet" "a" {
}
module "m" {
  source    = "./m"
  providers = { random = random }
}
