title: Targeted, refresh-only and destroy runs with an orphan in a module.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "before" {
        input = 1
      }
      module "m" {
        source = "./m"
        count = 2
        depends_on = [terraform_data.before]
      }
      resource "terraform_data" "explicit" {
        depends_on = [module.m]
      }
      output "whole" { value = [1, module.m] }
    m/main.tf: |
      resource "terraform_data" "a" {}
      resource "terraform_data" "gone" {
        count = 2
      }
      resource "terraform_data" "other" {}
      output "o" { value = "x" }
  action: apply
- name: orphan
  files:
    main.tf: |
      resource "terraform_data" "before" {
        input = 2
      }
      module "m" {
        source = "./m"
        count = 2
        depends_on = [terraform_data.before]
      }
      resource "terraform_data" "explicit" {
        depends_on = [module.m]
      }
      output "whole" { value = [2, module.m] }
    m/main.tf: |
      resource "terraform_data" "a" {}
      resource "terraform_data" "other" {}
      output "o" { value = "x" }
  action: plan
  options: {target: ['module.m[0].terraform_data.gone']}
- name: orphan-instance
  action: plan
  options: {target: ['module.m[0].terraform_data.gone[0]']}
- name: siblings
  action: plan
  options: {target: ['module.m[0].terraform_data.a', 'module.m[0].terraform_data.other']}
- name: both
  action: plan
  options: {target: ['module.m[0].terraform_data.gone[0]', terraform_data.explicit]}
- name: no-refresh
  action: plan
  options: {refresh: false}
- name: dependent
  action: apply
  options: {target: ['terraform_data.explicit']}
- name: refresh
  files:
    main.tf: |
      resource "terraform_data" "before" {
        input = 2
      }
      module "m" {
        source = "./m"
        count = 2
        depends_on = [terraform_data.before]
      }
      resource "terraform_data" "explicit" {
        depends_on = [module.m]
      }
      output "whole" { value = [2, module.m] }
      resource "terraform_data" "new" {
        depends_on = [module.m]
      }
    m/main.tf: |
      resource "terraform_data" "a" {}
      output "o" { value = "x" }
  action: refresh-only
- name: destroy-orphan
  action: destroy
  options: {target: ['module.m[0].terraform_data.other']}
- name: destroy
  action: destroy
