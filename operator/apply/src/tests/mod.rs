//! Tests of whole applies.

mod actions;
mod ephemeral;
mod failures;
pub(crate) mod fake;
mod minimal_refresh;
mod stack;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_funcs::EmptyContext;
use ashlar_plan::{FunctionResults, Op, Options, Plan, Schemas, Step, StepId};
use ashlar_port::{HostServices, NoProgress, Provider, Providers, Record, RunStore, StopFlag};
use ashlar_state::State;
use ashlar_value::{Dialect, Value, schema::ProviderSchema};
use async_trait::async_trait;

use crate::tests::fake::{FakeStore, NoProvisioners};
use crate::{ApplyResult, GracePeriods, Inputs, apply, scheduler::step_diagnostics};

/// A host with no providers, a stopped clock, and a store that discards writes.
struct NullHost;

#[async_trait]
impl Providers for NullHost {
    async fn schema(&self, _: &ashlar_addr::Provider) -> Result<Arc<ProviderSchema>, Diags> {
        Err(Diag::error("No providers", "").into())
    }

    async fn start(&self, _: &ashlar_addr::Provider) -> Result<Arc<dyn Provider>, Diags> {
        Err(Diag::error("No providers", "").into())
    }
}

#[async_trait]
impl RunStore for NullHost {
    async fn journal(&self, _: Vec<Record>) -> Result<(), Diags> {
        Ok(())
    }

    async fn save(&self, _: Vec<u8>, _: usize) -> Result<(), Diags> {
        Ok(())
    }
}

#[async_trait]
impl HostServices for NullHost {
    fn now(&self) -> String {
        String::new()
    }

    fn unix_ms(&self) -> u64 {
        0
    }

    fn uuid(&self) -> String {
        String::new()
    }

    fn deposed_key(&self) -> ashlar_addr::DeposedKey {
        "01234567".parse().unwrap()
    }

    fn monotonic_ms(&self) -> u64 {
        0
    }

    async fn pause(&self, _: u64) {}
}

fn plan(steps: Vec<Step>) -> Plan {
    let state = State {
        lineage: "of a test".to_owned(),
        ..State::default()
    };
    Plan {
        options: Options::default(),
        config: Vec::new(),
        modules: BTreeMap::new(),
        packages: BTreeMap::new(),
        variables: BTreeMap::new(),
        given_again: Default::default(),
        given: Default::default(),
        previous_state: state.clone(),
        prior_state: state,
        changes: Vec::new(),
        drift: Vec::new(),
        outputs: BTreeMap::new(),
        checks: BTreeMap::new(),
        steps,
        providers: Vec::new(),
        functions: FunctionResults::default(),
        timestamp: String::new(),
        errored: false,
        invocations: Vec::new(),
        generated: BTreeMap::new(),
        deferred: Vec::new(),
        module_outputs: BTreeMap::new(),
    }
}

fn load(text: &str) -> Tree {
    let (tree, errors) = ashlar_config::load(
        vec![("main.tf".into(), text.into())],
        Dialect::Terraform,
        &Default::default(),
        &mut (),
        &mut Sources::new(),
    );
    assert!(errors.is_empty(), "{errors}");
    tree
}

/// Applies steps to a configuration without resources, and returns the diagnostic summaries.
fn summaries(text: &str, steps: Vec<Step>) -> Vec<String> {
    apply_summaries(&load(text), &plan(steps), &NullHost)
}

fn apply_summaries(tree: &Tree, plan: &Plan, store: &dyn RunStore) -> Vec<String> {
    let applied = run(tree, plan, store, &StopFlag::new());
    let summaries = applied.diags.into_iter().map(|diag| diag.summary.into_owned());
    summaries.collect()
}

fn run(tree: &Tree, plan: &Plan, store: &dyn RunStore, stop: &StopFlag) -> ApplyResult {
    let inputs = Inputs {
        plan,
        variables: &plan.variables,
        tree,
        schemas: &Schemas::new(),
        providers: &NullHost,
        provisioners: &NoProvisioners,
        caps: &EmptyContext,
        outside: &NullHost,
        progress: &NoProgress,
        store,
        stop,
        patience: GracePeriods::default(),
        terraform_version: "1.15.5",
    };
    // `boxed` compiles only if the future is `Send`, which callers rely on.
    futures::executor::block_on(futures::FutureExt::boxed(apply(inputs)))
}

#[test]
fn early_stop_starts_no_step() {
    for is_stopped in [false, true] {
        let stop = StopFlag::new();
        if is_stopped {
            stop.set();
        }
        let (tree, plan) = (load("locals {\n  a = 1\n}\n"), plan(vec![local("a", &[])]));
        assert_eq!(run(&tree, &plan, &NullHost, &stop).interrupted, is_stopped);
    }
}

fn local(name: &str, after: &[u32]) -> Step {
    Step {
        op: Op::Local(ashlar_addr::Module::root(), name.into()),
        after: after.iter().copied().map(StepId).collect(),
    }
}

#[test]
fn steps_that_never_become_ready_are_an_error() {
    let text = "locals {\n  a = 1\n  b = 2\n}\n";
    assert!(summaries(text, vec![local("a", &[]), local("b", &[0])]).is_empty());
    let got = summaries(text, vec![local("a", &[1]), local("b", &[0])]);
    assert_eq!(got, ["Apply did not complete"]);
}

#[test]
fn reference_to_a_missing_change_or_step_is_an_error() {
    let step = |op| Step {
        op,
        after: Vec::new(),
    };
    for op in [Op::Write(0), Op::Read(0), Op::Delete(0), Op::Drop(0)] {
        assert_eq!(summaries("", vec![step(op)]), ["Stored plan cannot be read"]);
    }
    assert_eq!(
        summaries("", vec![local("a", &[7])]),
        ["Stored plan cannot be read"]
    );
}

#[test]
fn no_step_starts_before_the_refreshed_state_is_saved() {
    let tree = load("");
    let step = Step {
        op: Op::Write(0),
        after: Vec::new(),
    };
    let mut plan = plan(vec![step]);
    let object = r#"{"version":4,"serial":1,"lineage":"of a test","outputs":{"o":{"value":1,"type":"number"}},"resources":[]}"#;
    plan.previous_state = ashlar_state::read(object.as_bytes()).unwrap();
    let store = FakeStore::default();
    assert_eq!(
        apply_summaries(&tree, &plan, &store),
        ["Stored plan cannot be read"]
    );
    store.fail(1);
    // The first save fails, so the step never starts. The final save succeeds.
    assert_eq!(
        apply_summaries(&tree, &plan, &store),
        ["Saving the state was delayed"]
    );
}

#[test]
fn dependents_of_a_failed_step_are_skipped_silently() {
    let text = "locals {\n  a = tonumber(\"x\")\n  b = 2\n}\n";
    let got = summaries(text, vec![local("a", &[]), local("b", &[0])]);
    assert_eq!(got, ["Invalid function argument"]);
}

#[test]
fn silent_failure_is_reported_as_an_error() {
    let summary = |result| {
        step_diagnostics(result)
            .into_iter()
            .map(|diag| diag.summary)
            .collect::<Vec<_>>()
    };
    assert!(summary(Ok(Diags::new())).is_empty());
    assert_eq!(summary(Err(Diags::new())), ["Step failed without an error"]);
    let warning = Diags::from(Diag::warning("Warning", ""));
    assert_eq!(summary(Err(warning)), ["Warning", "Step failed without an error"]);
    let error = Diags::from(Diag::error("Broken", ""));
    assert_eq!(summary(Err(error)), ["Broken"]);
}
