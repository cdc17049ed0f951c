title: Runs that only refresh or destroy after a resource starts to depend on a module with orphans.
steps:
- name: create
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      resource "terraform_data" "a" {}
    m/main.tf: |
      resource "terraform_data" "gone" {}
      resource "terraform_data" "other" {}
  action: apply
- name: destroy-orphan
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      resource "terraform_data" "a" {
        depends_on = [module.m]
      }
    m/main.tf: |
      output "o" { value = "x" }
  action: destroy
  options: {target: ['module.m.terraform_data.gone']}
- name: refresh
  action: refresh-only
- name: destroy
  action: destroy
