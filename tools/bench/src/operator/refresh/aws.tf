# The root module for `aws`.

provider "aws" {
  region = "us-east-1"
}

module "team" {
  source   = "./team"
  count    = local.teams
  releases = lookup(local.releases, count.index, {})

  # The stand-in forwards every request that contains this prefix to moto.
  name = "fleet0000-${count.index}"
}
