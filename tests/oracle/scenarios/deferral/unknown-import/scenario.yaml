title: An import whose id is not known waits, and nothing is made in its place.
steps:
- name: first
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
      resource "kiln_pot" "old" {
        name = "old"
      }
      import {
        to = kiln_pot.old
        id = kiln_pot.a.id == "" ? "none" : "pot-old-7"
      }
  action: apply
  options: {allow_deferral: true}
  world: [{create: {type: kiln_pot, id: pot-old-7, name: old}}]
- name: second
  action: apply
  options: {allow_deferral: true}
