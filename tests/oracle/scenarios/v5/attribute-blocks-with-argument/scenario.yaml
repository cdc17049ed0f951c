title: "One field written both as an argument and as blocks."
steps:
- name: empty dynamic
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
        slot = [{ key = "a" }]
        hook = [{ key = "a" }]
        dynamic "slot" {
          for_each = []
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = []
          content { key = hook.value }
        }
      }
  action: plan
  expect: fail-plan
- name: dynamic
  files:
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        slot = []
        hook = []
        dynamic "slot" {
          for_each = ["a"]
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = ["a"]
          content { key = hook.value }
        }
      }
  action: plan
  expect: fail-plan
- name: static
  files:
    main.tf: |
      resource "kilnv5_stand" "r" {
        name = "r"
        slot = []
        hook = []
        slot { key = "s" }
        hook { key = "s" }
      }
  action: plan
  expect: fail-plan
