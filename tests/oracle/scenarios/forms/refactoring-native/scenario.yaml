title: moved and removed blocks, in native syntax.
steps:
- name: create
  files:
    main.tf: |
      resource "terraform_data" "rename" {}
      resource "terraform_data" "single" {}
      resource "terraform_data" "counted" { count = 2 }
      resource "terraform_data" "keyed" { for_each = toset(["a"]) }
      resource "terraform_data" "enter" {}
      resource "terraform_data" "forget" { count = 1 }
      resource "terraform_data" "destroy" { for_each = toset(["a"]) }
      resource "terraform_data" "default" {}
      module "rename" { source = "./m" }
      module "single" { source = "./m" }
      module "leave" { source = "./m" }
      module "forget" {
        source = "./m"
        count = 1
      }
      module "part" { source = "./m" }
    m/main.tf: |
      resource "terraform_data" "a" {}
  action: apply
- name: every form
  files:
    empty/main.tf: |
      locals {}
    main.tf: |
      resource "terraform_data" "renamed" {}
      resource "terraform_data" "single" { count = 1 }
      resource "terraform_data" "counted" { for_each = toset(["x", "y"]) }
      resource "terraform_data" "keyed" {}
      resource "terraform_data" "left" {}
      module "renamed" { source = "./m" }
      module "single" {
        source = "./m"
        for_each = toset(["k"])
      }
      module "enter" {
        source = "./m"
        count = 1
      }
      module "part" { source = "./empty" }
      moved {
        from = terraform_data.rename
        to = terraform_data.between
      }
      moved {
        from = terraform_data.between
        to = resource.terraform_data.renamed
      }
      moved {
        from = terraform_data.single
        to = terraform_data.single[0]
      }
      moved {
        from = terraform_data.counted[0]
        to = terraform_data.counted["x"]
      }
      moved {
        from = terraform_data.counted[1]
        to = terraform_data.counted["y"]
      }
      moved {
        from = terraform_data.keyed["a"]
        to = terraform_data.keyed
      }
      moved {
        from = terraform_data.enter
        to = module.enter[0].terraform_data.a
      }
      moved {
        from = module.leave.terraform_data.a
        to = terraform_data.left
      }
      moved {
        from = module.rename
        to = module.renamed
      }
      moved {
        from = module.single
        to = module.single["k"]
      }
      removed {
        from = terraform_data.forget
        lifecycle { destroy = false }
      }
      removed { from = terraform_data.default }
      removed {
        from = module.forget
        lifecycle { destroy = false }
      }
      removed {
        from = module.part.terraform_data.a
        lifecycle { destroy = "false" }
      }
      removed {
        from = terraform_data.destroy
        lifecycle { destroy = true }
        connection { host = self.id }
        provisioner "local-exec" {
          when = destroy
          on_failure = continue
          command = "echo ${each.key} >> $KILN_DIR/exec.log"
        }
      }
  action: apply
- name: quoted addresses
  files:
    main.tf: |
      resource "terraform_data" "b" {}
      moved {
        from = "terraform_data.a"
        to = "terraform_data.b"
      }
      removed {
        from = "terraform_data.c"
        lifecycle { destroy = false }
      }
      import {
        to = "terraform_data.b"
        id = "b"
      }
  action: plan
  expect: fail-init
