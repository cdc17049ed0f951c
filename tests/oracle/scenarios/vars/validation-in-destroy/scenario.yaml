title: A destroy validates the variables that its providers need.
steps:
- name: create
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "direct" {
        default = "1"
        validation {
          condition     = var.direct != "x" && var.in_condition != "x"
          error_message = "Not x."
        }
      }
      variable "in_condition" {
        default = "1"
        validation {
          condition     = var.in_condition != "x"
          error_message = "Not x."
        }
      }
      variable "via_local" {
        default = "1"
        validation {
          condition     = var.via_local != "x"
          error_message = "Not x."
        }
      }
      variable "via_resource" {
        default = "1"
        validation {
          condition     = var.via_resource != "x"
          error_message = "Not x."
        }
      }
      variable "of_unused_provider" {
        default = "1"
        validation {
          condition     = var.of_unused_provider != "x"
          error_message = "Not x."
        }
      }
      variable "of_resource" {
        default = "1"
        validation {
          condition     = var.of_resource != "x"
          error_message = "Not x."
        }
      }
      variable "via_module" {
        default = "1"
        validation {
          condition     = var.via_module != "x"
          error_message = "Not x."
        }
      }
      locals {
        suffix = var.via_local
      }
      provider "kiln" {
        region = "${var.direct}${local.suffix}${terraform_data.stored.input}"
      }
      provider "kiln" {
        alias  = "unused"
        region = var.of_unused_provider
      }
      resource "terraform_data" "stored" {
        input = var.via_resource
      }
      resource "kiln_pot" "a" {
        name = "a${var.of_resource}"
      }
      module "child" {
        source = "./child"
        region = var.via_module
      }
    child/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      variable "region" {
        default = "1"
        validation {
          condition     = var.region != "x"
          error_message = "Not x."
        }
      }
      variable "unused" {
        default = "1"
        validation {
          condition     = var.unused != "x"
          error_message = "Not x."
        }
      }
      provider "kiln" {
        region = var.region
      }
      resource "kiln_pot" "b" {
        name = "b"
      }
  action: apply
- name: without a refresh
  action: destroy
  options: {refresh: false}
- name: create again
  action: apply
- name: with a refresh
  action: destroy
