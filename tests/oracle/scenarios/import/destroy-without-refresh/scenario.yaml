title: A targeted destroy without a refresh ignores the references of import blocks.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "a" {}
      resource "terraform_data" "b" {}
  action: apply
- name: destroy
  files:
    import.tf: |
      import {
        to = terraform_data.b
        id = terraform_data.a.id
      }
  action: destroy
  options: {refresh: false, target: [terraform_data.a]}
