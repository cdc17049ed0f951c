//! Mistypes each name, reference and expression in a full example of each kind that users write, one at a time.
//!
//! The API server must reject the typo, or a status must quote it. Every Workspace is ready before each typo.

mod exceptions;
mod generate;

use std::{
    collections::BTreeSet,
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Hosts, Namespace, Operator, condition, eventually};
use ashlar_testkit::{
    git_hosts::{GitHost, StandIn},
    object_server::ObjectServer,
    receiver::Receiver,
};
use serde_json::{Value, json};

use self::{
    exceptions::{EXCEPTIONS, Exception, is_match},
    generate::{Site, sites, string_fields},
};
use crate::team::ACTIVATION_DELAY;

const REPORT_TIMEOUT: Duration = Duration::from_secs(60);
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
/// Warnings that the fields of a full example cause even without a mistake.
const ADVICE: [&str; 2] = ["Resource targeting is in effect", "require can be bypassed"];
const RESOURCES: &str = "resource \"terraform_data\" \"a\" {}\nresource \"terraform_data\" \"b\" {}\n";

/// Each group of examples has its own test, because a typo takes several seconds on a busy machine.
#[derive(Clone, Copy, PartialEq)]
enum Group {
    MainWorkspace,
    OtherWorkspaces,
    OtherKinds,
}

struct Example<'a> {
    namespace: &'a Namespace,
    manifest: Value,
    kind: String,
    collection: String,
    url: String,
}

impl<'a> Example<'a> {
    fn new(namespace: &'a Namespace, manifest: Value) -> Self {
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let kind = text(&manifest["kind"]);
        let collection = collection(namespace, &kind);
        Self {
            url: format!("{collection}/{}", text(&manifest["metadata"]["name"])),
            namespace,
            manifest,
            kind,
            collection,
        }
    }

    fn group(&self) -> Group {
        match &*self.kind {
            "Workspace" if self.manifest["metadata"]["name"] == "app" => Group::MainWorkspace,
            "Workspace" => Group::OtherWorkspaces,
            _ => Group::OtherKinds,
        }
    }

    /// A request cannot be edited, so each typo is a new object.
    fn is_request(&self) -> bool {
        matches!(&*self.kind, "Operation" | "PlanApproval")
    }

    fn sites(&self) -> Vec<Site> {
        sites(&self.manifest["spec"], &self.kind, "")
    }

    /// All Workspaces, because the plan that shows a mistake in another object belongs to one of them.
    fn workspaces(&self) -> Result<Vec<Value>> {
        let mut list = self
            .namespace
            .api()
            .get(&collection(self.namespace, "Workspace"))?;
        Ok(serde_json::from_value(list["items"].take())?)
    }

    fn object(&self) -> Result<Value> {
        self.namespace.api().get(&self.url)
    }

    fn wait_ready(&self) -> Result<()> {
        let is_ready = |object: &Value| condition(object, "Ready").as_deref() == Some("True");
        let recovered = poll(RECOVERY_TIMEOUT, || {
            Ok((self.is_request() || is_ready(&self.object()?)) && self.workspaces()?.iter().all(is_ready))
        })?;
        ensure!(
            recovered,
            "{} or a Workspace is not ready: {:#}",
            self.url,
            json!(self.workspaces()?)
        );
        Ok(())
    }

    /// Returns whether the typo was rejected or reported. `number` makes it unique, because a status can retain earlier messages.
    fn is_noticed(&self, site: &Site, exception: Option<Exception>, number: usize) -> Result<bool> {
        let (api, suffix) = (self.namespace.api(), format!("x{number:03}"));
        let [typo, undo] = site
            .mistype(&self.manifest["spec"], &suffix)
            .context("no such field")?;
        let mut manifest = self.manifest.clone();
        manifest["spec"] = typo;
        let written = match self.is_request() {
            true => api.post(&self.collection, &manifest),
            false => api.patch(&self.url, &manifest),
        };
        match written {
            Err(error)
                if ["(403)", "(422)"]
                    .iter()
                    .any(|code| error.to_string().contains(code)) =>
            {
                return Ok(true);
            }
            written => written?,
        }
        if matches!(exception, Some(Exception::NextPlan)) {
            self.wait_ready()?;
            self.namespace.request("app", &number.to_string())?;
        }
        let expected = match exception {
            Some(Exception::NamedAs(text)) => text.to_owned(),
            // A message can have another form of a URL.
            _ => format!("{}{suffix}", site.word.rsplit('/').next().unwrap_or_default()),
        };
        let names_typo = |object: &Value| object["status"].to_string().contains(&expected);
        // An object must report its own references, even if no Workspace uses it.
        let is_own = site.path.contains("valueFrom");
        let is_named = poll(REPORT_TIMEOUT, || {
            Ok(names_typo(&self.object()?) || (!is_own && self.workspaces()?.iter().any(names_typo)))
        })?;
        match self.is_request() {
            true => api.delete(&self.url)?,
            false => api.patch(&self.url, &json!({"spec": undo}))?,
        }
        self.wait_ready()?;
        Ok(is_named)
    }
}

