title: "A required attributes-as-blocks field."
steps:
- name: absent
  files:
    versions.tf: |
      terraform {
        required_providers {
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf: |
      resource "kilnv5_tray" "r" {
        name = "r"
      }
  action: plan
  expect: fail-plan
- name: null value
  files:
    main.tf: |
      resource "kilnv5_tray" "r" {
        name = "r"
        slot = null
      }
  action: plan
  expect: fail-plan
- name: empty dynamic
  files:
    main.tf: |
      resource "kilnv5_tray" "r" {
        name = "r"
        dynamic "slot" {
          for_each = []
          content { key = slot.value }
        }
      }
  action: plan
  expect: fail-plan
- name: empty list
  files:
    main.tf: |
      resource "kilnv5_tray" "r" {
        name = "r"
        slot = []
      }
  action: plan
- name: static and empty dynamic
  files:
    main.tf: |
      resource "kilnv5_tray" "r" {
        name = "r"
        slot { key = "s" }
        dynamic "slot" {
          for_each = []
          content { key = slot.value }
        }
      }
  action: apply
- name: empty variable with prior state
  files:
    main.tf: |
      variable "keys" { default = [] }
      resource "kilnv5_tray" "r" {
        name = "r"
        dynamic "slot" {
          for_each = var.keys
          content { key = slot.value }
        }
      }
  action: plan
  expect: fail-plan
