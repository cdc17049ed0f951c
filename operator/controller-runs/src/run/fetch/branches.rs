//! Finds out whether two Workspaces follow the same branch, if one names the branch and the other uses the default.
//!
//! For example, one Workspace has `branch: main`, and its dependency has no `ref`. If `main` is the default branch, the
//! two must be applied in order, just as if both had named it.
//!
//! The server normally reports the name of the default branch. If it does not, two branches count as the same for as
//! long as they are at the same commit. Every fetch compares them again, because a repository can change its default
//! branch.

use ashlar_controller_model::sources::{
    branch::{Branch, ComparedBranches},
    source::{FetchRequest, SourceLocation},
};
use ashlar_sources::FetchErrorKind;

use super::{download::git_location, error::FetchError, shared::SharedFetcher};

type Lookup<T> = Result<T, ashlar_sources::FetchError>;

/// Compares the source's branch with each *possible alias*: a dependency's branch that may be the same one under
/// another name. `revision` is the commit at which the source's branch was before this call.
pub(super) async fn compare(
    fetcher: &SharedFetcher,
    request: &FetchRequest,
    revision: Option<&str>,
) -> Result<ComparedBranches, FetchError> {
    let mut compared = ComparedBranches::default();
    let (SourceLocation::Git { url, reference, .. }, Some(revision)) = (&request.location, revision) else {
        return Ok(compared);
    };

    let Some(own_branch) = Branch::of(reference) else {
        return Ok(compared);
    };

    let credentials = request.source_credentials()?;
    let own = git_location(url, reference);
    for branch in &request.possible_aliases {
        let other = git_location(url, &branch.reference());
        let comparison = is_same_branch(
            [&own_branch, branch],
            fetcher.git_default_branch(&own, &credentials),
            is_at_same_commit(
                revision,
                fetcher.git_revision(&other, &credentials),
                fetcher.git_revision(&own, &credentials),
            ),
        );

        let shared = fetcher.share_comparison(request, revision, branch, Box::pin(comparison));
        if shared.await? {
            compared.same.insert(branch.clone());
        } else {
            compared.different.insert(branch.clone());
        }
    }
    Ok(compared)
}

async fn is_same_branch(
    [own, other]: [&Branch; 2],
    look_up_default: impl Future<Output = Lookup<Option<String>>>,
    compare_commits: impl Future<Output = Lookup<bool>>,
) -> Lookup<bool> {
    match look_up_default.await? {
        Some(default) => Ok(own.name(&default) == other.name(&default)),
        None => compare_commits.await,
    }
}

async fn is_at_same_commit(
    revision: &str,
    look_up_other: impl Future<Output = Lookup<String>>,
    look_up_own: impl Future<Output = Lookup<String>>,
) -> Lookup<bool> {
    match look_up_other.await {
        Ok(other) if other == revision => Ok(true),
        // A push between the two lookups would make one branch look like two. So if the source's own branch has moved
        // too, the branches still count as the same, and the next fetch decides.
        Ok(_) => Ok(look_up_own.await? != revision),
        Err(error) if matches!(error.kind, FetchErrorKind::Absent | FetchErrorKind::Asked) => Ok(false),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;

    use ashlar_sources::FetchError;

    use super::*;

    #[tokio::test]
    async fn commits_decide_only_if_the_server_does_not_name_the_default_branch() {
        let default = |name: &str| Ok(Some(name.to_owned()));
        let main = Branch::Named("main".to_owned());
        for (answer, has_same_commit, expected) in [
            (default("main"), false, Some(true)),
            (default("trunk"), true, Some(false)),
            (Ok(None), true, Some(true)),
            (Ok(None), false, Some(false)),
            (Err(FetchError::unreachable("Timeout.")), false, None),
        ] {
            for branches in [[&main, &Branch::Default], [&Branch::Default, &main]] {
                let is_same =
                    is_same_branch(branches, ready(answer.clone()), ready(Ok(has_same_commit))).await;

                assert_eq!(is_same.ok(), expected, "{answer:?} {branches:?}");
            }
        }
    }

    #[tokio::test]
    async fn branches_differ_only_if_no_push_explains_the_difference() {
        let at = |commit: &str| Ok(commit.to_owned());
        for (other, own, expected) in [
            (at("a"), at("a"), Some(true)),
            (at("b"), at("a"), Some(false)),
            (at("b"), at("b"), Some(true)),
            (at("b"), at("c"), Some(true)),
            (Err(FetchError::absent("No branch.")), at("a"), Some(false)),
            (Err(FetchError::unreachable("Timeout.")), at("a"), None),
            (at("b"), Err(FetchError::unreachable("Timeout.")), None),
        ] {
            let is_same = is_at_same_commit("a", ready(other.clone()), ready(own.clone())).await;

            assert_eq!(is_same.ok(), expected, "{other:?} {own:?}");
        }
    }
}
