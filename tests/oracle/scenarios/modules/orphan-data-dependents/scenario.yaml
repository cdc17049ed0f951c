title: Data sources depend on modules that have orphans.
steps:
- name: create
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      module "m" {
        source = "./m"
      }
      module "d" {
        source = "./d"
      }
      module "f" {
        source = "./f"
      }
      module "after" {
        source = "./after"
        depends_on = [module.m]
      }
      data "kiln_echo" "explicit" {
        input = "x"
        depends_on = [module.m]
      }
      data "kiln_echo" "whole" {
        input = jsonencode(module.m)
      }
      data "kiln_echo" "data" {
        input = "x"
        depends_on = [module.d]
      }
      data "kiln_echo" "forgotten" {
        input = "x"
        depends_on = [module.f]
      }
      data "kiln_echo" "checked" {
        input = jsonencode(module.m)
        lifecycle {
          postcondition {
            condition = self.input != ""
            error_message = "Empty."
          }
        }
      }
    m/main.tf: |
      resource "terraform_data" "gone" {}
      output "o" { value = "x" }
    d/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      data "kiln_echo" "gone" {
        input = "x"
      }
    f/main.tf: |
      resource "terraform_data" "gone" {}
    after/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      data "kiln_echo" "a" {
        input = "x"
      }
  action: apply
- name: remove
  files:
    m/main.tf: |
      output "o" { value = "x" }
    d/main.tf: |
      output "o" { value = "x" }
    f/main.tf: |
      removed {
        from = terraform_data.gone
        lifecycle { destroy = false }
      }
  action: apply
