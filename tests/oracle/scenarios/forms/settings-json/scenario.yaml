title: The terraform and provider blocks, in JSON syntax.
steps:
- name: every form
  files:
    main.tf.json: |
      {
        "terraform": [
          {
            "required_version": ">= 1.0, != 1.2.3, < 2.0.0",
            "language": "TF2021",
            "required_providers": {
              "kiln": {"source": "forge.test/studio/kiln", "version": "~> 1.0"},
              "old": {"source": "FORGE.test/Studio/kilnv5", "version": "0.9.0"},
              "terraform": {"source": "terraform.io/builtin/terraform"}
            }
          },
          {"required_version": "~> 1.15"}
        ],
        "variable": {"region": {"default": "south"}},
        "provider": {
          "kiln": [
            {"region": "north", "labels": {"a": "b"}},
            {"alias": "south", "region": "${var.region}"},
            {"alias": "escaped", "_": {"region": "east"}},
            {"alias": "empty"}
          ],
          "old": {"version": ">= 0.9"}
        },
        "resource": {
          "kiln_pot": {
            "implied": {"name": "implied"},
            "default": {"provider": "kiln", "name": "default"},
            "alias": {"provider": "kiln.south", "name": "alias"},
            "quoted": {"provider": "kiln.escaped", "name": "quoted"},
            "empty": {"provider": "kiln.empty", "name": "${provider::kiln::shout(\"empty\")}"}
          },
          "kilnv5_pot": {"renamed": {"provider": "old", "name": "renamed"}}
        },
        "data": {"kiln_echo": {"alias": {"provider": "kiln.south", "input": "${provider::terraform::encode_expr([1])}"}}}
      }
  action: apply
- name: version string as a requirement
  files:
    call.tf.json: |
      {"module": {"m": {"source": "./m"}}}
    m/main.tf.json: |
      {"terraform": {"required_providers": {"random": ">= 1.0"}}}
  action: plan
- name: experiments
  files:
    call.tf.json: |
      {"terraform": {"experiments": []}}
  action: plan
  expect: fail-init
