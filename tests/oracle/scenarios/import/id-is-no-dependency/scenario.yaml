title: What an import's id refers to is recorded as a dependency by a plan, and not by an apply.
steps:
- name: import and update
  files:
    versions.tf: |
      terraform {
        required_providers {
          kiln   = { source = "forge.test/studio/kiln" }
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf: |
      resource "kiln_pot" "a" {
        name = "old"
      }
      resource "kilnv5_pot" "old" {
        name  = "old"
        glaze = "red"
      }
      import {
        to = kilnv5_pot.old
        id = "pot-${kiln_pot.a.name}-7"
      }
  world:
  - create: {type: kilnv5_pot, id: pot-old-7, name: old}
  action: apply
- name: again
  action: apply
