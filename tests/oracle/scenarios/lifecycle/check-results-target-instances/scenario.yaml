title: The conditions of resource instances that a target excludes are unknown.
steps:
- name: count
  files:
    main.tf: |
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
        for_each = toset(["x", "y"])
        lifecycle {
          precondition {
            condition     = each.key != ""
            error_message = "Invalid."
          }
        }
      }
      resource "terraform_data" "c" {
        count = 2
        input = terraform_data.a[*].output
        lifecycle {
          precondition {
            condition     = var.v != ""
            error_message = "Invalid."
          }
        }
      }
      output "o" {
        value = terraform_data.a[0].output
        precondition {
          condition     = terraform_data.a[0].output != ""
          error_message = "Empty."
        }
      }
      check "c" {
        assert {
          condition     = terraform_data.a[0].output != ""
          error_message = "Empty."
        }
      }
  action: apply
  options: {target: ['terraform_data.a[0]']}
- name: for-each
  action: apply
  options: {target: ['terraform_data.b["y"]']}
- name: absent-key
  action: apply
  options: {target: ['terraform_data.b["z"]']}
- name: dependency
  action: apply
  options: {target: ['terraform_data.c[1]']}
- name: all
  action: apply
- name: unchanged
  action: apply
  options: {target: ['terraform_data.a[1]']}
- name: refresh
  action: refresh-only
  options: {target: ['terraform_data.a[0]']}
- name: destroy
  action: destroy
  options: {target: ['terraform_data.c[0]']}
