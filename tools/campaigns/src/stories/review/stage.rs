//! Plays events in a namespace with its own operator, Git host, receiver and provider directory, and records what follows.

mod host;
mod inspect;
mod mirror;
mod operator;
mod request;

use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::thread::sleep;

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::{GitHost as _, OWNER, REPOSITORY, StandIn};
use ashlar_testkit::receiver::Receiver;
use serde_json::Value;

use super::event::{Event, Host, Line};
use super::history::Step;
use super::manifest::Site;
use super::situation::Situation;
use crate::stories::audience::{self, ASHLAR, Audience, CORE, RESOURCES};
use crate::stories::canary::MARKER;
use crate::stories::history::Publication;
use crate::stories::stage::{DECISION_INTERVAL, Environment};
use crate::stories::traffic::Traffic;
use ashlar_testkit::testbed::kiln::World;
use ashlar_testkit::testbed::{Api, Replica};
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
    /// Whether the last step breaks a promise. The story then ends, because each further step would wait in vain.
    pub(super) has_violation: bool,
    environment: &'a Environment<'a>,
    api: &'a Api,
    /// Declared before the servers that it uses, so that it stops first.
    operator: Option<Replica>,
    host: StandIn,
    receiver: Receiver,
    site: Site,
    traffic: Traffic,
    api_relay: SocketAddr,
    audience: Audience,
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
    pub(super) fn new(environment: &'a Environment<'a>, host: Host) -> Result<Self> {
        let name = format!("p{}", environment.stages.fetch_add(1, Ordering::Relaxed));
        environment.launcher.create_namespace(&name)?;
        let (api, mut traffic) = (&environment.testbed.api, Traffic::default());
        let host = match host {
            Host::Github => StandIn::github()?,
            Host::Gitlab => StandIn::gitlab()?,
        };
        let (receiver, world) = (Receiver::start()?, World::create(environment.worlds.join(&name))?);
        let site = Site {
            provider: host.provider().name(),
            url: format!("http://{}/{OWNER}/{REPOSITORY}", traffic.relay(host.address())?),
            token: host.token(),
            receiver_url: receiver.url(&format!("/{MARKER}path")),
            world: world.0.clone(),
        };
        let api_server = environment.testbed.cluster.url();
        let readable = [RESOURCES.as_slice(), INTEGRATIONS.as_slice()].concat();
        Ok(Self {
            steps: vec![Step::new(Line::begin(), Situation::default())],
            has_violation: false,
            environment,
            api,
            operator: None,
            host,
            receiver,
            site,
            api_relay: traffic.relay(api_server.trim_start_matches("https://").parse()?)?,
            traffic,
            audience: Audience::of(api, &name, &readable)?,
            storage: Audience::of(api, &name, &STORAGE)?,
            mirror: Mirror::default(),
            pull_requests: Vec::new(),
            world,
            log_lines: 0,
            attempts: 0,
            published: Vec::new(),
            name,
        })
    }

    pub(super) fn now(&self) -> &Situation {
        &self.steps[self.steps.len() - 1].now
    }

    /// Returns whether the event applies. One that does not, such as `approve` without a plan, is skipped.
    pub(super) fn play(&mut self, line: &Line) -> Result<bool> {
        let event = &line.event;
        let Some(mut next) = self.now().after(event).filter(|_| !self.has_violation) else {
            return Ok(false);
        };
        // A decision must be later than the previous one, and a review later than the comment.
        if matches!(event, Event::Review { .. }) || !self.now().decided_plans(event).is_empty() {
            sleep(DECISION_INTERVAL);
        }
        let transfers = self.traffic.transfers();
        if !self.act_on_host(event, &mut next)? {
            return Ok(false);
        }
        self.request(event, &next)?;
        self.steps.push(Step::new(line.clone(), next));
        if is_watched(event) {
            self.traffic.wait_for_transfer(transfers);
        }
        self.settle()?;
        if *event == Event::End {
            self.published.push(audience::scrape_metrics(self.api_relay)?);
        }
        if let Some(step) = self.steps.last_mut() {
            step.published.append(&mut self.published);
        }
        let violations = self.host.violations();
        ensure!(
            violations.is_empty(),
            "the host got invalid requests: {violations:?}"
        );
        Ok(true)
    }

    /// The path of a collection in Ashlar's API group.
    fn collection(&self, resource: &str) -> String {
        format!("{ASHLAR}/namespaces/{}/{resource}", self.name)
    }

    fn secrets(&self) -> String {
        format!("{CORE}/namespaces/{}/secrets", self.name)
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

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}
