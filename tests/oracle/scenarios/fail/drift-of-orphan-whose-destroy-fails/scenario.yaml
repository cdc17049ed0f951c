title: A failed plan reports the drift of an object whose destruction the provider rejects.
steps:
- name: create
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
      resource "kiln_glaze" "f" {
        name   = "f"
        recipe = "ash"
      }
  action: apply
- name: remove
  files:
    main.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
        }
      }
  world:
  - set: {type: kiln_glaze, id: glaze-f-1, attributes: {protect: true}}
  action: apply
  expect: fail-plan
