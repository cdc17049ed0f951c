terraform {
  required_providers {
    terraform = { version = ">= 1" }
  }
}
