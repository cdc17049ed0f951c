title: lifecycle, depends_on and check blocks, in JSON syntax.
steps:
- name: create
  files:
    versions.tf.json: |
      {"terraform": {"required_providers": {"kiln": {"source": "forge.test/studio/kiln"}}}}
    main.tf.json: |
      {
        "variable": {"v": {"type": "string"}},
        "provider": {"kiln": {"alias": "south", "region": "south"}},
        "resource": {
          "terraform_data": {
            "one": {"input": {"k": "${var.v}", "same": 1}},
            "counted": {"count": 2, "input": "${count.index == 0 ? var.v : \"\"}"},
            "keyed": {"for_each": {"x": "${var.v}", "y": ""}, "input": "${each.value}"},
            "first": {
              "triggers_replace": "${var.v}",
              "lifecycle": {"create_before_destroy": true, "prevent_destroy": false}
            },
            "quoted_bool": {
              "triggers_replace": "${var.v}",
              "lifecycle": {"create_before_destroy": "true", "prevent_destroy": "false"}
            },
            "protected": {"lifecycle": {"prevent_destroy": true, "ignore_changes": [], "replace_triggered_by": []}},
            "all": {"input": "${var.v}", "lifecycle": {"ignore_changes": "all"}},
            "by_resource": {"lifecycle": {"replace_triggered_by": ["terraform_data.counted"]}},
            "by_instance": {
              "lifecycle": {"replace_triggered_by": ["terraform_data.counted[1]", "terraform_data.keyed[\"y\"]"]}
            },
            "by_attribute": {"lifecycle": {"replace_triggered_by": ["terraform_data.one.input.k"]}},
            "by_index": {"count": 2, "lifecycle": {"replace_triggered_by": ["terraform_data.counted[count.index].input"]}},
            "by_key": {
              "for_each": "${toset([\"x\", \"y\"])}",
              "lifecycle": {"replace_triggered_by": ["terraform_data.keyed[each.key]"]}
            },
            "conditions": {
              "count": 1,
              "input": "${var.v}",
              "lifecycle": {
                "precondition": [
                  {"condition": "${var.v != \"\"}", "error_message": "Empty."},
                  {"condition": "${count.index == 0 ? \"true\" : \"false\"}", "error_message": "Index ${count.index}."}
                ],
                "postcondition": {"condition": "${self.output == var.v}", "error_message": "Got ${self.output}."}
              }
            },
            "depends": {
              "depends_on": [
                "terraform_data.counted[0]",
                "terraform_data.keyed[\"x\"]",
                "data.kiln_echo.conditions",
                "module.m[0]",
                "ephemeral.kiln_key.conditions",
                "var.v"
              ]
            },
            "depends_quoted": {"depends_on": ["terraform_data.all", "module.m"]},
            "depends_output": {"depends_on": ["module.m[0].out", "resource.terraform_data.all"]},
            "escaped": {"depends_on": [], "_": {"input": "${resource.terraform_data.all.input}"}, "lifecycle": {}}
          },
          "kiln_pot": {
            "paths": {
              "name": "paths",
              "glaze": "${var.v}",
              "tags": {"a": "${var.v}", "b": "${var.v}", "c": "${var.v}"},
              "parts": ["${var.v}", "${var.v}", "${var.v}"],
              "origin": {"depth": 1, "quarry": "${var.v}"},
              "lifecycle": {
                "ignore_changes": ["glaze", "tags[\"a\"]", "tags.b", "parts[0]", "parts[1]", "origin[\"quarry\"]"]
              }
            }
          },
          "kiln_rack": {
            "quoted": {
              "name": "quoted",
              "note": "${var.v}",
              "bar": {"key": "${var.v}"},
              "lifecycle": {"ignore_changes": ["note", "bar[0].key"]}
            }
          }
        },
        "data": {
          "kiln_echo": {
            "conditions": {
              "input": "${var.v}",
              "depends_on": ["terraform_data.one"],
              "lifecycle": {
                "precondition": {"condition": "${var.v != \"\"}", "error_message": "Empty."},
                "postcondition": {"condition": "${self.output != \"\"}", "error_message": "No output."}
              }
            }
          }
        },
        "ephemeral": {
          "kiln_key": {
            "conditions": {
              "name": "k",
              "provider": "kiln.south",
              "depends_on": ["terraform_data.protected"],
              "lifecycle": {
                "precondition": {"condition": "${var.v != \"\"}", "error_message": "Empty."},
                "postcondition": {"condition": "${self.token != \"\"}", "error_message": "No token."}
              }
            }
          }
        },
        "module": {"m": {"source": "./m", "count": 1, "depends_on": ["terraform_data.protected"]}},
        "check": {
          "plain": {
            "assert": [
              {"condition": "${var.v == \"a\"}", "error_message": "Got ${var.v}."},
              {"condition": "${var.v != \"\"}", "error_message": "Empty."}
            ]
          },
          "scoped": {
            "data": {
              "kiln_echo": {
                "scoped": {"provider": "kiln.south", "input": "${var.v}", "depends_on": ["terraform_data.protected"]}
              }
            },
            "assert": {"condition": "${data.kiln_echo.scoped.region == \"south\"}", "error_message": "Wrong region."}
          }
        }
      }
    m/main.tf.json: |
      {"resource": {"terraform_data": {"a": {}}}, "output": {"out": {"value": 1}}}
  vars:
    v: a
  action: apply
- name: change
  vars:
    v: b
  action: plan
- name: constant expression and legacy index
  files:
    main.tf.json: |
      {
        "variable": {"v": {}},
        "resource": {
          "terraform_data": {
            "constant": {"input": [1], "lifecycle": {"create_before_destroy": "${!false}", "ignore_changes": ["input.0"]}}
          }
        },
        "moved": {"from": "terraform_data.counted.1", "to": "terraform_data.constant"}
      }
  vars:
    v: a
  action: plan
  expect: fail-init
- name: wildcard and quoted keywords
  files:
    main.tf.json: |
      {
        "resource": {
          "terraform_data": {
            "star": {"lifecycle": {"ignore_changes": ["*"]}},
            "all": {"lifecycle": {"ignore_changes": "all"}},
            "trigger": {"lifecycle": {"replace_triggered_by": ["terraform_data.all"]}}
          }
        }
      }
  action: plan
  expect: fail-init
