title: count and for_each on every block that accepts them, in native syntax.
steps:
- name: every type
  files:
    versions.tf: |
      terraform {
        required_providers { kiln = { source = "forge.test/studio/kiln" } }
      }
    main.tf: |
      locals {
        map = tomap({ a = "1" })
        object = { a = 1, "b c" = [true] }
        set = toset(["a", ""])
      }
      resource "terraform_data" "number" {
        count = 2
        input = count.index
      }
      resource "terraform_data" "string" { count = "1" }
      resource "terraform_data" "zero" { count = 0 }
      resource "terraform_data" "sensitive" { count = sensitive(1) }
      resource "terraform_data" "map" {
        for_each = local.map
        input = each.value
      }
      resource "terraform_data" "object" {
        for_each = { a = 1, "b c" = [true], n = null }
        input = each.value
      }
      resource "terraform_data" "set" {
        for_each = local.set
        input = [each.key, each.value]
      }
      resource "terraform_data" "empty_set" { for_each = toset([]) }
      resource "terraform_data" "empty_object" { for_each = {} }
      resource "terraform_data" "chained" {
        for_each = terraform_data.map
        input = each.value.output
      }
      resource "terraform_data" "sensitive_values" {
        for_each = { a = sensitive("s") }
        input = each.value
      }
      resource "terraform_data" "escaped_keys" { for_each = toset(["q\"\\\n", "$${a}", "\u00a0\u200b\u00ad", "é😀❤️", "\U000e0001", "e\u0301x"]) }
      data "kiln_echo" "count" {
        count = 1
        input = count.index
      }
      data "kiln_echo" "map" {
        for_each = local.map
        input = each.value
      }
      data "kiln_echo" "object" {
        for_each = local.object
        input = each.key
      }
      data "kiln_echo" "set" {
        for_each = local.set
        input = "x${each.value}"
      }
      ephemeral "kiln_key" "count" {
        count = 1
        name = "count${count.index}"
      }
      ephemeral "kiln_key" "map" {
        for_each = local.map
        name = "map${each.value}"
      }
      ephemeral "kiln_key" "object" {
        for_each = { a = 1 }
        name = "object${each.key}"
      }
      ephemeral "kiln_key" "set" {
        for_each = toset(["a"])
        name = "set${each.value}"
      }
      action "kiln_fire" "count" {
        count = 1
        config { target = "count${count.index}" }
      }
      action "kiln_fire" "map" {
        for_each = local.map
        config { target = "map${each.value}" }
      }
      action "kiln_fire" "object" {
        for_each = local.object
        config { target = "object${each.key}" }
      }
      action "kiln_fire" "set" {
        for_each = local.set
        config { target = "set${each.value}" }
      }
      resource "kiln_vault" "user" {
        name = "user"
        secret_wo_version = 1
        secret_wo = join("", [ephemeral.kiln_key.count[0].name, ephemeral.kiln_key.map["a"].name, ephemeral.kiln_key.object["a"].name, ephemeral.kiln_key.set["a"].name])
        lifecycle {
          action_trigger {
            events = [after_create]
            actions = [action.kiln_fire.count[0], action.kiln_fire.map["a"], action.kiln_fire.object["b c"], action.kiln_fire.set["a"]]
          }
        }
      }
      module "count" {
        source = "./m"
        count = 1
        in = count.index
      }
      module "map" {
        source = "./m"
        for_each = local.map
        in = each.value
      }
      module "object" {
        source = "./m"
        for_each = local.object
        in = each.value
      }
      module "set" {
        source = "./m"
        for_each = local.set
        in = each.key
      }
      module "chained" {
        source = "./m"
        for_each = module.map
        in = each.value.out
      }
      output "modules" { value = [module.count[*].out, module.map, module.object, module.set, module.chained] }
    m/main.tf: |
      variable "in" {}
      output "out" { value = var.in }
  action: apply
- name: rejected types
  files:
    main.tf: |
      resource "terraform_data" "tuple" { for_each = ["a"] }
      resource "terraform_data" "list" { for_each = tolist(["a"]) }
      resource "terraform_data" "numbers" { for_each = toset([1]) }
      resource "terraform_data" "null" { for_each = null }
      resource "terraform_data" "null_count" { count = null }
      data "kiln_echo" "tuple" {
        for_each = ["a"]
        input = "a"
      }
      ephemeral "kiln_key" "tuple" {
        for_each = ["a"]
        name = "a"
      }
      action "kiln_fire" "tuple" {
        for_each = ["a"]
        config { target = "a" }
      }
      module "tuple" {
        source = "./m"
        for_each = ["a"]
        in = 1
      }
  action: plan
  expect: fail-plan
