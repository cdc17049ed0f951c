//! Attributes a plan to the edits and the commit that it applies.
//!
//! This differs from `authorship`, which lists everyone who may be an author, so that none of them can approve. An
//! attribution is shown to users, and must not name the wrong author. So this module counts only edits that it has
//! seen, and omits an author in case of doubt.
//!
//! The admission policy writes the last editor of the spec to an annotation. At each new generation, `track` hashes the
//! fields that affect a plan, and adds that editor to `status.edits.pending` if the hash has changed. A plan that
//! starts is attributed to the pending edits (`of_request`), and a complete apply removes them (`note_applied`).

use ashlar_api::{
    Attribution, Commit, EditsStatus, PlanKind, PlanStatus, SourceStatus, SpecEdit, Standing, Workspace,
    WorkspaceSpec, WorkspaceStatus,
};
use ashlar_controller_model::run::request::{RunInfo, plan_kind};
use ashlar_store::kube::WorkspaceKeys;
use serde_json::{Value, json};

use super::authorship::last_editor;

const MAX_EDITORS: usize = 10;
/// The length of the hashes in `status.edits`.
const HASH_CHARS: usize = 24;
/// The spec fields that determine the changes of a plan, as JSON pointers.
const PLAN_FIELDS: [&str; 23] = [
    "/source/inline",
    "/source/configMapRef",
    "/source/sourceRef",
    "/source/git/url",
    "/source/git/ref",
    "/source/git/recurseSubmodules",
    "/source/oci/url",
    "/source/oci/ref",
    "/source/path",
    "/source/extraFiles",
    "/dialect",
    "/variables",
    "/variablesFrom",
    "/variableFiles",
    "/env",
    "/serviceAccountName",
    "/credentialFiles",
    "/providers",
    "/mode",
    "/plan/targets",
    "/plan/exclude",
    "/plan/replace",
    "/plan/invoke",
];

/// Records a new edit, and forgets those that need no apply. `inputs` is the current input digest.
pub(crate) fn track(
    workspace: &Workspace,
    status: &mut WorkspaceStatus,
    inputs: Option<&str>,
    keys: &WorkspaceKeys,
) {
    // Without the author annotation, there is no authorship, and edits are anonymous.
    if status.authorship.is_none() {
        status.edits = None;
    }
    record_edit(workspace, status, inputs, keys);

    let is_current = |plan: &PlanStatus| {
        plan.kind == plan_kind(workspace.spec.mode) && Some(&*plan.basis.inputs) == inputs
    };
    if status.plan.as_ref().is_some_and(is_current) {
        // A plan of the current inputs covers the edits of every generation.
        note_applied(status, i64::MAX);
    }
}

/// Updates `status.edits` for a new generation.
fn record_edit(
    workspace: &Workspace,
    status: &mut WorkspaceStatus,
    inputs: Option<&str>,
    keys: &WorkspaceKeys,
) {
    let Some(authorship) = &status.authorship else {
        return;
    };
    let generation = workspace.metadata.generation.unwrap_or_default();
    let seen_generation = match &status.edits {
        Some(edits) => edits.generation,
        None => status.observed_generation.max(0),
    };

    // A status from an earlier release has no hashes. If the CRD is also older, the API server prunes any hashes that
    // are added, so adding them in every reconcile would cause endless writes. Without a new generation, they are
    // therefore added only when `nextRunAt` changes, because the status is then written anyway.
    let is_rescheduled = |stored: &WorkspaceStatus| stored.next_run_at != status.next_run_at;
    let adds_hashes = status.edits.is_none() && workspace.status.as_ref().is_some_and(is_rescheduled);
    if generation == seen_generation && !adds_hashes {
        return;
    }

    let SpecHashes {
        plan_hash,
        other_hash,
    } = hashes(&workspace.spec, keys);
    let is_single_edit = generation == seen_generation + 1;
    let changes_plan = match &status.edits {
        // After several edits, the annotation names only the last editor. That user is known to have changed the plan
        // fields only if no other field has changed.
        Some(old) => old.plan_hash != plan_hash && (is_single_edit || old.other_hash == other_hash),
        // The Workspace is new, so its creator wrote the whole spec.
        None if seen_generation == 0 => is_single_edit,
        // There are no earlier hashes, so a changed input digest must show that the edit affects the plan.
        None => is_single_edit && !authorship.incomplete && has_other_inputs(workspace, inputs),
    };

    let mut pending = status.edits.take().unwrap_or_default().pending;
    if changes_plan && let Some(user) = last_editor(workspace) {
        pending.retain(|edit| edit.user != user);
        pending.push(SpecEdit {
            user,
            generation,
            partially_applied: false,
        });
        let excess = pending.len().saturating_sub(MAX_EDITORS);
        pending.drain(..excess);
    }
    status.edits = Some(EditsStatus {
        generation,
        plan_hash,
        other_hash,
        pending,
    });
}

