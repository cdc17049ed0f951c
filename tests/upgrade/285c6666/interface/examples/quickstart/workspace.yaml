# Generates two names and a key pair. It needs no cloud account. See docs/workspaces.md for how to approve the plan.
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: quickstart
spec:
  source:
    inline:
      files:
        main.tf: |
          terraform {
            required_providers {
              random = { source = "hashicorp/random" }
              tls    = { source = "hashicorp/tls" }
            }
          }
          variable "rooms" { type = set(string) }
          resource "random_pet" "name" {
            for_each = var.rooms
            prefix   = each.key
          }
          resource "tls_private_key" "door" {
            algorithm = "ED25519"
          }
          output "rooms" {
            value = { for name, pet in random_pet.name : name => pet.id }
          }
          output "door" {
            value = tls_private_key.door.public_key_openssh
          }
  variables:
    - name: rooms
      value: [hall, study]
  approval:
    policy: Manual
  outputs:
    secretRef:
      name: quickstart-outputs
