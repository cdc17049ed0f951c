//! One Run as a row of the activity page.

use ashlar_api::{Run, RunOutcome, RunSpec, RunType};
use jiff::Timestamp;
use kube::api::ObjectMeta;

use super::filter::contains_words;

/// The page covers this many of the newest Runs.
pub(crate) const MAX_RUNS: usize = 5000;
/// The options of the page's status filter. Each has a value for the URL, and a label.
pub(crate) const STATUSES: [(&str, &str); 5] = [
    ("", "All"),
    ("applies", "Applies"),
    ("plans", "Plans"),
    ("failed", "Failed"),
    ("running", "Running"),
];

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RunSummary {
    pub(crate) namespace: String,
    pub(crate) name: String,
    pub(crate) time: Timestamp,
    /// Absent if the Run cannot be decoded.
    pub(crate) spec: Option<RunSpec>,
    pub(crate) outcome: Option<RunOutcome>,
}

impl RunSummary {
    pub(crate) fn of(run: &Run) -> Self {
        Self {
            time: run.spec.requested_at.0,
            spec: Some(run.spec.clone()),
            outcome: run.status.as_ref().map(|report| report.outcome),
            ..Self::of_metadata(&run.metadata)
        }
    }

    pub(crate) fn of_metadata(metadata: &ObjectMeta) -> Self {
        Self {
            namespace: metadata.namespace.clone().unwrap_or_default(),
            name: metadata.name.clone().unwrap_or_default(),
            time: metadata
                .creation_timestamp
                .as_ref()
                .map(|time| time.0)
                .unwrap_or_default(),
            ..Self::default()
        }
    }

    pub(crate) fn workspace(&self) -> &str {
        self.spec.as_ref().map_or(&self.name, |spec| &spec.workspace)
    }

    pub(crate) fn has_status(&self, status: &str) -> bool {
        let ty = self.spec.as_ref().map(|spec| spec.ty);
        match status {
            "applies" => ty == Some(RunType::Apply),
            "plans" => ty == Some(RunType::Plan),
            "failed" => matches!(self.outcome, Some(RunOutcome::Failed | RunOutcome::Interrupted)),
            "running" => self.outcome == Some(RunOutcome::Running),
            _ => status.is_empty(),
        }
    }

    /// Whether each word occurs in the Workspace's name, the cause, a user, the commit or a changed input.
    pub(crate) fn mentions(&self, search: &str) -> bool {
        search.is_empty() || contains_words(&self.search_text(), search)
    }

    fn search_text(&self) -> String {
        let mut texts = vec![format!("{}/{}", self.namespace, self.workspace())];
        let Some(spec) = &self.spec else {
            return texts.join(" ");
        };

        texts.extend(spec.cause.clone());
        texts.extend(spec.revision.clone());
        if let Some(approval) = &spec.approval {
            let reviewers = approval.reviews.iter().flat_map(|reviews| &reviews.reviewers);
            texts.extend(reviewers.map(|user| user.name.clone()));
            texts.extend(approval.approvers.iter().map(|user| user.username.clone()));
        }
        if let Some(attribution) = &spec.attribution {
            texts.extend_from_slice(&attribution.authors);
            texts.extend_from_slice(&attribution.changed_inputs);
            if let Some(commit) = attribution.new_commit() {
                texts.push(format!("{} {commit}", commit.id));
            }
        }
        texts.join(" ")
    }
}
