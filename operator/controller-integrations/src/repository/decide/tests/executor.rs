//! Previews that end when a test says so, and a record of what each one has shown.

use std::collections::BTreeMap;

use ashlar_api::{Reason, Standing};
use ashlar_controller_model::previews::planned_outputs::PlannedOutputs;
use ashlar_controller_reconciler::policy::Problem;
use serde_json::json;

use crate::{
    preview::{
        evaluation::{Evaluation, Planned, PlannedFiles},
        examples::pending_plan,
    },
    repository::model::memory::PreviewKey,
};

/// What a commit really does to a Workspace.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Effect {
    Nothing,
    EmptyPlan,
    Changes,
    ChangesOutputs,
    Denied,
    Invalid,
    /// A merge conflict hides whether it is affected.
    HiddenByConflict,
    /// It is planned with other files than the merged ones, and the outputs differ.
    PlannedWithConflict,
}

/// How a preview can end without learning the effect.
#[derive(Clone, Copy, Debug)]
pub(super) enum Mishap {
    Interrupted,
    Locked,
    SourceFailed,
}

/// Everything that a preview's result depends on, in the terms of the simulation instead of the operator's hashes.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PreviewSubject {
    pub(super) key: PreviewKey,
    pub(super) head: String,
    pub(super) target: String,
    pub(super) merge_base: Option<String>,
    /// Counts the edits of the Workspace's spec and files.
    pub(super) edits: u32,
    /// Counts the applies of the Workspace and the edits of the policies. An unaffected Workspace does not depend on them.
    pub(super) applies: u32,
    pub(super) policy_edits: u32,
    /// The fingerprint of the planned outputs of each upstream Workspace.
    pub(super) upstream_outputs: BTreeMap<String, String>,
}

pub(super) struct RunningPreview {
    pub(super) subject: PreviewSubject,
    pub(super) effect: Effect,
    pub(super) is_allowed: bool,
    pub(super) has_place: bool,
    pub(super) needs_check: bool,
    pub(super) read_outputs: Vec<String>,
    pub(super) is_cancelled: bool,
}

/// A preview that has shown its Workspace to be unaffected, or has planned it without an objection.
pub(super) struct Proof {
    pub(super) subject: PreviewSubject,
    pub(super) is_unaffected: bool,
    /// The fingerprint of the outputs, if they change.
    pub(super) outputs: Option<String>,
    /// The digest of the plan, if it still needs a check.
    pub(super) checked_digest: Option<String>,
}

#[derive(Default)]
pub(super) struct FakeExecutor {
    pub(super) running: Vec<RunningPreview>,
    /// The results that the task has yet to collect.
    pub(super) results: Vec<(PreviewKey, Evaluation)>,
    pub(super) proofs: Vec<Proof>,
    pub(super) started_count: usize,
}

impl FakeExecutor {
    pub(super) fn start(&mut self, preview: RunningPreview) {
        let key = &preview.subject.key;
        assert!(
            self.running.iter().all(|other| other.subject.key != *key),
            "{key:?} runs twice"
        );
        self.running.push(preview);
        self.started_count += 1;
    }

    /// A cancelled preview can still have a result.
    pub(super) fn finish(&mut self, index: usize, mishap: Option<Mishap>) {
        let preview = self.running.remove(index);
        let evaluation = match mishap {
            Some(Mishap::Interrupted) => Evaluation::Interrupted,
            Some(Mishap::Locked) => Evaluation::Locked,
            Some(Mishap::SourceFailed) => Problem::new(Reason::SourceFailed, "No route.").into(),
            None => self.evaluate(&preview),
        };
        self.results.push((preview.subject.key, evaluation));
    }

    fn evaluate(&mut self, preview: &RunningPreview) -> Evaluation {
        let subject = &preview.subject;
        let has_same_inputs = subject.upstream_outputs.is_empty();
        match preview.effect {
            Effect::Nothing if has_same_inputs => {
                self.proofs.push(Proof {
                    subject: subject.clone(),
                    is_unaffected: true,
                    outputs: None,
                    checked_digest: None,
                });
                Evaluation::Unaffected
            }
            Effect::HiddenByConflict => Evaluation::Conflict("main.tf".to_owned()),
            _ if !preview.is_allowed => Evaluation::Waiting("Not allowed.".to_owned()),
            _ if !preview.has_place => Evaluation::Queued("No place.".to_owned()),
            Effect::Invalid => Problem::new(Reason::InvalidConfiguration, "Invalid.").into(),
            _ => self.plan(preview),
        }
    }

    fn plan(&mut self, preview: &RunningPreview) -> Evaluation {
        let subject = &preview.subject;
        let effect = preview.effect;
        let identity = format!("{subject:?}");

        let mut plan = pending_plan();
        plan.digest.clone_from(&identity);
        if effect == Effect::EmptyPlan {
            plan.standing = Standing::Empty;
        }
        let needs_check = preview.needs_check && effect != Effect::EmptyPlan;
        let denial = json!({"rule": "r", "effect": "Deny", "message": ""});
        let rules = json!({
            "seal": "",
            "results": Vec::from_iter((effect == Effect::Denied).then_some(denial)),
            "checks": needs_check.then(|| json!({"rules": ["org/scan"]})),
        });
        plan.rules = serde_json::from_value(rules).unwrap();

        let changes_outputs = matches!(effect, Effect::ChangesOutputs | Effect::PlannedWithConflict);
        let outputs = PlannedOutputs {
            changed: changes_outputs.then(|| "id".to_owned()).into_iter().collect(),
            fingerprint: identity.clone(),
            encrypted: String::new(),
        };
        if !matches!(effect, Effect::Denied | Effect::PlannedWithConflict) {
            self.proofs.push(Proof {
                subject: subject.clone(),
                is_unaffected: false,
                outputs: changes_outputs.then(|| identity.clone()),
                checked_digest: needs_check.then_some(identity),
            });
        }

        Evaluation::Planned(Box::new(Planned {
            plan,
            changes: BTreeMap::new(),
            retained_deletions: BTreeMap::new(),
            outputs,
            origin: PlannedFiles {
                head_commit: subject.head.clone(),
                conflict: (effect == Effect::PlannedWithConflict).then(|| "main.tf".to_owned()),
                read_outputs: preview.read_outputs.clone(),
                ..PlannedFiles::default()
            },
            run: None,
        }))
    }
}
