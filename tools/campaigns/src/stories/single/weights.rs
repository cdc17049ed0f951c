//! The templates and weights of the random events of a single story. Pure.
//!
//! Three things make rare combinations common: each story concentrates on a few topics, an event that has just become
//! possible or urgent has a high weight, and an event tends to name the address that the previous one named.

use std::collections::BTreeSet;

use super::event::{Account, Approval, DriftMode, Event, Line, Mode, Rule, Run, Switch};
use super::lifecycle::ADOPTED;
use super::situation::Situation;
use crate::stories::generator::{self, Random, Row, when};
use crate::stories::team::User;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    /// Always in focus. It includes the events that end a disruption, so that no story is blocked for long.
    #[default]
    Work,
    Review,
    /// Several users, requirements, and input edits between a review and its apply.
    Team,
    Drift,
    State,
    Source,
    Interruption,
    Environment,
    VariableFiles,
    Replica,
    /// Destroy actions, `destroy = false` and an import in a child module.
    Lifecycle,
    Checks,
}

const ADDRESSES: [&str; 6] = ["a", "b", "c", "d", "e", "f"];

#[derive(Default)]
pub(super) struct Weights {
    last_address: String,
    /// Number of approvals so far.
    approvals: usize,
}

impl generator::Weights for Weights {
    type Event = Event;
    type Situation = Situation;
    type Topic = Topic;

    const TOPICS: &[Topic] = &[
        Topic::Review,
        Topic::Team,
        Topic::Drift,
        Topic::State,
        Topic::Source,
        Topic::Interruption,
        Topic::Environment,
        Topic::VariableFiles,
        Topic::Replica,
        Topic::Lifecycle,
        Topic::Checks,
    ];
    const TOPIC_DRAWS: usize = 3;
    const FOCUS: usize = 10;
    const ATTEMPTS: Option<usize> = None;

