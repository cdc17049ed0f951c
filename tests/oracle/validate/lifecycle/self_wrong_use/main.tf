resource "terraform_data" "one0" {
  lifecycle {
    postcondition {
      condition     = self.id.x == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "one1" {
  lifecycle {
    postcondition {
      condition     = self["nope"] == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "one2" {
  lifecycle {
    postcondition {
      condition     = upper(self) == ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "one3" {
  lifecycle {
    postcondition {
      condition     = self[0].id == ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "one4" {
  lifecycle {
    postcondition {
      condition     = [for x in self.id : x] == []
      error_message = "No."
    }
  }
}
resource "terraform_data" "one5" {
  lifecycle {
    postcondition {
      condition     = length(self) > 0
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted0" {
  count = 1
  lifecycle {
    postcondition {
      condition     = self.id.x == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted1" {
  count = 1
  lifecycle {
    postcondition {
      condition     = self["nope"] == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted2" {
  count = 1
  lifecycle {
    postcondition {
      condition     = upper(self) == ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted3" {
  count = 1
  lifecycle {
    postcondition {
      condition     = self[0].id == ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted4" {
  count = 1
  lifecycle {
    postcondition {
      condition     = [for x in self.id : x] == []
      error_message = "No."
    }
  }
}
resource "terraform_data" "counted5" {
  count = 1
  lifecycle {
    postcondition {
      condition     = length(self) > 0
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed0" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = self.id.x == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed1" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = self["nope"] == 1
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed2" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = upper(self) == ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed3" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = self[0].id == ""
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed4" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = [for x in self.id : x] == []
      error_message = "No."
    }
  }
}
resource "terraform_data" "keyed5" {
  for_each = { a = 1 }
  lifecycle {
    postcondition {
      condition     = length(self) > 0
      error_message = "No."
    }
  }
}
