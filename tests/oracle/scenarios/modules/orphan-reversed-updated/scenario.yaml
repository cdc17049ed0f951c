title: An orphan's updated dependency starts to depend on the orphan's module.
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
- name: remove
  files:
    main.tf: |
      resource "terraform_data" "a" {
        input = 2
        depends_on = [module.m]
      }
      module "m" {
        source = "./m"
      }
    m/main.tf: |
      output "o" { value = "x" }
  action: apply
