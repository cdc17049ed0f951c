title: "Attributes as blocks with values and enclosing blocks that are unknown during plan."
steps:
- name: populate
  files:
    versions.tf: |
      terraform {
        required_providers {
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf: |
      resource "kilnv5_stand" "element" {
        name = "element"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "argument" {
        name = "argument"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "outer_one" {
        name = "outer_one"
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "outer_none" {
        name = "outer_none"
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
  action: apply
- name: with prior state
  files:
    main.tf: |
      resource "terraform_data" "later" {
        input = { none = slice(tolist(["a"]), 0, 0), one = tolist(["a"]) }
      }
      resource "kilnv5_stand" "element" {
        name = "element"
        dynamic "slot" {
          for_each = [terraform_data.later.output.one[0]]
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = [terraform_data.later.output.one[0]]
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "argument" {
        name = "argument"
        slot = [for key in terraform_data.later.output.none : { key = key }]
        hook = [for key in terraform_data.later.output.none : { key = key }]
      }
      resource "kilnv5_stand" "outer_one" {
        name = "outer_one"
        dynamic "bar" {
          for_each = terraform_data.later.output.one
          content {
            dynamic "slot" {
              for_each = []
              content { key = slot.value }
            }
            dynamic "hook" {
              for_each = []
              content { key = hook.value }
            }
          }
        }
      }
      resource "kilnv5_stand" "outer_none" {
        name = "outer_none"
        dynamic "bar" {
          for_each = terraform_data.later.output.none
          content {
            slot { key = "s" }
            hook { key = "s" }
          }
        }
      }
  action: apply
  expect: fail-apply
- name: destroy
  action: destroy
- name: without prior state
  action: apply
