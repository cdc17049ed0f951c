title: Override files, in native syntax.
steps:
- name: every block
  files:
    main.tf: |
      terraform {
        required_version = "< 0.1"
        required_providers { kiln = { source = "forge.test/studio/kiln", version = "> 9" } }
      }
      provider "kiln" {
        region = "base"
        labels = { a = "b" }
      }
      provider "kiln" {
        alias = "south"
        region = "base"
      }
      variable "type" { default = 1 }
      variable "default" {
        type = set(string)
        default = []
      }
      variable "flags" {
        default = "a"
        sensitive = true
        validation {
          condition = var.flags != ""
          error_message = "Empty."
        }
      }
      variable "optional" {
        type = object({ a = optional(number, 1) })
        default = {}
      }
      variable "glaze" { default = "a" }
      locals {
        a = "base"
        b = "base"
      }
      resource "kiln_rack" "blocks" {
        name = "blocks"
        note = "base"
        bar { key = "base1" }
        bar { key = "base2" }
        dynamic "peg" {
          for_each = ["base"]
          content { key = peg.value }
        }
        frame { material = "base" }
      }
      resource "kiln_pot" "meta" {
        count = 2
        name = "meta"
        glaze = var.glaze
        color = var.glaze
        lifecycle {
          create_before_destroy = true
          ignore_changes = [color]
        }
      }
      resource "terraform_data" "provisioned" {
        for_each = { base = 1 }
        connection { host = self.id }
        provisioner "local-exec" { command = "echo base >> $KILN_DIR/exec.log" }
        lifecycle {
          action_trigger {
            events = [before_create]
            actions = [action.kiln_fire.a]
          }
        }
      }
      data "kiln_echo" "a" {
        input = "base"
        payload = 1
      }
      action "kiln_fire" "a" {
        config {
          target = "base"
          stages = 1
        }
      }
      ephemeral "kiln_key" "a" { name = "base" }
      resource "kiln_vault" "a" {
        name = "a"
        secret_wo = ephemeral.kiln_key.a.name
        secret_wo_version = 1
      }
      module "m" {
        source = "./absent"
        count = 2
        a = "base"
        b = "base"
      }
      output "values" { value = [var.type, var.default, var.flags, var.optional, local.a, local.b, module.m] }
      output "value" {
        value = "base"
        sensitive = true
      }
      output "type" { value = 1 }
    m/main.tf: |
      terraform {
        required_providers { kiln = { source = "forge.test/studio/kiln" } }
      }
      variable "a" {}
      variable "b" {}
      data "kiln_echo" "a" { input = "${var.a} ${var.b}" }
    a_override.tf: |
      locals { a = "first" }
      resource "kiln_rack" "blocks" {
        note = "first"
        frame { finish = "first" }
      }
    override.tf: |
      terraform {
        required_version = ">= 1.0"
        required_providers { kiln = { source = "forge.test/studio/kiln", version = "1.0.0" } }
      }
      provider "kiln" { region = "north" }
      provider "kiln" {
        alias = "south"
        region = "south"
      }
      variable "type" { type = string }
      variable "default" { default = [1, 1] }
      variable "flags" {
        sensitive = false
        nullable = false
        description = "Changed."
      }
      variable "optional" { type = object({ a = optional(number, 2), b = optional(number, 3) }) }
      locals { a = "last" }
      resource "kiln_rack" "blocks" {
        note = "last"
        dynamic "bar" {
          for_each = ["last"]
          content { key = bar.value }
        }
        peg { key = "last" }
      }
      resource "kiln_pot" "meta" {
        count = 1
        provider = kiln.south
        lifecycle { ignore_changes = [glaze] }
      }
      resource "terraform_data" "provisioned" {
        for_each = { last = 1 }
        connection {
          host = self.id
          user = "u"
        }
        provisioner "local-exec" { command = "echo last >> $KILN_DIR/exec.log" }
        lifecycle {
          action_trigger {
            events = [after_create]
            actions = [action.kiln_fire.a]
          }
        }
      }
      data "kiln_echo" "a" {
        input = "last"
        provider = kiln.south
      }
      action "kiln_fire" "a" {
        provider = kiln.south
        config { target = "last" }
      }
      ephemeral "kiln_key" "a" { name = "last" }
      module "m" {
        source = "./m"
        count = 1
        b = "last"
        providers = { kiln = kiln.south }
      }
      output "value" {
        value = "last"
        sensitive = false
      }
      output "type" { type = string }
  options:
    parallelism: 1
  action: apply
- name: merged lifecycle
  vars:
    glaze: b
  action: plan
- name: conditions and depends_on
  files:
    z_override.tf: |
      variable "flags" {
        validation {
          condition = var.flags == ""
          error_message = "Set."
        }
      }
      output "type" {
        depends_on = [module.m]
        precondition {
          condition = var.flags == ""
          error_message = "Set."
        }
      }
      resource "kiln_pot" "meta" {
        depends_on = [module.m]
        lifecycle {
          postcondition {
            condition = self.name == ""
            error_message = "Set."
          }
        }
      }
      module "m" { depends_on = [kiln_pot.meta] }
  action: plan
  expect: fail-init