/// If the latest plan leaves nothing to do, removes the pending edits up to `generation`, and marks the commit as
/// applied. Later plans are then not attributed to those edits or to that commit.
///
/// A partial plan, which has targets or exclusions, may have skipped some changes. After such a plan, the edits are
/// only marked as partially applied.
pub(crate) fn note_applied(status: &mut WorkspaceStatus, generation: i64) {
    let Some(plan) = &status.plan else { return };
    let is_complete =
        plan.standing != Standing::Pending && plan.deferred.is_empty() && plan.invokes.is_empty();
    if !is_complete || !matches!(plan.kind, PlanKind::Apply | PlanKind::Destroy) {
        return;
    }

    if plan.partial {
        for edit in status.edits.iter_mut().flat_map(|edits| &mut edits.pending) {
            edit.partially_applied |= edit.generation <= generation;
        }
        return;
    }

    if let Some(edits) = &mut status.edits {
        edits.pending.retain(|edit| edit.generation > generation);
    }
    if let Some(commit) = status.source.as_mut().and_then(|source| source.commit.as_mut()) {
        commit.already_applied |= plan.kind == PlanKind::Apply;
    }
}

/// The value of `status.source.commit` after a fetch. `known` is the source status from before that fetch.
pub(crate) fn commit_after_fetch(known: Option<&SourceStatus>, fetched: &SourceStatus) -> Option<Commit> {
    let Some(known) = known else {
        return fetched.commit.clone();
    };
    // The Workspace's files are unchanged, so any new commit is unrelated. That is common in a shared repository.
    if known.config_digest == fetched.config_digest {
        return known.commit.clone();
    }

    let unapplied = known.commit.as_ref().filter(|commit| !commit.already_applied);
    // The files have changed at the same revision, so the cause is an edit of the spec or a module upgrade.
    if known.revision == fetched.revision {
        return unapplied.cloned();
    }

    let mut commit = fetched.commit.clone()?;
    // `changed_files` means that only this commit changed the files. If an earlier commit is not applied yet, the next
    // plan also has its changes, which can have another author.
    commit.changed_files &= unapplied.is_none();
    Some(commit)
}

/// Whether the input digest is known to differ from the one in the stored status.
fn has_other_inputs(workspace: &Workspace, inputs: Option<&str>) -> bool {
    let stored = workspace
        .status
        .as_ref()
        .and_then(|status| status.inputs.as_ref());
    match (stored, inputs) {
        (Some(stored), Some(inputs)) => stored.digest != inputs,
        _ => false,
    }
}

struct SpecHashes {
    /// Covers [`PLAN_FIELDS`].
    plan_hash: String,
    /// Covers all other fields except `approval` and `suspend`, whose edits do not change the author annotation.
    other_hash: String,
}

fn hashes(spec: &WorkspaceSpec, keys: &WorkspaceKeys) -> SpecHashes {
    let mut other_fields = json!(spec);
    remove_field(&mut other_fields, "/approval");
    remove_field(&mut other_fields, "/suspend");
    let plan_fields = PLAN_FIELDS.map(|pointer| remove_field(&mut other_fields, pointer));

    let hash = |fields: Value| {
        let hash = keys.keyed_hash(json!({"edited": fields}).to_string().as_bytes());
        format!("{hash:.HASH_CHARS$}")
    };
    SpecHashes {
        plan_hash: hash(json!(plan_fields)),
        other_hash: hash(other_fields),
    }
}

fn remove_field(object: &mut Value, pointer: &str) -> Option<Value> {
    let (parent, name) = pointer.rsplit_once('/')?;
    object.pointer_mut(parent)?.as_object_mut()?.remove(name)
}