    #[rustfmt::skip]
    fn rows(now: &Situation, last: &Event) -> Vec<Row<Topic>> {
        use Topic::{Checks, Drift, Environment, Interruption, Lifecycle, Replica, Review, Source, State, Team, VariableFiles, Work};
        let (setup, spec) = (&now.setup, &now.setup.spec);
        let is_paused = now.view.is_paused;
        let is_pending = now.view.pending.is_some() && !is_paused;
        let is_committed = *last == Event::Revert || setup.ancestors.last().is_some_and(|parent| parent.edit(last).is_some());
        let is_drifted = matches!(last, Event::ForeignApply { .. } | Event::OutsideChange { .. } | Event::OutsideDelete { .. });
        let is_reported = spec.drift_mode == DriftMode::Report && (is_drifted || is_pending);
        let is_gated = spec.is_window_closed || setup.policy.is_frozen;
        let is_tainted = now.state.values().any(|instance| instance.is_tainted);
        let is_armed = setup.injection.pause.is_some() && !is_paused;
        let is_idle = spec.is_suspended || now.is_locked || setup.is_operator_down;
        let is_unresolved = now.has_uncertain_change && !now.has_operation && !is_paused;
        let is_importable = matches!(last, Event::OutsideCreate { .. } | Event::StateRemove { .. });
        let can_require = spec.approval != Approval::Auto;
        let has_requirement = spec.requirement.is_some() || setup.policy.rule == Rule::ReviewDeletes;
        let is_reviewed = is_pending && matches!(last, Event::Approve | Event::ApproveInSpec | Event::RotateSecret);
        let is_rebound = matches!(last, Event::RenameSecret | Event::Region { .. } | Event::AccountFrom { .. } | Event::Credentials { .. });
        let reopening = when(is_pending && (now.view.is_delayed || is_rebound), 25);
        let uses_files = setup.head.pots.values().flatten().any(|(_, value)| value == "file");
        let is_bucket_repaired = matches!(last, Event::ReplicaUp | Event::ForeignUnlock | Event::DeleteReplica);
        let rules = &setup.head.lifecycle;
        let has_destroy_rules = rules.has_destroy_actions || !rules.retained.is_empty() || !now.view.retained.is_empty();
        let is_adoptable = matches!(last, Event::OutsideCreate { address } if address == ADOPTED);
        let (is_minimal, noticing) = (spec.is_minimal(), when(is_committed && !is_idle, 110 + when(is_armed, 200)));
        vec![
            (Work, 4 + when(is_armed, 50), "add FREE"),
            (Work, 7, "change CONFIGURED glaze|finish|clay|clay red|blue|green|var"),
            (Work, when(is_armed, 25), "change CONFIGURED clay blue|green|gold"),
            (Work, when(is_armed, 15), "taint MANAGED"),
            (Work, 4 + when(is_armed, 10), "remove CONFIGURED"),
            (Work, 2, "revert"),
            (Work, 1 + when(is_pending, 3), "output"),
            (Work, 1 + when(is_pending, 3), "move CONFIGURED FREE"),
            (Work, when(!setup.head.copies_secret, 1), "copy-secret"),
            (Work, 2 + when(is_pending, 4), "comment"),
            (Work, 1 + when(is_pending, 3), "readme"),
            (Work, 2, "variable red|blue|green"),
            (Work, 1, "edit-spec"),
            (Work, 2 + when(is_pending, 2), "rotate-secret"),
            (Work, 2 + when(!is_minimal, noticing), "reconcile"),
            (Work, 3 + when(is_drifted && !is_idle && !is_minimal, 60), "wait"),
            (Work, when(is_pending, 8), "approve"),
            (Work, when(is_pending, 4), "approve-in-spec"),

            (Work, when(spec.minimal_refresh.is_some(), 2 + when(is_pending, 3) + when(!is_minimal, 20)), "minimal-refresh"),
            (Work, when(is_minimal, 2 + 2 * noticing), "poll"),
            (Work, when(is_minimal, 15 + when(is_drifted, 50)), "change CONFIGURED glaze|finish|clay blue|green|gold"),
            (Work, when(is_minimal && *last == Event::Reject, 40), "revert"),
            (Work, when(is_minimal, 5), "outside-change MANAGED glaze|finish blue|green|gold"),
            (Work, when(is_minimal && now.view.refresh.is_minimal && !is_idle, 8 + when(is_pending, 15)), "wait"),

            (Review, when(is_pending && *last != Event::Reject, 16) + when(is_paused, 2), "reject"),
            (Review, when(is_pending, 4), "reject-previous"),
            (Review, when(*last == Event::Reject, 12), "move CONFIGURED FREE"),
            (Review, 1 + when(*last == Event::Reject, 12), "delete-approvals"),
            (Review, 3, "approval manual|manual|auto-when"),
            (Work, when(spec.approval != Approval::Auto, 3), "approval auto"),
            (Review, when(!is_gated, 5), "close-window"),
            (Work, when(spec.is_window_closed, 4 + when(is_pending, 6)), "open-window"),
            (Review, when(!is_gated, 4), "freeze"),
            (Work, when(setup.policy.is_frozen, 4 + when(is_pending, 6)), "unfreeze"),
            (Review, 2, "policy deny-deletes|review-deletes"),
            (Work, when(setup.policy.rule != Rule::None, 3), "policy none"),

            (Checks, when(setup.policy.check.is_none(), 25), "check pass|pass|match-deletes"),
            (Checks, when(setup.policy.check.is_some(), 4 + when(is_pending, 12)), "check pass|match-deletes|crash"),
            (Work, when(is_pending && setup.policy.check.is_some() && setup.policy.denies(true), 12), "check pass"),
            (Work, when(setup.policy.check.is_some(), 2), "remove-check"),

            (Team, when(!can_require, 20), "approval manual|manual|auto-when"),
            (Team, when(can_require && spec.requirement.is_none(), 25), "require --count 1|2 --exclude-author|"),
            (Work, when(spec.requirement.is_some(), 1), "clear-require"),
            (Team, when(!has_requirement, 6), "policy review-deletes --count 1|2 --exclude-author|"),
            (Team, when(is_pending && !now.view.is_delayed, 25), "approve"),
            (Work, when(is_pending && !now.view.is_delayed && has_requirement, 30), "approve"),
            (Team, when(!is_pending && has_requirement, 12), "taint MANAGED"),
            (Team, 2, "edit-spec"),
            (Team, when(is_pending && !is_gated, 10), "close-window"),
            (Team, when(is_pending && !is_gated, 10), "freeze"),
            (Team, when(spec.is_window_closed, reopening), "open-window"),
            (Team, when(setup.policy.is_frozen, reopening), "unfreeze"),
            (Team, when(is_reviewed, 25), "rotate-secret"),
            (Team, when(is_reviewed, 8), "rename-secret"),
            (Team, when(is_reviewed, 16), "region north|south"),
            (Team, 3 + when(is_reviewed, 8), "account-from secret|config-map|literal|variable"),
            (Team, when(is_reviewed, 6), "credentials other"),

            (Drift, 12 + when(is_drifted, 20), "outside-change MANAGED glaze|glaze|glaze|finish|clay blue|green|gold"),
            (Drift, when(is_reported, 8), "output"),
            (Drift, when(is_reported, 8), "move CONFIGURED FREE"),
            (Drift, 3, "outside-delete MANAGED"),
            // Only a check that follows an empty plan shares providers.
            (Drift, when(!is_pending && !is_idle, 6), "wait"),
            (Drift, when(spec.drift_mode != DriftMode::Report, 7), "drift-mode report"),
            (Drift, 2, "drift-mode correct|disabled"),
            (Drift, 4 + when(spec.ignore.is_empty(), 6), "ignore MANAGED glaze|glaze|glaze|clay|"),
            (Drift, 3, "preserve MANAGED glaze|glaze|glaze|clay"),
            (Drift, when(!spec.ignore.is_empty(), 3), "clear-ignore"),

            (State, 3, "rename CONFIGURED FREE"),
            (State, when(matches!(last, Event::Rename { .. }), 90) + when(spec.is_suspended, 10), "state-move UNCONFIGURED UNMANAGED"),
            (State, 3, "state-move MANAGED FREE"),
            (State, 3, "state-remove MANAGED"),
            (State, 6 + when(is_importable, 70), "import UNMANAGED"),
            (State, 3 + when(matches!(last, Event::Add { .. }) && !is_armed, 70), "outside-create UNMANAGED"),
            (State, 4, "taint MANAGED"),
            (State, when(is_tainted, 16), "untaint TAINTED"),
            (State, 3, "restore 0|0|1|2"),
            (State, 1, "cli-remove MANAGED"),
            (State, when(!now.is_locked, 1), "lock"),
            (Work, when(now.is_locked, 50), "force-unlock"),
            (State, 8, "suspend"),
            (Work, when(spec.is_suspended, 24), "resume"),
            (Work, when(now.has_operation, 3 + when(is_paused, 30)), "delete-operations"),
            (State, 2, "safeguards disabled"),
            (Work, when(spec.safeguards == Switch::Disabled, 2), "safeguards enabled"),

            (Source, when(!setup.head.reads_list(), 12) + 3, "list-path literal|variable|variable|literal|unused"),
            (Source, when(setup.head.reads_list(), 5), "list-toggle x|y|z"),
            (Source, when(is_pending, 12) + when(is_pending && *last == Event::Reconcile, 40), "readme"),
            (Source, when(setup.head.reads_list() && !is_gated, 8), "freeze"),
            (Source, when(is_committed, 12), "edit-spec"),
            (Source, 3, "git-down"),
            (Work, when(setup.is_git_down, 9), "git-up"),

            (Interruption, when(setup.injection.pause.is_none(), 18), "pause apply|apply|apply|plan"),
            (Work, when(is_paused, 24), "release"),
            (Interruption, when(is_paused && !now.has_operation, 45), "cancel"),
            (Interruption, 1 + when(is_paused, 10), "stop"),
            (Interruption, 1 + when(is_paused && setup.injection.pause == Some(Run::Apply), 12), "kill"),
            (Interruption, when(is_paused && now.is_creating, 110), "kill"),
            // The next operator then takes the lock over, and finds the uncertain change.
            (Work, when(*last == Event::Kill, 200), "reconcile"),
            (Work, when(setup.is_operator_down, 60), "start"),
            (Work, when(is_unresolved, 50), "resolve-import"),
            (Work, when(is_unresolved, 40), "resolve-absent"),

            (Environment, 3, "credentials other"),
            (Work, when(setup.credentials.account != Account::Main, 8), "credentials main"),
            (Environment, 2, "account-from secret|config-map|literal|variable"),
            (Environment, when(setup.injection.failing.is_none(), 6), "fail read|create|update|delete"),
            (Work, when(setup.injection.failing.is_some(), 9), "repair"),
            (Environment, 4, "mode plan-only|observe|observe|destroy"),
            (Work, when(spec.mode != Mode::Manage, 14), "mode manage"),

            (VariableFiles, 2 + when(!uses_files, 20), "change CONFIGURED glaze|finish|clay file"),
            (VariableFiles, 4 + when(spec.variable_files.is_empty(), 16), "variable-files common|dev| prod|prod|"),
            (VariableFiles, 2, "variable-files prod common"),
            (VariableFiles, when(!spec.variable_files.is_empty(), 10 + when(is_pending, 15)), "tfvars common|dev|prod red|blue|green"),

            (Replica, when(!spec.has_replica, 40), "replica enabled"),
            (Replica, when(spec.has_replica, 1), "replica disabled"),
            (Replica, when(spec.has_replica, 10), "replica-down"),
            (Work, when(setup.bucket.is_down, 12), "replica-up"),
            (Replica, when(spec.has_replica, 6), "foreign-lock"),
            (Work, when(setup.bucket.is_locked, 14), "foreign-unlock"),
            (Replica, when(spec.has_replica, 10), "foreign-apply MANAGED glaze|finish blue|green|gold"),
            (Work, when(now.has_conflict(), 20), "recover"),
            (Replica, when(spec.has_replica, 1) + when(now.has_conflict(), 6), "delete-replica"),
            (Work, when(spec.has_replica, 2 + when(is_bucket_repaired, 60)), "wait-replica"),

            (Lifecycle, when(!rules.has_destroy_actions, 16), "destroy-actions"),
            (Lifecycle, 2 + when(rules.retained.is_empty(), 12), "retain CONFIGURED"),
            (Lifecycle, 2 + when(now.view.retained.is_empty(), 12), "mark-retained MANAGED"),
            (Lifecycle, when(!now.view.retained.is_empty(), 12), "remove CONFIGURED"),
            (Lifecycle, when(has_destroy_rules, 12), "change CONFIGURED clay blue|green|gold"),
            (Lifecycle, when(has_destroy_rules, 6), "taint MANAGED"),
            (Lifecycle, when(has_destroy_rules, 2), "mode destroy"),
            (Lifecycle, when(rules.has_destroy_actions && setup.injection.failing.is_none(), 3), "fail invoke"),
            (Lifecycle, when(!rules.adopts, 8), "outside-create adopted"),
            (Lifecycle, when(!rules.adopts, 2), "adopt"),
            (Work, when(!rules.adopts && is_adoptable, 150), "adopt"),
            // Every plan fails while the object to import is missing.
            (Work, when(rules.adopts && !now.state.contains_key(ADOPTED), 30), "outside-create adopted"),
        ]
    }

