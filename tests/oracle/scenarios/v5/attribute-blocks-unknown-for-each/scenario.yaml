title: "Attributes as blocks with a for_each that is unknown during plan."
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
      resource "kilnv5_stand" "prior_none" {
        name = "prior_none"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "prior_one" {
        name = "prior_one"
        slot { key = "prior" }
        hook { key = "prior" }
      }
  action: apply
- name: unknown
  files:
    main.tf: |
      resource "terraform_data" "later" {
        input = { none = slice(tolist(["a"]), 0, 0), one = tolist(["a"]) }
      }
      resource "kilnv5_stand" "none" {
        name = "none"
        dynamic "slot" {
          for_each = terraform_data.later.output.none
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = terraform_data.later.output.none
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "one" {
        name = "one"
        dynamic "slot" {
          for_each = terraform_data.later.output.one
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = terraform_data.later.output.one
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "two" {
        name = "two"
        dynamic "slot" {
          for_each = concat(terraform_data.later.output.one, ["b"])
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = concat(terraform_data.later.output.one, ["b"])
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "static_and_none" {
        name = "static_and_none"
        slot { key = "s" }
        hook { key = "s" }
        dynamic "slot" {
          for_each = terraform_data.later.output.none
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = terraform_data.later.output.none
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "in_block" {
        name = "in_block"
        bar {
          dynamic "slot" {
            for_each = terraform_data.later.output.none
            content { key = slot.value }
          }
          dynamic "hook" {
            for_each = terraform_data.later.output.none
            content { key = hook.value }
          }
        }
      }
      resource "kilnv5_stand" "outer" {
        name = "outer"
        dynamic "tier" {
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
      resource "kilnv5_stand" "prior_none" {
        name = "prior_none"
        dynamic "slot" {
          for_each = terraform_data.later.output.none
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = terraform_data.later.output.none
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "prior_one" {
        name = "prior_one"
        dynamic "slot" {
          for_each = terraform_data.later.output.one
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = terraform_data.later.output.one
          content { key = hook.value }
        }
      }
  action: apply
  expect: fail-apply