fn plural(kind: &str) -> String {
    let kind = kind.to_lowercase();
    match kind.strip_suffix('y') {
        Some(stem) => format!("{stem}ies"),
        None => format!("{kind}s"),
    }
}

fn collection(namespace: &Namespace, kind: &str) -> String {
    let scope = match kind {
        "PlanPolicy" | "ClusterProviderConfig" => String::new(),
        _ => format!("namespaces/{}/", namespace.name),
    };
    format!("/apis/ashlar.dev/v1alpha1/{scope}{}", plural(kind))
}

/// Returns false after the timeout. Each poll lists the Workspaces, so long waits poll less often.
fn poll(timeout: Duration, reached: impl Fn() -> Result<bool>) -> Result<bool> {
    let start = Instant::now();
    while start.elapsed() < timeout {
        sleep((start.elapsed() / 3).clamp(Duration::from_millis(150), Duration::from_secs(1)));
        if reached()? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Creates the inputs and the examples, and waits until they are ready.
fn create_examples<'a>(
    namespace: &'a Namespace,
    hosts: &Hosts,
    objects: &ObjectServer,
    git_host: &StandIn,
    receiver: &Receiver,
) -> Result<Vec<Example<'a>>> {
    let (api, git) = (namespace.api(), hosts.address("http"));
    let call = format!("module \"child\" {{\n  source = \"git::http://{git}/git/child.git\"\n}}\n");
    hosts.commit("child", &[("main.tf", "output \"a\" { value = 1 }\n")])?;
    hosts.commit(
        "root",
        &[
            ("deploy/main.tf", &format!("{RESOURCES}{call}")),
            ("deploy/prod.tfvars", "\n"),
        ],
    )?;
    hosts.push("root:stable", &[("main.tf", RESOURCES)])?;
    let outputs = json!({"a": {"value": "a", "type": "string"}});
    let state = json!({"version": 4, "lineage": "trial", "serial": 1, "outputs": outputs});
    objects.put("states/trial", state.to_string().into());
    let user = namespace.kubectl(&["auth", "whoami", "-o=jsonpath={.status.userInfo.username}"])?;
    let fill = |text: &str| {
        text.replace("$NAMESPACE", &namespace.name)
            .replace("$WORLD", &namespace.world.path().to_string_lossy())
            .replace("$GIT", git)
            .replace("$S3", &objects.url())
            .replace("$OCI", hosts.address("oci"))
            .replace("$REPOSITORY_URL", &git_host.url())
            .replace("$API_URL", &git_host.api_url())
            .replace("$TOKEN", &git_host.token())
            .replace("$RECEIVER", &receiver.url("/messages"))
            .replace("$USER", user.trim())
    };
    namespace.apply(&fill(include_str!("typos/inputs.yaml")))?;
    let manifests: Vec<Value> = serde_saphyr::from_multiple(&fill(include_str!("typos/examples.yaml")))?;
    let examples = Vec::from_iter(
        manifests
            .into_iter()
            .map(|manifest| Example::new(namespace, manifest)),
    );
    for example in &examples {
        let query = if example.is_request() { "?dryRun=All" } else { "" };
        api.post(&format!("{}{query}", example.collection), &example.manifest)?;
    }
    for example in examples.iter().filter(|example| !example.is_request()) {
        example.wait_ready()?;
        let status = example.object()?["status"].take();
        let lists = [&status["warnings"], &status["plan"]["warnings"]];
        let mut warnings = lists.into_iter().filter_map(Value::as_array).flatten();
        let is_clean = warnings.all(|warning| ADVICE.iter().any(|text| warning.to_string().contains(text)));
        ensure!(is_clean, "a correct example has warnings: {status:#}");
    }
    Ok(examples)
}

