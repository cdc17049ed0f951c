title: "Attributes as blocks in JSON syntax: partial objects, and a property next to a dynamic block."
steps:
- name: list and empty dynamic
  files:
    versions.tf: |
      terraform {
        required_providers {
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "r": {"name": "r", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}], "dynamic": {"slot": {"for_each": [], "content": {"key": "${slot.value}"}}, "hook": {"for_each": [], "content": {"key": "${hook.value}"}}}}
      }}}
  action: plan
  expect: fail-plan
- name: list and dynamic
  files:
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "r": {"name": "r", "slot": [{"key": "prior"}], "hook": [{"key": "prior"}], "dynamic": {"slot": {"for_each": ["a"], "content": {"key": "${slot.value}"}}, "hook": {"for_each": ["a"], "content": {"key": "${hook.value}"}}}}
      }}}
  action: plan
  expect: fail-plan
- name: empty list and empty dynamic
  files:
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "r": {"name": "r", "slot": [], "hook": [], "dynamic": {"slot": {"for_each": [], "content": {"key": "${slot.value}"}}, "hook": {"for_each": [], "content": {"key": "${hook.value}"}}}}
      }}}
  action: plan
  expect: fail-plan
- name: single object
  files:
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "r": {"name": "r", "slot": {"key": "a"}, "hook": {"key": "a"}}
      }}}
  action: plan
  expect: fail-plan
- name: omitted attribute
  files:
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "r": {"name": "r", "slot": [{}], "hook": [{}]}
      }}}
  action: plan
  expect: fail-plan
- name: nested empty dynamic
  files:
    main.tf.json: |
      {"resource": {"kilnv5_stand": {
        "r": {"name": "r", "tier": [{"dynamic": {"slot": {"for_each": [], "content": {"key": "${slot.value}"}}, "hook": {"for_each": [], "content": {"key": "${hook.value}"}}}}]}
      }}}
  action: plan
  expect: fail-plan
