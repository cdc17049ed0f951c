//! Reads a diff from Plan objects, and verifies it.
//!
//! The operator publishes a plan's masked diff in one or more Plan objects, and puts their name and checksum in the
//! status as a `PlanRef`. A Plan object could be replaced later, so a diff is shown only if it matches that reference.

use anyhow::{Context, anyhow};
use ashlar_api::{Plan, PlanDiff, PlanRef};
use kube::{Api, Client};

use crate::error::needs_role;

/// Reads the Plan objects that `reference` names, and verifies that they hold the diff of the plan with this digest.
/// An error about a missing or modified Plan ends with `advice`.
pub async fn read(
    client: &Client,
    reference: &PlanRef,
    digest: &str,
    advice: &str,
) -> anyhow::Result<PlanDiff> {
    let api: Api<Plan> = Api::default_namespaced(client.clone());
    let mut parts = Vec::new();
    for name in reference.names() {
        let object = api.get_opt(&name).await.map_err(needs_role("plan-viewer"))?;
        let object = object.with_context(|| format!("Plan {name:?} was deleted. {advice}"))?;
        parts.push(object.spec);
    }

    PlanDiff::unpack(reference, digest, &parts)
        .map_err(|error| anyhow!("Do not rely on Plan {:?}: {error}. {advice}", reference.name))
}

/// Builds the reference to a diff from its name, which is all that a Run records. Returns `None` if the diff was pruned or
/// modified.
pub async fn find(client: &Client, name: &str) -> anyhow::Result<Option<PlanRef>> {
    let api: Api<Plan> = Api::default_namespaced(client.clone());
    // The number of parts is unknown, so they are read until one is missing.
    let all = PlanRef {
        name: name.to_owned(),
        parts: i32::MAX,
        checksum: String::new(),
    };

    let mut parts = Vec::new();
    for part in all.names() {
        match api.get_opt(&part).await.map_err(needs_role("plan-viewer"))? {
            Some(object) => parts.push(object.spec),
            None => break,
        }
    }
    Ok(PlanRef::of(name, &parts))
}

/// Returns a diff without changes, whose text is `explanation`. The operator publishes no diff for such a plan.
pub fn empty(explanation: &str) -> PlanDiff {
    PlanDiff {
        text: format!("{explanation}\n"),
        json: r#"{"format_version":"1.2"}"#.to_owned(),
    }
}
