//! Handwritten histories for the tests of the rules.
//!
//! Steps are separated by `;`, and follow the first apply. A step is `EVENT [REVIEWED CHANGES]: RESULTS`, where the last two
//! parts are optional lists. [`Script::result`] and [`Script::observe`] have the possible results.

use super::judge;
use crate::stories::audience::Publication;
use crate::stories::single::commit::{Commit, Desired, Evaluated, Values, new_pot};
use crate::stories::single::event::{Account, Event, Line};
use crate::stories::single::history::{
    Action, Call, Change, Ending, History, Instance, Pass, ReplicaContent, Review, SecretCopy, Step, Subject,
    View, addresses_of,
};
use crate::stories::single::lifecycle::{ADOPTED, ADOPTED_ID};
use crate::stories::single::setup::Setup;
use crate::stories::verdict::{Verdict, assert};

#[track_caller]
pub(super) fn keeps(promise: usize, story: &str) {
    assert::kept(&verdicts(story), promise, story);
}

#[track_caller]
pub(super) fn breaks(promise: usize, summary: &str, story: &str) {
    assert::broken(&verdicts(story), promise, summary, story);
}

fn verdicts(story: &str) -> Vec<Verdict> {
    let mut script = Script {
        history: History::default(),
        setup: Setup::new(),
        world: Ending::default(),
        desired: Desired::new(),
        digest: String::new(),
        applies: 0,
        has_operation: false,
    };
    script.step(
        Line::implicit("create", Event::Create),
        "",
        "plan, create a, create b, create c",
    );
    for step in story.split(';') {
        let (event, results) = step.split_once(':').unwrap_or((step, ""));
        let (event, reviewed) = event.trim_end_matches(']').split_once('[').unwrap_or((event, ""));
        script.step(Line::parse(event.trim()).unwrap(), reviewed, results);
    }
    judge(&script.history)
}

struct Script {
    history: History,
    setup: Setup,
    world: Ending,
    /// The configuration of the last plan.
    desired: Desired,
    /// The digest of the last plan. It depends on the commit, the account, the binding and the number of applies.
    digest: String,
    applies: usize,
    /// A state edit has not ended, so a decision is about its plan.
    has_operation: bool,
}

impl Script {
    fn step(&mut self, line: Line, reviewed: &str, results: &str) {
        self.setup = self.setup.after(&line);
        self.has_operation |= line.event.is_edit_operation();
        let subject = self.subject(&line.event, reviewed);
        let mut step = Step {
            line,
            subject,
            calls: Vec::new(),
            view: View::default(),
            published: Vec::new(),
        };
        if let Some(last) = self.history.steps.last() {
            step.view.pending.clone_from(&last.view.pending);
            step.view.retained.clone_from(&last.view.retained);
            step.view.replica.is_reported_current = last.view.replica.is_reported_current;
            step.view.replica.content = match step.line.event {
                Event::ForeignApply { .. } => ReplicaContent::Foreign,
                Event::DeleteReplica => ReplicaContent::Absent,
                _ => last.view.replica.content,
            };
        }
        if let Event::MarkRetained { address } = &step.line.event {
            step.view.retained.insert(self.world.state[address].id.clone());
        }
        items(results).for_each(|words| self.result(&words, &mut step));
        self.has_operation &= step.view.edit_succeeded.is_none();
        self.applies += step.view.applied.len();
        step.view.addresses = addresses_of(&self.world.state);
        self.history.steps.push(step);
    }

