variable "v" {}
locals {
  n = 1
}
resource "terraform_data" "a" {
  count = 2
}
resource "terraform_data" "b" {
  count = 2
}
import {
  for_each = [0]
  to       = terraform_data.a[var.v]
  id       = "x"
}
import {
  for_each = [0]
  to       = terraform_data.b[local.n]
  id       = "x"
}
