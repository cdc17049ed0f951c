terraform {
  backend "cloud" {}
}
