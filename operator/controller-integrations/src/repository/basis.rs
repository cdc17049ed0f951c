//! The `basis` of an entry: hashes of its preview's inputs, followed by the facts that have no field. Pure.

use ashlar_api::{DriftStatus, PreviewPhase, Standing, Workspace, WorkspacePreview};
use ashlar_controller_model::planned_outputs::PlannedOutputs;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::{caveat, target::Target};

/// Follows the hashes in the basis of an entry that records everything that a forecast needs. Earlier releases omitted the
/// kind of drift, and rule results beyond `MAX_RULES`.
const COMPLETE: &str = ".all";
/// Starts the fact that describes the planned outputs.
const OUTPUTS: &str = "outputs=";

/// Hashes of what a Workspace contributes to its previews.
pub(super) struct WorkspaceBasis {
    /// Determines which files it uses.
    files: String,
    /// Determines their plan.
    plan: String,
    commit: String,
}

pub(super) fn hash(value: &Value) -> String {
    hex::encode(&Sha256::digest(value.to_string())[..8])
}

impl WorkspaceBasis {
    /// `policies` identifies the rules of the PlanPolicies. A drift check that finds nothing changes neither hash.
    pub(super) fn of(target: &Target, policies: &str) -> Self {
        let Workspace { metadata, status, .. } = &*target.workspace;
        let status = status.as_ref();
        let inputs = status.and_then(|status| Some(&status.inputs.as_ref()?.digest));
        let source = status.and_then(|status| {
            let digest = &status.source.as_ref()?.config_digest;
            Some((digest, &status.last_handled_reconcile_at))
        });
        let plan = status.map(|status| {
            let (plan, state) = (status.plan.as_ref(), status.state.as_ref());
            let pending = plan.filter(|plan| plan.standing == Standing::Pending);
            json!([
                pending.map(|plan| &plan.digest),
                status.spent_plans.first(),
                state.map(|state| (&state.lineage, state.resource_count)),
                status.backend,
                status.providers,
            ])
        });
        let mut files = json!([metadata.uid, metadata.generation, inputs, source, target.flux]);
        // A preview merges into the branch's current commit, whose changes a stalled Workspace's status does not show.
        if target.unfetched.is_some() || target.unavailable.is_some() {
            files = json!([files, target.unfetched, target.unavailable]);
        }
        Self {
            files: hash(&files),
            plan: hash(&json!([plan, policies])),
            commit: format!("{:.12}", target.commit().unwrap_or_default()),
        }
    }

    /// The value of `basis` for a pull request with the hash `request`.
    pub(super) fn with(&self, request: &str, is_allowed: bool) -> String {
        let Self { files, plan, commit } = self;
        let allowed = u8::from(is_allowed);
        format!("{request}{files}{allowed}.{plan}.{commit}{COMPLETE}")
    }
}

/// Whether the entry describes `basis`. Only the parts that can change its result are compared.
pub(super) fn is_current(entry: &WorkspacePreview, basis: &str) -> bool {
    let parts = match entry.phase {
        PreviewPhase::Skipped => return false,
        PreviewPhase::Unaffected => 1,
        phase if phase == PreviewPhase::Failed || entry.uses_other_files => 3,
        _ => 2,
    };
    let recorded = entry.basis.split('.').take(parts);
    recorded.eq(basis.split('.').take(parts))
}

/// Whether the entry records everything about its plan that can stop it.
pub(super) fn is_complete(entry: &WorkspacePreview) -> bool {
    entry.basis.contains(COMPLETE)
}

/// Appends the kind of drift to the basis. An older CRD would prune a separate field, and so invalidate the status's MAC.
pub(super) fn record_drift(entry: &mut WorkspacePreview, drift: &DriftStatus) {
    let [explains, edit, ignored] =
        [drift.explains_plan, drift.accompanies_edit, drift.reverts_ignored].map(u8::from);
    let end = entry.basis.find(caveat::SEPARATOR).unwrap_or(entry.basis.len());
    entry
        .basis
        .insert_str(end, &format!(".{explains}{edit}{ignored}"));
}

