//! A plan as the workspace's status shows it: the counts, and the first of its changes without their values. Pure but for the time
//! of its making.

use ashlar_api::{
    Basis, ChangeStatus, DeferredStatus, PlanKind, PlanSettings, PlanStatus, PlanSummary, Standing,
};
use ashlar_diag::Diag;
use ashlar_plan::{Action, Plan, Schemas, Summary, show::redacted_changes};
use jiff::Timestamp;

use super::choices::Asked;
use crate::conditions::seconds;

/// How many changes the status shows, and how much of each.
const SHOWN: usize = 50;
const PATHS_SHOWN: usize = 8;
const LONGEST_NAME: usize = 250;
/// How many objects a warning names.
const NAMED: usize = 10;

/// What the status says of a plan, which has no place for all of a large one.
pub(super) fn plan_status(
    plan: &Plan,
    schemas: &Schemas,
    Asked { kind, replaced, .. }: Asked<'_>,
    digest: String,
    basis: Basis,
    settings: &PlanSettings,
    warnings: Vec<String>,
) -> PlanStatus {
    let changes = redacted_changes(plan, schemas);
    let count = |number: usize| i64::try_from(number).unwrap_or(i64::MAX);
    let summary = plan.summary();
    PlanStatus {
        digest,
        kind,
        standing: if plan.wants_approval() {
            Standing::Pending
        } else {
            Standing::Empty
        },
        created_at: seconds(Timestamp::now()),
        summary: PlanSummary {
            creates: count(summary.creates),
            updates: count(summary.updates),
            deletes: count(summary.deletes),
            replaces: count(summary.replaces),
            moves: count(summary.moves),
            imports: count(summary.imports),
            forgets: count(summary.forgets),
            actions: count(summary.actions),
            deferred: count(summary.deferred),
            outputs: count(summary.outputs),
            drift: count(summary.drift),
            text: short(&summary, plan.vanished().len(), kind),
        },
        truncated: changes.len() > SHOWN,
        changes: changes
            .into_iter()
            .take(SHOWN)
            .map(|change| ChangeStatus {
                address: clip(change.address),
                action: action(change.action, change.moved_from.is_some(), change.imports).to_owned(),
                reason: change.reason.map(|reason| reason.as_str().to_owned()),
                moved_from: change.moved_from.map(clip),
                imports: change.imports,
                paths: change.paths.into_iter().take(PATHS_SHOWN).map(clip).collect(),
            })
            .collect(),
        deferred: plan
            .deferred
            .iter()
            .take(SHOWN)
            .map(|deferred| DeferredStatus {
                address: clip(deferred.change.address.to_string()),
                reason: deferred.reason.as_str().to_owned(),
            })
            .collect(),
        deferred_again: false,
        warnings,
        basis,
        partial: !plan.options.selection.is_whole(),
        // As they are written there: by that it is told later whether they were invoked.
        invokes: if plan.options.invoke.is_empty() {
            Vec::new()
        } else {
            settings.invoke.clone()
        },
        replaced: settings
            .replace
            .iter()
            .filter(|entry| replaced.contains(entry) || makes_anew(plan, entry))
            .cloned()
            .collect(),
    }
}

/// Does the plan give the instance of this address a new object?
fn makes_anew(plan: &Plan, address: &str) -> bool {
    let Ok(address) = address.parse() else {
        return false;
    };
    let mut own = plan.changes.iter().filter(|change| change.address == address);
    own.any(|change| change.action == Action::Create || change.action.is_replace())
}

/// What is told of entries of `spec.plan.replace` that name nothing. A partial plan cannot tell.
pub(super) fn unmatched(plan: &Plan) -> impl Iterator<Item = Diag> {
    let asked = plan.options.replace.iter().filter(|_| plan.is_complete());
    let unmatched = asked.filter(|address| !plan.changes.iter().any(|change| change.address == **address));
    unmatched.map(|address| {
        let detail = format!("spec.plan.replace names {address}, and the module has no such instance.");
        Diag::warning("Nothing to replace", detail)
    })
}

/// What is told where approving drops objects from the state.
pub(super) fn not_found(plan: &Plan) -> Option<Diag> {
    let vanished = plan.vanished();
    let names: Vec<String> = vanished
        .iter()
        .take(NAMED)
        .map(|(address, deposed)| match deposed {
            None => address.to_string(),
            Some(key) => format!("{address} (deposed {key})"),
        })
        .collect();
    let more = match vanished.len().saturating_sub(NAMED) {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let detail = format!(
        "The providers did not find {}{more}. Applying this plan drops them from the state, for they count as destroyed. If they \
         should exist, look at the account, region and credentials in use before you approve.",
        names.join(", ")
    );
    (!vanished.is_empty()).then(|| Diag::warning("Objects of the state were not found", detail))
}

/// The counts in short.
fn short(summary: &Summary, vanished: usize, kind: PlanKind) -> String {
    if kind == PlanKind::Refresh {
        return format!("{} drifted, {} outputs", summary.drift, summary.outputs);
    }
    let creates = summary.creates + summary.replaces;
    let deletes = summary.deletes + summary.replaces;
    let more = [
        (summary.imports, "imported"),
        (summary.forgets, "forgotten"),
        (summary.actions, "invoked"),
        (vanished, "not found"),
        (summary.deferred, "deferred"),
    ];
    let more = more
        .into_iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, what)| format!(", {count} {what}"));
    format!(
        "+{creates} ~{} -{deletes}{}",
        summary.updates,
        more.collect::<String>()
    )
}

fn action(action: Action, moved: bool, imports: bool) -> &'static str {
    match action {
        Action::NoOp if imports => "import",
        Action::NoOp if moved => "move",
        Action::NoOp => "none",
        Action::Create => "create",
        Action::Read => "read",
        Action::Update => "update",
        Action::DeleteThenCreate | Action::CreateThenDelete | Action::ForgetThenCreate => "replace",
        Action::Delete => "delete",
        Action::Forget => "forget",
    }
}

fn clip(name: String) -> String {
    match name.char_indices().nth(LONGEST_NAME) {
        Some((at, _)) => format!("{}…", &name[..at]),
        None => name,
    }
}
