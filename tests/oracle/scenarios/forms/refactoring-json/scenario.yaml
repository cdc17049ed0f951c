title: moved and removed blocks, in JSON syntax.
steps:
- name: create
  files:
    main.tf.json: |
      {
        "resource": {
          "terraform_data": {
            "rename": {},
            "single": {},
            "counted": {"count": 2},
            "keyed": {"for_each": "${toset([\"a\"])}"},
            "enter": {},
            "forget": {"count": 1},
            "destroy": {"for_each": "${toset([\"a\"])}"},
            "default": {}
          }
        },
        "module": {
          "rename": {"source": "./m"},
          "single": {"source": "./m"},
          "leave": {"source": "./m"},
          "forget": {"source": "./m", "count": 1},
          "part": {"source": "./m"}
        }
      }
    m/main.tf.json: |
      {"resource": {"terraform_data": {"a": {}}}}
  action: apply
- name: every form
  files:
    empty/main.tf.json: |
      {"locals": {}}
    main.tf.json: |
      {
        "resource": {
          "terraform_data": {
            "renamed": {},
            "single": {"count": 1},
            "counted": {"for_each": "${toset([\"x\", \"y\"])}"},
            "keyed": {},
            "left": {}
          }
        },
        "module": {
          "renamed": {"source": "./m"},
          "single": {"source": "./m", "for_each": "${toset([\"k\"])}"},
          "enter": {"source": "./m", "count": 1},
          "part": {"source": "./empty"}
        },
        "moved": [
          {"from": "terraform_data.rename", "to": "terraform_data.between"},
          {"from": "terraform_data.between", "to": "resource.terraform_data.renamed"},
          {"from": "terraform_data.single", "to": "terraform_data.single[0]"},
          {"from": "terraform_data.counted[0]", "to": "terraform_data.counted[\"x\"]"},
          {"from": "terraform_data.counted[1]", "to": "terraform_data.counted[\"y\"]"},
          {"from": "terraform_data.keyed[\"a\"]", "to": "terraform_data.keyed"},
          {"from": "terraform_data.enter", "to": "module.enter[0].terraform_data.a"},
          {"from": "module.leave.terraform_data.a", "to": "terraform_data.left"},
          {"from": "module.rename", "to": "module.renamed"},
          {"from": "module.single", "to": "module.single[\"k\"]"}
        ],
        "removed": [
          {"from": "terraform_data.forget", "lifecycle": {"destroy": false}},
          {"from": "terraform_data.default"},
          {"from": "module.forget", "lifecycle": {"destroy": false}},
          {"from": "module.part.terraform_data.a", "lifecycle": {"destroy": "false"}},
          {
            "from": "terraform_data.destroy",
            "lifecycle": {"destroy": true},
            "connection": {"host": "${self.id}"},
            "provisioner": [
              {
                "local-exec": {
                  "when": "destroy",
                  "on_failure": "continue",
                  "command": "echo ${each.key} >> $KILN_DIR/exec.log"
                }
              }
            ]
          }
        ]
      }
  action: apply
- name: quoted addresses
  files:
    main.tf.json: |
      {
        "resource": {"terraform_data": {"b": {}}},
        "moved": {"from": "terraform_data.a", "to": "terraform_data.b"},
        "removed": {"from": "terraform_data.c", "lifecycle": {"destroy": false}},
        "import": {"to": "terraform_data.b", "id": "b"}
      }
  action: plan
