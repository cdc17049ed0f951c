locals {
  a = 1
}
resource "terraform_data" "z" {
}
resource "terraform_data" "a0" {
  lifecycle {
    precondition {
      condition     = var.nope && local.a
      error_message = "No."
    }
  }
}
resource "terraform_data" "a1" {
  lifecycle {
    precondition {
      condition     = local.nope && local.a
      error_message = "No."
    }
  }
}
resource "terraform_data" "a2" {
  lifecycle {
    precondition {
      condition     = terraform_data.nope.id && local.a
      error_message = "No."
    }
  }
}
resource "terraform_data" "a3" {
  lifecycle {
    precondition {
      condition     = terraform_data.z.nope && upper(local.a)
      error_message = "No."
    }
  }
}
resource "terraform_data" "a4" {
  lifecycle {
    precondition {
      condition     = count.index > 0
      error_message = "No."
    }
  }
}
resource "terraform_data" "a5" {
  lifecycle {
    precondition {
      condition     = var
      error_message = "No."
    }
  }
}
resource "terraform_data" "a6" {
  lifecycle {
    precondition {
      condition     = module.nope.x
      error_message = "No."
    }
  }
}
resource "terraform_data" "a7" {
  lifecycle {
    precondition {
      condition     = self.id
      error_message = "No."
    }
  }
}
