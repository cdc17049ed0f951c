title: A module whose instances are not known is planned as one placeholder.
steps:
- name: first
  files:
    versions.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
    main.tf: |
      resource "kiln_pot" "a" {
        name = "a"
      }
      module "m" {
        source = "./m"
        for_each = toset([kiln_pot.a.id])
        name = each.key
      }
      resource "kiln_pot" "after" {
        name = "after"
        size = length(module.m)
      }
    m/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "name" {}
      resource "kiln_pot" "x" {
        name = var.name
      }
      module "n" { source = "./n" }
      output "id" { value = kiln_pot.x.id }
    m/n/main.tf: |
      resource "terraform_data" "y" {
        count = 2
        input = "y"
      }
  action: apply
  options: {allow_deferral: true}
- name: second
  action: apply
  options: {allow_deferral: true}
- name: unknown again
  action: apply
  options: {allow_deferral: true, replace: [kiln_pot.a]}
- name: known again
  action: apply
  options: {allow_deferral: true}