    fn subject(&mut self, event: &Event, reviewed: &str) -> Subject {
        let Ending { state, objects } = &mut self.world;
        match event {
            Event::Approve | Event::ApproveInSpec | Event::Reject => {
                let change = |words: Vec<&str>| Change {
                    address: words[1].to_owned(),
                    action: Action::parse(words[0]).unwrap(),
                    after: self
                        .desired
                        .get(words[1])
                        .filter(|_| words[0] != "delete")
                        .cloned(),
                };
                return Subject::Plan(Review {
                    digest: self.digest.clone(),
                    is_operation: self.has_operation,
                    changes: items(reviewed).map(change).collect(),
                    addresses: items(reviewed).map(|words| words[1].to_owned()).collect(),
                });
            }
            Event::Cancel => return Subject::CancelledRun,
            Event::OutsideChange {
                address,
                attribute,
                value,
            }
            | Event::ForeignApply {
                address,
                attribute,
                value,
            } => {
                let (_, values) = objects.get_mut(&state[address].id).unwrap();
                values.insert(attribute.clone(), value.clone());
                return Subject::Object(state[address].id.clone());
            }
            Event::OutsideCreate { address } if address == ADOPTED => {
                objects.insert(ADOPTED_ID.to_owned(), (Account::Main, new_pot(ADOPTED)));
                return Subject::Object(ADOPTED_ID.to_owned());
            }
            Event::OutsideDelete { address } => {
                objects.remove(&state[address].id);
                return Subject::Object(state[address].id.clone());
            }
            Event::StateRemove { address } | Event::CliRemove { address } => drop(state.remove(address)),
            Event::StateMove { from, to } => {
                let instance = state.remove(from).unwrap();
                state.insert(to.clone(), instance);
            }
            _ => {}
        }
        Subject::None
    }

    fn result(&mut self, words: &[&str], step: &mut Step) {
        let head = self.setup.head.clone();
        if Action::parse(words[0]).is_some() || matches!(words[0], "failure" | "move" | "imported") {
            step.view.applied.insert(self.digest.clone());
            step.view.pending = None;
        }
        match *words {
            ["plan"] => self.plan(&head, None, step),
            ["plan", "without", address] => self.plan(&head, Some(address), step),
            ["plan", commit] => {
                let commit = self.setup.ancestors[commit.parse::<usize>().unwrap()].clone();
                self.plan(&commit, None, step);
            }
            // A plan that reads only these addresses.
            ["minimal", ref addresses @ ..] => {
                let start = step.calls.len() + 1;
                self.plan(&head, None, step);
                let reads = step
                    .calls
                    .split_off(start)
                    .into_iter()
                    .zip(self.world.state.keys());
                step.calls.extend(
                    reads.filter_map(|(read, address)| addresses.contains(&address.as_str()).then_some(read)),
                );
                (step.view.refresh.is_minimal, step.view.is_reviewed_as_minimal) = (true, true);
            }
            ["reads-first"] => {
                let start = step.calls.len();
                self.plan(&head, None, step);
                step.calls[start..].rotate_left(1);
            }
            ["move"] => {
                let moved = head.moved.unwrap();
                let instance = self.world.state.remove(&moved.from).unwrap();
                self.world.state.insert(moved.to, instance);
            }
            ["create" | "update", address] => {
                step.calls
                    .push(self.change(words[0], address, self.desired.get(address).cloned()))
            }
            ["update", address, attribute] => {
                let mut values = self.world.objects[&self.world.state[address].id].1.clone();
                values.insert(attribute.to_owned(), self.desired[address][attribute].clone());
                step.calls.push(self.change("update", address, Some(values)));
            }
            ["delete", address] => step.calls.push(self.change("delete", address, None)),
            ["loses-mark", address] => drop(step.view.retained.take(&self.world.state[address].id)),
            ["forget", address] => drop(self.world.state.remove(address)),
            ["invoke", address] => step.calls.push(Call::Invoke {
                id: self.world.state[address].id.clone(),
            }),
            ["passes-deletion", address] => step.view.passes.push(Pass {
                version: self.setup.policy.check_version,
                changes: vec![Change {
                    address: address.to_owned(),
                    action: Action::Delete,
                    after: None,
                }],
            }),
            ["failure"] => step.calls.push(Call::ChangeFailed),
            ["import"] => step.calls.push(Call::Import),
            ["importing"] => {
                let (id, found) = (ADOPTED_ID.to_owned(), Some(new_pot(ADOPTED)));
                step.calls.extend([Call::Adopt, Call::Read { id, found }]);
            }
            ["imported"] => {
                ADOPTED_ID.clone_into(&mut self.world.state.entry(ADOPTED.to_owned()).or_default().id)
            }
            ["end"] => self.history.ending = Some(std::mem::take(&mut self.world)),
            _ => Self::observe(words, step),
        }
    }

