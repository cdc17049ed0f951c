title: A replacement fires a trigger on an attribute that only the schema calls sensitive, though its value stays.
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
      resource "kiln_pot" "plain" {
        name   = "plain"
        secret = "s"
      }
      resource "kiln_jar" "plain" {
        name = "plain"
        lifecycle {
          replace_triggered_by = [kiln_pot.plain.secret]
        }
      }
      resource "kiln_pot" "marked" {
        name   = "marked"
        secret = sensitive("s")
      }
      resource "kiln_jar" "marked" {
        name = "marked"
        lifecycle {
          replace_triggered_by = [kiln_pot.marked.secret]
        }
      }
  action: apply
- name: replace
  action: plan
  options:
    replace: [kiln_pot.plain, kiln_pot.marked]
