title: Override files, in JSON syntax.
steps:
- name: every block
  files:
    main.tf.json: |
      {
        "terraform": {
          "required_version": "< 0.1",
          "required_providers": {"kiln": {"source": "forge.test/studio/kiln", "version": "> 9"}}
        },
        "provider": {"kiln": [{"region": "base", "labels": {"a": "b"}}, {"alias": "south", "region": "base"}]},
        "variable": {
          "type": {"default": 1},
          "default": {"type": "set(string)", "default": []},
          "flags": {
            "default": "a",
            "sensitive": true,
            "validation": {"condition": "${var.flags != \"\"}", "error_message": "Empty."}
          },
          "optional": {"type": "object({ a = optional(number, 1) })", "default": {}},
          "glaze": {"default": "a"}
        },
        "locals": {"a": "base", "b": "base"},
        "resource": {
          "kiln_rack": {
            "blocks": {
              "name": "blocks",
              "note": "base",
              "bar": [{"key": "base1"}, {"key": "base2"}],
              "dynamic": {"peg": {"for_each": ["base"], "content": {"key": "${peg.value}"}}},
              "frame": {"material": "base"}
            }
          },
          "kiln_pot": {
            "meta": {
              "count": 2,
              "name": "meta",
              "glaze": "${var.glaze}",
              "color": "${var.glaze}",
              "lifecycle": {"create_before_destroy": true, "ignore_changes": ["color"]}
            }
          },
          "terraform_data": {
            "provisioned": {
              "for_each": {"base": 1},
              "connection": {"host": "${self.id}"},
              "provisioner": [{"local-exec": {"command": "echo base >> $KILN_DIR/exec.log"}}],
              "lifecycle": {"action_trigger": {"events": ["before_create"], "actions": ["action.kiln_fire.a"]}}
            }
          },
          "kiln_vault": {"a": {"name": "a", "secret_wo": "${ephemeral.kiln_key.a.name}", "secret_wo_version": 1}}
        },
        "data": {"kiln_echo": {"a": {"input": "base", "payload": 1}}},
        "action": {"kiln_fire": {"a": {"config": {"target": "base", "stages": 1}}}},
        "ephemeral": {"kiln_key": {"a": {"name": "base"}}},
        "module": {"m": {"source": "./absent", "count": 2, "a": "base", "b": "base"}},
        "output": {
          "values": {
            "value": [
              "${var.type}",
              "${var.default}",
              "${var.flags}",
              "${var.optional}",
              "${local.a}",
              "${local.b}",
              "${module.m}"
            ]
          },
          "value": {"value": "base", "sensitive": true},
          "type": {"value": 1}
        }
      }
    m/main.tf.json: |
      {
        "terraform": {"required_providers": {"kiln": {"source": "forge.test/studio/kiln"}}},
        "variable": {"a": {}, "b": {}},
        "data": {"kiln_echo": {"a": {"input": "${var.a} ${var.b}"}}}
      }
    a_override.tf.json: |
      {"locals": {"a": "first"}, "resource": {"kiln_rack": {"blocks": {"note": "first", "frame": {"finish": "first"}}}}}
    override.tf.json: |
      {
        "terraform": {
          "required_version": ">= 1.0",
          "required_providers": {"kiln": {"source": "forge.test/studio/kiln", "version": "1.0.0"}}
        },
        "provider": {"kiln": [{"region": "north"}, {"alias": "south", "region": "south"}]},
        "variable": {
          "type": {"type": "string"},
          "default": {"default": [1, 1]},
          "flags": {"sensitive": false, "nullable": false, "description": "Changed."},
          "optional": {"type": "object({ a = optional(number, 2), b = optional(number, 3) })"}
        },
        "locals": {"a": "last"},
        "resource": {
          "kiln_rack": {
            "blocks": {
              "note": "last",
              "dynamic": {"bar": {"for_each": ["last"], "content": {"key": "${bar.value}"}}},
              "peg": {"key": "last"}
            }
          },
          "kiln_pot": {"meta": {"count": 1, "provider": "kiln.south", "lifecycle": {"ignore_changes": ["glaze"]}}},
          "terraform_data": {
            "provisioned": {
              "for_each": {"last": 1},
              "connection": {"host": "${self.id}", "user": "u"},
              "provisioner": [{"local-exec": {"command": "echo last >> $KILN_DIR/exec.log"}}],
              "lifecycle": {"action_trigger": {"events": ["after_create"], "actions": ["action.kiln_fire.a"]}}
            }
          }
        },
        "data": {"kiln_echo": {"a": {"input": "last", "provider": "kiln.south"}}},
        "action": {"kiln_fire": {"a": {"provider": "kiln.south", "config": {"target": "last"}}}},
        "ephemeral": {"kiln_key": {"a": {"name": "last"}}},
        "module": {"m": {"source": "./m", "count": 1, "b": "last", "providers": {"kiln": "kiln.south"}}},
        "output": {"value": {"value": "last", "sensitive": false}, "type": {"type": "string"}}
      }
  options:
    parallelism: 1
  action: apply
- name: merged lifecycle
  vars:
    glaze: b
  action: plan
- name: conditions and depends_on
  files:
    z_override.tf.json: |
      {
        "variable": {"flags": {"validation": {"condition": "${var.flags == \"\"}", "error_message": "Set."}}},
        "output": {
          "type": {
            "depends_on": ["module.m"],
            "precondition": {"condition": "${var.flags == \"\"}", "error_message": "Set."}
          }
        },
        "resource": {
          "kiln_pot": {
            "meta": {
              "depends_on": ["module.m"],
              "lifecycle": {"postcondition": {"condition": "${self.name == \"\"}", "error_message": "Set."}}
            }
          }
        },
        "module": {"m": {"depends_on": ["kiln_pot.meta"]}}
      }
  action: plan
  expect: fail-init
