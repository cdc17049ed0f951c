title: A destroy plan whose refresh fails still warns about forgotten objects.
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
      resource "kiln_pot" "b" {
        name = "b"
      }
  action: apply
- name: destroy
  files:
    main.tf: |
      variable "name" {
        default = "b"
      }
      resource "kiln_pot" "b" {
        name = tonumber(var.name)
      }
      removed {
        from = kiln_pot.a
        lifecycle { destroy = false }
      }
  action: destroy
  expect: fail-plan
