//! Records what the operator stores for approvals, Operations, Jobs and the features that depend on a state's history.

pub(crate) mod apply_identity;
pub(crate) mod bookkeeping;
pub(crate) mod change_reviews;
pub(crate) mod checks;
pub(crate) mod comparison;
pub(crate) mod destinations;
pub(crate) mod failures;
pub(crate) mod fleet;
pub(crate) mod gitops;
pub(crate) mod holds;
mod interruptions;
mod jobs;
pub(crate) mod minimal_refresh;
pub(crate) mod notifier;
pub(crate) mod plan_requests;
mod plans;
pub(crate) mod production;
pub(crate) mod pull_request;
pub(crate) mod replica;
pub(crate) mod retained_objects;
pub(crate) mod reusable_job;
pub(crate) mod reviews;
pub(crate) mod safeguards;
mod states;

use std::path::Path;

use anyhow::Result;
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::{
    cluster::create,
    modules::{BASIC, CHANGES, NOTE},
    objects,
    support::{Build, infrastructure::Infrastructure, installation::Installation, interface::crd},
};

const KINDS: &str = "workspaces,plans,runs,planapprovals,operations,planpolicies,providerconfigs,\
                     repositories,pullrequests,notifiers,\
                     secrets,configmaps,leases,jobs,serviceaccounts,roles,rolebindings";

/// An upgrade of the chart that changes these objects invalidates the pending PlanApprovals.
const ADMISSION_POLICIES: [&str; 4] = [
    "validatingadmissionpolicies,validatingadmissionpolicybindings",
    "ashlar-identity",
    "ashlar-identity-operations",
    "--show-managed-fields",
];

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&Infrastructure::chart_values())?;
    let operator = cluster.start_operator()?;
    create_secret(&cluster, "inputs", "password=from-secret")?;
    create_secret(
        &cluster,
        "state-keys",
        &format!("first={}", "test-only".repeat(4)),
    )?;

    states::record(&cluster, &infrastructure.git)?;
    plans::prepare(&cluster, &infrastructure.git)?;
    interruptions::prepare(&cluster)?;
    jobs::prepare(&cluster, &infrastructure.git)?;

    // The operator and the Jobs take turns, so that the operator confirms their runs but never sees the results.
    jobs::request(&cluster, jobs::FINISHED)?;
    let runner = jobs::pause_after_confirmation(&cluster, &operator, &jobs::FINISHED)?;
    jobs::request(&cluster, jobs::QUEUED)?;
    interruptions::start_apply(&cluster, "interrupted")?;
    drop(operator);
    runner.signal(Signal::CONT);
    jobs::wait_until_finished(&cluster)?;

    plans::approve(&cluster)?;
    states::remove_inputs(&cluster, &infrastructure.git)?;
    infrastructure.save(output)?;
    let objects = [
        objects::list(&cluster, KINDS)?,
        cluster.list(&ADMISSION_POLICIES)?,
    ];
    objects::save(&cluster, &objects.concat(), output)
}

fn create_secret(cluster: &Installation, name: &str, entry: &str) -> Result<()> {
    cluster
        .kubectl(&["create", "secret", "generic", name, "--from-literal", entry])
        .map(drop)
}

/// Creates a Workspace that applies automatically. Its history of Runs and Plans is short, to keep the fixture small.
fn create_workspace(cluster: &Installation, name: &str, mut spec: Value) -> Result<()> {
    spec["history"] = json!({"runs": 1, "plans": 1});
    create(cluster, name, "Auto", &spec)
}

/// Waits for the first apply, and changes the variable `release` together with other fields of the spec.
fn release_again(cluster: &Installation, name: &str, mut spec: Value) -> Result<()> {
    cluster.wait_for(name, "Ready")?;
    spec["variables"] = second_release();
    cluster.patch(name, &json!({"spec": spec}))
}

fn second_release() -> Value {
    json!([{"name": "release", "value": "second"}])
}

fn manual() -> Value {
    json!({"approval": {"policy": "Manual"}})
}

/// An inline source whose second release creates, updates, replaces and deletes a resource.
fn changing_source(additional: &str) -> Value {
    json!({"inline": {"files": {"main.tf": format!("{BASIC}{CHANGES}{additional}"), "note.txt": NOTE}}})
}

fn encrypted() -> Value {
    json!({"encryption": {"secretRef": {"name": "state-keys"}, "activeKey": "first"}})
}

fn secret_variables() -> Value {
    json!([{"kind": "Secret", "name": "inputs"}])
}

/// Apply windows that delay every apply.
fn closed_window() -> Value {
    json!([{"name": "always", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}])
}
