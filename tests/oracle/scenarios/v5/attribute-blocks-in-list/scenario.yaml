title: "Attributes as blocks inside an attributes-as-blocks list."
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
      resource "kilnv5_stand" "absent" {
        name = "absent"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "in_dynamic" {
        name = "in_dynamic"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_outer" {
        name = "empty_outer"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
  action: apply
- name: with prior state
  files:
    main.tf: |
      resource "kilnv5_stand" "absent" {
        name = "absent"
        tier {}
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        tier {
          slot = []
          hook = []
        }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        tier {
          slot = null
          hook = null
        }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        tier {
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
      resource "kilnv5_stand" "in_dynamic" {
        name = "in_dynamic"
        dynamic "tier" {
          for_each = [[], ["a"]]
          content {
            dynamic "slot" {
              for_each = tier.value
              content { key = slot.value }
            }
            dynamic "hook" {
              for_each = tier.value
              content { key = hook.value }
            }
          }
        }
      }
      resource "kilnv5_stand" "empty_outer" {
        name = "empty_outer"
        dynamic "tier" {
          for_each = []
          content {
            slot { key = "s" }
            hook { key = "s" }
          }
        }
      }
  action: apply
- name: destroy
  action: destroy
- name: without prior state
  action: apply
