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
  for_each = ["p", ""]
  to       = terraform_data.a[each.key]
  id       = each.value
}
import {
  for_each = [null]
  to       = terraform_data.b[each.key]
  id       = each.value
}
import {
  for_each = [{}]
  to       = terraform_data.c[each.key]
  id       = each.value.id
}
