title: Dependents of a module change while its orphan is destroyed.
steps:
- name: create
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      resource "terraform_data" "updated" {
        input = 1
        depends_on = [module.m]
      }
      resource "terraform_data" "replaced" {
        triggers_replace = 1
        depends_on = [module.m]
      }
      resource "terraform_data" "checked" {
        depends_on = [module.m]
        lifecycle {
          postcondition {
            condition = self.id != ""
            error_message = "Empty."
          }
        }
      }
      resource "terraform_data" "first" {
        triggers_replace = 1
        depends_on = [module.m]
        lifecycle { create_before_destroy = true }
      }
      resource "terraform_data" "late" {}
    m/main.tf: |
      resource "terraform_data" "a" {}
      resource "terraform_data" "gone" {}
  action: apply
- name: remove
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      resource "terraform_data" "updated" {
        input = 2
        depends_on = [module.m]
      }
      resource "terraform_data" "replaced" {
        triggers_replace = 2
        depends_on = [module.m]
      }
      resource "terraform_data" "checked" {
        depends_on = [module.m]
        lifecycle {
          postcondition {
            condition = self.id != ""
            error_message = "Empty."
          }
        }
      }
      resource "terraform_data" "first" {
        triggers_replace = 2
        depends_on = [module.m]
        lifecycle { create_before_destroy = true }
      }
      resource "terraform_data" "late" {
        triggers_replace = 2
        depends_on = [module.m]
        lifecycle { create_before_destroy = true }
      }
      resource "terraform_data" "new" {
        depends_on = [module.m]
      }
    m/main.tf: |
      resource "terraform_data" "a" {}
  action: apply
- name: next
  action: apply
