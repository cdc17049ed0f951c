title: An ignored attribute keeps its sensitive mark in the plan of a replacement.
steps:
- name: create
  action: apply
  files:
    main.tf: |
      resource "terraform_data" "a" {
        input            = sensitive("old")
        triggers_replace = 1
      }
- name: replace
  action: apply
  files:
    main.tf: |
      resource "terraform_data" "a" {
        input            = "new"
        triggers_replace = 2
        lifecycle {
          ignore_changes = [input]
        }
      }
