title: A data source that is read while applying is validated then, not while planning.
steps:
- name: create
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
      data "kiln_echo" "e" {
        input = kiln_pot.a.glaze
        lifecycle {
          precondition {
            condition     = kiln_pot.a.id != ""
            error_message = "No id."
          }
        }
      }
  action: apply
  expect: fail-apply
