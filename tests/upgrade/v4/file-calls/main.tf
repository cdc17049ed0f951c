resource "terraform_data" "a" { input = file("f") }