    /// The results that only the status and the log show.
    fn observe(words: &[&str], step: &mut Step) {
        match *words {
            ["unmarked"] => step.view.is_reviewed_as_minimal = false,
            ["excluded", user] => step.view.excluded_users.extend([user.to_owned()]),
            ["drifted"] => step.view.is_drifted = true,
            ["held", action, address] => step
                .view
                .held
                .extend([(address.to_owned(), Action::parse(action).unwrap())]),
            ["next-check", time] => step.view.refresh.next_check = Some(time.to_owned()),
            ["not-edited"] => step.view.edit_succeeded = Some(false),
            ["not-accepted"] => step.subject = Subject::None,
            ["request-open"] => step.view.has_open_request = true,
            ["lock-released"] => step.view.has_awaited_dead_lock = true,
            ["paused"] => step.view.is_paused = true,
            ["edited"] => step.view.edit_succeeded = Some(true),
            ["pending", digest] => step.view.pending = Some(digest.to_owned()),
            ["delayed"] => step.view.is_delayed = true,
            ["ready"] => step.view.is_ready = true,
            ["copied"] => step.view.copy = SecretCopy::Complete,
            ["replicated"] => {
                let replica = &mut step.view.replica;
                replica.content = ReplicaContent::Current;
                (replica.is_written, replica.is_reported_current) = (true, true);
            }
            ["outdated"] => step.view.replica.content = ReplicaContent::Outdated,
            ["reported"] => step.view.replica.is_reported_current = false,
            ["logs", ref text @ ..] => step.published.push(Publication {
                place: "log",
                text: text.join(" "),
            }),
            _ => panic!("unknown result {words:?}"),
        }
    }

    fn plan(&mut self, commit: &Commit, omitted: Option<&str>, step: &mut Step) {
        let account = self.account();
        self.desired = self.setup.desired_at(commit);
        self.desired
            .retain(|address, _| Some(address.as_str()) != omitted);
        self.digest = format!(
            "{commit:?} {account:?} {:?} {}",
            self.setup.binding(),
            self.applies
        );
        step.view.pending = Some(self.digest.clone());
        let configuration = Evaluated {
            desired: self.desired.clone(),
            moved: commit.moved.clone(),
            output: commit.output,
            copies_secret: commit.copies_secret,
            lifecycle: commit.lifecycle.clone(),
        };
        step.calls.push(Call::Plan {
            account,
            configuration,
        });
        let read = |instance: &Instance| {
            let object = self
                .world
                .objects
                .get(&instance.id)
                .filter(|object| object.0 == account);
            Call::Read {
                id: instance.id.clone(),
                found: object.map(|object| object.1.clone()),
            }
        };
        step.calls.extend(self.world.state.values().map(read));
    }

    fn change(&mut self, action: &str, address: &str, after: Option<Values>) -> Call {
        let action = Action::parse(action).unwrap();
        let old = self
            .world
            .state
            .remove(address)
            .filter(|_| action != Action::Create);
        let id = old.map_or(format!("{address}-{}", self.history.steps.len()), |instance| {
            instance.id
        });
        self.world.objects.remove(&id);
        if let Some(values) = &after {
            self.world
                .objects
                .insert(id.clone(), (self.account(), values.clone()));
            self.world.state.insert(
                address.to_owned(),
                Instance {
                    id: id.clone(),
                    ..Instance::default()
                },
            );
        }
        let address = (action == Action::Create).then(|| address.to_owned());
        Call::Change {
            action,
            id,
            address,
            after,
        }
    }

    fn account(&self) -> Account {
        self.setup.credentials.account
    }
}

fn items(list: &str) -> impl Iterator<Item = Vec<&str>> {
    let items = list
        .split(',')
        .map(|item| Vec::from_iter(item.split_whitespace()));
    items.filter(|words| !words.is_empty())
}
