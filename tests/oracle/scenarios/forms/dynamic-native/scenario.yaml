title: Dynamic blocks, in native syntax.
steps:
- name: every form
  files:
    versions.tf: |
      terraform {
        required_providers { kiln = { source = "forge.test/studio/kiln" } }
      }
    main.tf: |
      locals {
        material = "oak"
        collections = { tuple = ["a", 1], list = tolist(["a", "b"]), set = toset(["b", "a"]), numbers = toset([10, 9]), map = tomap({ k = "v" }), object = { k = 1, l = "m" }, empty = [] }
      }
      resource "terraform_data" "later" { input = ["x"] }
      resource "kiln_rack" "types" {
        for_each = local.collections
        name = each.key
        dynamic "bar" {
          for_each = each.value
          content { key = "${bar.key}=${bar.value}" }
        }
      }
      resource "kiln_rack" "forms" {
        name = "forms"
        bar { key = "static" }
        dynamic "bar" {
          for_each = { a = [1, 2] }
          iterator = outer
          content {
            key = outer.key
            dynamic "clip" {
              for_each = outer.value
              content { size = clip.value + length(outer.value) }
            }
          }
        }
        dynamic "bar" {
          for_each = [[3]]
          content {
            key = "shadowed"
            dynamic "clip" {
              for_each = bar.value
              iterator = bar
              content { size = bar.value }
            }
          }
        }
        dynamic "peg" {
          for_each = toset([{ k = "p" }])
          content { key = peg.key.k }
        }
        dynamic "frame" {
          for_each = local.material[*]
          content { material = frame.value }
        }
      }
      resource "kiln_rack" "unknown" {
        name = "unknown"
        dynamic "bar" {
          for_each = terraform_data.later.output
          content { key = bar.value }
        }
      }
  action: apply
- name: quoted iterator
  files:
    main.tf: |
      resource "kiln_rack" "a" {
        name = "a"
        dynamic "bar" {
          for_each = ["a"]
          iterator = "it"
          content { key = it.value }
        }
      }
  action: plan
  expect: fail-plan
- name: labels for a block without labels
  files:
    main.tf: |
      resource "kiln_rack" "a" {
        name = "a"
        dynamic "bar" {
          for_each = ["a"]
          labels = []
          content { key = bar.value }
        }
      }
  action: plan
  expect: fail-plan
- name: in a provisioner and for meta-arguments
  files:
    main.tf: |
      resource "terraform_data" "a" {
        dynamic "lifecycle" {
          for_each = [1]
          content {}
        }
      }
      resource "terraform_data" "b" {
        dynamic "provisioner" {
          for_each = [1]
          labels = ["local-exec"]
          content { command = "true" }
        }
      }
      resource "terraform_data" "c" {
        provisioner "local-exec" {
          command = "true"
          dynamic "environment" {
            for_each = [1]
            content {}
          }
        }
      }
  action: plan
  expect: fail-plan
