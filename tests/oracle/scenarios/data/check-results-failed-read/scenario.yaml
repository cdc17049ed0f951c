title: A check fails for as long as its data source cannot be read, also in refresh-only runs.
steps:
- name: refresh-empty
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      check "glaze" {
        data "kiln_pot" "glaze" { name = "a" }
        assert {
          condition     = data.kiln_pot.glaze.glaze != "lead"
          error_message = "Wrong glaze."
        }
      }
      check "size" {
        data "kiln_pot" "size" { name = "a" }
        assert {
          condition     = data.kiln_pot.size.size != 10
          error_message = "Wrong size."
        }
      }
      module "m" {
        source   = "./m"
        for_each = toset(["a", "b"])
        name     = each.key
      }
    m/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "name" {}
      check "size" {
        data "kiln_pot" "size" { name = var.name }
        assert {
          condition     = data.kiln_pot.size.size != 0
          error_message = "Wrong size."
        }
      }
  action: refresh-only
- name: create
  action: apply
- name: still-absent
  action: refresh-only
- name: recovers
  action: refresh-only
  world:
  - create: {type: kiln_pot, id: pot-a-7, name: a, attributes: {glaze: red, size: 10}}
- name: all-readable
  action: apply
  world:
  - create: {type: kiln_pot, id: pot-b-7, name: b, attributes: {glaze: red, size: 10}}
- name: fails-again
  action: refresh-only
  world:
  - delete: {type: kiln_pot, id: pot-a-7}
