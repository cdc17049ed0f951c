//! The Application object, with the fields that Argo CD writes. Like Argo CD, it omits empty and false values. Pure.

use serde_json::{Value, json};

use super::application::Application;
use super::operation::{Operation, Outcome, Phase};
use super::resource::{Cluster, Health, Resource, Revision};
use crate::stories::fleet::delivery::{Activity, ApplicationStatus};
use crate::stories::fleet::event::App;

/// The object that the user creates. The last manifest of an Application can be pruned.
pub(super) fn manifest(application: &Application) -> Value {
    let policy = application.policy;
    let mut spec = json!({
        "project": "default",
        "source": source(application),
        "destination": destination(application),
        "syncPolicy": {"automated": {"prune": true, "selfHeal": true, "allowEmpty": true}},
    });
    set(
        &mut spec["syncPolicy"],
        "syncOptions",
        sync_options(policy.prune_last, policy.replace),
    );
    json!({
        "apiVersion": "argoproj.io/v1alpha1",
        "kind": "Application",
        "metadata": {"name": application.name, "finalizers": ["resources-finalizer.argocd.argoproj.io"]},
        "spec": spec,
    })
}

/// The status without `reconciledAt`. The comparison is with the last commit, even while an earlier one is being synced.
pub(super) fn status(application: &Application, cluster: &Cluster) -> Value {
    let resources = application.resources(cluster);
    let health = resources.iter().map(|resource| resource.health()).max();
    let mut status = json!({
        "controllerNamespace": App::NAMESPACE,
        "sourceType": "Directory",
        "resourceHealthSource": "appTree",
        "health": {"status": health.unwrap_or(Health::Healthy)},
        "sync": {
            "status": sync_status(resources.iter().all(|resource| resource.is_synced())),
            "revision": commit(&application.revision),
            "comparedTo": {"source": source(application), "destination": destination(application)},
        },
    });
    let entries = resources.iter().map(|resource| entry(application, resource));
    set(&mut status, "resources", entries.collect());
    if let Some(operation) = &application.operation {
        status["operationState"] = operation_state(application, operation);
    }
    status
}

pub(super) fn summary(application: &Application, cluster: &Cluster) -> ApplicationStatus {
    let mut resources = application.resources(cluster);
    resources.retain(|resource| !resource.is_synced());
    let operation = application.operation.as_ref();
    let activity = match operation.map(|operation| (operation.phase, operation.is_abandoned)) {
        Some((Phase::Running, true)) => Activity::Abandoned,
        Some((Phase::Running, false)) => Activity::Syncing,
        _ if application.is_deleting => Activity::Deleting,
        Some((Phase::Failed, _)) if !resources.is_empty() => Activity::Failed,
        _ => Activity::Idle,
    };
    ApplicationStatus {
        id: application.id,
        activity,
        out_of_sync: resources
            .iter()
            .map(|resource| resource.name.to_owned())
            .collect(),
        message: operation
            .map(|operation| operation.message.clone())
            .unwrap_or_default(),
    }
}

/// An item of `status.resources`. Argo CD 3 does not store its health there.
fn entry(application: &Application, resource: &Resource<'_>) -> Value {
    let mut entry = reference(application, resource.name);
    entry["status"] = json!(sync_status(resource.is_synced()));
    set(&mut entry, "requiresPruning", json!(resource.target.is_none()));
    if resource.target.is_some() && resource.wave() != 0 {
        entry["syncWave"] = json!(resource.wave());
    }
    entry
}

fn operation_state(application: &Application, operation: &Operation) -> Value {
    let (options, flags) = (&operation.options, &operation.options.flags);
    let revision = commit(&operation.revision);
    let mut sync = json!({"revision": revision});
    set(&mut sync, "prune", json!(flags.prune));
    set(
        &mut sync,
        "syncOptions",
        sync_options(options.prune_last, flags.replace),
    );
    let selected = flags.resources.iter();
    let selected = selected.map(|name| json!({"group": "ashlar.dev", "kind": "Workspace", "name": name}));
    set(&mut sync, "resources", selected.collect());
    if flags.force {
        sync["syncStrategy"] = json!({"hook": {"force": true}});
    }
    let initiator = match options.is_automated {
        true => json!({"automated": true}),
        false => json!({"username": "admin"}),
    };
    let mut state = json!({
        "operation": {"sync": sync, "initiatedBy": initiator},
        "phase": format!("{:?}", operation.phase),
        "startedAt": operation.started_at,
    });
    set(&mut state, "message", json!(operation.message));
    set(&mut state, "finishedAt", json!(operation.finished_at));
    // Argo CD records nothing while a forced replacement waits for its deletion.
    let results = operation
        .results
        .iter()
        .filter(|(name, _)| !operation.recreating.contains(*name));
    let results = Vec::from_iter(results.map(|(name, outcome)| result(application, name, *outcome)));
    if !results.is_empty() {
        state["syncResult"] =
            json!({"revision": revision, "source": source(application), "resources": results});
    }
    state
}

