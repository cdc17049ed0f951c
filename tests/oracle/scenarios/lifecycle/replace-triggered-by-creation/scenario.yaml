title: In Terraform, creating an object again does not fire replace_triggered_by.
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
      resource "kiln_pot" "src" {
        count = 2
        name  = "src${count.index}"
      }
      resource "kiln_pot" "whole" {
        name = "whole"
        lifecycle { replace_triggered_by = [kiln_pot.src] }
      }
      resource "kiln_pot" "attribute" {
        count = 2
        name  = "attribute${count.index}"
        lifecycle { replace_triggered_by = [kiln_pot.src[count.index].id] }
      }
  action: apply
- name: an object is missing
  world:
  - delete: {type: kiln_pot, id: pot-src1-1}
  action: plan
