title: count and for_each on every block that accepts them, in JSON syntax.
steps:
- name: every type
  files:
    versions.tf.json: |
      {"terraform": {"required_providers": {"kiln": {"source": "forge.test/studio/kiln"}}}}
    main.tf.json: |
      {
        "locals": {"map": "${tomap({ a = \"1\" })}", "object": {"a": 1, "b c": [true]}, "set": "${toset([\"a\", \"\"])}"},
        "resource": {
          "terraform_data": {
            "number": {"count": 2, "input": "${count.index}"},
            "string": {"count": "1"},
            "zero": {"count": 0},
            "sensitive": {"count": "${sensitive(1)}"},
            "map": {"for_each": "${local.map}", "input": "${each.value}"},
            "object": {"for_each": {"a": 1, "b c": [true], "n": null}, "input": "${each.value}"},
            "set": {"for_each": "${local.set}", "input": ["${each.key}", "${each.value}"]},
            "empty_set": {"for_each": "${toset([])}"},
            "empty_object": {"for_each": {}},
            "chained": {"for_each": "${terraform_data.map}", "input": "${each.value.output}"},
            "sensitive_values": {"for_each": {"a": "${sensitive(\"s\")}"}, "input": "${each.value}"},
            "escaped_keys": {
              "for_each": "${toset([\"q\\\"\\\\\\n\", \"$${a}\", \"\\u00a0\\u200b\\u00ad\", \"é😀❤️\", \"\\U000e0001\", \"e\\u0301x\"])}"
            }
          },
          "kiln_vault": {
            "user": {
              "name": "user",
              "secret_wo_version": 1,
              "secret_wo": "${join(\"\", [ephemeral.kiln_key.count[0].name, ephemeral.kiln_key.map[\"a\"].name, ephemeral.kiln_key.object[\"a\"].name, ephemeral.kiln_key.set[\"a\"].name])}",
              "lifecycle": {
                "action_trigger": {
                  "events": ["after_create"],
                  "actions": [
                    "action.kiln_fire.count[0]",
                    "action.kiln_fire.map[\"a\"]",
                    "action.kiln_fire.object[\"b c\"]",
                    "action.kiln_fire.set[\"a\"]"
                  ]
                }
              }
            }
          }
        },
        "data": {
          "kiln_echo": {
            "count": {"count": 1, "input": "${count.index}"},
            "map": {"for_each": "${local.map}", "input": "${each.value}"},
            "object": {"for_each": "${local.object}", "input": "${each.key}"},
            "set": {"for_each": "${local.set}", "input": "x${each.value}"}
          }
        },
        "ephemeral": {
          "kiln_key": {
            "count": {"count": 1, "name": "count${count.index}"},
            "map": {"for_each": "${local.map}", "name": "map${each.value}"},
            "object": {"for_each": {"a": 1}, "name": "object${each.key}"},
            "set": {"for_each": "${toset([\"a\"])}", "name": "set${each.value}"}
          }
        },
        "action": {
          "kiln_fire": {
            "count": {"count": 1, "config": {"target": "count${count.index}"}},
            "map": {"for_each": "${local.map}", "config": {"target": "map${each.value}"}},
            "object": {"for_each": "${local.object}", "config": {"target": "object${each.key}"}},
            "set": {"for_each": "${local.set}", "config": {"target": "set${each.value}"}}
          }
        },
        "module": {
          "count": {"source": "./m", "count": 1, "in": "${count.index}"},
          "map": {"source": "./m", "for_each": "${local.map}", "in": "${each.value}"},
          "object": {"source": "./m", "for_each": "${local.object}", "in": "${each.value}"},
          "set": {"source": "./m", "for_each": "${local.set}", "in": "${each.key}"},
          "chained": {"source": "./m", "for_each": "${module.map}", "in": "${each.value.out}"}
        },
        "output": {
          "modules": {
            "value": ["${module.count[*].out}", "${module.map}", "${module.object}", "${module.set}", "${module.chained}"]
          }
        }
      }
    m/main.tf.json: |
      {"variable": {"in": {}}, "output": {"out": {"value": "${var.in}"}}}
  action: apply
- name: rejected types
  files:
    main.tf.json: |
      {
        "resource": {
          "terraform_data": {
            "tuple": {"for_each": ["a"]},
            "list": {"for_each": "${tolist([\"a\"])}"},
            "numbers": {"for_each": "${toset([1])}"},
            "null": {"for_each": null},
            "null_count": {"count": null}
          }
        },
        "data": {"kiln_echo": {"tuple": {"for_each": ["a"], "input": "a"}}},
        "ephemeral": {"kiln_key": {"tuple": {"for_each": ["a"], "name": "a"}}},
        "action": {"kiln_fire": {"tuple": {"for_each": ["a"], "config": {"target": "a"}}}},
        "module": {"tuple": {"source": "./m", "for_each": ["a"], "in": 1}}
      }
  action: plan
  expect: fail-plan
