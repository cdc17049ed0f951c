title: "Attributes as blocks in JSON syntax."
steps:
- name: populate
  files:
    versions.tf: |
      terraform {
        required_providers {
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "absent": {"name": "absent", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}]},
        "empty_list": {"name": "empty_list", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}]},
        "null": {"name": "null", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}]},
        "empty_dynamic": {"name": "empty_dynamic", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}]},
        "dynamic": {"name": "dynamic", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}]},
        "in_block": {"name": "in_block", "bar": {"slot": [{"key": "prior"}], "hook": [{"key": "prior"}]}}
      }}}
  action: apply
- name: with prior state
  files:
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "absent": {"name": "absent"},
        "empty_list": {"name": "empty_list", "slot": [], "hook": []},
        "null": {"name": "null", "slot": null, "hook": null},
        "empty_dynamic": {"name": "empty_dynamic", "dynamic": {"slot": {"for_each": [], "content": {"key": "${slot.value}"}}, "hook": {"for_each": [], "content": {"key": "${hook.value}"}}}},
        "dynamic": {"name": "dynamic", "dynamic": {"slot": {"for_each": ["a"], "content": {"key": "${slot.value}"}}, "hook": {"for_each": ["a"], "content": {"key": "${hook.value}"}}}},
        "in_block": {"name": "in_block", "bar": {"dynamic": {"slot": {"for_each": [], "content": {"key": "${slot.value}"}}, "hook": {"for_each": [], "content": {"key": "${hook.value}"}}}}}
      }}}
  action: apply
- name: destroy
  action: destroy
- name: without prior state
  action: apply
