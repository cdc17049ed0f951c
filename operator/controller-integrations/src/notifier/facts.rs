//! Extracts from a Workspace's status the facts that notifications depend on. Pure.
//!
//! A status says little while a run is in progress. Each kind of fact can therefore be unknown. An unknown fact causes no
//! message, and leaves the record of the last report unchanged.

use ashlar_api::{
    NotifiedChanges, PlanKind, PlanStatus, Reason, Standing, Workspace, WorkspaceStatus, truncate_to,
};
use ashlar_status::StatusView;
use jiff::Timestamp;
use serde_json::json;

use super::{activity::Activity, gate::Gate, health::Health, record::hash};

const MAX_REVISION_BYTES: usize = 160;

#[derive(Clone, Debug)]
pub(super) struct WorkspaceFacts {
    pub(super) uid: String,
    /// The object's resource version.
    version: Option<u64>,
    pub(super) created_at: Timestamp,
    pub(super) activity: Activity,
    pub(super) health: Health,
    pub(super) gate: Gate,
    pub(super) drift: Finding,
    pub(super) uncertain: Finding,
    /// The hash of the last plan whose apply has started.
    pub(super) last_attempt: u32,
    /// Whether the latest plan is an Operation's, which can resolve an uncertain change.
    pub(super) is_after_operation: bool,
    pub(super) last_apply: Option<Apply>,
    /// Describes the latest plan.
    pub(super) plan: Details,
    /// The latest revision that is known, even if it could not be fetched or planned.
    pub(super) revision: Option<String>,
}

/// The parts of a message that describe a plan.
#[derive(Clone, Debug, Default)]
pub(super) struct Details {
    pub(super) digest: Option<String>,
    pub(super) changes: Option<NotifiedChanges>,
    pub(super) revision: Option<String>,
}

/// Whether there are drifted resources, or *uncertain* changes, which an apply began and whose outcome is unknown.
#[derive(Clone, Copy, Debug)]
pub(super) enum Finding {
    Present(Resources),
    Absent,
    Unknown,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Resources {
    pub(super) count: u32,
    pub(super) hash: u32,
}

/// The last successful apply.
#[derive(Clone, Debug)]
pub(super) struct Apply {
    pub(super) hash: u32,
    pub(super) reason: Reason,
    pub(super) details: Details,
    /// The drift that the apply corrected. It is known only while the status still has the applied plan.
    pub(super) drift: Option<Resources>,
}

impl WorkspaceFacts {
    pub(super) fn of(workspace: &Workspace) -> Self {
        let metadata = &workspace.metadata;
        let view = StatusView::of(workspace);
        let status = view.fields();

        let source = status.source.as_ref();
        let unfetched = source.and_then(|source| source.failure.as_ref()?.revision.as_deref());
        let revision = unfetched.or_else(|| source?.revision.as_deref());

        let version = metadata.resource_version.as_ref();
        let created_at = metadata.creation_timestamp.as_ref();
        let plan = status.plan.as_ref();
        Self {
            uid: metadata.uid.clone().unwrap_or_default(),
            version: version.and_then(|text| text.parse().ok()),
            created_at: created_at.map_or(Timestamp::UNIX_EPOCH, |time| time.0),
            health: Health::of(view),
            activity: Activity::of(workspace),
            gate: Gate::of(view),
            drift: drift(view),
            uncertain: uncertain(view),
            last_attempt: hash(&json!([status.spent_plans.first()])),
            is_after_operation: plan.is_some_and(|plan| plan.kind == PlanKind::Operation),
            last_apply: last_apply(view),
            plan: plan.map(|plan| details(status, plan)).unwrap_or_default(),
            revision: revision.map(|text| truncate_to(text, MAX_REVISION_BYTES)),
        }
    }

    /// Whether these facts may be more recent than `known`, which are about a Workspace with the same name.
    ///
    /// Returns true if the order is unknown: the Workspace was created again, or a resource version is not a number.
    pub(super) fn supersedes(&self, known: &Self) -> bool {
        match (self.version, known.version) {
            (Some(new), Some(old)) if self.uid == known.uid => new > old,
            _ => true,
        }
    }
}

fn details(status: &WorkspaceStatus, plan: &PlanStatus) -> Details {
    // The status has only the latest revision, which may be newer than the plan. A message names that revision only if the
    // plan was created for the current inputs.
    let inputs = status.inputs.as_ref();
    let is_current = inputs.is_some_and(|inputs| inputs.digest == plan.basis.inputs);
    let source = if is_current { status.source.as_ref() } else { None };
    let revision = source.and_then(|source| source.revision.as_deref());

    let summary = &plan.summary;
    Details {
        digest: Some(plan.digest.clone()),
        changes: Some(NotifiedChanges {
            creates: summary.creates,
            updates: summary.updates,
            replaces: summary.replaces,
            deletes: summary.deletes,
            text: summary.text.clone(),
        }),
        revision: revision.map(|text| truncate_to(text, MAX_REVISION_BYTES)),
    }
}

fn drift(view: StatusView<'_>) -> Finding {
    match &view.fields().plan {
        None => Finding::Unknown,
        Some(plan) if plan.kind == PlanKind::Operation => Finding::Unknown,
        Some(plan) if plan.standing != Standing::Pending => Finding::Absent,
        Some(plan) => drifted_resources(view, plan).map_or(Finding::Absent, Finding::Present),
    }
}

fn drifted_resources(view: StatusView<'_>, plan: &PlanStatus) -> Option<Resources> {
    let drift = plan.drift.as_ref()?;
    if drift.count <= 0 || !view.reports_drift() {
        return None;
    }

    Some(Resources {
        count: u32::try_from(drift.count).unwrap_or(u32::MAX),
        hash: hash(&json!([drift.count, drift.resources])),
    })
}

fn uncertain(view: StatusView<'_>) -> Finding {
    let Some(run) = view.fields().run.as_ref().filter(|run| !run.uncertain.is_empty()) else {
        return Finding::Absent;
    };
    // The changes may still be resolved: the run that lists them has not ended, or another plan is in progress.
    if !view.has_uncertain_changes() || view.is_progressing() {
        return Finding::Unknown;
    }

    Finding::Present(Resources {
        count: u32::try_from(run.uncertain.len()).unwrap_or(u32::MAX),
        hash: hash(&json!(run.uncertain)),
    })
}

fn last_apply(view: StatusView<'_>) -> Option<Apply> {
    let status = view.fields();
    let digest = status.last_applied_plan.as_ref()?;
    let plan = status.plan.as_ref().filter(|plan| plan.digest == *digest);

    Some(Apply {
        hash: hash(&json!([digest])),
        reason: match plan.map(|plan| plan.kind) {
            Some(PlanKind::Destroy) => Reason::Destroyed,
            Some(PlanKind::Refresh) => Reason::Observed,
            Some(PlanKind::Apply | PlanKind::Operation) | None => Reason::Applied,
        },
        details: Details {
            digest: Some(digest.clone()),
            ..plan.map(|plan| details(status, plan)).unwrap_or_default()
        },
        drift: plan.and_then(|plan| drifted_resources(view, plan)),
    })
}
