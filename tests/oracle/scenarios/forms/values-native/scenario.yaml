title: Variables, local values and outputs, in native syntax.
steps:
- name: every form
  files:
    main.tf: |
      variable "bare" {}
      variable "from_env" { type = map(list(number)) }
      variable "from_flag" { type = set(string) }
      variable "auto" {
        type = tuple([string, number, bool])
        description = "From an automatic file."
      }
      variable "any" {
        type = any
        default = { a = [1, "b"] }
      }
      variable "bare_list" {
        type = list
        default = [1, "b"]
      }
      variable "bare_map" {
        type = map
        default = { a = 1, b = "c" }
      }
      variable "optional" {
        type = list(object({ a = optional(string), b = optional(object({ c = optional(number, 3) }), {}) }))
        default = [{}, { b = null }, { b = { c = "4" } }]
      }
      variable "null" {
        type = string
        default = null
        nullable = true
      }
      variable "not_null" {
        default = "fallback"
        nullable = false
      }
      variable "secret" {
        default = "s"
        sensitive = true
      }
      variable "quoted_flags" {
        default = "q"
        sensitive = "false"
        nullable = "true"
        description = 1
      }
      variable "transient" {
        type = string
        ephemeral = true
        default = "d"
      }
      variable "constant" {
        const = true
        default = "c"
      }
      variable "retired" {
        deprecated = "Use bare."
        default = 0
      }
      variable "checked" {
        type = number
        default = 2
        validation {
          condition = var.checked > 1
          error_message = "Too small."
        }
        validation {
          condition = var.checked < local.limit + length(var.auto)
          error_message = "${var.checked} is too large."
        }
      }
      variable "größe-1" { default = 1 }
      variable unquoted { default = 1 }
      locals {
        limit = 3
        count = local.later
        for_each = { (var.constant) = 1, "a b" = null }
      }
      locals { later = "${local.limit}" }
      locals {}
      resource "terraform_data" "a" { input = 1 }
      module "m" {
        source = "./m"
        token = var.transient
        not_null = null
        retired = 1
      }
      output "all" { value = [var.bare, var.from_env, var.from_flag, var.auto, var.any, var.bare_list, var.bare_map, var.optional, var.null, var.not_null, var.quoted_flags, var.retired, var.größe-1, var.unquoted, local.count, local.for_each] }
      output "secret" {
        value = var.secret
        sensitive = true
        description = "Hidden."
        ephemeral = false
      }
      output "typed" {
        type = object({ a = set(string), b = optional(number, 5) })
        value = { a = [1, 1], extra = true }
      }
      output "typed_unknown" {
        type = list(string)
        value = [terraform_data.a.id == ""]
      }
      output "typed_null" {
        type = map(string)
        value = null
      }
      output "guarded" {
        value = module.m.typed
        depends_on = [terraform_data.a, module.m]
        precondition {
          condition = var.checked == 2
          error_message = "First."
        }
        precondition {
          condition = terraform_data.a.output == 1
          error_message = "Second."
        }
      }
      output "retired" { value = module.m.retired }
      output "transient" { value = ephemeralasnull(module.m.token) }
    m/main.tf: |
      variable "token" {
        type = string
        ephemeral = true
      }
      variable "not_null" {
        default = 7
        nullable = false
      }
      variable "retired" {
        deprecated = "No longer used."
        default = 0
      }
      output "token" {
        value = var.token
        ephemeral = true
      }
      output "typed" {
        type = map(string)
        value = { a = var.not_null }
      }
      output "retired" {
        value = 1
        deprecated = "Use typed."
      }
    terraform.tfvars: |
      bare = { a = 1 }
      not_null = null
      retired = 1
    a.auto.tfvars: |
      auto = [1, "2", "true"]
  env:
    TF_VAR_from_env: '{a = [1]}'
  vars:
    from_flag: '["x", "x"]'
  action: apply
- name: quoted types
  files:
    terraform.tfvars: null
    a.auto.tfvars: null
    main.tf: |
      variable "string" {
        type = "string"
        default = "a"
      }
      variable "list" {
        type = "list"
        default = []
      }
      variable "map" {
        type = "map"
        default = {}
      }
      output "quoted" {
        type = "string"
        value = 1
      }
      output "bare_list" {
        type = list
        value = [1, "a"]
      }
  action: plan
  expect: fail-init
- name: names with combining marks and connectors
  files:
    main.tf: |
      module "ชื่อ" { source = "./m" }
      resource "terraform_data" "नमस्ते" { input = module.ชื่อ.a }
      resource "terraform_data" "a‿b·c" { input = terraform_data.नमस्ते.output }
    m/main.tf: |
      resource "terraform_data" "a" { input = 1 }
      output "a" { value = terraform_data.a.output }
  action: apply
- name: names are read from the state
  action: plan
