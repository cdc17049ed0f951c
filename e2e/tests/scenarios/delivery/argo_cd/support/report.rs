//! Describes the Applications, Workspaces and pots of a failed case.

use std::{collections::BTreeSet, fs};

use anyhow::Result;
use ashlar_testkit::cluster::Program;
use serde_json::{Value, json};

use super::{
    application::APPLICATIONS,
    case::{Case, items},
    workspaces::workspaces_in,
};

/// Summarizes the objects, and saves them whole with the logs.
pub(super) fn describe(case: &Case) -> String {
    let mut lines = Vec::new();
    if let Err(error) = add_objects(case, &mut lines) {
        lines.push(format!("Cannot describe all objects: {error:#}"));
    }
    if let Err(error) = case.installation.argo_cd.check_running() {
        lines.push(format!("{error:#}"));
    }
    if !case.installation.cluster.is_running(Program::Operator) {
        lines.push("The operator is not running.".to_owned());
    }
    lines.join("\n")
}

fn add_objects(case: &Case, lines: &mut Vec<String>) -> Result<()> {
    let api = &case.installation.api;
    let pots = Vec::from_iter(case.pots()?.into_iter().map(|pot| (pot.id, pot.glaze)));
    lines.push(format!("Pots: {pots:?}"));
    let mut objects = items(&api.get(APPLICATIONS)?["items"]).to_vec();
    objects.retain(|application| application["spec"]["source"]["repoURL"] == case.repository_url);
    let mut namespaces = BTreeSet::from([case.namespace.clone()]);
    for application in &objects {
        add_application(application, lines);
        namespaces.extend(
            application["spec"]["destination"]["namespace"]
                .as_str()
                .map(str::to_owned),
        );
    }
    for namespace in &namespaces {
        let list = api.get(&workspaces_in(namespace))?;
        for workspace in items(&list["items"]) {
            add_workspace(workspace, lines);
            objects.push(workspace.clone());
        }
    }
    objects.push(api.get(&case.collection("events"))?);
    let file = case.installation.logs.join(format!("{}.json", case.namespace));
    fs::write(&file, format!("{:#}", json!(objects)))?;
    lines.push(format!("The objects and events are in {}", file.display()));
    Ok(())
}

fn add_application(application: &Value, lines: &mut Vec<String>) {
    let status = &application["status"];
    let operation = &status["operationState"];
    lines.push(format!(
        "Application {}",
        fields(application, "/metadata/name /metadata/deletionTimestamp")
    ));
    lines.push(format!(
        "  status: {}",
        fields(status, "/sync/status /health/status /reconciledAt /conditions")
    ));
    lines.push(format!(
        "  operation: {}",
        fields(operation, "/phase /startedAt /message")
    ));
    for resource in items(&status["resources"]) {
        lines.push(format!(
            "  resource: {}",
            fields(resource, "/kind /name /status /requiresPruning")
        ));
    }
    for result in items(&operation["syncResult"]["resources"]) {
        lines.push(format!(
            "  sync result: {}",
            fields(result, "/kind /name /status /hookPhase")
        ));
    }
}

fn add_workspace(workspace: &Value, lines: &mut Vec<String>) {
    let metadata = fields(
        &workspace["metadata"],
        "/name /generation /deletionTimestamp /finalizers",
    );
    lines.push(format!("Workspace {metadata}"));
    let status = &workspace["status"];
    lines.push(format!(
        "  status: {}",
        fields(status, "/observedGeneration /plan/summary/text /warnings")
    ));
    for condition in items(&status["conditions"]) {
        if condition["type"] == "Ready" || condition["status"] == "True" {
            lines.push(format!(
                "  condition: {}",
                fields(condition, "/type /status /reason /message")
            ));
        }
    }
    for obstacle in items(&status["obstacles"]) {
        lines.push(format!("  obstacle: {}", fields(obstacle, "/reason /message")));
    }
}

/// The values at the space-separated JSON pointers, as `name=value`. Absent ones are omitted.
fn fields(object: &Value, pointers: &str) -> String {
    let field = |pointer: &str| Some(format!("{}={}", &pointer[1..], object.pointer(pointer)?));
    Vec::from_iter(pointers.split(' ').filter_map(field)).join(" ")
}
