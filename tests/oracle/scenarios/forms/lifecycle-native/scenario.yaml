title: lifecycle, depends_on and check blocks, in native syntax.
steps:
- name: create
  files:
    versions.tf: |
      terraform {
        required_providers { kiln = { source = "forge.test/studio/kiln" } }
      }
    main.tf: |
      variable "v" { type = string }
      provider "kiln" {
        alias = "south"
        region = "south"
      }
      resource "terraform_data" "one" { input = { k = var.v, same = 1 } }
      resource "terraform_data" "counted" {
        count = 2
        input = count.index == 0 ? var.v : ""
      }
      resource "terraform_data" "keyed" {
        for_each = { x = var.v, y = "" }
        input = each.value
      }
      resource "terraform_data" "first" {
        triggers_replace = var.v
        lifecycle {
          create_before_destroy = true
          prevent_destroy = false
        }
      }
      resource "terraform_data" "quoted_bool" {
        triggers_replace = var.v
        lifecycle {
          create_before_destroy = "true"
          prevent_destroy = "false"
        }
      }
      resource "terraform_data" "protected" {
        lifecycle {
          prevent_destroy = true
          ignore_changes = []
          replace_triggered_by = []
        }
      }
      resource "terraform_data" "all" {
        input = var.v
        lifecycle { ignore_changes = all }
      }
      resource "kiln_pot" "paths" {
        name = "paths"
        glaze = var.v
        tags = { a = var.v, b = var.v, c = var.v }
        parts = [var.v, var.v, var.v]
        origin = { depth = 1, quarry = var.v }
        lifecycle { ignore_changes = [glaze, tags["a"], tags.b, parts[0], parts[1], origin["quarry"]] }
      }
      resource "kiln_rack" "quoted" {
        name = "quoted"
        note = var.v
        bar { key = var.v }
        lifecycle { ignore_changes = ["note", "bar[0].key"] }
      }
      resource "terraform_data" "by_resource" {
        lifecycle { replace_triggered_by = [terraform_data.counted] }
      }
      resource "terraform_data" "by_instance" {
        lifecycle { replace_triggered_by = [terraform_data.counted[1], terraform_data.keyed["y"]] }
      }
      resource "terraform_data" "by_attribute" {
        lifecycle { replace_triggered_by = [terraform_data.one.input.k] }
      }
      resource "terraform_data" "by_index" {
        count = 2
        lifecycle { replace_triggered_by = [terraform_data.counted[count.index].input] }
      }
      resource "terraform_data" "by_key" {
        for_each = toset(["x", "y"])
        lifecycle { replace_triggered_by = [terraform_data.keyed[each.key]] }
      }
      resource "terraform_data" "conditions" {
        count = 1
        input = var.v
        lifecycle {
          precondition {
            condition = var.v != ""
            error_message = "Empty."
          }
          precondition {
            condition = count.index == 0 ? "true" : "false"
            error_message = "Index ${count.index}."
          }
          postcondition {
            condition = self.output == var.v
            error_message = "Got ${self.output}."
          }
        }
      }
      data "kiln_echo" "conditions" {
        input = var.v
        depends_on = [terraform_data.one]
        lifecycle {
          precondition {
            condition = var.v != ""
            error_message = "Empty."
          }
          postcondition {
            condition = self.output != ""
            error_message = "No output."
          }
        }
      }
      ephemeral "kiln_key" "conditions" {
        name = "k"
        provider = kiln.south
        depends_on = [terraform_data.protected]
        lifecycle {
          precondition {
            condition = var.v != ""
            error_message = "Empty."
          }
          postcondition {
            condition = self.token != ""
            error_message = "No token."
          }
        }
      }
      module "m" {
        source = "./m"
        count = 1
        depends_on = [terraform_data.protected]
      }
      resource "terraform_data" "depends" { depends_on = [terraform_data.counted[0], terraform_data.keyed["x"], data.kiln_echo.conditions, module.m[0], ephemeral.kiln_key.conditions, var.v] }
      resource "terraform_data" "depends_quoted" { depends_on = ["terraform_data.all", "module.m"] }
      resource "terraform_data" "depends_output" { depends_on = [module.m[0].out, resource.terraform_data.all] }
      resource "terraform_data" "escaped" {
        depends_on = []
        _ { input = resource.terraform_data.all.input }
        lifecycle {}
      }
      check "plain" {
        assert {
          condition = var.v == "a"
          error_message = "Got ${var.v}."
        }
        assert {
          condition = var.v != ""
          error_message = "Empty."
        }
      }
      check "scoped" {
        data "kiln_echo" "scoped" {
          provider = kiln.south
          input = var.v
          depends_on = [terraform_data.protected]
        }
        assert {
          condition = data.kiln_echo.scoped.region == "south"
          error_message = "Wrong region."
        }
      }
    m/main.tf: |
      resource "terraform_data" "a" {}
      output "out" { value = 1 }
  vars:
    v: a
  action: apply
- name: change
  vars:
    v: b
  action: plan
- name: constant expression and legacy index
  files:
    main.tf: |
      variable "v" {}
      resource "terraform_data" "constant" {
        input = [1]
        lifecycle {
          create_before_destroy = !false
          ignore_changes = [input.0]
        }
      }
      moved {
        from = terraform_data.counted.1
        to = terraform_data.constant
      }
  vars:
    v: a
  action: plan
- name: wildcard and quoted keywords
  files:
    main.tf: |
      resource "terraform_data" "star" {
        lifecycle { ignore_changes = ["*"] }
      }
      resource "terraform_data" "all" {
        lifecycle { ignore_changes = "all" }
      }
      resource "terraform_data" "trigger" {
        lifecycle { replace_triggered_by = ["terraform_data.all"] }
      }
  action: plan
  expect: fail-init
