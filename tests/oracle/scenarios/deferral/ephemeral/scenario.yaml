title: What needs an ephemeral resource with unknown instances waits.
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
      ephemeral "kiln_key" "k" {
        for_each = toset([kiln_pot.a.id])
        name = each.key
      }
      resource "kiln_pot" "after" {
        name = "after"
        depends_on = [ephemeral.kiln_key.k]
      }
  action: plan
  options: {allow_deferral: true}
