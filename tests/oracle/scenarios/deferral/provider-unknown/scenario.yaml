title: A provider whose configuration is not known defers creation, reading and destruction.
steps:
- name: first
  files:
    versions.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
    main.tf: |
      resource "kiln_pot" "a" {
        name = "a"
      }
      provider "kiln" {
        alias = "inner"
        region = kiln_pot.a.id
      }
      resource "kiln_pot" "inner" {
        name = "inner"
        provider = kiln.inner
      }
      resource "kiln_pot" "gone" {
        name = "gone"
        provider = kiln.inner
      }
  action: apply
  options: {allow_deferral: true}
- name: second
  action: apply
  options: {allow_deferral: true}
- name: unknown again
  files:
    main.tf: |
      resource "kiln_pot" "a" {
        name = "a"
      }
      provider "kiln" {
        alias = "inner"
        region = kiln_pot.a.id
      }
      resource "kiln_pot" "inner" {
        name = "inner"
        provider = kiln.inner
      }
  action: apply
  options: {allow_deferral: true, replace: [kiln_pot.a]}
- name: known again
  action: apply
  options: {allow_deferral: true}
- name: destroy
  action: destroy
  options: {allow_deferral: true}
