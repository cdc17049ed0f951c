//! OpenTofu's `for_each` on provider configurations, with the built-in provider.

use crate::fixtures::{TofuProject, read_state};

const ROOT: &str = r#"
variable "regions" {
  type    = list(string)
  default = ["eu", "us"]
}
variable "wanted" {
  type    = list(string)
  default = ["eu", "us"]
}
provider "terraform" {
  alias    = "by"
  for_each = toset(var.regions)
}
resource "terraform_data" "a" {
  for_each = toset(var.wanted)
  provider = terraform.by[each.key]
  input    = each.value
}
module "m" {
  source    = "./m"
  for_each  = { for region in var.wanted : "in-${region}" => region }
  providers = { terraform = terraform.by[each.value] }
}
"#;

const CHILD: &str = r#"
terraform {
  required_providers {
    terraform = { source = "terraform.io/builtin/terraform" }
  }
}
resource "terraform_data" "x" { count = 2 }
"#;

/// Lists each object in the state as its module and key, followed by its provider instance.
fn provider_assignments(project: &TofuProject) -> Vec<String> {
    let state = read_state(project.path());
    let mut assignments = Vec::new();
    for resource in state["resources"].as_array().unwrap() {
        for instance in resource["instances"].as_array().unwrap() {
            let (on_resource, on_instance) = (&resource["provider"], &instance["provider"]);
            // The provider is recorded on either the resource or its instances, never both.
            assert!(on_resource.is_null() != on_instance.is_null(), "{resource}");
            let provider = on_instance.as_str().or(on_resource.as_str()).unwrap();
            let provider = provider.replace("provider[\"terraform.io/builtin/terraform\"]", "");
            let module = resource["module"].as_str().unwrap_or_default();
            let key = instance["index_key"].to_string();
            assignments.push(format!("{module}[{key}] {provider}").replace('"', ""));
        }
    }
    assignments.sort();
    assignments
}

const BOTH: [&str; 6] = [
    "[eu] .by[eu]",
    "[us] .by[us]",
    "module.m[in-eu][0] .by[eu]",
    "module.m[in-eu][1] .by[eu]",
    "module.m[in-us][0] .by[us]",
    "module.m[in-us][1] .by[us]",
];

#[test]
fn each_object_uses_the_provider_instance_for_its_key() {
    let project = TofuProject::new(ROOT, CHILD);
    project.run("apply --auto-approve", true);
    assert_eq!(provider_assignments(&project), BOTH);
    let output = project.run("plan", true);
    assert!(output.contains("No changes"), "{output}");

    // Destroying an object requires the provider instance that created it.
    let output = project.run("plan --var wanted=[\"eu\"] --var regions=[\"eu\"]", false);
    assert_eq!(
        output.matches("Provider instance not present").count(),
        3,
        "{output}"
    );
    let output = project.run("apply --auto-approve --var wanted=[\"eu\"]", true);
    assert!(output.contains("0 added, 0 changed, 3 destroyed"), "{output}");
    assert_eq!(
        provider_assignments(&project),
        [
            "[eu] .by[eu]",
            "module.m[in-eu][0] .by[eu]",
            "module.m[in-eu][1] .by[eu]"
        ]
    );
    project.run(
        "apply --auto-approve --var wanted=[\"eu\"] --var regions=[\"eu\"]",
        true,
    );

    // A resource cannot be planned without its provider instance.
    let output = project.run("plan --var wanted=[\"eu\"] --var regions=[\"us\"]", false);
    assert!(output.contains("Provider instance not present"), "{output}");
    project.run(
        "destroy --auto-approve --var wanted=[\"eu\"] --var regions=[\"eu\"]",
        true,
    );
    assert_eq!(provider_assignments(&project), Vec::<String>::new());
}

#[test]
fn orphaned_objects_need_their_provider_instance() {
    let project = TofuProject::new(ROOT, CHILD);
    project.run("apply --auto-approve", true);
    let (only_providers, _) = ROOT.split_once("resource ").unwrap();
    project.write(only_providers);
    let output = project.run("plan --var regions=[\"eu\"]", false);
    assert_eq!(
        output.matches("Provider instance not present").count(),
        3,
        "{output}"
    );
    project.write(&only_providers.replace("  for_each = toset(var.regions)\n", ""));
    let output = project.run("plan", false);
    assert!(output.contains("Provider instance not present"), "{output}");
    project.write(only_providers);
    let output = project.run("apply --auto-approve", true);
    assert!(output.contains("6 destroyed"), "{output}");
}

#[test]
fn invalid_provider_instance_keys_are_errors() {
    let check = |key: &str, summary: &str, word: &str| {
        let text = ROOT.replace("terraform.by[each.key]", &format!("terraform.by[{key}]"));
        let more = "resource \"terraform_data\" \"k\" {}\n";
        let output = TofuProject::new(&(text + more), CHILD).run("plan", false);
        // Ignore line breaks.
        let flat = output.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(flat.contains(summary) && flat.contains(word), "{key}: {output}");
    };
    let invalid = "Invalid provider instance key";
    check("terraform_data.k.id", invalid, "unknown until apply");
    check("sensitive(each.key)", invalid, "sensitive");
    check("null", invalid, "null");
    check("[each.key]", invalid, "must be a string");
    check("\"asia\"", "Provider instance not present", "asia");
    let named = "terraform.by[KEY]";
    let text = ROOT.replace("terraform.by[each.key]", "terraform.by");
    let output = TofuProject::new(&text, CHILD).run("plan", false);
    let flat = output.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(flat.contains(named), "{output}");
}
