//! Starts replicas that manage their own namespaces and reach the API server through a proxy.

use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::{OPERATOR_NAMESPACE, Replica, Testbed, start_proxy};
use crate::operator_clock::Clock;

const RBAC: &str = "/apis/rbac.authorization.k8s.io/v1/namespaces";
const METRICS: &str = "ASHLAR_METRICS_ADDRESS";
const CHECKS_NAMESPACE: &str = "ASHLAR_CHECKS_NAMESPACE";
const WEBHOOKS: &str = "ASHLAR_WEBHOOK_ADDRESS";

/// Starts replicas that each manage one or two namespaces.
///
/// It reads the Deployment and requests a token only once, because hundreds of replicas start.
pub struct Launcher<'a> {
    testbed: &'a Testbed,
    template: Command,
    kubeconfig: Value,
    /// The chart's Roles and RoleBindings in the operator's namespace, with their resource names.
    permissions: Vec<(&'static str, Value)>,
    /// The socket of a proxy that forwards requests to the API server with their own `Authorization` header.
    pub upstream: PathBuf,
}

impl<'a> Launcher<'a> {
    /// Prepares the replicas' command and credentials, and starts the [`Self::upstream`] proxy.
    pub fn new(testbed: &'a Testbed) -> Result<Self> {
        let directory = testbed.scratch.path.join("shared");
        fs::create_dir(&directory)?;
        let template = testbed.release.operator(&testbed.ashlar, &directory)?;
        let kubeconfig: Value = serde_json::from_slice(&fs::read(directory.join("kubeconfig"))?)?;
        // kubectl uses this token only for requests without one, and the API server rejects it.
        let mut anonymous = kubeconfig.clone();
        anonymous["users"][0]["user"] = json!({"token": "none"});
        let file = directory.join("anonymous.kubeconfig");
        fs::write(&file, anonymous.to_string())?;
        let mut kubectl = Command::new(testbed.cluster.kubectl().get_program());
        kubectl.arg("--kubeconfig").arg(file);
        let upstream = start_proxy(&testbed.process_group, kubectl, &directory)?.socket;
        let permissions = read_permissions(testbed, OPERATOR_NAMESPACE)?;
        Ok(Self {
            testbed,
            template,
            kubeconfig,
            permissions,
            upstream,
        })
    }

    /// Creates a namespace in which the operator has the same permissions as in its own.
    pub fn create_namespace(&self, name: &str) -> Result<()> {
        self.create_with_permissions(name, &self.permissions)
    }

    /// Creates a namespace in which the operator has the same permissions as in the chart's `checks.namespace`.
    pub fn create_checks_namespace(&self, name: &str) -> Result<()> {
        let variable = self
            .template
            .get_envs()
            .find(|(variable, _)| *variable == CHECKS_NAMESPACE);
        let original = variable
            .and_then(|(_, value)| value?.to_str())
            .context("checks.namespace is not set")?;
        self.create_with_permissions(name, &read_permissions(self.testbed, original)?)
    }

    fn create_with_permissions(&self, name: &str, permissions: &[(&str, Value)]) -> Result<()> {
        self.testbed.create_namespace(name)?;
        for (resource, object) in permissions {
            self.testbed
                .api
                .post(&format!("{RBAC}/{name}/{resource}"), object)?;
        }
        Ok(())
    }

    /// Starts a replica whose key and Leases are also in `namespace`, so that it does not see the replicas of other namespaces.
    pub fn start(&self, id: String, namespace: &str, proxy: SocketAddr) -> Result<Replica> {
        let cluster = json!({"server": format!("http://{proxy}")});
        self.launch(id, namespace, namespace, cluster, &[])
    }

    /// Like [`Self::start`], for a relay that passes TLS connections to the API server. The replica serves its
    /// metrics at `metrics`, and plans for the checks in `checks_namespace` at `plans`.
    pub fn start_with_checks(
        &self,
        id: String,
        [namespace, checks_namespace]: [&str; 2],
        relay: SocketAddr,
        metrics: SocketAddr,
        plans: SocketAddr,
    ) -> Result<Replica> {
        let variables = [
            (METRICS, metrics.to_string()),
            (CHECKS_NAMESPACE, checks_namespace.to_owned()),
            ("ASHLAR_CHECKS_ADDRESS", plans.to_string()),
            ("ASHLAR_CHECKS_URL", format!("http://{plans}")),
        ];
        self.launch(id, namespace, namespace, self.cluster_behind(relay), &variables)
    }

