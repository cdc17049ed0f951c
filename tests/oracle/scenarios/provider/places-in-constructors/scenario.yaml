title: What a provider remarks on a part of an argument points into constructors, but not into what stands in parentheses.
steps:
- name: several
  files:
    main.tf: |
      terraform {
        required_providers {
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
      variable "nothing" {
        type    = string
        default = null
      }
      resource "kilnv5_pot" "plain" {
        name  = "plain"
        parts = ["a", var.nothing]
      }
      resource "kilnv5_pot" "parens" {
        name  = "parens"
        parts = (["a", var.nothing])
      }
      resource "kilnv5_pot" "inner" {
        name  = "inner"
        parts = ["a", (var.nothing)]
      }
      resource "kilnv5_pot" "call" {
        name  = "call"
        parts = concat(["a"], [var.nothing])
      }
      resource "kilnv5_pot" "set" {
        name  = "set"
        marks = ["a", var.nothing]
      }
      resource "kilnv5_pot" "map" {
        name = "map"
        tags = { a = "a", ("b") = var.nothing, "c" = var.nothing }
      }
  action: plan
  expect: fail-plan
