title: "Attributes as blocks inside an attributes-as-blocks set."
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
        ring {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        ring {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        ring {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        ring {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "in_dynamic" {
        name = "in_dynamic"
        ring {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
      resource "kilnv5_stand" "empty_outer" {
        name = "empty_outer"
        ring {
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
        ring {}
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        ring {
          slot = []
          hook = []
        }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        ring {
          slot = null
          hook = null
        }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        ring {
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
        dynamic "ring" {
          for_each = [[], ["a"]]
          content {
            dynamic "slot" {
              for_each = ring.value
              content { key = slot.value }
            }
            dynamic "hook" {
              for_each = ring.value
              content { key = hook.value }
            }
          }
        }
      }
      resource "kilnv5_stand" "empty_outer" {
        name = "empty_outer"
        dynamic "ring" {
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
