//! GitLab's pipelines, which hold the commit statuses and decide whether a merge request can be merged.

use anyhow::Result;

use super::state::{CommitStatus, Pipeline, Pull, State};

/// What a pipeline of GitLab runs on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PipelineKind {
    /// The head of the source branch.
    Branch,
    /// A temporary merge of the head into the target branch.
    MergedResults,
}

impl State {
    pub(super) fn add_pipeline(&mut self, commit: &str, reference: &str, request: Option<&Pull>) -> Pipeline {
        let pipeline = Pipeline {
            id: self.next_id(),
            commit: commit.to_owned(),
            reference: reference.to_owned(),
            request: request.map(|pull| (pull.number, pull.head.clone())),
        };
        self.pipelines.push(pipeline.clone());
        pipeline
    }

    /// The newest merge request pipeline, or else the newest pipeline of the source branch. It can predate the head.
    pub(super) fn head_pipeline(&self, pull: &Pull) -> Option<&Pipeline> {
        let newest = || self.pipelines.iter().rev();
        let is_own = |pipeline: &&Pipeline| {
            pipeline
                .request
                .as_ref()
                .is_some_and(|(number, _)| *number == pull.number)
        };
        newest()
            .find(is_own)
            .or_else(|| newest().find(|pipeline| !pull.is_from_fork && pipeline.reference == pull.branch))
    }

    /// Whether the head pipeline is for the current head, and all of its statuses have succeeded.
    pub(super) fn pipeline_succeeds(&self, pull: &Pull) -> bool {
        self.head_pipeline(pull).is_some_and(|pipeline| {
            let source = pipeline
                .request
                .as_ref()
                .map_or(&pipeline.commit, |(_, head)| head);
            let passes =
                |status: &&CommitStatus| status.pipeline != Some(pipeline.id) || status.state == "success";
            *source == pull.head && self.current_statuses(&pipeline.commit).iter().all(passes)
        })
    }

    /// The pipeline for a new status: the commit's newest one that matches, or else a new one. Without a `reference`,
    /// that is for the first branch that contains the commit. A commit that is only in a fork has none.
    pub(super) fn pipeline_for_status(
        &mut self,
        commit: &str,
        reference: Option<&str>,
        id: Option<u64>,
    ) -> Result<Option<Pipeline>> {
        let existing = self.pipelines.iter().rev().find(|pipeline| {
            pipeline.commit == commit
                && reference.is_none_or(|reference| pipeline.reference == reference)
                && id.is_none_or(|id| pipeline.id == id)
        });
        if existing.is_some() {
            return Ok(existing.cloned());
        }
        let format = "--format=%(refname:lstrip=2)";
        let reference = match reference {
            Some(reference) => reference.to_owned(),
            None => self.git.run(&[
                "for-each-ref",
                "--count=1",
                format,
                "--contains",
                commit,
                "refs/heads",
            ])?,
        };
        Ok((!reference.is_empty()).then(|| self.add_pipeline(commit, &reference, None)))
    }
}