/// An item of `syncResult.resources`.
fn result(application: &Application, name: &str, outcome: Outcome) -> Value {
    let (status, phase) = match outcome {
        Outcome::Applied => ("Synced", "Running"),
        Outcome::Healthy => ("Synced", "Succeeded"),
        Outcome::Degraded => ("Synced", "Failed"),
        Outcome::Pruned => ("Pruned", "Succeeded"),
        Outcome::PruneSkipped => ("PruneSkipped", "Succeeded"),
    };
    let mut result = reference(application, name);
    for (field, value) in [("status", status), ("hookPhase", phase), ("syncPhase", "Sync")] {
        result[field] = json!(value);
    }
    result
}

fn reference(application: &Application, name: &str) -> Value {
    let namespace = &application.destination;
    json!({"group": "ashlar.dev", "version": "v1alpha1", "kind": "Workspace", "namespace": namespace, "name": name})
}

/// Both Applications of a story follow one branch. Nothing fetches it.
fn source(application: &Application) -> Value {
    let url = format!("https://git.example.test/{}.git", application.destination);
    json!({"repoURL": url, "targetRevision": "main", "path": application.name})
}

fn destination(application: &Application) -> Value {
    json!({"server": "https://kubernetes.default.svc", "namespace": application.destination})
}

fn commit(revision: &Revision) -> String {
    format!("{:040x}", revision.number)
}

fn sync_status(is_synced: bool) -> &'static str {
    if is_synced { "Synced" } else { "OutOfSync" }
}

fn sync_options(prune_last: bool, replace: bool) -> Value {
    let options = [
        prune_last.then_some("PruneLast=true"),
        replace.then_some("Replace=true"),
    ];
    options.into_iter().flatten().collect()
}

/// Omits a value that is null, false or empty.
fn set(object: &mut Value, field: &str, value: Value) {
    if ![Value::Null, json!(false), json!(""), json!([])].contains(&value) {
        object[field] = value;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::api::{items, text};
    use crate::stories::fleet::argo::fake::Fake;
    use crate::stories::fleet::event::SyncPolicy;

    /// The values of `fields` in each item.
    fn table(list: &Value, fields: [&str; 2]) -> Vec<String> {
        let row = |item: &Value| format!("{} {} {}", text(&item["name"]), item[fields[0]], item[fields[1]]);
        items(list).map(|item| row(item).replace('"', "")).collect()
    }

    #[test]
    fn a_waiting_rename_lists_the_missing_successor_and_the_started_tasks() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[("net", 0), ("app", 1)]);
        fake.commit(&[("net2", 0), ("app2", 1)]);
        let found = status(&fake.application, &fake.cluster);
        assert_eq!(
            table(&found["resources"], ["status", "requiresPruning"]),
            [
                "app OutOfSync true",
                "app2 OutOfSync null",
                "net OutOfSync true",
                "net2 Synced null"
            ]
        );
        let state = &found["operationState"];
        assert_eq!(
            table(&state["syncResult"]["resources"], ["status", "hookPhase"]),
            ["app Pruned Succeeded", "net2 Synced Running"]
        );
        assert_eq!(
            (text(&state["phase"]), state.get("finishedAt")),
            ("Running", None)
        );
        assert_eq!(found["health"]["status"], "Missing");
    }

    #[test]
    fn the_comparison_follows_a_commit_that_the_running_sync_does_not() {
        let mut fake = Fake::deploy(SyncPolicy::default(), &[("net", 0), ("app", 1)]);
        fake.commit(&[("app", 1)]);
        fake.commit(&[("net", 0), ("app", 1)]);
        let found = status(&fake.application, &fake.cluster);
        assert_eq!(
            table(&found["resources"], ["status", "requiresPruning"]),
            ["app Synced null", "net Synced null"]
        );
        assert_ne!(
            found["sync"]["revision"],
            found["operationState"]["syncResult"]["revision"]
        );
        assert_eq!(
            summary(&fake.application, &fake.cluster).activity,
            Activity::Syncing
        );
    }
}
