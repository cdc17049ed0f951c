//! The order in which the previews of a chain start, and what outdates them.

use ashlar_api::{CheckPhase, PreviewPhase, Reason, RuleEffect, Workspace};
use ashlar_controller_model::previews::planned_outputs::PlannedOutputs;
use ashlar_controller_reconciler::policy::Problem;
use ashlar_report::{check_state::record_checks, finding::PreviewFinding, omissions::MAX_DEPENDENTS};
use jiff::Timestamp;
use kube::ResourceExt;
use serde_json::json;

use super::*;
use crate::preview::{
    entry::is_unfinished,
    evaluation::{Evaluation, Planned, PlannedFiles},
    examples::{self, DIAMOND},
};

fn basis(policies: &str) -> WorkspaceBasis {
    WorkspaceBasis {
        files: ShortHash::default(),
        plan: ShortHash::of(&json!(policies)),
        commit: String::new(),
    }
}

struct Request {
    workspaces: Vec<Workspace>,
    bases: BTreeMap<String, WorkspaceBasis>,
    entries: Vec<WorkspacePreview>,
    outputs: OutputCache,
}

impl Request {
    fn new(workspaces: &str) -> Self {
        let workspaces = examples::workspaces(workspaces);
        let mut request = Self {
            bases: workspaces
                .iter()
                .map(|workspace| (workspace.name_any(), basis("")))
                .collect(),
            entries: examples::entries(&workspaces),
            outputs: OutputCache::default(),
            workspaces,
        };
        request.update();
        request
    }

    fn planned_diamond() -> Self {
        let mut request = Self::new(DIAMOND);
        for name in ["top", "left", "right", "bottom"] {
            assert_eq!(request.result(), PreviewFinding::Unknown);
            request.plan(name, &["id", "zone"]);
        }
        assert_eq!(request.result(), PreviewFinding::Proven);
        request
    }

    fn listing(&self) -> Listing<'_> {
        Listing {
            change: ShortHash::default(),
            pause: None,
            bases: self.bases.iter().map(|(name, basis)| (&**name, basis)).collect(),
            chain: Chain::for_previews(&Vec::from_iter(&self.workspaces)),
        }
    }

    fn update(&mut self) {
        let mut entries = self.entries.clone();
        self.listing()
            .update(&mut entries, &self.outputs, DecidedPlans::Known(&[]));
        self.outputs.prune(&entries);
        self.entries.clone_from(&entries);
        self.listing()
            .update(&mut entries, &self.outputs, DecidedPlans::Known(&[]));
        assert_eq!(entries, self.entries, "a second step changed the status");
    }

    fn entry(&mut self, name: &str) -> &mut WorkspacePreview {
        self.entries.iter_mut().find(|entry| entry.name == name).unwrap()
    }

    /// The previews that can start, each followed by the Workspaces whose planned outputs it gets.
    fn due(&self) -> Vec<String> {
        let chain = self.listing().chain;
        let supplies = Supplies::of(&chain, &self.entries);
        let unfinished = self.entries.iter().filter(|entry| is_unfinished(entry));
        Vec::from_iter(unfinished.filter_map(|entry| {
            let upstreams = self.outputs.resolve(supplies.get(&entry.name))?.into_keys();
            Some(upstreams.fold(entry.name.clone(), |text, name| format!("{text} {name}")))
        }))
    }

    fn finish(&mut self, name: &str, evaluation: Evaluation) {
        let outputs = evaluation.planned_outputs().cloned();
        entry::record(self.entry(name), evaluation, Timestamp::UNIX_EPOCH);
        let entry = self.entry(name).clone();
        self.outputs.insert(&entry, outputs.unwrap_or_default());
        self.update();
    }

    fn plan(&mut self, name: &str, changed: &[&str]) {
        self.plan_with_conflict(name, changed, None);
    }

    fn plan_with_conflict(&mut self, name: &str, changed: &[&str], conflict: Option<String>) {
        let planned = Planned {
            plan: examples::pending_plan(),
            changes: BTreeMap::new(),
            retained_deletions: BTreeMap::new(),
            outputs: PlannedOutputs {
                changed: changed.iter().map(|name| (*name).to_owned()).collect(),
                ..PlannedOutputs::default()
            },
            origin: PlannedFiles {
                read_outputs: self.listing().chain.read_outputs(name).cloned().collect(),
                conflict,
                ..PlannedFiles::default()
            },
            run: None,
        };
        self.finish(name, Evaluation::Planned(Box::new(planned)));
    }

    fn outdate(&mut self, name: &str) {
        let basis = basis("another policy");
        self.bases.insert(name.to_owned(), basis);
        assert_eq!(self.result(), PreviewFinding::Unknown);
        self.update();
    }

    fn result(&self) -> PreviewFinding {
        let current = self.listing().current(&self.entries).into_iter();
        current
            .map(|entry| entry.map_or(PreviewFinding::Unknown, PreviewFinding::of))
            .max()
            .unwrap()
    }
}

#[test]
fn the_bottom_of_a_diamond_is_planned_once_after_both_sides() {
    let mut request = Request::new(DIAMOND);
    assert_eq!(request.due(), ["top"]);
    request.plan("top", &["id", "zone"]);
    assert_eq!(request.due(), ["left top", "right top"]);
    request.plan("left", &["id"]);
    assert_eq!(request.due(), ["right top"]);
    request.plan("right", &["id"]);
    assert_eq!(request.due(), ["bottom left right"]);
    request.plan("bottom", &[]);
    assert!(request.due().is_empty());
}

