title: A move to a type whose provider takes over no objects.
steps:
- name: create
  files:
    versions.tf: |
      terraform {
        required_providers {
          kiln   = { source = "forge.test/studio/kiln" }
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf: |
      resource "kiln_jar" "a" {
        name = "a"
      }
  action: apply
- name: move
  files:
    main.tf: |
      resource "kilnv5_jar" "a" {
        name = "a"
      }
      moved {
        from = kiln_jar.a
        to   = kilnv5_jar.a
      }
  action: plan
  expect: fail-plan
