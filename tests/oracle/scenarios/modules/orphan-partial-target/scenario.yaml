title: An output that refers to a whole module does not extend a target to other orphaned instances.
steps:
- name: create
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      output "whole" { value = [1, module.m] }
    m/main.tf: |
      resource "terraform_data" "gone" {
        count = 2
      }
      output "o" { value = "x" }
  action: apply
- name: first
  files:
    main.tf: |
      module "m" {
        source = "./m"
      }
      output "whole" { value = [2, module.m] }
    m/main.tf: |
      output "o" { value = "x" }
  action: apply
  options: {target: ['module.m.terraform_data.gone[0]']}
- name: last
  action: apply
  options: {target: ['module.m.terraform_data.gone[1]']}
