resource "terraform_data" "one0" {
  provisioner "local-exec" {
    command = self.nope
  }
}
resource "terraform_data" "one1" {
  provisioner "local-exec" {
    command = self.id.x
  }
}
resource "terraform_data" "one2" {
  provisioner "local-exec" {
    command = self
  }
}
resource "terraform_data" "counted0" {
  count = 1
  provisioner "local-exec" {
    command = self.nope
  }
}
resource "terraform_data" "counted1" {
  count = 1
  provisioner "local-exec" {
    command = self.id.x
  }
}
resource "terraform_data" "counted2" {
  count = 1
  provisioner "local-exec" {
    command = self
  }
}
resource "terraform_data" "keyed0" {
  for_each = { a = 1 }
  provisioner "local-exec" {
    command = self.nope
  }
}
resource "terraform_data" "keyed1" {
  for_each = { a = 1 }
  provisioner "local-exec" {
    command = self.id.x
  }
}
resource "terraform_data" "keyed2" {
  for_each = { a = 1 }
  provisioner "local-exec" {
    command = self
  }
}
