title: The checks of a plan that a variable validation stopped.
steps:
- name: root
  files:
    main.tf: |
      variable "a" {
        default = 0
        validation {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      variable "b" {
        default = 1
        validation {
          condition     = var.b > var.a
          error_message = "No."
        }
      }
      variable "c" {
        default = 1
        validation {
          condition     = var.c > 0
          error_message = "No."
        }
      }
      check "c" {
        assert {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      output "o" {
        value = var.a
        precondition {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      resource "terraform_data" "a" {
        lifecycle {
          precondition {
            condition     = var.a > 0
            error_message = "No."
          }
        }
      }
  action: plan
  expect: fail-plan
- name: error
  files:
    main.tf: |
      variable "a" {
        default = "x"
        validation {
          condition     = var.a > 0
          error_message = "No."
        }
      }
  action: plan
  expect: fail-plan
- name: modules
  files:
    main.tf: |
      module "m" {
        source = "./m"
        count  = 2
        a      = count.index
      }
    m/main.tf: |
      variable "a" {
        default = 0
        validation {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      variable "b" {
        default = 1
        validation {
          condition     = var.b > var.a
          error_message = "No."
        }
      }
      check "c" {
        assert {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      output "o" {
        value = var.a
        precondition {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      resource "terraform_data" "a" {
        lifecycle {
          precondition {
            condition     = var.a > 0
            error_message = "No."
          }
        }
      }
  action: plan
  expect: fail-plan
- name: argument
  files:
    main.tf: |
      variable "a" {
        default = 0
        validation {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      module "m" {
        source = "./m"
        a      = var.a
      }
  action: plan
  expect: fail-plan
- name: expansion
  files:
    main.tf: |
      variable "a" {
        default = 0
        validation {
          condition     = var.a > 0
          error_message = "No."
        }
      }
      module "m" {
        source = "./m"
        count  = var.a
        a      = 1
      }
  action: plan
  expect: fail-plan
