//! Finds the deletions that may result from a file that the operator lost or could not keep. Pure.
//!
//! The operator keeps the files that an apply writes, and restores them for later runs. If a file is missing, a plan
//! may replace the resources that depend on it. The operator has no record of the file if the apply was killed or the
//! file was unreadable. The first evidence is then the plan itself, which creates the file again.
//!
//! For example, an instance's `user_data` refers to a `local_file` whose file was lost. The provider reports the
//! `local_file` as missing, so the plan creates it again and may replace the instance. `explain` calls [`deletions`] to
//! find that replacement, which then needs approval.

use std::collections::BTreeSet;

use ashlar_addr::{ConfigResource, ResourceInstance};
use ashlar_controller_model::sources::bundle::Bundle;
use ashlar_plan::{Action, Change, Drifted, Mode, Plan, Reason};
use ashlar_value::Value;

use super::cause::changed_data_sources;
use crate::run::inputs::{kept_files::Completeness, workdir::count_format_1_names};

/// The resources and data sources of these providers read and write the working directory.
const FILE_PROVIDERS: [&str; 2] = ["archive", "local"];

/// What a plan knows about the files in its working directory.
pub(super) struct Files<'a> {
    pub(super) completeness: Completeness,
    pub(super) bundle: &'a Bundle,
    /// The stored instances, of any provider, that name a file which was not kept.
    pub(super) users: &'a BTreeSet<ResourceInstance>,
}

/// The addresses of the deletions and replacements that may result from a missing file, and therefore need approval.
///
/// `drift` is what the plan reverts, and `with_files` is the plan that the Workspace would have if no file were missing.
pub(super) fn deletions(
    plan: &Plan,
    drift: &[Drifted],
    with_files: Option<&Plan>,
    files: &Files<'_>,
) -> BTreeSet<String> {
    if plan.options.mode != Mode::Normal {
        return BTreeSet::new();
    }

    // The objects that have drifted because their file is missing. The `FILE_PROVIDERS` report such an object as missing.
    // Other providers may report changed attributes instead.
    let users = file_users(plan, files);
    let affected: BTreeSet<_> = drift
        .iter()
        .filter(|drifted| {
            let is_missing_file =
                drifted.attributes.is_empty() && has_file_provider(&drifted.address.resource.config());
            is_missing_file || users.contains(&drifted.address)
        })
        .map(|drifted| &drifted.address)
        .collect();
    let missing: BTreeSet<_> = affected.iter().map(|address| address.resource.config()).collect();

    // The data sources that may read such a file, and whose results have changed.
    let mut readers: BTreeSet<_> = users.iter().map(|address| address.resource.config()).collect();
    let deferred_reads = plan
        .changes
        .iter()
        .filter(|change| change.action == Action::Read && uses(change, &missing));
    readers.extend(deferred_reads.map(|change| change.address.resource.config()));
    let changed_readers = |plan: &Plan| {
        let mut changed = changed_data_sources(plan);
        changed.retain(|resource| has_file_provider(resource) || readers.contains(resource));
        changed
    };
    // Those data sources matter only with `Partial`. With `Complete` no file is missing, and with `Lost` every deletion
    // is suspect anyway.
    let reread = match files.completeness {
        Completeness::Partial => changed_readers(plan),
        Completeness::Complete | Completeness::Lost => BTreeSet::new(),
    };

    // A deletion that `with_files` also has is `intended`. But `with_files` only assumes that the resources of the
    // missing files exist: its directory lacks the files too. The configuration can notice that in two ways:
    // - Through a function such as `fileexists`. No deletion then counts as intended.
    // - Through a data source. That data source is in `noticed`, and the deletions that depend on it remain suspect.
    let mut noticed = BTreeSet::new();
    let mut intended = BTreeSet::new();
    if let Some(with_files) = with_files
        && !missing.is_empty()
        && !may_notice_absence(files.bundle)
    {
        noticed = changed_readers(with_files);
        intended.extend(consequences(with_files).map(|change| &change.address));
    }

    let may_result = |change: &Change| {
        let follows_file = affected.contains(&change.address) || uses(change, &missing);
        // If the stored files are lost, any deletion is suspect, because a function such as `fileexists` reads a file
        // without a dependency.
        files.completeness == Completeness::Lost
            || uses(change, &reread)
            || (follows_file && (uses(change, &noticed) || !intended.contains(&change.address)))
    };
    consequences(plan)
        .filter(|change| may_result(change))
        .map(|change| change.address.to_string())
        .collect()
}

/// The instances that name a file which was not kept, under both their stored and their new addresses.
fn file_users<'a>(plan: &'a Plan, files: &Files<'a>) -> BTreeSet<&'a ResourceInstance> {
    let mut users: BTreeSet<_> = files.users.iter().collect();
    for change in plan.drift.iter().chain(&plan.changes) {
        if let Some(previous) = &change.previous_address
            && files.users.contains(previous)
        {
            users.insert(&change.address);
        }
    }
    users
}

/// Whether the plan removes an old path of the working directory from an object. The releases that stored plans in
/// format 1 named that directory `UID-HASH`; see `workdir::format_1_name`.
///
/// The state alone does not show that the directory has moved, because `ignore_changes` can retain such a path
/// indefinitely.
pub(super) fn removes_format_1_path(plan: &Plan, workspace_uid: &str) -> bool {
    let count_paths = |object: &Value| {
        let mut count = 0_usize;
        object.walk(&mut |_, value| {
            if let Some(text) = value.as_str() {
                count += count_format_1_names(workspace_uid, text);
            }
            true
        });
        count
    };

    plan.changes
        .iter()
        .filter(|change| change.action != Action::NoOp)
        .any(|change| count_paths(&change.before) > count_paths(&change.after))
}

fn has_file_provider(resource: &ConfigResource) -> bool {
    FILE_PROVIDERS.contains(&resource.resource.implied_provider())
}

fn uses(change: &Change, resources: &BTreeSet<ConfigResource>) -> bool {
    change
        .dependencies
        .iter()
        .any(|resource| resources.contains(resource))
}

/// Whether a missing file can silently change the value of an expression. That takes `fileexists` or `fileset`, or a
/// file function together with `try` or `can`. Otherwise a missing file causes an error.
///
/// A template can have any name, so this searches all files but documentation.
fn may_notice_absence(bundle: &Bundle) -> bool {
    let files = bundle.files.iter().filter(|(path, _)| !path.ends_with(".md"));
    let mut texts = files.filter_map(|(_, bytes)| str::from_utf8(bytes).ok());
    texts.any(|text| {
        let mut catches = false;
        let mut reads = false;
        for name in called_functions(text) {
            match name {
                "fileexists" | "fileset" => return true,
                "try" | "can" => catches = true,
                "file" | "filemd5" | "templatefile" => reads = true,
                _ => reads |= name.starts_with("filebase64") || name.starts_with("filesha"),
            }
        }
        catches && reads
    })
}

/// The word before each opening parenthesis. For a method in a script, it includes the receiver, so that `os.file(` does
/// not count as the function `file`.
fn called_functions(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |character: char| !character.is_alphanumeric() && !matches!(character, '_' | '.');
    text.match_indices('(')
        .filter_map(move |(end, _)| text[..end].trim_end().rsplit(is_separator).next())
}

fn consequences(plan: &Plan) -> impl Iterator<Item = &Change> {
    plan.changes.iter().filter(|change| is_consequence(change))
}

/// Whether the change destroys an object as a consequence of a changed value. A deletion is no such consequence if a
/// user has requested it or has removed the block.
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
mod tests;
