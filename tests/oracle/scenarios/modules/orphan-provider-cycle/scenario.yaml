title: The provider of an orphan refers to the orphan's module.
steps:
- name: create
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      module "m" {
        source = "./m"
      }
      module "d" {
        source = "./d"
      }
      data "kiln_echo" "a" {
        input = "x"
      }
    m/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "kiln_pot" "gone" {
        name = "a"
      }
      output "o" { value = "x" }
    d/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      data "kiln_echo" "gone" {
        input = "x"
      }
      output "o" { value = "x" }
  action: apply
- name: data
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      provider "kiln" {
        region = length(module.d) > 0 ? "west" : "east"
      }
      module "m" {
        source = "./m"
      }
      module "d" {
        source = "./d"
      }
    d/main.tf: |
      output "o" { value = "x" }
  action: plan
- name: managed
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      provider "kiln" {
        region = length(module.m) > 0 ? "west" : "east"
      }
      module "m" {
        source = "./m"
      }
      module "d" {
        source = "./d"
      }
    m/main.tf: |
      output "o" { value = "x" }
  action: plan
  expect: fail-plan
- name: destroy
  action: destroy
  expect: fail-plan
- name: destroy-without-refresh
  action: destroy
  options: {refresh: false}
