title: "Attributes as blocks, list and set: only an explicit empty list removes elements."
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
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "two_empty" {
        name = "two_empty"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "dynamic" {
        name = "dynamic"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "static_and_empty" {
        name = "static_and_empty"
        slot { key = "prior" }
        hook { key = "prior" }
      }
      resource "kilnv5_stand" "mixed" {
        name = "mixed"
        slot { key = "prior" }
        hook { key = "prior" }
      }
  action: apply
- name: with prior state
  files:
    main.tf: |
      resource "kilnv5_stand" "absent" {
        name = "absent"
      }
      resource "kilnv5_stand" "empty_list" {
        name = "empty_list"
        slot = []
        hook = []
      }
      resource "kilnv5_stand" "null" {
        name = "null"
        slot = null
        hook = null
      }
      resource "kilnv5_stand" "empty_dynamic" {
        name = "empty_dynamic"
        dynamic "slot" {
          for_each = []
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = []
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "two_empty" {
        name = "two_empty"
        dynamic "slot" {
          for_each = {}
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = {}
          content { key = hook.value }
        }
        dynamic "slot" {
          for_each = toset([])
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = toset([])
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "dynamic" {
        name = "dynamic"
        dynamic "slot" {
          for_each = ["a", "b"]
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = ["a", "b"]
          content { key = hook.value }
        }
      }
      resource "kilnv5_stand" "static_and_empty" {
        name = "static_and_empty"
        dynamic "slot" {
          for_each = []
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = []
          content { key = hook.value }
        }
        slot { key = "s" }
        hook { key = "s" }
      }
      resource "kilnv5_stand" "mixed" {
        name = "mixed"
        dynamic "slot" {
          for_each = ["a"]
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = ["a"]
          content { key = hook.value }
        }
        slot { key = "s" }
        hook { key = "s" }
        dynamic "slot" {
          for_each = []
          content { key = slot.value }
        }
        dynamic "hook" {
          for_each = []
          content { key = hook.value }
        }
      }
  action: apply
- name: destroy
  action: destroy
- name: without prior state
  action: apply
