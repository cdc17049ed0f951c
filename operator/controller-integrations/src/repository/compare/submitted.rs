//! Previews a pull request for a Workspace whose manifest CI has submitted.

use ashlar_controller_model::sources::source::{FetchRequest, SourceLocation};
use ashlar_controller_runs::executor::preview::ProgressSender;
use futures::FutureExt;

use super::{
    MergePreview,
    trees::{TreeRequest, relevant_conflict},
};
use crate::{
    preview::{
        evaluation::{Evaluation, PlannedFiles},
        planner::source_failed,
    },
    repository::model::{branch::Branch, places::AT_LIMIT},
    submission::preview::{MergeDownload, RequestRef, SubmittedPreview},
};

impl MergePreview {
    /// The preview uses the merge if the manifest's source is the target branch. Any other source is fetched as it is now.
    pub(super) fn into_submitted(self, request: RequestRef) -> Result<SubmittedPreview, Evaluation> {
        if let Some(cause) = self.target.unavailable {
            return Err(Evaluation::Waiting(cause.message().to_owned()));
        }
        if !self.planner.is_allowed() {
            return Err(self.not_allowed());
        }
        if !self.has_place {
            return Err(Evaluation::Queued(AT_LIMIT.to_owned()));
        }

        let merge = match &self.target.branch {
            Branch::Named(name) if *name == self.target_branch => Some(self.merge_download()?),
            // The name of the default branch is not known yet.
            Branch::Default => return Err(Evaluation::Interrupted),
            Branch::Named(_) | Branch::None(_) | Branch::Unknown(_) => None,
        };
        Ok(SubmittedPreview {
            services: self.planner.services,
            output_states: self.planner.output_states,
            request,
            change: self.planner.change,
            preview: self.planner.preview,
            merge,
            progress: ProgressSender::default(),
        })
    }

    fn merge_download(&self) -> Result<MergeDownload, Evaluation> {
        let mut request = TreeRequest {
            target: self.branch_of_repository()?,
            flux: self.target.flux.clone(),
            head: self.planner.change.revision.clone(),
            merge_base: self.merge_base.clone(),
        };
        let (services, downloads) = (self.planner.services.clone(), self.downloads.clone());
        let notes = self.notes();

        let download = move |fetch: FetchRequest| async move {
            let branch = &mut request.target;
            branch.submodules = request.flux.as_ref().is_some_and(|flux| flux.submodules);
            // The Repository's token may reach repositories that the Workspace's credentials do not.
            if let SourceLocation::Git {
                url,
                submodules: true,
                ..
            } = &fetch.location
            {
                branch.url.clone_from(url);
                branch.credentials = fetch.source_credentials().map_err(source_failed)?;
                branch.submodules = true;
            }

            let trees = downloads.trees(services.previews.fetcher(), &request).await;
            let trees = trees.map_err(source_failed)?;
            let origin = PlannedFiles {
                base_commit: trees.base.revision.clone(),
                conflict: relevant_conflict(&trees.conflicts, |_| true, true),
                notes,
                // The Workspace's status does not show which files the manifest uses.
                uses_other_files: true,
                ..PlannedFiles::default()
            };
            Ok((trees.merged.clone(), origin))
        };
        Ok(Box::new(move |fetch| download(fetch).boxed()))
    }
}
