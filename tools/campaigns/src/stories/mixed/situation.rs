//! Decides whether an event applies, so that the users grant no more in the replay than in the original. Pure.

use std::collections::{BTreeMap, BTreeSet};

use super::event::{Detour, Event, Incident, Object, Stack};
use super::history::Database;
use super::setup::Setup;

#[derive(Clone, Default)]
pub(super) struct Situation {
    pub(super) setup: Setup,
    pub(super) original: View,
    pub(super) replay: View,
}

/// What the users see in one play.
#[derive(Clone, Default)]
pub(super) struct View {
    /// The values of the provider's objects, by name.
    pub(super) objects: BTreeMap<String, String>,
    /// The reason of each existing Workspace.
    pub(super) reasons: BTreeMap<Stack, String>,
    /// The pending plans, and with the number of a pull request, the previews.
    pub(super) plans: BTreeMap<(Stack, Option<usize>), Plan>,
    pub(super) database: Database,
}

#[derive(Clone, Default)]
pub(super) struct Plan {
    pub(super) digest: String,
    /// Actions and addresses.
    pub(super) changes: BTreeSet<(String, String)>,
    /// The changes that a rejection may hold. For a preview, they include those of earlier previews.
    pub(super) held: BTreeSet<(String, String)>,
    /// False if the plan waits only for a window, or if its obstacle names another remedy.
    pub(super) accepts_approval: bool,
    /// For `app`, the host that was current when the digest first appeared.
    pub(super) host: String,
}

impl View {
    pub(super) fn is_ready(&self, stack: Stack) -> bool {
        let reason = self.reasons.get(&stack);
        reason.is_some_and(|reason| ["Applied", "NoChanges"].contains(&reason.as_str()))
    }
}

impl Situation {
    /// Returns the setup after the event, or `None` if the event does not apply.
    pub(super) fn after(&self, event: &Event) -> Option<Setup> {
        let applies = match *event {
            Event::Detour(Detour::Resume | Detour::Restart | Detour::Wait { .. }) => true,
            Event::Incident(Incident::Recover) => true,
            // With different objects, the same event can rightly have a different result.
            _ if self.is_behind() => false,
            Event::Incident(incident) => self.allows(incident),
            Event::Approve {
                stack,
                number: Some(_),
            } if self.may_split_password(stack) => false,
            Event::Approve { stack, number } => self.original.plans.get(&(stack, number))?.accepts_approval,
            // Omitting a rejection would grant something, so both plays need the plan.
            Event::Reject { stack, number } => {
                let key = (stack, number);
                let (original, replay) = (self.original.plans.get(&key)?, self.replay.plans.get(&key)?);
                original.changes == replay.changes && original.held.is_subset(&replay.held)
            }
            // A commit that removes a pending change rightly ends its hold.
            Event::Detour(Detour::Revert { edit, .. }) => {
                self.original.is_ready(edit.stack) && self.replay.is_ready(edit.stack)
            }
            // In other states, no check is scheduled.
            Event::Detour(Detour::Check) => {
                self.replay.is_ready(Stack::App)
                    || self.replay.reasons.get(&Stack::App)? == "AwaitingApproval"
            }
            _ => true,
        };
        self.setup.after(event).filter(|_| applies)
    }

    /// A change outside Ashlar needs an up-to-date database, so that the judge can attribute the next plan to it.
    fn allows(&self, incident: Incident) -> bool {
        [&self.original, &self.replay].into_iter().all(|view| {
            let database = &view.database;
            let is_ready_with = |object| database.is_ready && database.count(object) == 1;
            match incident {
                Incident::FailUpdates { .. } | Incident::Recover => true,
                Incident::Outage { .. } | Incident::CheckDrift => !database.reason.is_empty(),
                Incident::Interrupt { .. } => {
                    is_ready_with(Object::Release) && database.pending.is_empty() && view.is_ready(Stack::Net)
                }
                Incident::Lose { object } => is_ready_with(object),
                Incident::Drift { .. } => is_ready_with(Object::Owner),
                Incident::Renew => is_ready_with(Object::Cert),
            }
        })
    }

    /// Whether a preview could include a retry or a correction that writes the generated password to only one role.
    fn may_split_password(&self, stack: Stack) -> bool {
        let options = self.setup.options.database;
        let is_settled = |view: &View| view.database.is_ready && view.database.pending.is_empty();
        options.stack == Some(stack)
            && options.generated
            && !(is_settled(&self.original) && is_settled(&self.replay))
    }

