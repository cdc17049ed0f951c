//! An operator with one Repository on a real Gitea.

use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::git_hosts::{BOT, GitHost, Gitea};
use ashlar_testkit::testbed::{Scratch, Testbed};
use ashlar_testkit::tools::Tools;
use serde_json::{Value, json};

const NAMESPACE: &str = "team";
const REPOSITORY: &str = "infra";
const WEBHOOK_TOKEN: &str = "benchmark";
/// The resolution of the measurement. More frequent requests would take CPU time from the operator.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const TIMEOUT: Duration = Duration::from_secs(180);

/// How the operator learns of a push.
#[derive(Clone, Copy)]
pub(crate) enum Trigger {
    Webhook,
    Poll { seconds: u32 },
}

impl Trigger {
    fn interval(self) -> String {
        match self {
            Self::Webhook => "24h".to_owned(),
            Self::Poll { seconds } => format!("{seconds}s"),
        }
    }
}

/// Starts Gitea, a control plane and one replica. `mirror` names the tool that has the providers.
pub(crate) fn start(
    tools: &Tools,
    mirror: &str,
    ashlar: &Path,
    trigger: Trigger,
) -> Result<(Testbed, Gitea)> {
    let gitea = Gitea::start(tools.path("ASHLAR_GITEA")?)?;
    let scratch = Scratch::new()?;
    let cluster = Cluster::up(&scratch.cluster(), tools)?;
    let webhook_address = ashlar_testkit::ports::reserve()?;
    let values = [
        format!("providerMirrors={{{}}}", tools.path(mirror)?.display()),
        "sources.permittedNetworks={127.0.0.0/8}".to_owned(),
        format!("extraArgs={{--webhook-address,{webhook_address}}}"),
    ];
    let mut testbed = Testbed::install(scratch, cluster, tools, ashlar, &values)?;
    testbed.create_namespace(NAMESPACE)?;
    testbed.start_replicas(1)?;
    create_repository(&testbed, &gitea, trigger)?;
    if matches!(trigger, Trigger::Webhook) {
        let url = format!("http://{webhook_address}/hooks/{NAMESPACE}/{REPOSITORY}");
        gitea.add_webhook(&url, WEBHOOK_TOKEN)?;
    }
    Ok((testbed, gitea))
}

fn create_repository(testbed: &Testbed, gitea: &Gitea, trigger: Trigger) -> Result<()> {
    let secrets = format!("/api/v1/namespaces/{NAMESPACE}/secrets");
    for (name, data) in [
        ("host", json!({"token": gitea.token()})),
        ("git", json!({"username": BOT, "password": gitea.token()})),
        ("webhook", json!({"token": WEBHOOK_TOKEN})),
    ] {
        testbed
            .api
            .post(&secrets, &json!({"metadata": {"name": name}, "stringData": data}))?;
    }
    let repository = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": REPOSITORY},
        "spec": {
            "provider": "Gitea", "url": gitea.url(), "secretRef": {"name": "host"},
            "webhook": {"secretRef": {"name": "webhook"}}, "pullRequests": {"interval": trigger.interval()},
        },
    });
    let path = format!("/apis/ashlar.dev/v1alpha1/namespaces/{NAMESPACE}/repositories");
    testbed.api.post(&path, &repository)
}

/// Creates a Workspace with previews for the directory `stacks/NAME`.
pub(crate) fn create_workspace(
    testbed: &Testbed,
    gitea: &Gitea,
    name: &str,
    env: &Value,
    trigger: Trigger,
) -> Result<()> {
    let spec = json!({
        "source": {
            "git": {"url": gitea.url(), "secretRef": {"name": "git"}, "interval": trigger.interval()},
            "path": format!("stacks/{name}"),
        },
        "pullRequests": {"repositoryRef": {"name": REPOSITORY}},
        "approval": {"policy": "Auto"},
        "env": env,
        "interval": "24h",
    });
    testbed.api.create_workspace(NAMESPACE, name, &spec)
}

/// Waits for the comment on `commit`. One about unfinished or failed previews has a different headline.
pub(crate) fn wait_for_result(
    testbed: &mut Testbed,
    gitea: &Gitea,
    number: u64,
    commit: &str,
    (affected, total): (usize, usize),
) -> Result<()> {
    let plural = if affected == 1 { "" } else { "s" };
    let headline = format!("### Ashlar: {affected} Workspace{plural} with changes");
    let scope = format!("Preview of commit `{commit:.12}` for {affected} of {total} Workspaces");
    let start = Instant::now();
    loop {
        let comments = gitea.comments(number)?;
        let text = comments.first().map_or("", |comment| comment.text.as_str());
        if text.contains(&headline) && text.contains(&scope) {
            return Ok(());
        }
        ensure!(
            start.elapsed() < TIMEOUT,
            "the comment does not show the result of {commit} after {TIMEOUT:?}:\n{text}"
        );
        testbed.check_health()?;
        sleep(POLL_INTERVAL);
    }
}
