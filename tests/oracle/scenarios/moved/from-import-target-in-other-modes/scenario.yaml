title: An undeclared import target is the source of a move, in refresh-only and destroy plans.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "b" {}
  action: apply
- name: refresh only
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
  action: refresh-only
- name: destroy
  action: destroy
  expect: fail-plan
- name: destroy a target
  action: destroy
  options: {target: [terraform_data.b]}
- name: create again
  files:
    main.tf: |
      resource "terraform_data" "b" {}
  action: apply
- name: destroy without a refresh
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
  action: destroy
  options: {refresh: false}
- name: destroy an empty state
  action: destroy
- name: create once more
  files:
    main.tf: |
      resource "terraform_data" "b" {}
  action: apply
- name: destroy without the move
  files:
    main.tf: |
      resource "terraform_data" "b" {}
      import {
        to = terraform_data.a
        id = "a"
      }
  action: destroy
  expect: fail-plan
