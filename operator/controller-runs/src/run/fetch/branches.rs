//! Finds out whether a named branch is the repository's default branch, so that Workspaces which spell one branch
//! differently are still applied in order.
//!
//! The Git client reports commits and not the name of the default branch. Two branches therefore count as one for as long
//! as they are at the same commit, and every fetch compares them again.

use ashlar_controller_model::{
    branch::ComparedBranches,
    source::{FetchRequest, SourceLocation},
};
use ashlar_sources::FetchErrorKind;

use super::{download::git_location, error::FetchError, shared::SharedFetcher};

type Lookup = Result<String, ashlar_sources::FetchError>;

/// Compares the source's branch, which was at `revision` before this call, with each of its possible aliases.
pub(super) async fn compare(
    fetcher: &SharedFetcher,
    request: &FetchRequest,
    revision: Option<&str>,
) -> Result<ComparedBranches, FetchError> {
    let mut compared = ComparedBranches::default();
    let (SourceLocation::Git { url, reference, .. }, Some(revision)) = (&request.location, revision) else {
        return Ok(compared);
    };

    let credentials = request.source_credentials()?;
    let own = git_location(url, reference);
    for branch in &request.possible_aliases {
        let other = git_location(url, &branch.reference());
        let comparison = is_same_branch(
            revision,
            fetcher.git_revision(&other, &credentials),
            fetcher.git_revision(&own, &credentials),
        );

        if fetcher
            .share_comparison(request, revision, branch, Box::pin(comparison))
            .await?
        {
            compared.same.insert(branch.clone());
        } else {
            compared.different.insert(branch.clone());
        }
    }
    Ok(compared)
}

async fn is_same_branch(
    revision: &str,
    look_up_other: impl Future<Output = Lookup>,
    look_up_own: impl Future<Output = Lookup>,
) -> Result<bool, ashlar_sources::FetchError> {
    match look_up_other.await {
        Ok(other) if other == revision => Ok(true),
        // A push between the lookups makes one branch look like two. If the own branch has moved, the next fetch decides.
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
            let is_same = is_same_branch("a", ready(other.clone()), ready(own.clone())).await;

            assert_eq!(is_same.ok(), expected, "{other:?} {own:?}");
        }
    }
}
