terraform {
  required_providers { kiln = { source = "forge.test/studio/kiln" } }
  provider_meta "kiln" { tag = "a" }
}
