resource "terraform_data" "a" {
  lifecycle {
    precondition {
      condition     = self.id != ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "c" {
  lifecycle {
    postcondition {
      condition     = self.id != ""
      error_message = "${self.nope}"
    }
  }
}
