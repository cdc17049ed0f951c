title: The refresh before a destroy reports invalid import blocks, and imports nothing.
steps:
- name: create
  files:
    main.tf: |
      variable "empty" { default = "" }
      resource "terraform_data" "b" { count = 1 }
      module "m" { source = "./m" }
    m/main.tf: |
      resource "terraform_data" "c" {}
  action: apply
- name: missing instance
  files:
    main.tf: |
      variable "empty" { default = "" }
      resource "terraform_data" "b" { count = 1 }
      module "m" { source = "./m" }
      import {
        to = terraform_data.b[5]
        id = "a"
      }
    m/main.tf: |
      resource "terraform_data" "c" {}
  action: destroy
  expect: fail-plan
- name: missing module instance
  files:
    main.tf: |
      variable "empty" { default = "" }
      resource "terraform_data" "b" { count = 1 }
      module "m" { source = "./m" }
      import {
        to = module.m[0].terraform_data.c
        id = "a"
      }
    m/main.tf: |
      resource "terraform_data" "c" {}
  action: destroy
  expect: fail-plan
- name: empty id
  files:
    main.tf: |
      variable "empty" { default = "" }
      resource "terraform_data" "b" { count = 1 }
      module "m" { source = "./m" }
      import {
        to = terraform_data.b[0]
        id = var.empty
      }
    m/main.tf: |
      resource "terraform_data" "c" {}
  action: destroy
  expect: fail-plan
- name: unknown id
  files:
    main.tf: |
      variable "empty" { default = "" }
      resource "terraform_data" "b" { count = 1 }
      module "m" { source = "./m" }
      resource "terraform_data" "new" {}
      resource "terraform_data" "other" {}
      import {
        to = terraform_data.new
        id = terraform_data.other.id
      }
    m/main.tf: |
      resource "terraform_data" "c" {}
  action: destroy
  expect: fail-plan
- name: valid
  files:
    main.tf: |
      variable "empty" { default = "" }
      resource "terraform_data" "b" { count = 1 }
      module "m" { source = "./m" }
      resource "terraform_data" "new" {}
      resource "terraform_data" "other" {}
      import {
        to = terraform_data.new
        id = "a"
      }
    m/main.tf: |
      resource "terraform_data" "c" {}
  action: destroy
