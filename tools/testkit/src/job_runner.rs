//! Stands in for the scheduler and the kubelet: runs the Pods of a namespace's Jobs as local processes.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, File},
    io::BufReader,
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    thread,
};

use anyhow::{Context, Result};
use base64::{Engine, prelude::BASE64_STANDARD};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::process::{self, remove_directory, tail};
use crate::tools;

/// Runs Pods until it is dropped, which kills their processes.
pub struct JobRunner {
    watch: Child,
    node: Arc<Node>,
}

struct Node {
    ashlar: PathBuf,
    kubeconfig: PathBuf,
    namespace: String,
    directory: TempDir,
    /// The running processes, by Pod.
    processes: Mutex<BTreeMap<String, Pid>>,
    /// Set before the processes are killed, so that a Pod that is still being prepared does not start.
    is_stopped: AtomicBool,
    /// The volume directory of each Workspace. A Pod has it exclusively, so paths are as stable as in a container.
    volumes: Mutex<BTreeMap<String, Arc<Mutex<PathBuf>>>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn kubectl(kubeconfig: &Path, namespace: &str) -> Result<Command> {
    let mut command = Command::new(tools::kubectl()?);
    command
        .args(["--namespace", namespace])
        .env("KUBECONFIG", kubeconfig);
    Ok(command)
}

impl JobRunner {
    /// Runs the existing and future Pods of `namespace` with the binary `ashlar`.
    pub fn start(ashlar: &Path, kubeconfig: &Path, namespace: &str) -> Result<Self> {
        let mut watch = kubectl(kubeconfig, namespace)?
            .args(["get", "pods", "--watch", "--output=json"])
            .stdout(Stdio::piped())
            .spawn()?;
        let events = BufReader::new(watch.stdout.take().context("kubectl has no output")?);
        let node = Arc::new(Node {
            ashlar: ashlar.to_owned(),
            kubeconfig: kubeconfig.to_owned(),
            namespace: namespace.to_owned(),
            // The path is short, because it holds Unix sockets.
            directory: tempfile::Builder::new().prefix("j").tempdir_in("/tmp")?,
            processes: Mutex::default(),
            is_stopped: AtomicBool::new(false),
            volumes: Mutex::default(),
        });
        let shared = node.clone();
        thread::spawn(move || {
            let mut seen = BTreeSet::new();
            for pod in serde_json::Deserializer::from_reader(events)
                .into_iter::<Value>()
                .map_while(Result::ok)
            {
                if seen.insert(text(&pod["metadata"]["name"]).to_owned()) {
                    let node = shared.clone();
                    thread::spawn(move || node.run_and_report(&pod));
                }
            }
        });
        Ok(Self { watch, node })
    }

    /// Ignores the Pods that are created from now on, so that another runner can take them. Running Pods continue.
    pub fn cordon(&mut self) {
        let _ = self.watch.kill();
        let _ = self.watch.wait();
    }

    /// Sends a signal to the process of every running Pod.
    pub fn signal(&self, signal: Signal) {
        for pid in lock(&self.node.processes).values() {
            let _ = kill_process(*pid, signal);
        }
    }
}

impl Drop for JobRunner {
    fn drop(&mut self) {
        self.cordon();
        self.node.is_stopped.store(true, Ordering::SeqCst);
        self.signal(Signal::KILL);
    }
}

impl Node {
    fn run_and_report(&self, pod: &Value) {
        let (code, message) = self.run(pod).unwrap_or_else(|error| (128, format!("{error:#}")));
        let state = json!({"terminated": {"exitCode": code, "message": message}});
        // The operator deletes the Job as soon as it has the result.
        let _ = self.set_status(pod, if code == 0 { "Succeeded" } else { "Failed" }, &state);
    }

