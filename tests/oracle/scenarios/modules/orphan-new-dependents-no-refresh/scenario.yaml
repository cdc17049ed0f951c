title: Resources start to depend on a module while its orphan is destroyed. Without a refresh there is no cycle.
steps:
- name: create
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      resource "terraform_data" "updated" {
        input = 1
      }
      resource "terraform_data" "replaced" {
        triggers_replace = 1
      }
      resource "terraform_data" "first" {
        triggers_replace = 1
        lifecycle { create_before_destroy = true }
      }
    m/main.tf: |
      resource "terraform_data" "gone" {}
      output "o" { value = "x" }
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
      resource "terraform_data" "first" {
        triggers_replace = 2
        depends_on = [module.m]
        lifecycle { create_before_destroy = true }
      }
      resource "terraform_data" "new" {
        depends_on = [module.m]
      }
    m/main.tf: |
      output "o" { value = "x" }
  action: apply
  options: {refresh: false}