    /// Starts a replica behind a TLS relay, with the key, the Leases and the moved states in `operator_namespace`, which
    /// [`Self::create_namespace`] must have created. `namespace` can then be deleted.
    pub fn start_apart(
        &self,
        id: String,
        namespace: &str,
        operator_namespace: &str,
        relay: SocketAddr,
        metrics: SocketAddr,
    ) -> Result<Replica> {
        let cluster = self.cluster_behind(relay);
        self.launch(
            id,
            namespace,
            operator_namespace,
            cluster,
            &[(METRICS, metrics.to_string())],
        )
    }

    /// Starts a replica behind a TLS relay. It receives the webhooks of Git hosts at `webhooks`.
    pub fn start_with_webhooks(
        &self,
        id: String,
        namespace: &str,
        relay: SocketAddr,
        metrics: SocketAddr,
        webhooks: SocketAddr,
    ) -> Result<Replica> {
        let addresses = [(METRICS, metrics.to_string()), (WEBHOOKS, webhooks.to_string())];
        self.launch(id, namespace, namespace, self.cluster_behind(relay), &addresses)
    }

    /// Starts a replica behind a TLS relay, which follows `clock` if there is one. It manages `namespace`, which has its
    /// key and Leases, and `second_namespace`.
    pub fn start_with_clock(
        &self,
        id: String,
        [namespace, second_namespace]: &[String; 2],
        relay: SocketAddr,
        clock: Option<&Clock>,
    ) -> Result<Replica> {
        let namespaces = format!("{namespace},{second_namespace}");
        let mut command = self.command(&id, &namespaces, namespace, self.cluster_behind(relay))?;
        command.args(clock.map(Clock::argument));
        self.spawn(id, command)
    }

    fn cluster_behind(&self, relay: SocketAddr) -> Value {
        let mut cluster = self.kubeconfig["clusters"][0]["cluster"].clone();
        cluster["server"] = format!("https://{relay}").into();
        cluster
    }

    fn launch(
        &self,
        id: String,
        namespaces: &str,
        operator_namespace: &str,
        cluster: Value,
        more_variables: &[(&str, String)],
    ) -> Result<Replica> {
        let mut command = self.command(&id, namespaces, operator_namespace, cluster)?;
        command.envs(more_variables.iter().cloned());
        self.spawn(id, command)
    }

    /// `namespaces` are separated by commas.
    fn command(
        &self,
        id: &str,
        namespaces: &str,
        operator_namespace: &str,
        cluster: Value,
    ) -> Result<Command> {
        let directory = self.testbed.scratch.path.join(id);
        fs::create_dir(&directory)?;
        let mut kubeconfig = self.kubeconfig.clone();
        kubeconfig["clusters"][0]["cluster"] = cluster;
        fs::write(directory.join("kubeconfig"), kubeconfig.to_string())?;
        let variables = self.template.get_envs();
        let mut command = Command::new(self.template.get_program());
        command
            .args(self.template.get_args())
            .env_clear()
            .envs(variables.filter_map(|(name, value)| Some((name, value?))))
            .env("ASHLAR_NAMESPACES", namespaces)
            .env("ASHLAR_OPERATOR_NAMESPACE", operator_namespace)
            .env("ASHLAR_WORK_DIR", directory.join("w"))
            .env("KUBECONFIG", directory.join("kubeconfig"));
        Ok(command)
    }

    fn spawn(&self, id: String, command: Command) -> Result<Replica> {
        let log = self.testbed.scratch.path.join(format!("{id}.log"));
        Replica::start(id, command, log, &self.testbed.process_group)
    }
}

/// The Roles and RoleBindings of a namespace, with their resource names.
fn read_permissions(testbed: &Testbed, namespace: &str) -> Result<Vec<(&'static str, Value)>> {
    let mut permissions = Vec::new();
    for resource in ["roles", "rolebindings"] {
        let list = testbed.api.get(&format!("{RBAC}/{namespace}/{resource}"))?;
        for mut object in list["items"].as_array().into_iter().flatten().cloned() {
            object["metadata"] = json!({"name": object["metadata"]["name"]});
            permissions.push((resource, object));
        }
    }
    Ok(permissions)
}
