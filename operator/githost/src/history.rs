//! Finds out whether a file was changed and then restored, from the history of each of its paths.
//!
//! The controller asks this, through `Host::restoration`, before it lets the approval of a merged pull request count
//! for a plan. If the pull request was reverted and its change was later made again, the files equal the approved ones.
//! The approval must still not count a second time.
//!
//! Throughout, `merge` is the commit that merged the pull request, and `revision` is the later commit that is examined.
//! `action` describes the operation for error messages.

use std::collections::BTreeSet;

use ashlar_api::GitProvider;

use crate::{
    action::Action,
    error::Result,
    github::{self, gitea},
    gitlab,
    model::Restoration,
    session::Session,
};

/// The maximum number of files whose history is read. It also limits the directories that
/// `without_unchanged_directories` checks.
const MAX_PATHS: usize = 25;
/// How many pages of a pull request's files are read. This stays below the sizes at which hosts truncate the list: by
/// default 1,000 files on GitLab, and 3,000 on GitHub.
const MAX_FILE_PAGES: usize = 5;
/// A change and its reversal need this many commits.
const MIN_COMMITS: usize = 2;

/// Whether the commits after `merge`, up to `revision`, changed a file of the pull request and then restored its
/// content.
pub(crate) async fn restoration(
    session: &Session,
    action: &Action,
    number: i64,
    merge: &str,
    revision: &str,
) -> Result<Restoration> {
    match distance(session, action, merge, revision).await? {
        None => return Ok(Restoration::Unknown),
        Some(count) if count < MIN_COMMITS => return Ok(Restoration::No),
        Some(_) => {}
    }

    let paths = match session.provider {
        GitProvider::GitLab => gitlab::changed_paths(session, action, number, MAX_FILE_PAGES).await?,
        _ => github::changed_paths(session, action, number, MAX_FILE_PAGES).await?,
    };
    // Gitea reports an empty previous name for a file that was not renamed.
    let paths: BTreeSet<String> = paths
        .into_iter()
        .flatten()
        .filter(|path| !path.is_empty())
        .collect();
    // The paths become part of URLs, in which `.` and `..` would lead to another resource.
    let is_unsafe = |path: &String| path.split('/').any(|name| matches!(name, "." | ".."));
    // `paths` is also empty if the pull request has more than `MAX_FILE_PAGES` pages of files.
    if paths.is_empty() || paths.iter().any(is_unsafe) {
        return Ok(Restoration::Unknown);
    }
    let Some(paths) = without_unchanged_directories(session, action, paths, merge, revision).await? else {
        return Ok(Restoration::Unknown);
    };

    // A file was restored if a commit after `merge` changed it, but it has the same content at `merge` and `revision`.
    for path in &paths {
        let before = latest_commit(session, action, merge, Some(path)).await?;
        if before == latest_commit(session, action, revision, Some(path)).await? {
            continue;
        }
        let merged = blob(session, action, merge, path).await?;
        if merged == blob(session, action, revision, path).await? {
            return Ok(Restoration::Yes);
        }
    }
    Ok(Restoration::No)
}

/// Reduces `paths` to at most [`MAX_PATHS`], or returns `None` if that would take too many requests.
///
/// If no commit after `merge` changed a directory, none of its files can have been restored, so their paths are
/// dropped. The outermost directories are checked first.
async fn without_unchanged_directories(
    session: &Session,
    action: &Action,
    mut paths: BTreeSet<String>,
    merge: &str,
    revision: &str,
) -> Result<Option<BTreeSet<String>>> {
    let mut depth = 0;
    let mut remaining_checks = MAX_PATHS;
    while paths.len() > MAX_PATHS {
        let directories = directories(&paths, depth);
        if directories.is_empty() || directories.len() > remaining_checks {
            return Ok(None);
        }
        depth += 1;
        remaining_checks -= directories.len();

        for directory in &directories {
            let before = latest_commit(session, action, merge, Some(directory)).await?;
            let is_unchanged = before.is_some()
                && before == latest_commit(session, action, revision, Some(directory)).await?;
            if is_unchanged {
                let prefix = format!("{directory}/");
                paths.retain(|path| !path.starts_with(&prefix));
            }
        }
    }
    Ok(Some(paths))
}

/// The directories at one depth that contain any of the `paths`. The top-level ones have depth 0.
fn directories(paths: &BTreeSet<String>, depth: usize) -> BTreeSet<String> {
    let parents = paths.iter().filter_map(|path| {
        let (end, _) = path.match_indices('/').nth(depth)?;
        Some(path[..end].to_owned())
    });
    parents.collect()
}

/// The newest commit in the history of `revision`. If `file` is given, only the commits that changed that file or
/// directory count.
pub(crate) async fn latest_commit(
    session: &Session,
    action: &Action,
    revision: &str,
    file: Option<&str>,
) -> Result<Option<String>> {
    match session.provider {
        GitProvider::GitLab => Ok(gitlab::commits(session, action, revision, file, 1).await?.pop()),
        _ => github::latest_commit(session, action, revision, file).await,
    }
}

/// How many commits `revision` has after `merge`. Counting may stop at `MIN_COMMITS`. Returns `None` if `revision` does
/// not contain `merge`.
async fn distance(session: &Session, action: &Action, merge: &str, revision: &str) -> Result<Option<usize>> {
    if merge == revision {
        return Ok(Some(0));
    }
    match session.provider {
        GitProvider::GitLab => {
            if !gitlab::contains(session, action, revision, merge).await? {
                return Ok(None);
            }
            let range = format!("{merge}..{revision}");
            let commits = gitlab::commits(session, action, &range, None, MIN_COMMITS).await?;
            Ok(Some(commits.len()))
        }
        GitProvider::Gitea => {
            if !gitea::contains(session, action, revision, merge).await? {
                return Ok(None);
            }
            let count = gitea::count_after(session, action, merge, revision, MIN_COMMITS).await?;
            Ok(Some(count))
        }
        _ => github::distance(session, action, revision, merge).await,
    }
}

async fn blob(session: &Session, action: &Action, commit: &str, file: &str) -> Result<Option<String>> {
    match session.provider {
        GitProvider::GitLab => gitlab::blob(session, action, commit, file).await,
        _ => github::blob(session, action, commit, file).await,
    }
}
