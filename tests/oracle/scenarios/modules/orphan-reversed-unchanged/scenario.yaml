title: An orphan's unchanged dependency starts to depend on the orphan's module.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "a" {
        input = 1
      }
      module "m" {
        source = "./m"
        depends_on = [terraform_data.a]
      }
    m/main.tf: |
      resource "terraform_data" "gone" {}
      output "o" { value = "x" }
  action: apply
- name: destroy
  files:
    main.tf: |
      resource "terraform_data" "a" {
        input = 1
        depends_on = [module.m]
      }
      module "m" {
        source = "./m"
      }
    m/main.tf: |
      output "o" { value = "x" }
  action: destroy
  expect: fail-plan