/// The authors and the commit of a plan that starts now, other than an Operation's.
pub(crate) fn of_request(workspace: &Workspace, status: &WorkspaceStatus, kind: PlanKind) -> Attribution {
    // The API server does not record who deletes an object, and a refresh applies no edit.
    if workspace.metadata.deletion_timestamp.is_some() || kind == PlanKind::Refresh {
        return Attribution::default();
    }

    let is_whole = workspace.spec.plan.targets.is_empty() && workspace.spec.plan.exclude.is_empty();
    let edits = status
        .edits
        .iter()
        .flat_map(|edits| &edits.pending)
        .filter(|edit| is_whole || !edit.partially_applied);

    let applies_source = kind == PlanKind::Apply && workspace.spec.source.is_fetched();
    let commit = match &status.source {
        Some(source) if applies_source => source.commit.clone(),
        _ => None,
    };

    Attribution {
        authors: edits.map(|edit| edit.user.clone()).collect(),
        commit,
        ..Attribution::default()
    }
}

/// Combines what was known when a plan run started with its result, if it has one.
pub(crate) fn of_result(run: &RunInfo, plan: Option<&PlanStatus>) -> Option<Attribution> {
    // An empty plan has no changes to attribute.
    if plan.is_some_and(|plan| plan.standing == Standing::Empty) {
        return None;
    }

    let Attribution {
        mut authors,
        mut commit,
        ..
    } = run.attribution.as_deref().cloned().unwrap_or_default();

    // If the plan only reverts drift, the pending edits and an unapplied commit caused none of its changes.
    let drift = plan
        .filter(|plan| plan.kind == PlanKind::Apply)
        .and_then(|plan| plan.drift.as_ref());
    if drift.is_some_and(|drift| drift.explains_plan) {
        authors.clear();
        commit.take_if(|commit| !commit.already_applied);
    }

    let of_plan = plan.and_then(|plan| plan.attribution.clone()).unwrap_or_default();
    let attribution = Attribution {
        authors,
        commit,
        ..of_plan
    };
    attribution.non_empty()
}

#[cfg(test)]
mod tests {
    use ashlar_api::{AUTHOR, AUTHOR_TYPE, AuthorshipStatus, Basis, PlanSummary};
    use ashlar_store::kube::OperatorKey;

    use super::*;

    /// Plays steps, and returns the authors of the next plan. `USER:FIELD` is an edit, `.` is a reconcile, and a number
    /// is the end of an apply that began in that generation. `prune` drops `status.edits`, and `check` ends a periodic check.
    fn authors(steps: &str) -> String {
        let keys = OperatorKey::new([1; 32]).workspace("uid");
        let spec = json!({"source": {"git": {"url": "u", "ref": {"tag": "v"}}}});
        let mut object = json!({"metadata": {}, "spec": spec});
        let (mut status, mut generation) = (WorkspaceStatus::default(), 0);
        status.authorship = Some(AuthorshipStatus::default());
        let decode = |object: &Value| serde_json::from_value::<Workspace>(object.clone()).unwrap();
        for step in steps.split(' ') {
            if let Some((user, field)) = step.split_once(':') {
                generation += 1;
                let (spec, value) = (&mut object["spec"], json!(format!("{generation}s")));
                match field {
                    "variable" => spec["variables"] = json!([{"name": "a", "value": value}]),
                    "tag" => spec["source"]["git"]["ref"]["tag"] = value,
                    "targets" => spec["plan"] = json!({"targets": ["a.b"]}),
                    "exclude" => spec["plan"] = json!({"exclude": ["a.b"]}),
                    "whole" => spec["plan"] = json!({}),
                    "poll" => spec["source"]["git"]["interval"] = value,
                    "approval" => spec["approval"]["approvedPlan"] = value,
                    _ => spec[field] = value,
                }
                let ty = if user == "flux" { "Automation" } else { "User" };
                object["metadata"] =
                    json!({"generation": generation, "annotations": {AUTHOR: user, AUTHOR_TYPE: ty}});
            } else if let Ok(applied) = step.parse() {
                let plan = json!({
                    "digest": "", "kind": "Apply", "standing": "Applied", "createdAt": "2026-01-01T00:00:00Z",
                    "summary": PlanSummary::default(), "basis": Basis::default(),
                    "partial": object["spec"]["plan"].as_object().is_some_and(|plan| !plan.is_empty()),
                });
                status.plan = serde_json::from_value(plan).unwrap();
                note_applied(&mut status, applied);
            } else if step == "prune" {
                status.edits = None;
            } else {
                object["status"] = json!(status);
                if step == "check" {
                    status.next_run_at = serde_json::from_value(json!("2026-01-01T00:00:00Z")).unwrap();
                }
                track(&decode(&object), &mut status, Some("inputs"), &keys);
                status.observed_generation = generation;
            }
        }
        of_request(&decode(&object), &status, PlanKind::Apply)
            .authors
            .join(" ")
    }

