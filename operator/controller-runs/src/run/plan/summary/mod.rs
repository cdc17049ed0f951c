//! Summarizes a plan for `status.plan`: counts and the first changes, without attribute values.
//!
//! | Module | Purpose |
//! |---|---|
//! | `changes` | Lists all changes as actions and addresses, for the gate |
//! | `moves` | Lists the moves, so that records about an object, such as its drift, can follow it to its new address |
//! | `unmatched` | Warns about names in the spec and in policy rules that match nothing in the configuration |

pub(super) mod changes;
pub(super) mod moves;
pub(super) mod unmatched;

use std::collections::BTreeMap;

use ashlar_api::{
    ChangeCause, ChangeStatus, DeferredStatus, PlanKind, PlanSettings, PlanStatus, PlanSummary,
    ProviderVersion, Standing,
};
use ashlar_controller_model::{
    reporting::time::status_time,
    run::request::PlanParams,
    states::state::{api_int, plan_basis},
};
use ashlar_diag::Diag;
use ashlar_plan::{
    Action, Mode, Plan, Schemas, Summary,
    show::{RedactedChange, is_visible, redacted_changes},
};
use ashlar_store::Recovered;

/// The version of a provider that runs as a sidecar container, if its real version is not known.
pub(super) const UNKNOWN_VERSION: &str = "0.0.0";
/// The maximum length of each list of changes in the status.
pub(super) const MAX_CHANGES: usize = 50;
/// The maximum number of attributes that the status lists for one change.
pub(super) const MAX_PATHS: usize = 8;
const MAX_NAME_CHARS: usize = 250;
const MAX_ADDRESSES_IN_WARNING: usize = 10;

/// The status of a plan. The caller adds the warnings, the causes, the drift, the kind of refresh and the diff.
pub(super) fn plan_status(
    plan: &Plan,
    schemas: &Schemas,
    params: &PlanParams,
    settings: &PlanSettings,
    stored: &Recovered,
    digest: String,
) -> PlanStatus {
    let scope = &params.scope;
    let changes = redacted_changes(plan, schemas);
    let summary = plan.summary();
    PlanStatus {
        digest,
        kind: scope.kind,
        operation: None,
        standing: if plan.wants_approval() {
            Standing::Pending
        } else {
            Standing::Empty
        },
        created_at: status_time(ashlar_clock::now()),
        summary: PlanSummary {
            creates: api_int(summary.creates),
            updates: api_int(summary.updates),
            deletes: api_int(summary.deletes),
            replaces: api_int(summary.replaces),
            moves: api_int(summary.moves),
            imports: api_int(summary.imports),
            forgets: api_int(summary.forgets),
            actions: api_int(summary.actions),
            deferred: api_int(summary.deferred),
            outputs: api_int(summary.outputs),
            drift: api_int(summary.drift),
            text: summary_text(&summary, plan.vanished().len(), scope.kind),
        },
        truncated: changes.len() > MAX_CHANGES,
        changes: changes.into_iter().take(MAX_CHANGES).map(change_status).collect(),
        deferred: plan
            .deferred
            .iter()
            .take(MAX_CHANGES)
            .map(|deferred| DeferredStatus {
                address: clip(deferred.change.address.to_string()),
                reason: deferred.reason.as_str().to_owned(),
            })
            .collect(),
        deferred_again: false,
        attribution: None,
        minimal_refresh: false,
        diff: None,
        drift: None,
        recurring: None,
        rules: None,
        cause: None,
        warnings: Vec::new(),
        basis: plan_basis(&params.inputs_digest, stored),
        partial: !plan.options.selection.is_whole(),
        // `invokes` and `replaced` copy the addresses exactly as the spec writes them, because later plans compare them
        // with the spec.
        invokes: if plan.options.invoke.is_empty() {
            Vec::new()
        } else {
            settings.invoke.clone()
        },
        // The entries of `spec.plan.replace` that an earlier apply has consumed, or that this plan would consume.
        replaced: settings
            .replace
            .iter()
            .filter(|entry| scope.replaced.contains(entry) || creates_object(plan, entry))
            .cloned()
            .collect(),
    }
}

fn change_status(change: RedactedChange) -> ChangeStatus {
    ChangeStatus {
        action: action_name(&change).to_owned(),
        address: clip(change.address),
        reason: change.reason.map(|reason| reason.as_str().to_owned()),
        cause: None,
        moved_from: change.moved_from.map(clip),
        imports: change.imports,
        paths: change.paths.into_iter().take(MAX_PATHS).map(clip).collect(),
    }
}

