//! Stands in for the scheduler and the kubelet: runs the Pods of a namespace's Jobs as local processes.
//!
//! A container without a `command` runs `ashlar`, and any other runs a program of this machine. Nothing is isolated or limited.
//! The Pod of a check is bound to a Node, has a log, and stops when it is deleted. The Pod of a run outlives its object,
//! as on an unreachable node.

mod container;
mod logs;
mod node;
mod pod;
mod sources;

use std::{
    collections::BTreeSet,
    io::Read,
    net::Shutdown,
    os::unix::net::UnixStream,
    path::Path,
    sync::Arc,
    thread::{self, JoinHandle},
};

use anyhow::Result;
use rustix::process::Signal;
use serde_json::Value;

use node::Node;

/// Pulling an image from this registry fails.
pub const MISSING_REGISTRY: &str = "missing.invalid";

/// Runs Pods until it is dropped, which kills their processes.
pub struct JobRunner {
    watch: UnixStream,
    node: Arc<Node>,
    thread: Option<JoinHandle<()>>,
}

impl JobRunner {
    /// Runs the existing and future Pods of `namespace` with the binary `ashlar`.
    pub fn start(ashlar: &Path, kubeconfig: &Path, namespace: &str) -> Result<Self> {
        let node = Arc::new(Node::start(ashlar, kubeconfig, namespace)?);
        let path = node.path("pods?watch=true&resourceVersion=0&timeoutSeconds=86400");
        let events = node.api.request("GET", &path, "")?;
        Ok(Self {
            watch: events.get_ref().try_clone()?,
            node: node.clone(),
            thread: Some(thread::spawn(move || run_pods(&node, events))),
        })
    }

    /// Ignores the Pods that are created from now on, so that another runner can take them. Running Pods continue.
    pub fn cordon(&mut self) {
        let _ = self.watch.shutdown(Shutdown::Both);
    }

    /// Sends a signal to the process of every running Pod.
    pub fn signal(&self, signal: Signal) {
        self.node.signal("", signal);
    }

    /// Sends a signal to the Pods of reusable Jobs only, and returns their number.
    pub fn signal_reusable(&self, signal: Signal) -> usize {
        self.node.signal("ashlar-plans-", signal)
    }
}

impl Drop for JobRunner {
    fn drop(&mut self) {
        self.cordon();
        self.node.stop();
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

/// Returns when the watch and all its Pods have ended.
fn run_pods(node: &Node, events: impl Read) {
    let events = serde_json::Deserializer::from_reader(events).into_iter::<Value>();
    let mut seen = BTreeSet::new();
    thread::scope(|scope| {
        for mut event in events.map_while(Result::ok) {
            let pod = event["object"].take();
            let Some(name) = pod["metadata"]["name"].as_str() else {
                continue;
            };
            if event["type"] == "DELETED" || pod["metadata"]["deletionTimestamp"].is_string() {
                node.record_deletion(name);
            } else if seen.insert(name.to_owned()) {
                scope.spawn(move || pod::run(node, &pod));
            }
        }
    });
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}
