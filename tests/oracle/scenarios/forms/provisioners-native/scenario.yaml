title: Provisioner and connection blocks, in native syntax.
steps:
- name: local-exec
  files:
    main.tf: |
      resource "terraform_data" "a" {
        count = 1
        input = "a"
        connection { host = self.id }
        provisioner "local-exec" { command = "echo plain ${self.output} ${count.index} >> $KILN_DIR/exec.log" }
        provisioner "local-exec" {
          when = create
          on_failure = fail
          quiet = true
          working_dir = "${path.module}/sub"
          interpreter = ["/bin/sh", "-c"]
          environment = { A = 1, B = self.input }
          command = "echo $A $B $(cat name) >> $KILN_DIR/exec.log"
        }
        provisioner "local-exec" {
          on_failure = continue
          command = "exit 1"
        }
        provisioner "local-exec" {
          when = "create"
          on_failure = "continue"
          command = "exit 2"
        }
        provisioner "local-exec" {
          _ { command = "echo escaped >> $KILN_DIR/exec.log" }
          connection {
            host = self.id
            user = "u"
          }
        }
        provisioner "local-exec" {
          when = destroy
          command = "echo destroy ${self.output} ${count.index} ${terraform.workspace} >> $KILN_DIR/exec.log"
        }
        provisioner "local-exec" {
          when = "destroy"
          on_failure = "fail"
          command = "echo quoted >> $KILN_DIR/exec.log"
        }
      }
    sub/name: |
      sub
  options:
    parallelism: 1
  action: apply
- name: destroy
  action: destroy
- name: remote provisioners are planned
  files:
    main.tf: |
      variable "password" {
        default = "p"
        ephemeral = true
      }
      resource "terraform_data" "ssh" {
        connection {
          type = "ssh"
          host = self.id
          port = 22
          user = "u"
          password = var.password
          timeout = "1s"
          script_path = "/s"
          private_key = "k"
          certificate = "c"
          agent = false
          agent_identity = "i"
          host_key = "h"
          target_platform = "unix"
          bastion_host = self.id
          bastion_host_key = "h"
          bastion_port = "22"
          bastion_user = "u"
          bastion_password = "p"
          bastion_private_key = "k"
          bastion_certificate = "c"
        }
        provisioner "file" {
          source = "sub/name"
          destination = "/a"
        }
        provisioner "file" {
          content = var.password
          destination = "/b"
        }
        provisioner "remote-exec" { inline = ["true", 1] }
        provisioner "remote-exec" { script = "sub/name" }
        provisioner "remote-exec" { scripts = ["sub/name"] }
      }
  action: plan
