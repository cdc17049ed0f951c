terraform {
  required_providers {
    null = { source = "-/null" }
  }
}
