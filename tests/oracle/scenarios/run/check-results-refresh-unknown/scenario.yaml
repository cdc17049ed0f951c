title: A refresh-only apply stores the planned check results, even those that are unknown.
steps:
- name: create
  files:
    main.tf: |
      locals {
        now = timestamp()
      }
      check "time" {
        assert {
          condition     = local.now != ""
          error_message = "Empty."
        }
      }
      output "o" {
        value = module.m.o
        precondition {
          condition     = local.now != "2000"
          error_message = "Wrong time."
        }
      }
      check "late" {
        assert {
          condition     = local.now == "2000"
          error_message = "Wrong time."
        }
      }
      module "m" {
        source = "./m"
        v      = substr(timestamp(), 0, 1)
      }
    m/main.tf: |
      variable "v" {
        default = "x"
        validation {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
      check "c" {
        assert {
          condition     = var.v != ""
          error_message = "Empty."
        }
      }
      output "o" { value = "x" }
  action: apply
- name: refresh
  action: refresh-only
