resource "terraform_data" "a" {
  count = 2
}
resource "terraform_data" "b" {
  count = 2
}
resource "terraform_data" "c" {
  count = 2
}
resource "terraform_data" "d" {
  count = 2
}
resource "terraform_data" "e" {
  count = 2
}
import {
  for_each = [1.5]
  to       = terraform_data.a[each.value]
  id       = "x"
}
import {
  for_each = [null]
  to       = terraform_data.b[each.value]
  id       = "x"
}
import {
  for_each = sensitive([0])
  to       = terraform_data.c[each.value]
  id       = "x"
}
import {
  for_each = [[]]
  to       = terraform_data.d[each.value]
  id       = "x"
}
import {
  for_each = [0]
  to       = terraform_data.e[each.value.x]
  id       = "x"
}
