use std::sync::Arc;

use ashlar_addr::{InstanceKey, ModuleInstance, ResourceInstance};
use ashlar_config::{FoundModule, Library, ModuleRequest, Tree};
use ashlar_diag::Sources;
use ashlar_state::State;
use ashlar_value::Dialect;

use super::*;
use crate::{graph::build, model::Schemas, planner::destroy};
use ashlar_diag::Diags;
use std::collections::BTreeMap;

const ROOT: &str = r#"
resource "terraform_data" "a" {
  count = 2
  input = "a${count.index}"
}
resource "terraform_data" "b" {
  count = terraform_data.a[0].id == "" ? 1 : 1
}
resource "terraform_data" "c" {}
module "m" {
  source = "./m"
  count  = 2
}
resource "terraform_data" "d" {
  count = module.m[0].id == "" ? 1 : 1
}
output "a" { value = terraform_data.a[*].id }
output "c" { value = terraform_data.c.id }
output "none" { value = "n" }
output "m" { value = module.m[*].id }
variable "v" {
  validation {
    condition     = var.v != ""
    error_message = "v"
  }
}
"#;

const CHILD: &str = r#"
resource "terraform_data" "x" {}
resource "terraform_data" "y" {
  count = terraform_data.x.id == "" ? 1 : 1
}
output "id" { value = terraform_data.y[0].id }
"#;

struct ChildResolver;

impl Library for ChildResolver {
    fn find(&mut self, _: &ModuleRequest<'_>) -> Result<FoundModule, Diags> {
        Ok(FoundModule {
            files: vec![("m/main.tf".into(), CHILD.into())],
            folder: "m".into(),
        })
    }
}

fn tree() -> Tree {
    let files = vec![("main.tf".into(), Arc::from(ROOT))];
    let mut sources = Sources::new();
    let constants = BTreeMap::new();
    let (tree, errors) = ashlar_config::load(
        files,
        Dialect::Terraform,
        &constants,
        &mut ChildResolver,
        &mut sources,
    );
    assert!(errors.is_empty(), "{errors}");
    tree
}

fn selection(targets: &[&str], excludes: &[&str]) -> Selection {
    let read = |texts: &[&str]| texts.iter().map(|text| text.parse().unwrap()).collect();
    Selection {
        targets: read(targets),
        excludes: read(excludes),
    }
}

/// Lists the selected instances, outputs and validations in short form. `a` and the module have two instances each.
fn remaining(targets: &[&str], excludes: &[&str]) -> String {
    let (tree, state, schemas) = (tree(), State::default(), Schemas::new());
    let selection = selection(targets, excludes);
    let inputs = GraphInputs {
        tree: &tree,
        state: &state,
        schemas: &schemas,
        selection: &selection,
        invoke: &[],
        refused: &BTreeMap::new(),
        applying: false,
    };
    let mut names = Vec::new();
    for node in build(&inputs, None).nodes() {
        match node {
            Node::Resource(resource) => {
                let modules = if resource.module.is_root() {
                    vec![ModuleInstance::root()]
                } else {
                    (0..2)
                        .map(|at| ModuleInstance::root().child("m", InstanceKey::Int(at)))
                        .collect()
                };
                let keys = match &*resource.resource.name {
                    "a" => vec![InstanceKey::Int(0), InstanceKey::Int(1)],
                    "x" | "c" => vec![InstanceKey::None],
                    _ => vec![InstanceKey::Int(0)],
                };
                let all = modules
                    .iter()
                    .flat_map(|module| keys.iter().map(move |key| (module.clone(), key.clone())));
                let instances = all.map(|(module, key)| resource.resource.within(module).instance(key));
                let included = instances.filter(|instance| selection.includes(instance));
                names.extend(included.map(|instance| {
                    let text = instance.to_string();
                    let is_single = matches!(&*resource.resource.name, "b" | "d" | "y");
                    let text = if is_single {
                        text.trim_end_matches("[0]")
                    } else {
                        &text
                    };
                    text.replace("terraform_data.", "").replace("module.", "")
                }));
            }
            Node::Output(module, name) if module.is_root() => names.push(format!("output {name}")),
            Node::Validation(_, name) => names.push(format!("validation {name}")),
            _ => {}
        }
    }
    names.sort();
    names.join(", ")
}

#[test]
fn an_empty_selection_includes_everything() {
    let all = "a[0], a[1], b, c, d, m[0].x, m[0].y, m[1].x, m[1].y, output a, output c, output m, output none, validation v";
    assert_eq!(remaining(&[], &[]), all);
}

#[test]
fn a_target_includes_its_dependencies() {
    let check = |target: &str, want: &str| assert_eq!(remaining(&[target], &[]), want, "{target}");
    check("terraform_data.b", "a[0], a[1], b, output a");
    check("terraform_data.a[1]", "a[1], output a");
    check("terraform_data.c", "c, output c");
    check("terraform_data.none", "");
    check("module.m[0]", "m[0].x, m[0].y, output m");
    // A dependency keeps all its instances.
    check("module.m[0].terraform_data.y", "m[0].x, m[0].y, m[1].x, output m");
}

