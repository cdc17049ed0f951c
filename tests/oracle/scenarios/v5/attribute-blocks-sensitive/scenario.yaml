title: "Attributes as blocks with a sensitive for_each."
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
      resource "kilnv5_stand" "empty" {
        name = "empty"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "one" {
        name = "one"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "element" {
        name = "element"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "static_and_empty" {
        name = "static_and_empty"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "nested" {
        name = "nested"
        tier {
          slot { key = "prior" }
          hook { key = "prior" }
        }
      }
  action: apply
- name: with prior state
  files:
    main.tf: |
      resource "kilnv5_stand" "empty" {
        name = "empty"
        dynamic "slot" {
          for_each = sensitive([])
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = sensitive([])
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "one" {
        name = "one"
        dynamic "slot" {
          for_each = sensitive(["a"])
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = sensitive(["a"])
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "element" {
        name = "element"
        dynamic "slot" {
          for_each = [sensitive("a")]
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = [sensitive("a")]
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "static_and_empty" {
        name = "static_and_empty"
        slot { key = "s" }
        hook { key = "s" }
        dynamic "slot" {
          for_each = sensitive([])
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = sensitive([])
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "nested" {
        name = "nested"
        dynamic "tier" {
          for_each = sensitive(["a"])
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
  action: apply
- name: destroy
  action: destroy
- name: without prior state
  action: apply
