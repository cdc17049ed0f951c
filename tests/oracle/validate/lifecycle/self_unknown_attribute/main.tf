resource "terraform_data" "one" {
  lifecycle {
    postcondition {
      condition     = self.nope == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted" {
  count = 1
  lifecycle {
    postcondition {
      condition     = self.nope == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = self.nope == 1
      error_message = "No."
    }
  }
}