#[test]
fn an_exclusion_omits_its_dependents() {
    let check = |excludes: &[&str], want: &str| assert_eq!(remaining(&[], excludes), want, "{excludes:?}");
    check(
        &["terraform_data.a"],
        "c, d, m[0].x, m[0].y, m[1].x, m[1].y, output c, output m",
    );
    check(
        &["terraform_data.a[1]"],
        "a[0], c, d, m[0].x, m[0].y, m[1].x, m[1].y, output a, output c, output m",
    );
    check(&["module.m"], "a[0], a[1], b, c, output a, output c");
    check(&["module.m[1]"], "a[0], a[1], b, c, m[0].x, output a, output c");
    check(
        &["terraform_data.c", "module.m.terraform_data.y"],
        "a[0], a[1], b, m[0].x, m[1].x, output a",
    );
    check(
        &["module.m[0].terraform_data.x"],
        "a[0], a[1], b, c, m[1].x, output a, output c",
    );
    check(
        &["terraform_data.zz", "terraform_data.c"],
        "a[0], a[1], b, d, m[0].x, m[0].y, m[1].x, m[1].y, output a, output m",
    );
}

/// Creates a state from addresses and their dependencies.
fn state(objects: &[(&str, &[&str])]) -> State {
    let mut state = State::default();
    for (address, dependencies) in objects {
        let object = ashlar_state::Object {
            schema_version: 0,
            attributes: Arc::from(*b"{}"),
            sensitive: Vec::new(),
            private: Arc::default(),
            status: ashlar_state::Status::Ready,
            dependencies: dependencies.iter().map(|text| text.parse().unwrap()).collect(),
            create_before_destroy: false,
            skip_destroy: false,
            is_flat: false,
            identity: None,
        };
        let provider = "provider[\"terraform.io/builtin/terraform\"]".parse().unwrap();
        state.set(&address.parse().unwrap(), None, &provider, Some(Arc::new(object)));
    }
    state
}

#[test]
fn destroy_includes_dependents_and_exclusions_protect_dependencies() {
    let state = state(&[
        ("t.a", &[]),
        ("t.b", &["t.a"]),
        ("t.c", &["t.a", "t.b"]),
        ("t.d", &[]),
        ("module.m[0].t.x", &[]),
        ("module.m[0].t.y", &["module.m.t.x"]),
        ("module.m[1].t.x", &[]),
        ("module.m[1].t.y", &["module.m.t.x"]),
    ]);
    let check = |targets: &[&str], excludes: &[&str], want: &str| {
        let selection = selection(targets, excludes);
        let removed = destroy::objects_to_destroy(&state, &selection, |_| Arc::default());
        let mut removed: Vec<String> = removed
            .into_iter()
            .map(|(address, _)| address.to_string())
            .collect();
        removed.sort();
        let short: Vec<String> = removed
            .iter()
            .map(|text| text.replace("module.", "").replace("t.", ""))
            .collect();
        assert_eq!(short.join(" "), want, "{targets:?} {excludes:?}");
    };
    check(&[], &[], "m[0].x m[0].y m[1].x m[1].y a b c d");
    check(&["t.b"], &[], "b c");
    check(&["t.a"], &[], "a b c");
    check(&["module.m[0].t.x"], &[], "m[0].x m[0].y");
    check(&["t.none"], &[], "");
    check(&[], &["t.b"], "m[0].x m[0].y m[1].x m[1].y c d");
    check(&[], &["t.c", "module.m[1].t.y"], "m[0].x m[0].y d");
}

#[test]
fn a_move_must_be_selected_with_both_ends() {
    let moved: BTreeMap<ResourceInstance, ResourceInstance> = [("t.b[0]", "t.a"), ("t.b[1]", "t.c")]
        .map(|(to, from)| (to.parse().unwrap(), from.parse().unwrap()))
        .into();
    let check = |targets: &[&str], excludes: &[&str], remaining: &[&str]| {
        let errors = selection(targets, excludes).move_errors(&moved, |_| None);
        let text: String = errors.iter().map(|diag| diag.detail.clone()).collect();
        let named: Vec<&str> = text.lines().skip(1).map(str::trim).collect();
        assert_eq!(named, remaining, "{targets:?} {excludes:?}");
    };
    check(&[], &[], &[]);
    check(&["t.a", "t.b", "t.c"], &[], &[]);
    check(&["t.b"], &[], &["t.a", "t.c"]);
    check(&["t.a", "t.c", "t.b[0]"], &[], &["t.b"]);
    check(&[], &["t.c", "t.d"], &["t.c"]);
}
