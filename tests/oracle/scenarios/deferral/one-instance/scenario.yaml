title: A provider defers one instance; the other is made, and what needs either waits.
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
      resource "kiln_gate" "g" {
        count = 2
        name = "g${count.index}"
        wait = count.index == 1 ? kiln_pot.a.id == "" : false
      }
      locals { id = kiln_gate.g[0].id }
      resource "kiln_pot" "after" {
        name = "after"
        glaze = local.id
      }
      data "kiln_echo" "e" {
        input = local.id
      }
  action: apply
  options: {allow_deferral: true}
- name: second
  action: apply
  options: {allow_deferral: true}