    #[test]
    fn only_an_unapplied_edit_that_can_change_the_plan_has_an_author() {
        for (steps, expected) in [
            ("ann:variable .", "ann"),
            ("ann:variable . 1 .", ""),
            ("ann:targets . 1 bob:variable .", "bob"),
            ("ann:exclude . bob:variable . 1 .", "bob"),
            ("ann:targets . 1 ann:variable .", "ann"),
            ("ann:variable . bob:targets . 2 bob:whole .", "ann bob"),
            ("ann:variable . bob:tag . ann:variable .", "bob ann"),
            ("ann:variable . bob:variable . 1 .", "bob"),
            ("ann:variable . ann:variable . 1 .", "ann"),
            ("ann:variable . bob:interval . bob:poll .", "ann"),
            ("ann:variable . 1 flux:variable .", ""),
            ("ann:variable bob:interval .", ""),
            ("ann:variable . 1 ann:variable bob:interval .", ""),
            ("ann:variable . 1 bob:variable bob:approval .", "bob"),
            ("ann:variable . 1 prune . bob:tag .", ""),
            ("ann:variable . 1 prune check", ""),
            ("ann:variable . 1 prune check bob:tag .", "bob"),
        ] {
            assert_eq!(authors(steps), expected, "{steps}");
        }
    }

    #[test]
    fn authors_and_the_commit_remain_until_a_complete_plan_is_applied_or_empty() {
        for (standing, field, value, remain) in [
            ("Applied", "partial", json!(false), false),
            ("Empty", "partial", json!(false), false),
            ("Applied", "partial", json!(true), true),
            ("Empty", "partial", json!(true), true),
            // A failed apply does not change the standing.
            ("Pending", "partial", json!(false), true),
            (
                "Applied",
                "deferred",
                json!([{"address": "a.b", "reason": "unknown"}]),
                true,
            ),
            ("Applied", "invokes", json!(["action.a.b"]), true),
            ("Applied", "kind", json!("Operation"), true),
            ("Applied", "kind", json!("Refresh"), true),
        ] {
            let mut plan = json!({
                "digest": "", "kind": "Apply", "standing": standing, "createdAt": "2026-01-01T00:00:00Z",
                "summary": PlanSummary::default(), "basis": Basis::default(),
            });
            plan[field] = value;
            let commit = json!({"id": "a", "changedFiles": true, "alreadyApplied": false});
            let source = json!({"revision": "a", "configDigest": "files", "commit": commit});
            let mut status = WorkspaceStatus {
                plan: serde_json::from_value(plan.clone()).unwrap(),
                source: serde_json::from_value(source).unwrap(),
                edits: Some(EditsStatus {
                    pending: vec![SpecEdit {
                        user: "ann".to_owned(),
                        generation: 1,
                        partially_applied: false,
                    }],
                    ..EditsStatus::default()
                }),
                ..WorkspaceStatus::default()
            };
            note_applied(&mut status, 1);
            assert_eq!(status.edits.unwrap().pending.is_empty(), !remain, "{plan}");
            assert_eq!(
                status.source.unwrap().commit.unwrap().already_applied,
                !remain,
                "{plan}"
            );
        }
    }

    #[test]
    fn a_commit_is_not_named_for_the_changes_of_others() {
        let source = |id: &str, files: &str, is_applied: bool| -> SourceStatus {
            let commit = json!({"id": id, "changedFiles": true, "alreadyApplied": is_applied});
            serde_json::from_value(json!({"revision": id, "configDigest": files, "commit": commit})).unwrap()
        };
        for (is_applied, id, files, expected) in [
            (true, "b", "old", Some(("a", true))),
            (true, "b", "new", Some(("b", true))),
            (false, "b", "new", Some(("b", false))),
            (true, "a", "new", None),
            (false, "a", "new", Some(("a", true))),
        ] {
            let commit = commit_after_fetch(Some(&source("a", "old", is_applied)), &source(id, files, false));
            let found = commit.as_ref().map(|commit| (&*commit.id, commit.changed_files));
            assert_eq!(found, expected, "{is_applied} {id} {files}");
        }
    }
}
