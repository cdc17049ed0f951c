# One team for `kiln`: four services with five resources each.

variable "name" {
  type = string
}

variable "releases" {
  type = map(string)
}

variable "network" {
  type = string
}

variable "cluster" {
  type = string
}

locals {
  services = toset(["api", "auth", "web", "worker"])
  tags     = { Team = var.name }
}

resource "kiln_pot" "firewall" {
  for_each = local.services
  name     = "${var.name}-${each.key}-firewall"
  clay     = var.network
  tags     = local.tags
}

resource "kiln_pot" "queue" {
  for_each = local.services
  name     = "${var.name}-${each.key}-queue"
  tags     = local.tags
}

resource "kiln_pot" "role" {
  for_each = local.services
  name     = "${var.name}-${each.key}-role"
  parts    = [kiln_pot.queue[each.key].id]
  tags     = local.tags
}

resource "kiln_pot" "service" {
  for_each = local.services
  name     = "${var.name}-${each.key}"
  glaze    = lookup(var.releases, each.key, "stable")
  clay     = var.cluster
  parts    = [kiln_pot.firewall[each.key].id, kiln_pot.role[each.key].id]
  tags     = local.tags
}

resource "kiln_pot" "alarm" {
  for_each = local.services
  name     = "${var.name}-${each.key}-alarm"
  clay     = kiln_pot.service[each.key].id
  tags     = local.tags
}
