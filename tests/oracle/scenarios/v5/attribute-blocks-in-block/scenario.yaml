title: "Attributes as blocks inside an ordinary block."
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
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "in_dynamic" {
        name = "in_dynamic"
        bar {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_outer" {
        name = "empty_outer"
        bar {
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
        bar {}
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        bar {
          slot = []
          hook = []
        }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        bar {
          slot = null
          hook = null
        }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        bar {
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
        dynamic "bar" {
          for_each = [[], ["a"]]
          content {
            dynamic "slot" {
              for_each = bar.value
              content { key = slot.value }
            }
            dynamic "hook" {
              for_each = bar.value
              content { key = hook.value }
            }
          }
        }
      }
      resource "kilnv5_stand" "empty_outer" {
        name = "empty_outer"
        dynamic "bar" {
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