    fn fill(&mut self, random: &mut Random<Topic>, word: &str, now: &Situation) -> Option<String> {
        let choices = choices(word, now);
        if choices.contains(&self.last_address) && random.below(2) == 0 {
            return Some(self.last_address.clone());
        }
        let choice = random.choose(&choices)?;
        if word.starts_with(char::is_uppercase) {
            self.last_address.clone_from(&choice);
        }
        Some(choice)
    }

    /// Accepts every event, because only the stage can determine whether it takes effect.
    fn accept(&mut self, random: &mut Random<Topic>, mut line: Line, now: &Situation) -> Option<Line> {
        if let Some(user) = self.choose_user(random, &line, now) {
            (line.text, line.user) = (format!("{} --as {}", line.text, user.username()), user);
        }
        Some(line)
    }
}

impl Weights {
    /// Two users edit and request, and all four decide. They usually take turns, so that requirements are met.
    fn choose_user(&mut self, random: &mut Random<Topic>, line: &Line, now: &Situation) -> Option<User> {
        let is_team = random.is_in_focus(Topic::Team);
        let needs_team = now.setup.spec.requirement.is_some() || now.setup.policy.rule == Rule::ReviewDeletes;
        let index = match line.event {
            _ if !is_team && !needs_team => return None,
            Event::Approve => {
                self.approvals += usize::from(random.below(5) > 0);
                self.approvals % User::TEAM.len()
            }
            Event::ApproveInSpec | Event::Reject | Event::RejectPrevious => random.below(User::TEAM.len()),
            _ if line.event.is_edit_operation() || now.setup.after(line).spec != now.setup.spec => {
                random.below(2)
            }
            _ => return None,
        };
        Some(User::TEAM[index])
    }
}

