title: The import command uses its own ID, and imports nothing that an import block names.
steps:
- name: a block for the same address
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
      resource "kiln_pot" "keyed" {
        for_each = toset(["x", "y"])
        name     = each.key
      }
      resource "kiln_pot" "identified" {
        name = "identified"
      }
      resource "kiln_pot" "late" {
        name = "late"
      }
      resource "kiln_pot" "new" {
        name = "new"
      }
      import {
        to = kiln_pot.a
        id = "pot-other"
      }
      import {
        for_each = toset(["x", "y"])
        to       = kiln_pot.keyed[each.key]
        id       = "pot-other"
      }
      import {
        to       = kiln_pot.identified
        identity = { id = "pot-other" }
      }
      import {
        to = kiln_pot.late
        id = kiln_pot.new.id
      }
  world:
  - create: {type: kiln_pot, id: pot-old-1, name: a, attributes: {}}
  - create: {type: kiln_pot, id: pot-old-2, name: x, attributes: {}}
  - create: {type: kiln_pot, id: pot-old-3, name: identified, attributes: {}}
  - create: {type: kiln_pot, id: pot-old-4, name: late, attributes: {}}
  - create: {type: kiln_pot, id: pot-old-5, name: new, attributes: {}}
  - create: {type: kiln_pot, id: pot-other, name: other, attributes: {}}
  action: command
  argv: [import, kiln_pot.a, pot-old-1]
- name: a block with for_each
  action: command
  argv: [import, 'kiln_pot.keyed["x"]', pot-old-2]
- name: a block with an identity
  action: command
  argv: [import, kiln_pot.identified, pot-old-3]
- name: a block with an unknown ID
  action: command
  argv: [import, kiln_pot.late, pot-old-4]
- name: a block for an undeclared resource
  files:
    undeclared.tf: |
      import {
        to = kiln_pot.undeclared
        id = "pot-other"
      }
  action: command
  argv: [import, kiln_pot.new, pot-old-5]