/// Appends whether each output that dependents `read` changes, and a keyed hash of the values. The hashes in the basis cover
/// that list, so the flags need no names.
pub(super) fn record_outputs(entry: &mut WorkspacePreview, outputs: &PlannedOutputs, read: &[String]) {
    let flags = read
        .iter()
        .map(|name| if outputs.changed.contains(name) { '1' } else { '0' });
    let flags = String::from_iter(flags);
    if flags.contains('1') {
        entry.basis += &format!(
            "{}{OUTPUTS}{flags}:{}",
            caveat::SEPARATOR,
            hash(&json!(outputs.fingerprint))
        );
    }
}

/// The flags of `record_outputs`. There are none if no such output changes.
pub(super) fn changed_outputs(entry: &WorkspacePreview) -> impl Iterator<Item = bool> {
    let mut facts = entry.basis.split(caveat::SEPARATOR);
    let fact = facts.find_map(|fact| fact.strip_prefix(OUTPUTS)?.split_once(':'));
    fact.unwrap_or_default().0.chars().map(|flag| flag == '1')
}

/// The drift in the entry's plan, as far as the gate depends on it.
pub(super) fn recorded_drift(entry: &WorkspacePreview) -> Option<DriftStatus> {
    let (_, flags) = entry.basis.split_once(COMPLETE)?;
    let &[b'.', explains, edit, ignored] = flags.split(caveat::SEPARATOR).next()?.as_bytes() else {
        return None;
    };
    Some(DriftStatus {
        count: i64::try_from(entry.plan.as_ref()?.drift.len()).ok()?,
        explains_plan: explains == b'1',
        accompanies_edit: edit == b'1',
        reverts_ignored: ignored == b'1',
        ..DriftStatus::default()
    })
}

#[cfg(test)]
mod tests {
    use ashlar_api::PreviewPlan;

    use super::*;
    use crate::repository::caveat::Caveat;

    #[test]
    fn a_result_ends_with_the_target_commit_even_if_the_workspace_does_not_fetch() {
        let basis = |commit: &str| {
            let target = Target {
                workspace: Workspace::new("app", ashlar_api::WorkspaceSpec::default()).into(),
                branch: crate::repository::origin::Branch::Default,
                flux: None,
                unavailable: None,
                is_stalled: true,
                unfetched: Some(commit.to_owned()),
            };
            WorkspaceBasis::of(&target, "").with("request", false)
        };
        let mut entry = WorkspacePreview {
            phase: PreviewPhase::Unaffected,
            basis: basis("a"),
            ..WorkspacePreview::default()
        };
        assert!(is_current(&entry, &basis("a")) && !is_current(&entry, &basis("b")));
        entry.phase = PreviewPhase::Skipped;
        assert!(!is_current(&entry, &basis("a")));
    }

    #[test]
    fn the_entry_of_an_earlier_release_is_current_but_incomplete() {
        let mut entry = WorkspacePreview {
            phase: PreviewPhase::Failed,
            basis: "files.plan.commit".to_owned(),
            ..WorkspacePreview::default()
        };
        let current = format!("{}{COMPLETE}", entry.basis);
        assert!(is_current(&entry, &current) && !is_complete(&entry));
        entry.basis = current;
        assert!(is_complete(&entry));
    }

    #[test]
    fn the_kind_of_drift_is_recorded_without_outdating_the_entry() {
        let basis = format!("files.plan.commit{COMPLETE}");
        for flags in 0..8 {
            let mut entry = WorkspacePreview {
                phase: PreviewPhase::Planned,
                basis: basis.clone(),
                uses_other_files: true,
                plan: Some(PreviewPlan {
                    drift: vec!["a.b".to_owned()],
                    ..PreviewPlan::default()
                }),
                ..WorkspacePreview::default()
            };
            assert_eq!(recorded_drift(&entry), None);
            let drift = DriftStatus {
                count: 1,
                explains_plan: flags & 1 != 0,
                accompanies_edit: flags & 2 != 0,
                reverts_ignored: flags & 4 != 0,
                ..DriftStatus::default()
            };
            Caveat::OverLimit.add_to(&mut entry);
            record_drift(&mut entry, &drift);
            assert!(Caveat::OverLimit.applies_to(&entry));
            Caveat::Deferred.add_to(&mut entry);
            assert!(Caveat::Deferred.applies_to(&entry) && !Caveat::Conflict.applies_to(&entry));
            assert_eq!(recorded_drift(&entry), Some(drift));
            assert!(is_current(&entry, &basis) && is_complete(&entry));
        }
    }
}
