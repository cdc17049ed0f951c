title: Unchanged dependents of a module record its orphans as dependencies.
steps:
- name: create
  files:
    main.tf: |
      module "m" {
        source = "./m"
        count = 2
      }
      module "s" {
        source = "./m/n"
      }
      module "after" {
        source = "./after"
        depends_on = [module.m]
      }
      resource "terraform_data" "whole" {
        input = module.m
      }
      resource "terraform_data" "explicit" {
        depends_on = [module.m]
      }
      resource "terraform_data" "output" {
        input = module.s.o
      }
      resource "terraform_data" "instance" {
        input = module.m[0]
      }
      resource "terraform_data" "indirect" {
        input = terraform_data.whole.id
      }
    m/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "terraform_data" "a" {}
      resource "terraform_data" "gone" {}
      data "kiln_echo" "gone" {
        input = "x"
      }
      module "n" {
        source = "./n"
      }
      module "gone" {
        source = "./n"
      }
      output "o" { value = "x" }
    m/n/main.tf: |
      resource "terraform_data" "gone" {}
      output "o" { value = "x" }
    after/main.tf: |
      resource "terraform_data" "a" {}
  action: apply
- name: remove
  files:
    m/main.tf: |
      resource "terraform_data" "a" {}
      module "n" {
        source = "./n"
      }
      output "o" { value = "x" }
    m/n/main.tf: |
      output "o" { value = "x" }
  action: apply
- name: next
  action: plan
- name: destroy
  action: destroy