/// The addresses that suit a placeholder, or the alternatives in any other word.
fn choices(word: &str, now: &Situation) -> Vec<String> {
    let configured = BTreeSet::from_iter(now.setup.head.pots.keys().cloned());
    let desired = BTreeSet::from_iter(now.setup.desired().into_keys());
    let managed = BTreeSet::from_iter(now.state.keys().cloned());
    Vec::from_iter(match word {
        "CONFIGURED" => configured,
        "MANAGED" => managed,
        "UNMANAGED" => &desired - &managed,
        "UNCONFIGURED" => &managed - &desired,
        "FREE" => &BTreeSet::from(ADDRESSES.map(str::to_owned)) - &configured,
        "TAINTED" => managed
            .into_iter()
            .filter(|address| now.state[address].is_tainted)
            .collect(),
        _ => return word.split('|').map(str::to_owned).collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::generator::{Generator, kinds_without_template};

    #[test]
    fn every_kind_of_event_has_a_template() {
        let missing = kinds_without_template::<Weights>(&Situation::new(), &Event::Create);
        assert!(missing.is_empty(), "{missing:?}");
    }

    #[test]
    fn the_tens_digit_selects_minimal_refresh() {
        let opening = |seed, excluded: &[String]| Generator::<Weights>::new(seed, excluded).opening();
        assert_eq!(opening(11, &[]), ["minimal-refresh"]);
        assert!(opening(21, &[]).is_empty() && opening(11, &["minimal-refresh".to_owned()]).is_empty());
    }

    #[test]
    fn the_seed_determines_the_events() {
        let events = |seed, excluded: &[String]| {
            let mut generator = Generator::<Weights>::new(seed, excluded);
            Vec::from_iter((0..400).map(|_| generator.next(&Situation::new(), &Event::Create).unwrap().text))
        };
        assert_eq!(events(1, &[]), events(1, &[]));
        assert_ne!(events(1, &[]), events(2, &[]));
        let changes = |events: Vec<String>| events.iter().any(|text| text.starts_with("change "));
        assert!(changes(events(1, &[])) && !changes(events(1, &["change".to_owned()])));
    }
}
