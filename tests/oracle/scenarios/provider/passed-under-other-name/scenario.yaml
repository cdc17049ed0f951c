title: Terraform passes the configuration of the provider that the child module expects.
steps:
- name: create
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
      provider "kiln" {
        alias  = "b"
        region = "south"
      }
      provider "kilnv5" {
        alias = "b"
      }
      module "m" {
        source    = "./m"
        providers = { kiln = kilnv5.b }
      }
    m/main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "kiln_pot" "a" {
        name = "a"
      }
  action: apply
