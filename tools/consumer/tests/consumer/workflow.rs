//! Validates, plans and applies a configuration with the built-in provider and a local state.

use std::collections::BTreeMap;
use std::path::Path;

use ashlar_api::{Approval, PlanPolicySpec, RuleEffect};
use ashlar_config::{Files, Input, InputValue, Origin};
use ashlar_diag::{Sources, Style};
use ashlar_install::{Cache, Installer};
use ashlar_plan::{Action, Mode, Options, Plan, Schemas};
use ashlar_port::{StopFlag, Unwatched};
use ashlar_provider::{Fence, Launcher};
use ashlar_provisioner::{LocalPrograms, Rules};
use ashlar_runner::{ApplyRequest, Counts, Modules, Patience, PlanRequest, Settings};
use ashlar_sources::Reach;
use ashlar_store::file::FileStore;
use ashlar_value::{Dialect, Value};
use serde_json::json;

const CONFIGURATION: &str = r#"
variable "name" {}

resource "terraform_data" "greeting" {
  input = "hello, ${var.name}"
}

output "greeting" {
  value = terraform_data.greeting.output
}
"#;

fn files(text: &str) -> Files {
    vec![("main.tf".into(), text.into())]
}

fn settings(directory: &Path) -> Settings {
    Settings {
        installer: Installer::of_folders(Vec::new(), Cache::new(directory.join("cache"), 1 << 20)),
        allowed_providers: Default::default(),
        pinned_versions: BTreeMap::new(),
        scratch: directory.to_owned(),
        // The built-in provider needs no process.
        launcher: Launcher {
            program: directory.join("unused"),
            arguments: Vec::new(),
        },
        writable: Vec::new(),
        credentials: None,
        fence: Fence::Off,
        bounds: Default::default(),
        inherit_environment: false,
        provisioners: Rules {
            programs: LocalPrograms::Refused("This test has no provisioners."),
            reach: Reach::guarded(Vec::new()),
            agent: None,
        },
        states: None,
        warm: None,
        sidecars: Default::default(),
        turns: Default::default(),
        schemas: Default::default(),
        evaluation: Default::default(),
    }
}

/// Returns the plan, its stored form and its schemas.
async fn plan(directory: &Path, mode: Mode) -> (Plan, Vec<u8>, Schemas) {
    let name = Input {
        value: InputValue::Text("world".into()),
        origin: Origin::Direct,
    };
    let request = PlanRequest {
        files: files(CONFIGURATION),
        modules: Modules::default(),
        inputs: BTreeMap::from([("name".into(), name)]),
        sources: Sources::new(),
        env: Vec::new(),
        options: Options {
            mode,
            ..Options::default()
        },
        state: FileStore::peek(directory).await.unwrap().state,
        folder: directory.to_owned(),
        confines: None,
        held: Vec::new(),
        upgrade: false,
        generate: None,
    };
    let outcome = sendable(ashlar_runner::plan(&settings(directory), request, &Unwatched)).await;
    assert!(outcome.diags.is_empty(), "{}", outcome.diags);
    let (plan, stored) = outcome.plan.unwrap();
    (plan, stored, outcome.schemas)
}

async fn apply(directory: &Path, stored: &[u8]) -> Counts {
    let (store, _) = sendable(FileStore::open(directory, "OperationTypeApply"))
        .await
        .unwrap();
    let request = ApplyRequest {
        plan: stored,
        inputs: BTreeMap::new(),
        sources: Sources::new(),
        env: Vec::new(),
        folder: directory.to_owned(),
        confines: None,
        held: Vec::new(),
        store: &store,
        stop: &StopFlag::default(),
        patience: Patience::default(),
    };
    let outcome = sendable(ashlar_runner::apply(&settings(directory), request, &Unwatched)).await;
    assert!(outcome.diags.is_empty(), "{}", outcome.diags);
    outcome.counts
}

/// Checks that a caller can spawn the future. The recorded signatures cannot express that.
fn sendable<F: Future + Send>(future: F) -> F {
    future
}

fn actions(plan: &Plan) -> Vec<Action> {
    plan.changes.iter().map(|change| change.action).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_resource_is_created_tainted_and_destroyed() {
    let directory = tempfile::tempdir().unwrap();
    let directory = directory.path();

    let (created, stored, schemas) = plan(directory, Mode::Normal).await;
    assert_eq!(actions(&created), [Action::Create]);
    assert_eq!(
        actions(&ashlar_plan::wire::decode(&stored).unwrap()),
        [Action::Create]
    );
    let text = ashlar_plan::text::render(&created, &schemas, Style::Plain);
    assert!(text.contains("terraform_data.greeting will be created"), "{text}");
    assert_eq!(apply(directory, &stored).await.created, 1);
    assert_eq!(actions(&plan(directory, Mode::Normal).await.0), [Action::NoOp]);

    let file = directory.join("terraform.tfstate");
    let mut state = ashlar_state::read(&std::fs::read(&file).unwrap()).unwrap();
    assert_eq!(state.outputs["greeting"].value, Value::string("hello, world"));
    ashlar_state::edit::taint(&mut state, &"terraform_data.greeting".parse().unwrap()).unwrap();
    std::fs::write(&file, ashlar_state::write(&state, "1.9.0").unwrap()).unwrap();
    let (replaced, ..) = plan(directory, Mode::Normal).await;
    assert_eq!(replaced.changes[0].action.words(), ["delete", "create"]);

    let (_, stored, _) = plan(directory, Mode::Destroy).await;
    assert_eq!(apply(directory, &stored).await.destroyed, 1);
    assert!(
        FileStore::peek(directory)
            .await
            .unwrap()
            .state
            .resources
            .is_empty()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_policy_is_evaluated_on_the_plan_json() {
    let directory = tempfile::tempdir().unwrap();
    let (plan, _, schemas) = plan(directory.path(), Mode::Normal).await;
    let policy: PlanPolicySpec = serde_json::from_value(json!({"rules": [
        {"name": "creates", "effect": "Deny", "expression": "plan.creates > 0"},
        {"name": "deletes", "effect": "Warn", "expression": "plan.deletes > 0"},
    ]}))
    .unwrap();
    let rules = ashlar_policy::Rules::new([("limits", &policy)], &Approval::default());
    let results = rules.evaluate(&ashlar_plan::show::plan_json(&plan, &schemas), "default", "demo");
    let results: Vec<_> = results
        .iter()
        .map(|result| (result.rule.as_str(), result.effect, result.inconclusive))
        .collect();
    assert_eq!(results, [("creates", RuleEffect::Deny, false)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn validation_uses_the_provider_schema() {
    let directory = tempfile::tempdir().unwrap();
    let validated = ashlar_runner::validate(
        &settings(directory.path()),
        directory.path().to_owned(),
        files(&CONFIGURATION.replace("input", "inptu")),
        &BTreeMap::new(),
        None,
        Dialect::Terraform,
        &mut Sources::new(),
    )
    .await;
    let summaries: Vec<_> = validated.diags.iter().map(|diag| &*diag.summary).collect();
    assert_eq!(summaries, ["Unsupported argument"]);
}
