title: Import blocks, in native syntax.
steps:
- name: every form
  files:
    main.tf: |
      terraform {
        required_providers { kiln = { source = "forge.test/studio/kiln" } }
      }
      variable "id" { default = "from-variable" }
      locals { identity = { name = "y" } }
      provider "kiln" {
        alias = "south"
        region = "south"
      }
      resource "terraform_data" "literal" {}
      resource "terraform_data" "number" { count = 1 }
      resource "terraform_data" "key" { for_each = toset(["k", "l"]) }
      resource "terraform_data" "map" { for_each = toset(["a"]) }
      resource "terraform_data" "object" { for_each = toset(["a"]) }
      resource "terraform_data" "set" { for_each = toset(["a"]) }
      resource "kiln_brick" "identity" {
        name = "x"
        site = "north"
      }
      resource "kiln_brick" "expression" { name = "y" }
      resource "kiln_pot" "alias" {
        provider = kiln.south
        name = "a"
      }
      module "m" {
        source = "./m"
        for_each = toset(["a"])
      }
      import {
        to = terraform_data.literal
        id = "literal"
      }
      import {
        to = terraform_data.number[0]
        id = 7
      }
      import {
        for_each = { k = 1 }
        to = terraform_data.key["${each.key}${""}"]
        id = var.id
      }
      import {
        to = terraform_data.key["l"]
        id = "${var.id}-l"
      }
      import {
        for_each = tomap({ a = "map" })
        to = terraform_data.map[each.key]
        id = each.value
      }
      import {
        for_each = { a = { id = "object" } }
        to = terraform_data.object[each.key]
        id = each.value.id
      }
      import {
        for_each = toset(["a"])
        to = terraform_data.set[each.value]
        id = each.key
      }
      import {
        for_each = toset(["a"])
        to = module.m[each.key].terraform_data.a
        id = "module"
      }
      import {
        to = kiln_brick.identity
        identity = { name = "x", site = "north" }
      }
      import {
        to = kiln_brick.expression
        identity = local.identity
      }
      import {
        to = kiln_pot.alias
        id = "pot-a-7"
      }
    m/main.tf: |
      resource "terraform_data" "a" {}
  world:
  - create:
      type: kiln_brick
      id: brick-x-7
      name: x
      attributes:
        site: north
  - create:
      type: kiln_brick
      id: brick-y-7
      name: y
      attributes:
        site: main
  - create:
      type: kiln_pot
      id: pot-a-7
      name: a
      attributes: {}
  action: plan
- name: keys can only use each
  files:
    main.tf: |
      locals { key = "k" }
      resource "terraform_data" "local" { for_each = toset(["k"]) }
      resource "terraform_data" "function" { for_each = toset(["k"]) }
      import {
        for_each = { k = 1 }
        to = terraform_data.local[local.key]
        id = "k"
      }
      import {
        for_each = { k = 1 }
        to = terraform_data.function[lower(each.key)]
        id = "k"
      }
  action: plan
  expect: fail-plan
- name: keys can only use each, with for_each from a variable
  files:
    main.tf: |
      variable "ids" { default = { k = "k" } }
      resource "terraform_data" "function" { for_each = var.ids }
      import {
        for_each = var.ids
        to = terraform_data.function[lower(each.key)]
        id = each.value
      }
  action: plan
  expect: fail-plan
- name: sequences
  files:
    main.tf: |
      resource "terraform_data" "tuple" { count = 2 }
      resource "terraform_data" "list" { for_each = toset(["a"]) }
      resource "terraform_data" "objects" { for_each = toset(["a"]) }
      resource "terraform_data" "empty" { count = 0 }
      import {
        for_each = ["p", "q"]
        to = terraform_data.tuple[each.key]
        id = each.value
      }
      import {
        for_each = tolist([{ key = "a" }])
        to = terraform_data.list[each.value.key]
        id = "list"
      }
      import {
        for_each = toset([{ key = "a" }])
        to = terraform_data.objects[each.value.key]
        id = "objects"
      }
      import {
        for_each = []
        to = terraform_data.empty[each.key]
        id = "empty"
      }
  action: plan
- name: provider
  files:
    main.tf: |
      terraform {
        required_providers { kiln = { source = "forge.test/studio/kiln" } }
      }
      provider "kiln" {
        alias = "south"
        region = "south"
      }
      resource "kiln_brick" "a" {
        provider = kiln.south
        name = "y"
      }
      resource "kiln_brick" "b" {
        provider = kiln.south
        name = "x"
        site = "north"
      }
      import {
        to = kiln_brick.a
        identity = { name = "y" }
        provider = kiln.south
      }
      import {
        to = kiln_brick.b
        identity = { name = "x", site = "north" }
        provider = "kiln.south"
      }
  action: plan