    fn run(&self, pod: &Value) -> Result<(i32, String)> {
        let (name, container) = (text(&pod["metadata"]["name"]), &pod["spec"]["containers"][0]);
        let volumes = self.volumes_of(text(&pod["metadata"]["labels"]["ashlar.dev/workspace-uid"]));
        let root = lock(&volumes);
        remove_directory(&root)?;
        let mut mounts = BTreeMap::new();
        for (index, mount) in items(&container["volumeMounts"]).enumerate() {
            let volume = items(&pod["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"]);
            let directory = root.join(index.to_string());
            self.fill_volume(pod, volume.context("a mount has no volume")?, &directory)?;
            mounts.insert(text(&mount["mountPath"]), directory);
        }
        let mut command = Command::new(&self.ashlar);
        command
            .args(items(&container["args"]).map(text))
            .env_clear()
            .env("PATH", "/usr/bin:/bin");
        for variable in items(&container["env"]) {
            let (name, reference) = (text(&variable["name"]), &variable["valueFrom"]["secretKeyRef"]);
            match variable["value"].as_str() {
                Some(value) => {
                    command.env(name, mounts.get(value).map_or(Path::new(value), PathBuf::as_path))
                }
                None => command.env(name, self.secret_value(&reference["name"], &reference["key"])?),
            };
        }
        let log = root.join("log");
        let output = File::create(&log)?;
        self.set_status(pod, "Running", &json!({"running": {}}))?;
        let mut processes = lock(&self.processes);
        anyhow::ensure!(
            !self.is_stopped.load(Ordering::SeqCst),
            "the Job runner has stopped"
        );
        let mut child = command
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output)
            .spawn()?;
        processes.insert(name.to_owned(), Pid::from_child(&child));
        drop(processes);
        let status = child.wait();
        lock(&self.processes).remove(name);
        let status = status?;
        Ok((
            status.code().unwrap_or(128 + status.signal().unwrap_or_default()),
            tail(&log, 400)?,
        ))
    }

    fn volumes_of(&self, workspace: &str) -> Arc<Mutex<PathBuf>> {
        let mut volumes = lock(&self.volumes);
        let next = self.directory.path().join(volumes.len().to_string());
        volumes
            .entry(workspace.to_owned())
            .or_insert_with(|| Arc::new(Mutex::new(next)))
            .clone()
    }

    fn fill_volume(&self, pod: &Value, volume: &Value, directory: &Path) -> Result<()> {
        fs::create_dir_all(directory)?;
        for item in items(&volume["secret"]["items"]) {
            fs::write(
                directory.join(text(&item["path"])),
                self.secret_value(&volume["secret"]["secretName"], &item["key"])?,
            )?;
        }
        for token in items(&volume["projected"]["sources"]).map(|source| &source["serviceAccountToken"]) {
            let mut arguments = vec!["create", "token", text(&pod["spec"]["serviceAccountName"])];
            arguments.extend(
                token["audience"]
                    .as_str()
                    .into_iter()
                    .flat_map(|audience| ["--audience", audience]),
            );
            fs::write(
                directory.join(text(&token["path"])),
                self.kubectl(&arguments)?.trim(),
            )?;
        }
        Ok(())
    }

    fn secret_value(&self, name: &Value, key: &Value) -> Result<String> {
        let secret: Value =
            serde_json::from_str(&self.kubectl(&["get", "secret", text(name), "--output=json"])?)?;
        Ok(String::from_utf8(
            BASE64_STANDARD.decode(text(&secret["data"][text(key)]))?,
        )?)
    }

    fn set_status(&self, pod: &Value, phase: &str, state: &Value) -> Result<()> {
        let container = json!({"name": "ashlar", "state": state, "ready": false, "restartCount": 0, "image": "", "imageID": ""});
        let patch = json!({"status": {"phase": phase, "containerStatuses": [container]}}).to_string();
        let name = text(&pod["metadata"]["name"]);
        self.kubectl(&[
            "patch",
            "pod",
            name,
            "--subresource=status",
            "--type=merge",
            "--patch",
            &patch,
        ])
        .map(drop)
    }

    fn kubectl(&self, arguments: &[&str]) -> Result<String> {
        process::output(
            kubectl(&self.kubeconfig, &self.namespace)?
                .args(arguments)
                .env("GOGC", "off"),
        )
    }
}
