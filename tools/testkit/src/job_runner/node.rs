//! The connection, directories and processes that the Pods of one runner share.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::TcpListener,
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use anyhow::{Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use tempfile::TempDir;

use super::logs;
use crate::{cluster::Api, https};

const NODES: &str = "/api/v1/nodes";

pub(super) struct Node {
    pub(super) ashlar: PathBuf,
    pub(super) api: Api,
    namespace: String,
    directory: TempDir,
    /// The name of the Node object, which is created for the first bound Pod.
    name: Mutex<Option<String>>,
    /// Each process with the name of its Pod.
    processes: Mutex<Vec<(Pid, String)>>,
    deleted_pods: Mutex<BTreeSet<String>>,
    /// Set before the processes are killed, so that a Pod that is still being prepared does not start.
    is_stopped: AtomicBool,
    volumes: Mutex<BTreeMap<String, Arc<Mutex<PathBuf>>>>,
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Node {
    pub(super) fn start(ashlar: &Path, kubeconfig: &Path, namespace: &str) -> Result<Self> {
        // The path is short, because it holds Unix sockets.
        let directory = tempfile::Builder::new().prefix("j").tempdir_in("/tmp")?;
        Ok(Self {
            ashlar: ashlar.to_owned(),
            api: Api::of(kubeconfig),
            namespace: namespace.to_owned(),
            directory,
            name: Mutex::default(),
            processes: Mutex::default(),
            deleted_pods: Mutex::default(),
            is_stopped: AtomicBool::new(false),
            volumes: Mutex::default(),
        })
    }

    /// The API path of a core resource in the namespace.
    pub(super) fn path(&self, resource: &str) -> String {
        format!("/api/v1/namespaces/{}/{resource}", self.namespace)
    }

    pub(super) fn log(&self, pod: &str, container: &str) -> PathBuf {
        logs::file(self.directory.path(), pod, container)
    }

    /// The volume directory for a key. A Pod has it exclusively, so paths are as stable as in a container.
    pub(super) fn volumes(&self, key: &str) -> Arc<Mutex<PathBuf>> {
        let mut volumes = lock(&self.volumes);
        let next = self.directory.path().join(volumes.len().to_string());
        volumes
            .entry(key.to_owned())
            .or_insert_with(|| Arc::new(Mutex::new(next)))
            .clone()
    }

    /// Assigns a Pod to this node, so that the API server requests its logs here.
    pub(super) fn bind(&self, pod: &str) -> Result<()> {
        let mut name = lock(&self.name);
        if name.is_none() {
            *name = Some(self.register()?);
        }
        let binding = json!({"metadata": {"name": pod}, "target": {"kind": "Node", "name": *name}});
        self.api
            .post(&self.path(&format!("pods/{pod}/binding")), &binding)
    }

    fn register(&self) -> Result<String> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let (port, directory) = (listener.local_addr()?.port(), self.directory.path().to_owned());
        https::serve(listener, move |request| logs::respond(&directory, request))?;
        let name = format!("{}-{port}", self.namespace);
        let status = json!({
            "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": port}},
        });
        self.api
            .post(NODES, &json!({"metadata": {"name": name}, "status": status}))?;
        Ok(name)
    }

    pub(super) fn spawn(&self, pod: &str, command: &mut Command) -> Result<Child> {
        let mut processes = lock(&self.processes);
        ensure!(!self.is_stopped(), "the Job runner has stopped");
        let child = command.spawn()?;
        processes.push((Pid::from_child(&child), pod.to_owned()));
        Ok(child)
    }

    /// Reaps the process if it has exited. No signal can then reach another process with its ID.
    pub(super) fn try_wait(&self, child: &mut Child) -> Result<Option<ExitStatus>> {
        let mut processes = lock(&self.processes);
        let status = child.try_wait()?;
        if status.is_some() {
            processes.retain(|(pid, _)| *pid != Pid::from_child(child));
        }
        Ok(status)
    }

    /// Sends a signal to the Pods whose name starts with `prefix`, and returns their number.
    pub(super) fn signal(&self, prefix: &str, signal: Signal) -> usize {
        let processes = lock(&self.processes);
        let selected = processes.iter().filter(|(_, pod)| pod.starts_with(prefix));
        selected
            .filter(|(pid, _)| kill_process(*pid, signal).is_ok())
            .count()
    }

    pub(super) fn stop(&self) {
        self.is_stopped.store(true, Ordering::SeqCst);
        self.signal("", Signal::KILL);
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.is_stopped.load(Ordering::SeqCst)
    }

    pub(super) fn record_deletion(&self, pod: &str) {
        lock(&self.deleted_pods).insert(pod.to_owned());
    }

    pub(super) fn is_deleted(&self, pod: &str) -> bool {
        lock(&self.deleted_pods).contains(pod)
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if let Some(name) = lock(&self.name).take() {
            let _ = self.api.delete(&format!("{NODES}/{name}"));
        }
    }
}
