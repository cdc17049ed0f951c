//! Decides which outputs each dependent is previewed with: the current or the planned ones of its
//! upstream Workspaces. Pure.
//!
//! A *dependent* reads outputs of an *upstream* Workspace. For example, if a pull request changes the output `vpc_id`
//! of `network`, the dependent `app` waits for the preview of `network`, and is then previewed with the new value. This
//! choice of outputs is the dependent's *supply*, and the links between the Workspaces form the *chain*.
//!
//! An *entry* records the preview of one Workspace, and its *basis* has the hashes of the preview's inputs. The supply
//! is part of the basis, so a dependent is previewed again when its supply changes.

use std::collections::BTreeMap;

use ashlar_api::{PreviewPhase, WorkspacePreview};
use ashlar_report::{
    basis::{Caveat, ChangedOutputs, ShortHash},
    check_state::{CheckState, is_in_progress},
    omissions::MAX_DEPENDENTS,
};
use serde_json::json;

use super::{chain::Chain, entry};

/// What the previews of its upstream Workspaces give a dependent.
#[derive(Debug)]
pub(super) enum Supply {
    /// No output that the dependent reads changes, so it gets the current outputs.
    Current,
    /// Some upstream Workspaces change an output that the dependent reads, so it gets their planned outputs. The map
    /// has the basis of each such Workspace's entry, by the name of the Workspace.
    Planned(BTreeMap<String, String>),
    /// An output that the dependent reads changes, but `MAX_DEPENDENTS` other dependents already get planned outputs.
    /// This one gets the current outputs.
    OverLimit,
    /// An upstream preview, or one of its checks, has not finished.
    Pending,
    /// An upstream preview has no outputs to pass on. Holds the message for the dependent.
    Missing(String),
}

impl Supply {
    /// Determines the supply of the dependent `name`.
    ///
    /// Call it for each dependent in the chain's order, with the same `supplied_count`. That variable counts the dependents
    /// that get planned outputs.
    pub(super) fn next(
        chain: &Chain,
        name: &str,
        entries: &[WorkspacePreview],
        supplied_count: &mut usize,
    ) -> Self {
        let mut changed = BTreeMap::new();
        let mut is_pending = false;

        for (upstream, used_outputs) in chain.upstreams(name) {
            let Some(entry) = entry::find(entries, upstream).filter(|entry| !is_in_progress(entry)) else {
                is_pending = true;
                continue;
            };
            if let Some(message) = explain_missing(entry) {
                return Self::Missing(message);
            }

            let flags = ChangedOutputs::of(entry)
                .map(|outputs| outputs.flags)
                .unwrap_or_default();
            let mut outputs = chain.read_outputs(upstream).zip(flags);
            if outputs.any(|(output, is_changed)| is_changed && used_outputs.contains(output)) {
                changed.insert(upstream.clone(), entry.basis.clone());
            }
        }

        if is_pending {
            Self::Pending
        } else if changed.is_empty() {
            Self::Current
        } else if *supplied_count == MAX_DEPENDENTS {
            Self::OverLimit
        } else {
            *supplied_count += 1;
            Self::Planned(changed)
        }
    }

    /// Hashes the supply of the Workspace `name`, and the names of the outputs that its dependents read. The hash
    /// enters the basis as `Selection::upstreams`. It is `None` if the Workspace neither gets nor supplies planned
    /// outputs.
    pub(super) fn hash(&self, chain: &Chain, name: &str) -> Option<ShortHash> {
        let received = match self {
            Self::Current if !chain.is_upstream(name) => return None,
            Self::Current => json!(null),
            Self::Planned(upstreams) => json!(upstreams),
            Self::OverLimit => json!("limit"),
            Self::Pending | Self::Missing(_) => json!("waiting"),
        };
        let supplied: Vec<&String> = chain.read_outputs(name).collect();
        Some(ShortHash::of(&json!([received, supplied])))
    }
}

/// The supplies of all Workspaces of a change.
pub(super) struct Supplies<'a>(BTreeMap<&'a str, Supply>);

impl<'a> Supplies<'a> {
    pub(super) fn of(chain: &'a Chain, entries: &[WorkspacePreview]) -> Self {
        let mut supplied_count = 0;
        let mut by_name = BTreeMap::new();
        for name in &chain.order {
            by_name.insert(
                name.as_str(),
                Supply::next(chain, name, entries, &mut supplied_count),
            );
        }
        Self(by_name)
    }

    pub(super) fn get(&self, name: &str) -> &Supply {
        self.0.get(name).unwrap_or(&Supply::Current)
    }
}

/// Why the dependents of this entry's Workspace cannot be planned, or `None` if they can. The message quotes no error.
fn explain_missing(entry: &WorkspacePreview) -> Option<String> {
    use PreviewPhase::{
        Denied, Failed, NoChanges, NotPreviewed, Pending, Planned, Removed, Skipped, Unaffected, Waiting,
    };

    let state = match (entry.phase, &entry.message) {
        // After a conflict, the planned outputs lack the changes of the target branch, so a dependent
        // would seem to revert them.
        _ if Caveat::Conflict.applies_to(entry) => "has a merge conflict",
        _ if CheckState::of(entry) == CheckState::Inconclusive => "has an inconclusive check",
        (Unaffected | NoChanges | Planned | NotPreviewed | Removed, _) => return None,
        // This Workspace was not planned because of its own upstream, so pass on the original cause.
        (_, Some(first_cause)) if Caveat::NotPlanned.applies_to(entry) => return Some(first_cause.clone()),
        (Failed, _) => "failed",
        (Denied, _) => "is denied",
        (Pending | Waiting | Skipped, _) => "is waiting",
    };
    Some(format!(
        "Not planned, because the preview of Workspace {:?} {state}.",
        entry.name
    ))
}
