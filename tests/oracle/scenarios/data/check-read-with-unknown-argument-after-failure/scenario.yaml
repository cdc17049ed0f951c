title: The data source of a check block waits for all resources, even if it has an unknown argument.
steps:
- name: one resource fails
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "kiln_pot" "a" {
        name = "a"
      }
      resource "kiln_pot" "fails" {
        name = "fails"
        lifecycle {
          precondition {
            condition     = kiln_pot.a.id == "nothing"
            error_message = "It is something."
          }
        }
      }
      check "echo" {
        data "kiln_echo" "id" {
          input = kiln_pot.a.id
        }
        assert {
          condition     = data.kiln_echo.id.input != ""
          error_message = "It is empty."
        }
      }
  action: apply
  expect: fail-apply
