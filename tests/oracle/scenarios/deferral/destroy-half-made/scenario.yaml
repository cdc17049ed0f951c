title: A configuration whose instances are not known yet can be refreshed and destroyed.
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
      resource "kiln_pot" "b" {
        name = "b"
        for_each = toset([kiln_pot.a.id])
      }
      resource "kiln_pot" "c" {
        name = "c"
        for_each = toset([for one in kiln_pot.b : one.id])
      }
  action: apply
  options: {allow_deferral: true}
- name: refresh
  action: refresh-only
  options: {allow_deferral: true}
- name: destroy
  action: destroy
  options: {allow_deferral: true}