/// Sets the cause of each listed change. For a refresh-only plan, the listed changes are the drift itself.
pub(super) fn add_causes(status: &mut PlanStatus, plan: &Plan, causes: &BTreeMap<String, ChangeCause>) {
    // Except in a refresh-only plan, `status.changes` lists the visible changes in this same order.
    let mut planned = plan.changes.iter().filter(|change| is_visible(change));
    for change in &mut status.changes {
        change.cause = match (plan.options.mode, &*change.action) {
            (Mode::RefreshOnly, "delete") => Some(ChangeCause::Missing),
            (Mode::RefreshOnly, "move") => Some(ChangeCause::Configuration),
            (Mode::RefreshOnly, _) => Some(ChangeCause::Drift),
            _ => planned
                .next()
                .and_then(|planned| causes.get(&planned.subject()).copied()),
        };
    }
}

/// The providers whose versions are known.
pub(super) fn provider_versions(plan: &Plan) -> Vec<ProviderVersion> {
    let known = plan.providers.iter().filter(|pin| pin.version != UNKNOWN_VERSION);
    known
        .map(|pin| ProviderVersion {
            source: pin.provider.to_string(),
            version: pin.version.clone(),
        })
        .collect()
}

fn creates_object(plan: &Plan, address: &str) -> bool {
    let Ok(address) = address.parse() else {
        return false;
    };
    let mut changes = plan.changes.iter().filter(|change| change.address == address);
    changes.any(|change| change.action == Action::Create || change.action.is_replace())
}

/// Warnings for an approver, in addition to those of the engine.
pub(super) fn plan_warnings(plan: &Plan) -> Vec<Diag> {
    let mut warnings = Vec::new();
    warnings.extend(missing_objects(plan));

    // A partial plan does not show whether an instance exists.
    if plan.is_complete() {
        for address in &plan.options.replace {
            if !plan.changes.iter().any(|change| change.address == *address) {
                let detail = format!("spec.plan.replace names {address}, which is not in the configuration.");
                warnings.push(Diag::warning("Nothing to replace", detail));
            }
        }
    }
    warnings
}

/// Warns about objects that are in the state, but that their providers did not find. The warning advises checking the
/// cloud account, so providers without an account, such as `local` and `tls`, are excluded.
fn missing_objects(plan: &Plan) -> Option<Diag> {
    let mut missing = plan.vanished();
    missing.retain(|(address, _)| {
        let stored = plan.previous_state.resources.get(&address.resource);
        stored.is_none_or(|stored| !stored.provider_of(&address.key).provider.is_local())
    });
    if missing.is_empty() {
        return None;
    }

    let names: Vec<String> = missing
        .iter()
        .take(MAX_ADDRESSES_IN_WARNING)
        .map(|(address, deposed)| match deposed {
            None => address.to_string(),
            Some(key) => format!("{address} (deposed {key})"),
        })
        .collect();
    let more = match missing.len() - names.len() {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    let detail = format!(
        "The providers did not find {}{more}. This plan treats them as deleted. If they should \
         exist, check the account, region and credentials before you approve.",
        names.join(", ")
    );
    Some(Diag::warning("Resources in the state were not found", detail))
}

/// A text such as `+1 ~0 -2, 1 imported`.
fn summary_text(summary: &Summary, missing: usize, kind: PlanKind) -> String {
    if kind == PlanKind::Refresh {
        return format!("{} drifted, {} outputs", summary.drift, summary.outputs);
    }

    let creates = summary.creates + summary.replaces;
    let deletes = summary.deletes + summary.replaces;
    let others = [
        (summary.imports, "imported"),
        (summary.forgets, "forgotten"),
        (summary.actions, "invoked"),
        (missing, "not found"),
        (summary.deferred, "deferred"),
    ];
    let others: String = others
        .into_iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, label)| format!(", {count} {label}"))
        .collect();
    format!("+{creates} ~{} -{deletes}{others}", summary.updates)
}

fn action_name(change: &RedactedChange) -> &'static str {
    match change.action {
        Action::NoOp if change.imports => "import",
        Action::NoOp if change.moved_from.is_some() => "move",
        Action::NoOp => "none",
        Action::Create => "create",
        Action::Read => "read",
        Action::Update => "update",
        Action::DeleteThenCreate | Action::CreateThenDelete | Action::ForgetThenCreate => "replace",
        Action::Delete => "delete",
        Action::Forget => "forget",
    }
}

/// Shortens an address or a path for the status.
pub(super) fn clip(name: String) -> String {
    match name.char_indices().nth(MAX_NAME_CHARS) {
        Some((end, _)) => format!("{}…", &name[..end]),
        None => name,
    }
}
