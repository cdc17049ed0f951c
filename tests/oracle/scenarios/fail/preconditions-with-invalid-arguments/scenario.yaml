title: A failed run reports the preconditions of blocks whose arguments cannot be evaluated.
steps:
- name: plan
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "names" { default = [] }
      data "kiln_echo" "pre" {
        input = var.names[0]
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
        }
      }
      data "kiln_echo" "both" {
        input = var.names[1]
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
          postcondition {
            condition     = self.output != ""
            error_message = "Empty."
          }
        }
      }
      data "kiln_echo" "failing" {
        input = var.names[2]
        lifecycle {
          precondition {
            condition     = length(var.names) > 2
            error_message = "Too few."
          }
        }
      }
      resource "kiln_pot" "pre" {
        name = var.names[0]
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
        }
      }
      ephemeral "kiln_key" "pre" {
        name = var.names[0]
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
        }
      }
      output "pre" {
        value = var.names[0]
        precondition {
          condition     = length(var.names) < 5
          error_message = "Too many."
        }
      }
  action: plan
  expect: fail-plan
- name: refresh only
  action: refresh-only
  expect: fail-plan
- name: apply
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "names" { default = [] }
      resource "terraform_data" "first" {
        input = "text"
      }
      resource "kiln_pot" "pre" {
        name = tonumber(terraform_data.first.output)
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
        }
      }
      ephemeral "kiln_key" "pre" {
        name = tonumber(terraform_data.first.output)
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
        }
      }
      output "pre" {
        value = tonumber(terraform_data.first.output)
        precondition {
          condition     = length(var.names) < 5
          error_message = "Too many."
        }
      }
      data "kiln_echo" "pre" {
        input = tonumber(terraform_data.first.output)
        lifecycle {
          precondition {
            condition     = length(var.names) < 5
            error_message = "Too many."
          }
        }
      }
  action: apply
  expect: fail-apply
