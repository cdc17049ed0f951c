title: A data source that moves with its module and is read during apply has a previous address.
steps:
- name: create
  files:
    m/versions.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
    m/main.tf: |
      variable "name" {}
      resource "kiln_pot" "a" {
        name = var.name
      }
      data "kiln_echo" "waits" {
        input      = "a"
        depends_on = [kiln_pot.a]
      }
      data "kiln_echo" "ready" {
        input = "b"
      }
      check "c" {
        data "kiln_echo" "checked" {
          input = "c"
        }
        assert {
          condition     = data.kiln_echo.checked.input == "c"
          error_message = "Unexpected input."
        }
      }
    main.tf: |
      module "old" {
        source = "./m"
        name   = "a"
      }
  action: apply
- name: move
  files:
    main.tf: |
      module "new" {
        source = "./m"
        name   = "b"
      }
      moved {
        from = module.old
        to   = module.new
      }
  action: apply