    /// Whether the replay's objects differ from the original's, for example during a suspension.
    pub(super) fn is_behind(&self) -> bool {
        self.original.objects != self.replay.objects
            || self.original.database.contents() != self.replay.database.contents()
    }

    /// Whether the replay repeats an approval of the original. Its plan must have the same host and no other changes.
    pub(super) fn repeats_approval(&self, stack: Stack, number: Option<usize>) -> bool {
        let key = (stack, number);
        let plans = self.original.plans.get(&key).zip(self.replay.plans.get(&key));
        plans.is_some_and(|(original, replay)| {
            replay.accepts_approval
                && replay.host == original.host
                && replay.changes.is_subset(&original.changes)
        })
    }

    /// A plan that the replay needs to catch up, for example because a detour has withdrawn an approval. It changes only
    /// objects in `applied`, which the original changed last.
    pub(super) fn overdue_plan(&self, applied: &BTreeSet<&str>) -> Option<(Stack, &Plan)> {
        let is_overdue = |key: &(Stack, Option<usize>), plan: &Plan| {
            let addresses = plan.changes.iter().map(|(_, address)| address);
            let objects =
                BTreeSet::from_iter(addresses.filter_map(|address| address.strip_prefix("kiln_pot.")));
            key.1.is_none()
                && plan.accepts_approval
                && !self.original.plans.contains_key(key)
                && !objects.is_empty()
                && objects.is_subset(applied)
        };
        let (key, plan) = self
            .replay
            .plans
            .iter()
            .find(|(key, plan)| is_overdue(key, plan))?;
        self.is_behind().then_some((key.0, plan))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::mixed::{event::Line, history::Real};

    /// A situation in which the plans of `app` delete these objects.
    fn pending(original: &[&str], replay: &[&str]) -> Situation {
        let view = |objects: &[&str]| {
            let changes = objects
                .iter()
                .map(|name| ("delete".to_owned(), format!("kiln_pot.{name}")));
            let plan = Plan {
                changes: changes.clone().collect(),
                held: changes.collect(),
                accepts_approval: true,
                ..Plan::default()
            };
            View {
                plans: BTreeMap::from_iter((!objects.is_empty()).then_some(((Stack::App, None), plan))),
                ..View::default()
            }
        };
        Situation {
            setup: Setup::default()
                .after(&Line::parse("create").unwrap().event)
                .unwrap(),
            original: view(original),
            replay: view(replay),
        }
    }

    fn applies(now: &Situation, text: &str) -> bool {
        now.after(&Line::parse(text).unwrap().event).is_some()
    }

    #[test]
    fn an_approval_covers_no_more_in_the_replay() {
        assert!(pending(&["db", "web"], &["db"]).repeats_approval(Stack::App, None));
        assert!(!pending(&["db"], &["db", "web"]).repeats_approval(Stack::App, None));
        assert!(!applies(&pending(&[], &["db"]), "approve app"));
    }

    #[test]
    fn a_rejection_needs_the_plan_in_both_plays() {
        assert!(applies(&pending(&["db"], &["db"]), "reject app"));
        assert!(!applies(&pending(&["db"], &[]), "reject app"));
    }

    #[test]
    fn an_outside_change_needs_a_ready_database_in_both_plays() {
        let mut now = Situation::default();
        now.setup = now
            .after(&Line::parse("create --database app").unwrap().event)
            .unwrap();
        for view in [&mut now.original, &mut now.replay] {
            view.database.objects.push(Real {
                object: Object::Release,
                id: String::new(),
                is_recorded: true,
            });
        }

        now.original.database.is_ready = true;
        assert!(!applies(&now, "lose release"));
        now.replay.database.is_ready = true;
        assert!(applies(&now, "lose release") && !applies(&now, "lose volume"));
    }

    #[test]
    fn a_replay_that_is_behind_only_catches_up() {
        let mut now = pending(&[], &["db"]);
        now.replay.objects.insert("db".to_owned(), String::new());
        assert!(!applies(&now, "deny") && applies(&now, "restart"));
        assert!(now.overdue_plan(&["db"].into()).is_some());
        assert!(now.overdue_plan(&["web"].into()).is_none());
    }
}
