resource "terraform_data" "one" {
}
resource "terraform_data" "counted" {
  count = 1
}
resource "terraform_data" "keyed" {
  for_each = { a = 1 }
}
import {
  for_each = ["p"]
  to       = terraform_data.one[each.key]
  id       = "x"
}
import {
  for_each = ["p"]
  to       = terraform_data.counted[each.value]
  id       = "x"
}
import {
  for_each = ["p"]
  to       = terraform_data.keyed[each.key]
  id       = "x"
}
