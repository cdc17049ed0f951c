//! Plays events in a namespace with its own operator, Git host, receiver and provider directory, and records the results.

mod host;
mod inspect;
mod mirror;
mod operator;
mod request;

use std::thread::sleep;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::git_hosts::{GitHost as _, OWNER, REPOSITORY, StandIn};
use ashlar_testkit::receiver::Receiver;
use ashlar_testkit::testbed::Api;
use ashlar_testkit::testbed::kiln::World;
use serde_json::Value;

use super::event::{Event, Host, Line};
use super::history::Step;
use super::manifest::Site;
use super::situation::Situation;
use super::weights::Weights;
use super::{judge, repair};
use crate::stories::api::{ASHLAR, CORE, DECISION_INTERVAL};
use crate::stories::audience::{Audience, Publication, RESOURCES};
use crate::stories::canary::MARKER;
use crate::stories::driver::{self, Stage as _, Story};
use crate::stories::environment::Environment;
use crate::stories::family::Family;
use crate::stories::operator::Operator;
use crate::stories::outcome::Played;
use crate::stories::verdict::Verdict;
use mirror::Mirror;

const INTEGRATIONS: [(&str, &str); 3] = [
    (ASHLAR, "repositories"),
    (ASHLAR, "pullrequests"),
    (ASHLAR, "notifiers"),
];
const STORAGE: [(&str, &str); 2] = [(CORE, "secrets"), ("/apis/coordination.k8s.io/v1", "leases")];

pub(super) struct Stage<'a> {
    /// The name of the namespace.
    pub(super) name: String,
    /// Never empty. The last step grows until the operator has settled.
    pub(super) steps: Vec<Step>,
    /// Whether the last step breaks a promise. The story then ends, because each further step would wait until its timeout.
    pub(super) has_violation: bool,
    environment: &'a Environment<'a>,
    api: &'a Api,
    /// Declared before the servers that it uses, so that it stops first.
    operator: Operator,
    host: StandIn,
    receiver: Receiver,
    site: Site,
    /// Watches the objects that may contain canaries.
    storage: Audience,
    mirror: Mirror,
    pull_requests: Vec<Value>,
    world: World,
    /// Number of lines of the provider's log that have been read.
    log_lines: usize,
    /// Number of the receiver's requests that have been read.
    attempts: usize,
    /// The text of the current step. It joins the step at its end, so that it is searched only once.
    published: Vec<Publication>,
}

impl<'a> Stage<'a> {
    /// Creates the objects of the `create` event, and waits for the first applies.
    pub(super) fn new(environment: &'a Environment<'a>, story: &Story<'_>) -> Result<Self> {
        let name = environment.namespace_name("p");
        environment.launcher.create_namespace(&name)?;
        let api = &environment.testbed.api;
        let readable = [RESOURCES.as_slice(), INTEGRATIONS.as_slice()].concat();
        let mut operator = Operator::new(environment.testbed, &name, &readable)?;
        let kind = host_of(story);
        let host = match kind {
            Host::Github => StandIn::github()?,
            Host::Gitlab => StandIn::gitlab()?,
        };
        let (receiver, world) = (Receiver::start()?, World::create(environment.worlds.join(&name))?);
        let site = Site {
            provider: host.provider().name(),
            url: format!(
                "http://{}/{OWNER}/{REPOSITORY}",
                operator.traffic.relay(host.address())?
            ),
            token: host.token(),
            receiver_url: receiver.url(&format!("/{MARKER}path")),
            world: world.path().to_owned(),
        };
        let mut stage = Self {
            steps: vec![Step::new(
                Line::implicit("begin", Event::Begin),
                Situation::default(),
            )],
            has_violation: false,
            environment,
            api,
            operator,
            host,
            receiver,
            site,
            storage: Audience::new(api, &name, &STORAGE)?,
            mirror: Mirror::default(),
            pull_requests: Vec::new(),
            world,
            log_lines: 0,
            attempts: 0,
            published: Vec::new(),
            name,
        };
        let created = stage.play_text(&format!("create {kind:?}").to_lowercase());
        created.with_context(|| format!("cannot create the objects in namespace {}", stage.name))?;
        Ok(stage)
    }

    pub(super) fn now(&self) -> &Situation {
        &self.steps[self.steps.len() - 1].now
    }

    /// The path of a collection in Ashlar's API group.
    fn collection(&self, resource: &str) -> String {
        format!("{ASHLAR}/namespaces/{}/{resource}", self.name)
    }

    fn secrets(&self) -> String {
        format!("{CORE}/namespaces/{}/secrets", self.name)
    }
}

impl driver::Stage for Stage<'_> {
    const FAMILY: Family = Family::Review;
    type Event = Event;
    type Weights = Weights;

    fn namespace(&self) -> &str {
        &self.name
    }

    fn situation(&self) -> (&Situation, &Event) {
        (self.now(), &self.steps[self.steps.len() - 1].line.event)
    }

    fn play(&mut self, line: &Line) -> Result<bool> {
        let event = &line.event;
        // `new` has already played the `create` line of a written story.
        if self
            .steps
            .get(1)
            .is_some_and(|create| create.line.event == *event)
        {
            return Ok(true);
        }
        let Some(mut next) = self.now().after(event).filter(|_| !self.has_violation) else {
            return Ok(false);
        };
        // A decision must be later than the previous one, and a review later than the comment.
        if matches!(event, Event::Review { .. }) || !self.now().decided_plans(event).is_empty() {
            sleep(DECISION_INTERVAL);
        }
        let transfers = self.operator.traffic.transfers();
        if !self.act_on_host(event, &mut next)? {
            return Ok(false);
        }
        self.request(event, &next)?;
        self.steps.push(Step::new(line.clone(), next));
        if is_watched(event) {
            self.operator.wait_for_transfer(transfers);
        }
        self.settle()?;
        if *event == Event::End {
            self.published.push(self.operator.scrape_metrics()?);
        }
        if let Some(step) = self.steps.last_mut() {
            step.published.append(&mut self.published);
        }
        let violations = self.host.violations();
        ensure!(
            violations.is_empty(),
            "the host received invalid requests: {violations:?}"
        );
        Ok(true)
    }

    fn is_stuck(&self) -> bool {
        self.has_violation
    }

    fn repair(&mut self) -> Result<()> {
        repair::finish(self)
    }

    fn steps(&self) -> Vec<Played> {
        self.steps.iter().map(Step::describe).collect()
    }

    fn minimal_plans(&self) -> usize {
        judge::minimal_plans(&self.steps)
    }

    fn judge(&self) -> Vec<Verdict> {
        judge::judge(&self.steps)
    }
}

/// GitLab is the default, because the operator does not pause between its writes.
fn host_of(story: &Story<'_>) -> Host {
    match story {
        Story::Random { seed, .. } if seed.is_multiple_of(2) => Host::Github,
        Story::Written(lines) => match lines.first().and_then(|line| Line::parse(line).ok()) {
            Some(Line {
                event: Event::Create { host },
                ..
            }) => host,
            _ => Host::Gitlab,
        },
        Story::Random { .. } => Host::Gitlab,
    }
}

/// Whether the event reaches the operator, through a watch or a webhook.
fn is_watched(event: &Event) -> bool {
    !matches!(
        event,
        Event::End
            | Event::Review { .. }
            | Event::Drift { .. }
            | Event::Fail { .. }
            | Event::HostDown { .. }
            | Event::LoseResponse
            | Event::GitDown
            | Event::ReceiverDown { .. }
    )
}