#[test]
fn only_the_readers_of_a_changed_output_get_planned_outputs() {
    let mut request = Request::new(DIAMOND);
    request.plan("top", &["unread", "zone"]);
    assert_eq!(request.due(), ["left", "right top"]);
    request.finish("left", Evaluation::Unaffected);
    request.plan("right", &["unread"]);
    assert_eq!(request.due(), ["bottom"]);
}

#[test]
fn dependents_are_not_planned_until_their_upstream_is() {
    for (evaluation, state, result) in [
        (
            Problem::new(Reason::SourceFailed, "private").into(),
            "failed",
            PreviewFinding::Failed,
        ),
        (
            Evaluation::Waiting("private".to_owned()),
            "is waiting",
            PreviewFinding::Unknown,
        ),
    ] {
        let mut request = Request::new(DIAMOND);
        request.finish("top", evaluation);
        assert_eq!(request.result(), result);
        let message = format!("Not planned, because the preview of Workspace \"top\" {state}.");
        for name in ["left", "right", "bottom"] {
            let entry = request.entry(name);
            assert_eq!(
                (entry.phase, entry.message.as_ref()),
                (PreviewPhase::Waiting, Some(&message))
            );
        }
        request.plan("top", &["id"]);
        assert_eq!(request.due(), ["left top", "right"]);
        let bottom = request.entry("bottom");
        assert!(bottom.phase == PreviewPhase::Pending && !Caveat::NotPlanned.applies_to(bottom));
    }
}

#[test]
fn an_upstream_with_a_merge_conflict_supplies_no_outputs() {
    for changed in [&["id"][..], &[]] {
        let mut request = Request::new(DIAMOND);
        request.plan_with_conflict("top", changed, Some("main.tf".to_owned()));
        assert!(request.due().is_empty());
        assert_eq!(request.result(), PreviewFinding::Unknown);
        for name in ["left", "right", "bottom"] {
            let entry = request.entry(name);
            assert!(Caveat::NotPlanned.applies_to(entry));
            assert_eq!(
                entry.message.as_deref(),
                Some("Not planned, because the preview of Workspace \"top\" has a merge conflict.")
            );
        }
        request.outdate("top");
        request.plan("top", &["id"]);
        assert_eq!(request.due(), ["left top", "right"]);
    }
}

#[test]
fn dependents_are_listed_after_their_upstreams() {
    let request = Request::planned_diamond();
    let current = request.listing().current(&request.entries);
    for entries in [
        Vec::from_iter(&request.entries),
        Vec::from_iter(current.into_iter().flatten()),
    ] {
        let names = Vec::from_iter(entries.iter().map(|entry| entry.name.as_str()));
        assert_eq!(names, ["top", "left", "right", "bottom"]);
    }
}

#[test]
fn a_new_upstream_preview_outdates_only_its_dependents() {
    let mut request = Request::planned_diamond();
    let basis = request.entry("left").basis.clone();
    request.outdate("left");
    assert_eq!(request.due(), ["left top"]);
    assert!(request.entry("bottom").plan.is_none() && request.entry("right").plan.is_some());
    assert!(request.outputs.get("left", &basis).is_none());
}

#[test]
fn an_unaffected_dependent_is_outdated_with_its_upstream() {
    let mut request = Request::new("top, app top.id");
    request.plan("top", &[]);
    request.finish("app", Evaluation::Unaffected);
    request.outdate("top");
    request.plan("top", &["id"]);
    assert_eq!(request.due(), ["app top"]);
}

#[test]
fn after_a_restart_upstream_previews_are_repeated_only_for_a_dependent_that_is_due() {
    let mut request = Request::planned_diamond();
    request.outputs = OutputCache::default();
    request.update();
    assert_eq!(request.result(), PreviewFinding::Proven);
    request.outdate("bottom");
    assert_eq!(request.due(), ["top"]);
}

#[test]
fn reading_a_further_output_repeats_the_upstream_preview() {
    let mut request = Request::new("top, app top.zone");
    request.plan("top", &["id"]);
    request.workspaces = examples::workspaces("top, app top.id top.zone");
    request.update();
    assert_eq!(request.due(), ["top"]);
}

#[test]
fn the_limit_counts_only_affected_dependents() {
    let readers = Vec::from_iter((0..=MAX_DEPENDENTS).map(|index| format!("app{index:02} top.id")));
    let mut request = Request::new(&format!("top, a top.zone, {}", readers.join(", ")));
    request.plan("top", &["id"]);
    let mut with_current_outputs = request.due();
    with_current_outputs.retain(|preview| !preview.ends_with(" top"));
    assert_eq!(with_current_outputs, ["a", "app50"]);
    let marked = request
        .entries
        .iter()
        .filter(|entry| Caveat::OverLimit.applies_to(entry));
    assert_eq!(Vec::from_iter(marked.map(|entry| &*entry.name)), ["app50"]);
}

#[test]
fn a_dependent_gets_only_outputs_that_no_check_can_deny() {
    let mut request = Request::new("top, app top.id");
    request.plan("top", &["id"]);
    for (check, phase, due) in [
        (CheckPhase::Pending, PreviewPhase::Pending, &[][..]),
        (CheckPhase::Inconclusive, PreviewPhase::Waiting, &[]),
        (CheckPhase::Matched, PreviewPhase::Waiting, &[]),
        (CheckPhase::Passed, PreviewPhase::Pending, &["app top"]),
    ] {
        record_checks(
            request.entry("top"),
            vec![examples::check(RuleEffect::Deny, check)],
        );
        request.update();
        assert_eq!(request.entry("app").phase, phase, "{check:?}");
        assert_eq!(request.due(), due, "{check:?}");
    }
}
