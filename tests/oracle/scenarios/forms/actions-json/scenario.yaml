title: Action blocks and action_trigger, in JSON syntax.
steps:
- name: create
  files:
    versions.tf.json: |
      {"terraform": {"required_providers": {"kiln": {"source": "forge.test/studio/kiln"}}}}
    main.tf.json: |
      {
        "variable": {"v": {"type": "string"}},
        "provider": {"kiln": {"alias": "south", "region": "south"}},
        "action": {
          "kiln_fire": {
            "alias": {"provider": "kiln.south", "config": {"target": "alias-${var.v}", "stages": 1}},
            "quoted": {"provider": "kiln.south", "config": {"target": "quoted"}},
            "counted": {"count": 2, "config": {"target": "counted${count.index}"}},
            "keyed": {"for_each": "${toset([\"x\"])}", "config": {"target": "${each.key}"}}
          }
        },
        "resource": {
          "terraform_data": {
            "events": {
              "input": "${var.v}",
              "lifecycle": {
                "action_trigger": [
                  {"events": ["before_create", "after_update"], "actions": ["action.kiln_fire.alias"]},
                  {
                    "events": ["after_create", "before_update"],
                    "actions": ["action.kiln_fire.quoted"],
                    "condition": "${var.v == \"b\"}"
                  }
                ]
              }
            },
            "counted": {
              "count": 2,
              "lifecycle": {
                "action_trigger": {
                  "events": ["after_create"],
                  "actions": ["action.kiln_fire.counted[count.index]"],
                  "condition": "${count.index == 1}"
                }
              }
            },
            "keyed": {
              "for_each": "${toset([\"x\"])}",
              "lifecycle": {
                "action_trigger": {
                  "events": ["after_create"],
                  "actions": ["action.kiln_fire.keyed[each.key]"],
                  "condition": true
                }
              }
            }
          }
        }
      }
  vars:
    v: a
  action: apply
- name: update
  vars:
    v: b
  action: apply
- name: invoke
  vars:
    v: b
  options:
    invoke:
    - action.kiln_fire.keyed["x"]
  action: plan
- name: quoted event and action
  files:
    main.tf.json: |
      {
        "action": {"kiln_fire": {"a": {"config": {"target": "a"}}}},
        "resource": {
          "terraform_data": {
            "a": {"lifecycle": {"action_trigger": {"events": ["after_create"], "actions": ["action.kiln_fire.a"]}}}
          }
        }
      }
  action: plan
