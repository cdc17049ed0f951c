title: A resource starts to use create_before_destroy while its former dependency is removed.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "old" {}
      resource "terraform_data" "updated" {
        input = terraform_data.old.id
      }
      resource "terraform_data" "replaced" {
        triggers_replace = terraform_data.old.id
      }
  action: apply
- name: remove
  files:
    main.tf: |
      resource "terraform_data" "updated" {
        input = "new"
      }
      resource "terraform_data" "replaced" {
        triggers_replace = terraform_data.updated.output
        lifecycle {
          create_before_destroy = true
        }
      }
  action: plan
  expect: fail-plan
