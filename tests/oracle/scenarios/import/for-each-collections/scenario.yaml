title: The for_each of an import block accepts any collection.
steps:
- name: tuple
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = ["p", "q"]
        to       = terraform_data.a[each.key]
        id       = each.value
      }
  action: plan
- name: list
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = tolist([{ at = 1, id = "p" }])
        to       = terraform_data.a[each.value.at]
        id       = "${each.value.id}${each.key}"
      }
  action: plan
- name: numbers
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = toset([0, 1])
        to       = terraform_data.a[each.key]
        id       = "n${each.value}"
      }
  action: plan
- name: objects
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = toset([{ at = 1 }])
        to       = terraform_data.a[each.key.at]
        id       = "x"
      }
  action: plan
- name: no-value
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = null
        to       = terraform_data.a[each.key]
        id       = "x"
      }
  action: plan
- name: sensitive
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = sensitive(["p"])
        to       = terraform_data.a[each.key]
        id       = "x"
      }
  action: plan
- name: unknown-element
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      resource "terraform_data" "b" {
      }
      import {
        for_each = [terraform_data.b.id]
        to       = terraform_data.a[each.key]
        id       = "x"
      }
  action: plan
  expect: fail-plan
- name: unknown-map-value
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      resource "terraform_data" "b" {
      }
      import {
        for_each = { k = terraform_data.b.id }
        to       = terraform_data.a[0]
        id       = "x"
      }
  action: plan
  expect: fail-plan
- name: variable-string
  files:
    main.tf: |
      variable "v" {
        default = "x"
      }
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = var.v
        to       = terraform_data.a[each.key]
        id       = "x"
      }
  action: plan
  expect: fail-plan
- name: too-many
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = ["p", "q", "r"]
        to       = terraform_data.a[each.key]
        id       = each.value
      }
  action: plan
  expect: fail-plan
- name: same-target
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = ["p", "q"]
        to       = terraform_data.a[0]
        id       = each.value
      }
  action: plan
- name: apply
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 2
      }
      import {
        for_each = ["p", "q"]
        to       = terraform_data.a[each.key]
        id       = each.value
      }
  action: apply
