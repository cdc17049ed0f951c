title: An undeclared import target is the source of a move.
steps:
- name: plan
  files:
    main.tf: |
      resource "terraform_data" "b" {}
      import {
        to = terraform_data.a
        id = "a"
      }
      moved {
        from = terraform_data.a
        to   = terraform_data.b
      }
  action: plan
  expect: fail-plan
