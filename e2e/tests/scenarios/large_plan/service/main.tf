variable "name" {}
variable "number" {}
variable "release" {}
variable "public_bucket" {}

resource "terraform_data" "bucket" {
  for_each = toset(formatlist("b%02d", range(8)))
  input    = { acl = each.key == var.public_bucket ? "public-read" : "private", release = var.release }
}

resource "terraform_data" "cache" {
  count = var.number < 8 && var.release == "v1" ? 1 : 0
  input = "${var.name}-cache"
}

resource "terraform_data" "worker" {
  count            = var.number < 8 ? 1 : 0
  triggers_replace = var.release
}

resource "terraform_data" "queue" {
  count = var.release == "v1" ? 0 : 1
  input = { name = "${var.name}-queue", retention = 7 }
}
