title: A failed refresh-only plan lists the moves of failed and skipped resources.
steps:
- name: create
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "kiln_pot" "a" {
        name   = "a"
        secret = "s"
      }
      resource "terraform_data" "a" { input = kiln_pot.a.id }
  action: apply
- name: refresh
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "kiln_pot" "b" {
        name   = "a"
        secret = "s"
      }
      resource "terraform_data" "b" { input = kiln_pot.b.id }
      moved {
        from = kiln_pot.a
        to   = kiln_pot.b
      }
      moved {
        from = terraform_data.a
        to   = terraform_data.b
      }
  world:
  - faults:
    - op: read
      summary: Injected
  action: refresh-only
  expect: fail-plan
