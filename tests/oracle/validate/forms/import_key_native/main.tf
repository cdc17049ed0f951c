locals { key = "k" }
resource "terraform_data" "key" { for_each = toset(["k"]) }
import {
  to = terraform_data.key[local.key]
  id = "k"
}
