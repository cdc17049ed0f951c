# The root module for `kiln`: a network of 20 resource instances, which all teams share.

resource "kiln_pot" "network" {
  name = "network"
}

resource "kiln_pot" "subnet" {
  count = 3
  name  = "subnet-${count.index}"
  clay  = kiln_pot.network.id
}

resource "kiln_pot" "route" {
  count = 15
  name  = "route-${count.index}"
  clay  = kiln_pot.subnet[count.index % 3].id
}

resource "kiln_pot" "cluster" {
  name  = "cluster"
  parts = kiln_pot.subnet[*].id
}

module "team" {
  source   = "./team"
  count    = local.teams
  name     = "team-${count.index}"
  releases = lookup(local.releases, count.index, {})
  network  = kiln_pot.network.id
  cluster  = kiln_pot.cluster.id
}