/// A new field needs an example or an exception, and an exception needs a field.
fn check_coverage(namespace: &Namespace, examples: &[Example<'_>]) -> Result<()> {
    let mut fields = BTreeSet::new();
    for kind in BTreeSet::from_iter(examples.iter().map(|example| &example.kind)) {
        let crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        let crd = namespace
            .api()
            .get(&format!("{crds}/{}.ashlar.dev", plural(kind)))?;
        let schema = &crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"];
        fields.extend(string_fields(&schema["properties"]["spec"], kind));
    }
    let sites = Vec::from_iter(examples.iter().flat_map(Example::sites));
    for field in &fields {
        let is_covered =
            sites.iter().any(|site| site.path == *field) || exceptions::find(field, "").is_some();
        ensure!(is_covered, "{field} is neither in an example nor an exception");
    }
    for (patterns, _, reason) in EXCEPTIONS {
        for pattern in *patterns {
            let is_used = fields.iter().any(|field| is_match(pattern, field, ""))
                || sites.iter().any(|site| is_match(pattern, &site.path, &site.word));
            ensure!(is_used, "the exception {pattern} ({reason}) matches nothing");
        }
    }
    Ok(())
}

/// Makes each typo in the examples of `group`, and then calls `check_afterwards` while the operator still runs.
fn check_typos(group: Group, check_afterwards: impl FnOnce(&Namespace) -> Result<()>) -> Result<()> {
    let bench = Bench::open()?;
    let namespace =
        Namespace::with_values(&bench, "typos", &["identity.serviceAccounts=optional".to_owned()])?;
    let (name, hosts) = (&*namespace.name, Hosts::start()?);
    // The events of cluster-scoped objects belong to a namespace that this operator does not watch.
    let account = format!("--serviceaccount={name}:ashlar");
    bench.kubectl(&[
        "-n=default",
        "create",
        "role",
        name,
        "--verb=create",
        "--resource=events.events.k8s.io",
    ])?;
    bench.kubectl(&[
        "-n=default",
        "create",
        "rolebinding",
        name,
        "--role",
        name,
        &account,
    ])?;
    let _operator = Operator::start(&namespace, &["--webhook-address", "127.0.0.1:0"])?;
    sleep(ACTIVATION_DELAY);
    let objects = ObjectServer::start()?;
    let (git_host, receiver) = (StandIn::gitlab()?, Receiver::start()?);
    let examples = create_examples(&namespace, &hosts, &objects, &git_host, &receiver)?;
    check_coverage(&namespace, &examples)?;

    let mut count = 0;
    for example in examples.iter().filter(|example| example.group() == group) {
        for site in example.sites() {
            let exception = exceptions::find(&site.path, &site.word);
            if matches!(exception, Some(Exception::Unchecked)) {
                continue;
            }
            count += 1;
            let subject = format!("{}={}", site.path, site.word);
            let is_noticed = example
                .is_noticed(&site, exception, count)
                .context(subject.clone())?;
            ensure!(is_noticed, "the typo in {subject} was not rejected or reported");
        }
    }
    ensure!(count > 0, "the group has no examples");

    check_afterwards(&namespace)?;
    bench
        .kubectl(&["delete", "planpolicy,clusterproviderconfig", name])
        .map(drop)
}

fn check_event(bench: &Bench, namespace: &str, kind: &str, name: &str, reason: &str) -> Result<()> {
    let selector = format!("--field-selector=involvedObject.kind={kind},involvedObject.name={name}");
    let events = bench.kubectl(&["-n", namespace, "get", "events", &selector])?;
    ensure!(events.contains(reason), "{kind} has no {reason} event: {events}");
    Ok(())
}

#[test]
fn every_typo_in_the_main_workspace_is_rejected_or_reported() -> Result<()> {
    check_typos(Group::MainWorkspace, |namespace| {
        check_event(
            &namespace.bench,
            &namespace.name,
            "Workspace",
            "app",
            "SpecWarning",
        )
    })
}

#[test]
fn every_typo_in_the_other_workspaces_is_rejected_or_reported() -> Result<()> {
    check_typos(Group::OtherWorkspaces, |_| Ok(()))
}

#[test]
fn every_typo_in_the_other_kinds_is_rejected_or_reported() -> Result<()> {
    check_typos(Group::OtherKinds, |namespace| {
        let (bench, name) = (&namespace.bench, &*namespace.name);
        let policy = format!("{}/{name}", collection(namespace, "PlanPolicy"));
        eventually("the policy has counted its matches", || {
            let status = namespace.api().get(&policy)?["status"].take();
            let matches = |rule: &str| status["matches"][rule].as_i64();
            Ok(status["coveredNamespaces"] == 1
                && matches("every-plan") > Some(0)
                && matches("forgets") == Some(0))
        })?;

        check_event(bench, name, "ProviderConfig", "kiln", "InputMissing")?;
        check_event(bench, name, "Operation", "request", "WorkspaceNotFound")?;
        check_event(bench, "default", "ClusterProviderConfig", name, "InputMissing")
    })
}
