title: The terraform and provider blocks, in native syntax.
steps:
- name: every form
  files:
    main.tf: |
      terraform {
        required_version = ">= 1.0, != 1.2.3, < 2.0.0"
        language = TF2021
        required_providers {
          kiln = { source = "forge.test/studio/kiln", version = "~> 1.0" }
          old = { source = "FORGE.test/Studio/kilnv5", version = "0.9.0" }
          terraform = { source = "terraform.io/builtin/terraform" }
        }
      }
      terraform { required_version = "~> 1.15" }
      variable "region" { default = "south" }
      provider "kiln" {
        region = "north"
        labels = { a = "b" }
      }
      provider "kiln" {
        alias = "south"
        region = var.region
      }
      provider "kiln" {
        alias = "escaped"
        _ { region = "east" }
      }
      provider "kiln" { alias = "empty" }
      provider "old" { version = ">= 0.9" }
      resource "kiln_pot" "implied" { name = "implied" }
      resource "kiln_pot" "default" {
        provider = kiln
        name = "default"
      }
      resource "kiln_pot" "alias" {
        provider = kiln.south
        name = "alias"
      }
      resource "kiln_pot" "quoted" {
        provider = "kiln.escaped"
        name = "quoted"
      }
      resource "kiln_pot" "empty" {
        provider = kiln.empty
        name = provider::kiln::shout("empty")
      }
      resource "kilnv5_pot" "renamed" {
        provider = old
        name = "renamed"
      }
      data "kiln_echo" "alias" {
        provider = kiln.south
        input = provider::terraform::encode_expr([1])
      }
  action: apply
- name: version string as a requirement
  files:
    call.tf: |
      module "m" { source = "./m" }
    m/main.tf: |
      terraform {
        required_providers { random = ">= 1.0" }
      }
  action: plan
- name: experiments
  files:
    call.tf: |
      terraform { experiments = [] }
  action: plan
  expect: fail-init
