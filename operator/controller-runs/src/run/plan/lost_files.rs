//! Finds the deletions that may result from a file that the operator lost or could not keep. Pure.
//!
//! A killed apply or an unreadable file leaves no record, so the plan itself is the first evidence: it creates a file again.

use std::collections::BTreeSet;

use ashlar_addr::ConfigResource;
use ashlar_controller_model::bundle::Bundle;
use ashlar_plan::{Change, Drifted, Mode, Plan, Reason};

use super::cause::changed_data_sources;
use crate::run::kept_files::Completeness;

/// The resources and data sources of these providers read and write the working directory.
const FILE_PROVIDERS: [&str; 2] = ["archive", "local"];

/// The addresses of the deletions and replacements to hold. `drift` is what the plan reverts, and `with_files` is the plan
/// that the Workspace would have if no file were missing.
pub(super) fn deletions(
    plan: &Plan,
    drift: &[Drifted],
    with_files: Option<&Plan>,
    files: Completeness,
) -> BTreeSet<String> {
    if plan.options.mode != Mode::Normal {
        return BTreeSet::new();
    }
    let is_file = |resource: &ConfigResource| FILE_PROVIDERS.contains(&resource.resource.implied_provider());
    let missing = drift.iter().filter(|drifted| drifted.attributes.is_empty());
    let missing = BTreeSet::from_iter(
        missing
            .map(|drifted| drifted.address.resource.config())
            .filter(is_file),
    );
    let mut reread = BTreeSet::new();
    if files == Completeness::Partial {
        reread.extend(changed_data_sources(plan).into_iter().filter(is_file));
    }
    // That plan's directory lacks the files too, which a data source can notice.
    let noticed = BTreeSet::from_iter(
        with_files
            .into_iter()
            .flat_map(changed_data_sources)
            .filter(is_file),
    );
    let others = with_files.iter().flat_map(|other| &other.changes);
    let intended = BTreeSet::from_iter(
        others
            .filter(|change| is_consequence(change))
            .map(|change| &change.address),
    );
    let may_result = |change: &&Change| {
        let uses = |causes: &BTreeSet<ConfigResource>| {
            change
                .dependencies
                .iter()
                .any(|resource| causes.contains(resource))
        };
        // A function such as `fileexists` reads a file without a dependency.
        files == Completeness::Lost
            || uses(&reread)
            || (uses(&missing) && (uses(&noticed) || !intended.contains(&change.address)))
    };
    let deletions = plan.changes.iter().filter(|change| is_consequence(change));
    deletions
        .filter(may_result)
        .map(|change| change.address.to_string())
        .collect()
}

/// Whether an expression can have another value, as opposed to an error, because a file is missing.
pub(super) fn may_notice_absence(bundle: &Bundle) -> bool {
    let mut texts = bundle
        .files
        .values()
        .filter_map(|bytes| str::from_utf8(bytes).ok());
    texts.any(|text| {
        let catches = text.contains("try(") || text.contains("can(");
        let reads = ["file(", "filebase64", "filemd5", "filesha"]
            .iter()
            .any(|name| text.contains(name));
        text.contains("fileexists") || text.contains("fileset") || (catches && reads)
    })
}

/// Whether the change destroys an object because of a value, as opposed to a request or a removed block.
fn is_consequence(change: &Change) -> bool {
    let is_requested = matches!(
        change.reason,
        Some(
            Reason::ReplaceBecauseTainted
                | Reason::ReplaceByRequest
                | Reason::DeleteBecauseNoResourceConfig
                | Reason::DeleteBecauseNoMoveTarget
        )
    );
    change.action.destroys() && change.deposed.is_none() && !is_requested
}

#[cfg(test)]
mod tests {
    use ashlar_addr::ResourceInstance;
    use ashlar_plan::{Action, Options};
    use ashlar_state::State;

    use super::*;
    use crate::run::plan::{drift::tests::plan_without_changes, known_drift::tests::update};

    #[test]
    fn only_the_deletions_that_a_file_can_cause_are_held() {
        let instance = |address: &str| address.parse::<ResourceInstance>().unwrap();
        let change = |address: &str, action, reason, dependency: &str| Change {
            address: instance(address),
            action,
            reason,
            dependencies: [instance(dependency).resource.config()].into(),
            ..update(r#"{"action": []}"#, r#"{"action": []}"#)
        };
        let (replace, forced) = (Action::DeleteThenCreate, Some(Reason::ReplaceBecauseCannotUpdate));
        let mut plan = plan_without_changes(Options::default(), State::default());
        plan.changes = vec![
            change("a.replaced", replace, forced, "local_file.f"),
            change(
                "a.counted[1]",
                Action::Delete,
                Some(Reason::DeleteBecauseCountIndex),
                "local_file.f",
            ),
            change("a.updated", Action::Update, None, "local_file.f"),
            change(
                "a.tainted",
                replace,
                Some(Reason::ReplaceBecauseTainted),
                "local_file.f",
            ),
            change(
                "a.removed",
                Action::Delete,
                Some(Reason::DeleteBecauseNoResourceConfig),
                "local_file.f",
            ),
            change("a.rotated", replace, forced, "time_rotating.t"),
        ];
        for (missing, files, expected) in [
            ("local_file.f", Completeness::Complete, "a.counted[1] a.replaced"),
            ("local_file.other", Completeness::Partial, ""),
            ("time_rotating.t", Completeness::Complete, ""),
            ("a.other", Completeness::Lost, "a.counted[1] a.replaced a.rotated"),
        ] {
            let drift = [Drifted {
                address: instance(missing),
                attributes: BTreeSet::new(),
            }];
            assert_eq!(
                Vec::from_iter(deletions(&plan, &drift, None, files)).join(" "),
                expected,
                "{missing}"
            );
            let unrelated = deletions(&plan, &drift, Some(&plan), files);
            assert_eq!(unrelated.is_empty(), files != Completeness::Lost, "{missing}");
        }
    }
}
