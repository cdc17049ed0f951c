title: Check results in module instances that a target excludes.
steps:
- name: resource-instance
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      module "m" {
        source = "./m"
        count  = 2
        v      = "v${count.index}"
      }
    m/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "v" {
        default = "x"
        validation {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
      variable "unused" {
        default = "x"
        validation {
          condition     = var.unused != ""
          error_message = "Empty."
        }
      }
      resource "terraform_data" "a" {
        count = 2
        input = var.v
        lifecycle {
          postcondition {
            condition     = self.output != ""
            error_message = "Invalid."
          }
        }
      }
      resource "terraform_data" "b" {
        input = var.v
        lifecycle {
          precondition {
            condition     = var.v != ""
            error_message = "Invalid."
          }
        }
      }
      output "o" {
        value = terraform_data.b.output
        precondition {
          condition     = terraform_data.b.output != ""
          error_message = "Empty."
        }
      }
      output "v" {
        value = var.v
        precondition {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
      check "resource" {
        assert {
          condition     = terraform_data.b.output != ""
          error_message = "Empty."
        }
      }
      check "variable" {
        assert {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
      check "size" {
        data "kiln_pot" "size" { name = "a" }
        assert {
          condition     = data.kiln_pot.size.size == 10
          error_message = "Wrong size."
        }
      }
      module "n" {
        source   = "./n"
        for_each = toset(["x", "y"])
      }
    m/n/main.tf: |
      variable "v" {
        default = "x"
        validation {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
      resource "terraform_data" "a" {
        input = var.v
        lifecycle {
          precondition {
            condition     = var.v != ""
            error_message = "Invalid."
          }
        }
      }
      check "c" {
        assert {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
  action: apply
  options: {target: ['module.m[0].terraform_data.a[1]']}
  world:
  - create: {type: kiln_pot, id: pot-a-7, name: a, attributes: {glaze: red, size: 10}}
- name: resource
  action: apply
  options: {target: ['module.m[0].terraform_data.b']}
- name: nested-module
  action: apply
  options: {target: ['module.m[1].module.n["x"]']}
- name: module
  action: apply
  options: {target: ['module.m[0]']}
- name: all
  action: apply
- name: unchanged
  action: apply
  options: {target: ['module.m[1]']}
- name: refresh
  action: refresh-only
  options: {target: ['module.m[0].terraform_data.b']}
- name: whole-call
  action: apply
  options: {target: ['module.m']}
- name: failed-read
  action: refresh-only
  options: {target: ['module.m[0]']}
  world:
  - delete: {type: kiln_pot, id: pot-a-7}
- name: failed-read-apply
  action: apply
  options: {target: ['module.m[1]']}
