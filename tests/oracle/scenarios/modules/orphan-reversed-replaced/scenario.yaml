title: An orphan's replaced dependency starts to depend on the orphan's module.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "a" {
        triggers_replace = 1
      }
      module "m" {
        source = "./m"
        depends_on = [terraform_data.a]
      }
    m/main.tf: |
      resource "terraform_data" "gone" {}
      output "o" { value = "x" }
  action: apply
- name: remove
  files:
    main.tf: |
      resource "terraform_data" "a" {
        triggers_replace = 2
        depends_on = [module.m]
      }
      module "m" {
        source = "./m"
      }
    m/main.tf: |
      output "o" { value = "x" }
  action: apply
  expect: fail-plan
