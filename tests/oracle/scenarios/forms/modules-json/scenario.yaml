title: Module calls, in JSON syntax.
steps:
- name: every form
  files:
    main.tf.json: |
      {
        "terraform": {"required_providers": {"kiln": {"source": "forge.test/studio/kiln"}}},
        "variable": {"directory": {"const": true, "default": "leaf"}},
        "locals": {"source": "./${var.directory}"},
        "provider": {"kiln": [{"region": "north"}, {"alias": "south", "region": "south"}]},
        "module": {
          "inherits": {"source": "./leaf", "name": "inherits"},
          "variable": {"source": "./${var.directory}", "name": "variable", "providers": {}},
          "local": {"source": "${local.source}", "_": {"name": "local"}},
          "default": {
            "source": "./leaf/",
            "name": "default",
            "providers": {"kiln": "kiln.south"},
            "depends_on": ["module.inherits"]
          },
          "quoted": {"source": "./leaf", "name": "quoted", "providers": {"kiln": "kiln.south"}},
          "aliases": {
            "source": "./middle",
            "providers": {"other": "kiln", "other.a": "kiln.south", "other.b": "kiln"},
            "ignore_nested_deprecations": true
          }
        }
      }
    leaf/main.tf.json: |
      {
        "terraform": {"required_providers": {"kiln": {"source": "forge.test/studio/kiln"}}},
        "variable": {"name": {"type": "string"}, "retired": {"default": 0, "deprecated": "No longer used."}},
        "data": {"kiln_echo": {"a": {"input": "${var.name}"}}}
      }
    middle/main.tf.json: |
      {
        "terraform": {
          "required_providers": {
            "other": {"source": "forge.test/studio/kiln", "configuration_aliases": ["other.a", "other.b"]}
          }
        },
        "resource": {"kiln_pot": {"a": {"provider": "other.a", "name": "a"}}},
        "module": {"parent_path": {"source": "../leaf", "name": "parent", "retired": 1, "providers": {"kiln": "other.b"}}}
      }
  action: apply
- name: calls with typed outputs are lists and maps
  files:
    typed.tf.json: |
      {
        "module": {
          "count": {"source": "./typed", "count": 2},
          "none": {"source": "./typed", "count": 0},
          "each": {"source": "./typed", "for_each": "${toset([\"a\"])}"},
          "empty": {"source": "./typed", "for_each": {}},
          "no_outputs": {"source": "./leaf", "for_each": "${toset([\"a\"])}", "name": "${each.key}"},
          "any": {"source": "./any", "count": 1}
        },
        "resource": {
          "terraform_data": {
            "all": {
              "input": [
                "${module.count}",
                "${module.none}",
                "${module.each}",
                "${module.empty}",
                "${module.no_outputs}",
                "${module.any}"
              ]
            }
          }
        },
        "output": {"one": {"value": ["${module.count[0].a}", "${module.count[*].a}", "${module.each[\"a\"].b}"]}}
      }
    typed/main.tf.json: |
      {
        "resource": {"terraform_data": {"a": {"input": "a"}}},
        "output": {
          "a": {"type": "string", "value": "${terraform_data.a.output}"},
          "b": {"type": "object({ c = list(number) })", "value": {"c": [1]}},
          "secret": {"type": "string", "value": "s", "sensitive": true}
        }
      }
    any/main.tf.json: |
      {"output": {"a": {"type": "list(any)", "value": [1]}}}
  action: apply
- name: version with a local source
  files:
    version.tf.json: |
      {"module": {"versioned": {"source": "./leaf", "version": "1.0.0", "name": "versioned"}}}
  action: plan
  expect: fail-init
