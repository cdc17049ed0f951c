title: "Attributes as blocks with a null or invalid for_each."
steps:
- name: untyped null
  files:
    versions.tf: |
      terraform {
        required_providers {
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        dynamic "slot" {
          for_each = null
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = null
          content { key = hook.value }
        }
      }
  action: plan
  expect: fail-plan
- name: populate
  files:
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        slot { key = "prior" }
        hook { key = "prior" }
      }
  action: apply
- name: null variable
  files:
    main.tf: |
      variable "keys" {
        type    = list(string)
        default = null
      }
      resource "kilnv5_stand" "r" {
        name = "r"
        dynamic "slot" {
          for_each = var.keys
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = var.keys
          content { key = hook.value }
        }
      }
  action: plan
  expect: fail-plan
- name: null after a static block
  files:
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        slot { key = "s" }
        hook { key = "s" }
        dynamic "slot" {
          for_each = null
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = null
          content { key = hook.value }
        }
      }
  action: plan
  expect: fail-plan
- name: string
  files:
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        dynamic "slot" {
          for_each = "a"
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = "a"
          content { key = hook.value }
        }
      }
  action: plan
  expect: fail-plan
- name: nested null
  files:
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        tier {
          dynamic "slot" {
            for_each = null
            content { key = slot.value }
          }
          dynamic "hook" {
            for_each = null
            content { key = hook.value }
          }
        }
      }
  action: plan
  expect: fail-plan
