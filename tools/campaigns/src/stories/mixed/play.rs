//! The original or the replay of a story, with its own namespaces, operator, Git host and provider directory.

mod cluster;
mod database;
mod detour;
mod host;
mod incident;
mod inspect;
mod login;
mod queue;
mod submission;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, OWNER, REPOSITORY, StandIn};
use ashlar_testkit::operator_clock::Clock;
use ashlar_testkit::testbed::Api;
use ashlar_testkit::testbed::kiln::World;
use serde_json::json;

use super::event::{Event, Options, Stack};
use super::history::Facts;
use super::manifest::{self, Site};
use super::setup::Setup;
use super::situation::{Situation, View};
use crate::stories::api::ASHLAR;
use crate::stories::audience::RESOURCES;
use crate::stories::environment::Environment;
use crate::stories::operator::Operator;
use host::Pull;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Role {
    Original,
    Replay,
}

pub(super) struct Play<'a> {
    pub(super) view: View,
    /// The results of the current step.
    pub(super) facts: Facts,
    /// The total length of the quiet periods so far.
    pub(super) idle: Duration,
    pub(super) role: Role,
    options: Options,
    environment: &'a Environment<'a>,
    api: &'a Api,
    /// Declared before the servers that it uses, so that it stops first.
    operator: Operator,
    host: StandIn,
    world: World,
    site: Site,
    /// Only the replay's clock can be advanced.
    clock: Option<Clock>,
    /// The current name of each stack's Workspace.
    names: BTreeMap<Stack, String>,
    default_branch: String,
    /// All pull requests, including those of detours, by the host's number.
    pulls: BTreeMap<u64, Pull>,
    /// The host's number for each open pull request of the story.
    numbers: BTreeMap<usize, u64>,
    /// The objects that the last merge deletes, if its status was successful, and whether its report covered each.
    merged_deletions: BTreeMap<String, bool>,
    /// The host that the login of `app` names.
    provider_host: String,
    /// The host that was current when each digest first appeared.
    plan_hosts: BTreeMap<String, String>,
    /// The hosts whose move has stopped an apply.
    retried_hosts: BTreeSet<String>,
    /// Number of lines of the provider's log that have been read.
    log_lines: usize,
    /// Number of the unique names so far.
    serial: usize,
}

impl<'a> Play<'a> {
    /// Creates only the namespaces and the servers.
    pub(super) fn new(
        environment: &'a Environment<'a>,
        story: &str,
        role: Role,
        options: Options,
    ) -> Result<Self> {
        let name = format!("{story}-{role:?}").to_lowercase();
        let world = World::create(environment.worlds.join(&name))?;
        let clock = (role == Role::Replay && environment.has_test_clock)
            .then(|| Clock::new(world.path().join("clock")))
            .transpose()?;
        let namespaces = [name.clone(), format!("{name}-second")];
        environment.launcher.create_namespace(&name)?;
        environment.testbed.create_namespace(&namespaces[1])?;
        let published = [&RESOURCES[..], &[(ASHLAR, "pullrequests")]].concat();
        let watched = options.login.map_or(&[][..], |_| &published);
        let mut operator = Operator::new(environment.testbed, &name, watched)?;
        let host = if options.github {
            StandIn::github()?
        } else {
            StandIn::gitlab()?
        };
        let url = format!(
            "http://{}/{OWNER}/{REPOSITORY}",
            operator.traffic.relay(host.address())?
        );
        Ok(Self {
            view: View::default(),
            facts: Facts::default(),
            idle: Duration::ZERO,
            role,
            options,
            environment,
            api: &environment.testbed.api,
            operator,
            host,
            site: Site {
                namespaces,
                url,
                world: world.path().to_owned(),
            },
            world,
            clock,
            names: options
                .stacks()
                .into_iter()
                .map(|stack| (stack, stack.name()))
                .collect(),
            default_branch: DEFAULT_BRANCH.to_owned(),
            pulls: BTreeMap::new(),
            numbers: BTreeMap::new(),
            merged_deletions: BTreeMap::new(),
            provider_host: manifest::host(0),
            plan_hosts: BTreeMap::new(),
            retried_hosts: BTreeSet::new(),
            log_lines: 0,
            serial: 0,
        })
    }

    /// Begins a step, performs this play's part of the event, and waits for the results.
    pub(super) fn perform(&mut self, event: &Event, now: &Situation, next: &Setup) -> Result<()> {
        self.facts.changes.clear();
        self.facts.green_midway.clear();
        self.facts.merged_deletions.clear();
        self.facts.writes.clear();
        self.facts.approved_hosts.clear();
        self.facts.leaks.clear();
        self.facts.submission = None;
        self.facts.database.calls.clear();
        self.facts.database.is_approved = false;
        let (setup, is_original) = (&now.setup, self.role == Role::Original);
        if matches!(
            event,
            Event::Commit(_) | Event::Merge { .. } | Event::Destroy { .. } | Event::Delete { .. }
        ) {
            // Later deletions may have another cause.
            self.merged_deletions.clear();
        }
        match *event {
            Event::Approve { stack, number } if is_original || now.repeats_approval(stack, number) => {
                self.decide("approve", stack, number)?;
            }
            Event::Detour(detour) if !is_original => self.take_detour(detour, setup)?,
            Event::Detour(_) => return self.retry_failed_run(),
            Event::Begin | Event::Approve { .. } => return Ok(()),
            Event::Incident(incident) => self.have_incident(incident, setup, next)?,
            Event::Create(_) => self.create(&next.main)?,
            Event::Commit(_) => self.commit(&setup.main, &next.main)?,
            Event::Open { stacked, .. } => {
                let number = self.open(&setup.main, &next.requests[&next.opened].head, stacked)?;
                self.numbers.insert(next.opened, number);
            }
            Event::Push { number, .. } => self.push(
                number,
                &setup.requests[&number].head,
                &next.requests[&number].head,
            )?,
            Event::Unstack { number } => {
                self.retarget(self.numbers[&number], &self.default_branch.clone())?;
                self.request_poll()?;
            }
            Event::Merge { number, squash } => {
                self.read_report(self.numbers[&number], &setup.deletions(&next.main))?;
                self.merge(self.numbers[&number], squash)?;
                self.numbers.remove(&number);
            }
            Event::Reject { stack, number } => self.decide("reject", stack, number)?,
            Event::Manual { stack } => self.edit(stack, &json!({"approval": {"policy": "Manual"}}))?,
            Event::Auto { stack } => self.edit(stack, &json!({"approval": {"policy": "Auto"}}))?,
            Event::Deny | Event::Allow => self.label_namespaces(next.denies_deletions)?,
            Event::CloseWindow { stack } => self.edit(stack, &manifest::closed_window())?,
            Event::OpenWindow { stack } => self.edit(stack, &manifest::open_window())?,
            Event::Destroy { stack } => self.edit(stack, &json!({"mode": "Destroy"}))?,
            Event::Manage { stack } => self.edit(stack, &json!({"mode": "Manage"}))?,
            Event::Delete { stack } => self.write(|api| api.delete(&self.workspace(stack)))?,
            Event::MoveHost => self.move_host(next.moves)?,
        }
        self.settle()?;

        // A detour can cause a retry, so both plays retry after each one. Without a fault, the retry must succeed.
        if matches!(event, Event::Detour(_)) || next.faults.is_empty() {
            self.retry_failed_run()?;
        }
        Ok(())
    }

    fn unique_name(&mut self, prefix: &str) -> String {
        self.serial += 1;
        format!("{prefix}-{}", self.serial)
    }
}
