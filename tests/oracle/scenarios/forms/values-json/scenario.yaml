title: Variables, local values and outputs, in JSON syntax.
steps:
- name: every form
  files:
    main.tf.json: |
      {
        "variable": {
          "bare": {},
          "from_env": {"type": "map(list(number))"},
          "from_flag": {"type": "set(string)"},
          "auto": {"type": "tuple([string, number, bool])", "description": "From an automatic file."},
          "any": {"type": "any", "default": {"a": [1, "b"]}},
          "bare_list": {"type": "list", "default": [1, "b"]},
          "bare_map": {"type": "map", "default": {"a": 1, "b": "c"}},
          "optional": {
            "type": "list(object({ a = optional(string), b = optional(object({ c = optional(number, 3) }), {}) }))",
            "default": [{}, {"b": null}, {"b": {"c": "4"}}]
          },
          "null": {"type": "string", "default": null, "nullable": true},
          "not_null": {"default": "fallback", "nullable": false},
          "secret": {"default": "s", "sensitive": true},
          "quoted_flags": {"default": "q", "sensitive": "false", "nullable": "true", "description": 1},
          "transient": {"type": "string", "ephemeral": true, "default": "d"},
          "constant": {"const": true, "default": "c"},
          "retired": {"deprecated": "Use bare.", "default": 0},
          "checked": {
            "type": "number",
            "default": 2,
            "validation": [
              {"condition": "${var.checked > 1}", "error_message": "Too small."},
              {
                "condition": "${var.checked < local.limit + length(var.auto)}",
                "error_message": "${var.checked} is too large."
              }
            ]
          },
          "größe-1": {"default": 1},
          "unquoted": {"default": 1}
        },
        "locals": [
          {"limit": 3, "count": "${local.later}", "for_each": {"${var.constant}": 1, "a b": null}},
          {"later": "${local.limit}"},
          {}
        ],
        "resource": {"terraform_data": {"a": {"input": 1}}},
        "module": {"m": {"source": "./m", "token": "${var.transient}", "not_null": null, "retired": 1}},
        "output": {
          "all": {
            "value": [
              "${var.bare}",
              "${var.from_env}",
              "${var.from_flag}",
              "${var.auto}",
              "${var.any}",
              "${var.bare_list}",
              "${var.bare_map}",
              "${var.optional}",
              "${var.null}",
              "${var.not_null}",
              "${var.quoted_flags}",
              "${var.retired}",
              "${var.größe-1}",
              "${var.unquoted}",
              "${local.count}",
              "${local.for_each}"
            ]
          },
          "secret": {"value": "${var.secret}", "sensitive": true, "description": "Hidden.", "ephemeral": false},
          "typed": {"type": "object({ a = set(string), b = optional(number, 5) })", "value": {"a": [1, 1], "extra": true}},
          "typed_unknown": {"type": "list(string)", "value": ["${terraform_data.a.id == \"\"}"]},
          "typed_null": {"type": "map(string)", "value": null},
          "guarded": {
            "value": "${module.m.typed}",
            "depends_on": ["terraform_data.a", "module.m"],
            "precondition": [
              {"condition": "${var.checked == 2}", "error_message": "First."},
              {"condition": "${terraform_data.a.output == 1}", "error_message": "Second."}
            ]
          },
          "retired": {"value": "${module.m.retired}"},
          "transient": {"value": "${ephemeralasnull(module.m.token)}"}
        }
      }
    m/main.tf.json: |
      {
        "variable": {
          "token": {"type": "string", "ephemeral": true},
          "not_null": {"default": 7, "nullable": false},
          "retired": {"deprecated": "No longer used.", "default": 0}
        },
        "output": {
          "token": {"value": "${var.token}", "ephemeral": true},
          "typed": {"type": "map(string)", "value": {"a": "${var.not_null}"}},
          "retired": {"value": 1, "deprecated": "Use typed."}
        }
      }
    terraform.tfvars.json: |
      {"bare": {"a": 1}, "not_null": null, "retired": 1}
    a.auto.tfvars.json: |
      {"auto": [1, "2", "true"]}
  env:
    TF_VAR_from_env: '{a = [1]}'
  vars:
    from_flag: '["x", "x"]'
  action: apply
- name: quoted types
  files:
    terraform.tfvars.json: null
    a.auto.tfvars.json: null
    main.tf.json: |
      {
        "variable": {
          "string": {"type": "string", "default": "a"},
          "list": {"type": "list", "default": []},
          "map": {"type": "map", "default": {}}
        },
        "output": {"quoted": {"type": "string", "value": 1}, "bare_list": {"type": "list", "value": [1, "a"]}}
      }
  action: plan
  expect: fail-init
- name: names with combining marks and connectors
  files:
    main.tf.json: |
      {
        "module": {"ชื่อ": {"source": "./m"}},
        "resource": {
          "terraform_data": {"नमस्ते": {"input": "${module.ชื่อ.a}"}, "a‿b·c": {"input": "${terraform_data.नमस्ते.output}"}}
        }
      }
    m/main.tf.json: |
      {"resource": {"terraform_data": {"a": {"input": 1}}}, "output": {"a": {"value": "${terraform_data.a.output}"}}}
  action: apply
- name: names are read from the state
  action: plan
