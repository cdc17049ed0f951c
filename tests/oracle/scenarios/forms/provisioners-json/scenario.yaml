title: Provisioner and connection blocks, in JSON syntax.
steps:
- name: local-exec
  files:
    main.tf.json: |
      {
        "resource": {
          "terraform_data": {
            "a": {
              "count": 1,
              "input": "a",
              "connection": {"host": "${self.id}"},
              "provisioner": [
                {"local-exec": {"command": "echo plain ${self.output} ${count.index} >> $KILN_DIR/exec.log"}},
                {
                  "local-exec": {
                    "when": "create",
                    "on_failure": "fail",
                    "quiet": true,
                    "working_dir": "${path.module}/sub",
                    "interpreter": ["/bin/sh", "-c"],
                    "environment": {"A": 1, "B": "${self.input}"},
                    "command": "echo $A $B $(cat name) >> $KILN_DIR/exec.log"
                  }
                },
                {"local-exec": {"on_failure": "continue", "command": "exit 1"}},
                {"local-exec": {"when": "create", "on_failure": "continue", "command": "exit 2"}},
                {
                  "local-exec": {
                    "_": {"command": "echo escaped >> $KILN_DIR/exec.log"},
                    "connection": {"host": "${self.id}", "user": "u"}
                  }
                },
                {
                  "local-exec": {
                    "when": "destroy",
                    "command": "echo destroy ${self.output} ${count.index} ${terraform.workspace} >> $KILN_DIR/exec.log"
                  }
                },
                {"local-exec": {"when": "destroy", "on_failure": "fail", "command": "echo quoted >> $KILN_DIR/exec.log"}}
              ]
            }
          }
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
    main.tf.json: |
      {
        "variable": {"password": {"default": "p", "ephemeral": true}},
        "resource": {
          "terraform_data": {
            "ssh": {
              "connection": {
                "type": "ssh",
                "host": "${self.id}",
                "port": 22,
                "user": "u",
                "password": "${var.password}",
                "timeout": "1s",
                "script_path": "/s",
                "private_key": "k",
                "certificate": "c",
                "agent": false,
                "agent_identity": "i",
                "host_key": "h",
                "target_platform": "unix",
                "bastion_host": "${self.id}",
                "bastion_host_key": "h",
                "bastion_port": "22",
                "bastion_user": "u",
                "bastion_password": "p",
                "bastion_private_key": "k",
                "bastion_certificate": "c"
              },
              "provisioner": [
                {"file": {"source": "sub/name", "destination": "/a"}},
                {"file": {"content": "${var.password}", "destination": "/b"}},
                {"remote-exec": {"inline": ["true", 1]}},
                {"remote-exec": {"script": "sub/name"}},
                {"remote-exec": {"scripts": ["sub/name"]}}
              ]
            }
          }
        }
      }
  action: plan
