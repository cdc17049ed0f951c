title: Instances that are not known wait with all that needs them; those that exist stay.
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
      resource "kiln_pot" "counted" {
        name = "c${count.index}"
        count = kiln_pot.a.id == "" ? 0 : 2
      }
      resource "kiln_pot" "each" {
        name = each.key
        for_each = toset([kiln_pot.a.id])
        glaze = "red"
      }
      data "kiln_echo" "e" {
        for_each = toset([kiln_pot.a.id])
        input = each.key
      }
      resource "kiln_pot" "after" {
        name = "after"
        depends_on = [kiln_pot.counted]
      }
      resource "kiln_pot" "free" {
        name = "free"
      }
  action: apply
  options: {allow_deferral: true}
- name: second
  action: apply
  options: {allow_deferral: true}
- name: unknown again
  action: apply
  options: {allow_deferral: true, replace: [kiln_pot.a]}
- name: known again
  action: apply
  options: {allow_deferral: true}
