title: A filesystem function fails during apply if its result differs from the plan.
steps:
- name: file
  files:
    f: reviewed
    main.tf: |
      resource "terraform_data" "a" {
        provisioner "local-exec" { command = "echo edited >> f" }
      }
      resource "terraform_data" "b" { input = "${length(terraform_data.a.id)} ${file("f")}" }
  action: apply
  expect: fail-apply
- name: nested in a template
  files:
    template: ${filemd5("f")}
    main.tf: |
      resource "terraform_data" "c" {
        provisioner "local-exec" { command = "echo edited >> f" }
      }
      resource "terraform_data" "d" {
        input      = templatefile("template", {})
        depends_on = [terraform_data.c]
      }
  action: apply
  expect: fail-apply
