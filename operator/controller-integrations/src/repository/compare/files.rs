//! Determines whether a merge changes the files of one Workspace.
//!
//! This decides whether a pull request needs a plan for the Workspace. To *load* a tree is to select the files that the
//! Workspace's configuration uses in it, and to hash them. [`compare`] tries the cheapest proof of equality first: the
//! digests of earlier loads, then the digest in the Workspace's status, and finally a load of both trees.
//!
//! The tree `base` is the target branch, `merged` is the result of the merge, and `ancestor` is Git's merge base.

use ashlar_controller_model::sources::source::LoadedFiles;
use ashlar_controller_reconciler::workspace::proposal::Proposal;
use ashlar_controller_runs::run::fetch::{error::FetchError, proposed};
use ashlar_sources::Content;

use super::trees::{Trees, relevant_conflict};
use crate::preview::planner::Planner;

type Loaded = Result<LoadedFiles, FetchError>;

/// The effect of the merge on a Workspace's files.
pub(super) enum FileChange {
    /// The files are the same. Holds the path of a merge conflict, if there is one that could still change them.
    Same(Option<String>),
    RootRemoved,
    Different(Box<DifferentFiles>),
}

pub(super) struct DifferentFiles {
    /// The files after the merge.
    pub(super) merged: Loaded,
    /// Whether the configuration has errors, or cannot be loaded, both before and after the merge. It is then unknown
    /// which files the configuration uses, so the difference may be in files that do not matter to the Workspace.
    pub(super) is_broken: bool,
    /// Whether `merged` includes files of the target branch that the Workspace does not use yet.
    pub(super) uses_other_files: bool,
    /// A file that both branches changed, and whose merge may change `merged`.
    pub(super) conflict: Option<String>,
}

/// Compares the files that the Workspace uses on the target branch with those that it would use after the merge.
///
/// `fetched_commit` is the commit that the Workspace last fetched. Its status has the digest of that commit's files.
pub(super) async fn compare(
    planner: &Planner,
    proposal: &Proposal<'_>,
    trees: &Trees,
    fetched_commit: Option<&str>,
) -> FileChange {
    let _permit = planner
        .services
        .previews
        .comparisons
        .admit(&proposal.reference.namespace)
        .await;
    // If the pull request changes an output that this Workspace reads, equal files still need a plan.
    let has_same_inputs = planner.preview.upstream_outputs.is_empty();

    // Only the loaded files show whether a conflict matters.
    let may_skip_loads = has_same_inputs && trees.conflicts.is_empty();
    if may_skip_loads && is_untouched(planner, proposal, trees).await {
        return FileChange::Same(None);
    }

    let merged = planner.load(proposal, &trees.merged).await;
    // If the Workspace has fetched the target branch's commit, the digest in its status can replace a load of `base`.
    if let (Ok(merged), Some(fetched)) = (&merged, &proposal.fetch.fetched)
        && may_skip_loads
        && fetched_commit == Some(&trees.base.revision)
        && merged.config_digest == fetched.config_digest
    {
        return FileChange::Same(None);
    }

    // The digest in the status can differ for reasons other than the pull request, so a difference proves nothing. Load the
    // target branch in the same way as the merge, and compare those two.
    let base = planner.load(proposal, &trees.base).await;
    let conflict = find_conflict(trees, &base, &merged);
    let uses_other_files = paths(&merged).any(|path| !uses(&base, path) && has(&trees.base, path));

    match (&base, &merged) {
        (Ok(base), Ok(merged)) if has_same_inputs && base.config_digest == merged.config_digest => {
            FileChange::Same(conflict)
        }
        (Err(base), Err(merged)) if base.is_missing_root() && merged.is_missing_root() => {
            FileChange::Same(None)
        }
        (_, Err(merged)) if merged.is_missing_root() => FileChange::RootRemoved,
        _ => FileChange::Different(Box::new(DifferentFiles {
            is_broken: is_broken(&base) && is_broken(&merged),
            uses_other_files,
            conflict,
            merged,
        })),
    }
}

/// Whether earlier loads with the current variables show that both trees give the Workspace the same files.
async fn is_untouched(planner: &Planner, proposal: &Proposal<'_>, trees: &Trees) -> bool {
    let fetcher = planner.services.previews.fetcher();
    let known_digest = |tree| proposed::known_digest(fetcher, tree, &proposal.fetch, &proposal.reference);

    let merged = known_digest(&trees.merged).await;
    merged.is_some() && merged == known_digest(&trees.base).await
}

/// The path of a merge conflict that may change the Workspace's files.
fn find_conflict(trees: &Trees, base: &Loaded, merged: &Loaded) -> Option<String> {
    if trees.conflicts.is_empty() {
        return None;
    }

    // A conflict in an unused file still matters if a branch has renamed that file to one that the Workspace uses. Any
    // new file may be the result of such a rename. A file is new if a branch has it and the merge base does not. The
    // files of remote modules are in none of the trees, so they do not count as new.
    let is_new = |path: &String| {
        let is_in_branch = has(&trees.base, path) || has(&trees.merged, path);
        is_in_branch
            && trees
                .ancestor
                .as_ref()
                .is_some_and(|ancestor| !has(ancestor, path))
    };
    let uses_new_file = paths(base).chain(paths(merged)).any(is_new);
    relevant_conflict(
        &trees.conflicts,
        |path| uses(base, path) || uses(merged, path),
        uses_new_file,
    )
}

fn is_broken(files: &Loaded) -> bool {
    match files {
        Ok(files) => files.has_errors,
        Err(_) => true,
    }
}

fn paths(files: &Loaded) -> impl Iterator<Item = &String> {
    files.iter().flat_map(|files| files.bundle.files.keys())
}

fn uses(files: &Loaded, path: &str) -> bool {
    files.iter().any(|files| files.bundle.files.contains_key(path))
}

fn has(tree: &Content, path: &str) -> bool {
    tree.folder.join(path).exists()
}
