//! Runs the containers of one Pod in order, and reports its status.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use super::node::{Node, lock};
use super::{MISSING_REGISTRY, container, items, sources, text};
use crate::process::{remove_directory, tail};

const POLL: Duration = Duration::from_millis(20);
const RETRY_DELAY: Duration = Duration::from_millis(500);

struct Pod<'a> {
    node: &'a Node,
    name: &'a str,
    spec: &'a Value,
    is_bound: bool,
    started: Instant,
    /// The state of each container that has had its turn.
    states: BTreeMap<&'a str, Value>,
}

pub(super) fn run(node: &Node, object: &Value) {
    let labels = &object["metadata"]["labels"];
    let mut pod = Pod {
        node,
        name: text(&object["metadata"]["name"]),
        spec: &object["spec"],
        is_bound: labels["app.kubernetes.io/component"] == "check",
        started: Instant::now(),
        states: BTreeMap::new(),
    };
    let workspace = labels["ashlar.dev/workspace-uid"]
        .as_str()
        .filter(|_| !pod.is_bound);
    let volumes = node.volumes(workspace.unwrap_or(pod.name));
    let result = pod.run_containers(&lock(&volumes));
    // The operator deletes the Job as soon as it has the result.
    let _ = pod.finish(result);
}

impl<'a> Pod<'a> {
    /// Returns whether all containers exited with 0.
    fn run_containers(&mut self, root: &Path) -> Result<bool> {
        let (node, spec) = (self.node, self.spec);
        if self.is_bound {
            node.bind(self.name)?;
        }
        let volumes = self.fill_volumes(root)?;
        let initial = items(&spec["initContainers"]).map(|container| (container, "Pending"));
        for (container, phase) in initial.chain([(&spec["containers"][0], "Running")]) {
            let (name, image) = (text(&container["name"]), text(&container["image"]));
            self.retry(name, ["ErrImagePull", "ImagePullBackOff"], || {
                ensure!(
                    !image.starts_with(MISSING_REGISTRY),
                    "failed to pull image {image:?}: not found"
                );
                Ok(())
            })?;
            let variables = self.retry(name, ["CreateContainerConfigError"; 2], || {
                sources::variables(node, container)
            })?;
            let command =
                container::command(&node.ashlar, container, &variables, &volumes, &root.join(name))?;
            self.states.insert(name, json!({"running": {}}));
            self.report(json!({"phase": phase}))?;
            let end = self.execute(container, command).unwrap_or_else(
                |error| json!({"exitCode": 128, "reason": "StartError", "message": format!("{error:#}")}),
            );
            self.states.insert(name, json!({"terminated": end}));
            if end["exitCode"] != 0 {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn fill_volumes(&mut self, root: &Path) -> Result<BTreeMap<&'a str, PathBuf>> {
        let (node, spec, mut directories) = (self.node, self.spec, BTreeMap::new());
        remove_directory(root)?;
        for (index, volume) in items(&spec["volumes"]).enumerate() {
            let files = self.retry(
                text(&spec["containers"][0]["name"]),
                ["ContainerCreating"; 2],
                || sources::files(node, text(&spec["serviceAccountName"]), volume),
            )?;
            let directory = root.join(index.to_string());
            fs::create_dir_all(&directory)?;
            for (path, content) in files {
                let file = directory.join(path);
                fs::create_dir_all(file.parent().unwrap_or(&directory))?;
                fs::write(file, content)?;
            }
            directories.insert(text(&volume["name"]), directory);
        }
        Ok(directories)
    }

    /// Repeats a step until it succeeds or the Pod must end. The container waits with the first reason, and then the second.
    fn retry<T>(
        &mut self,
        container: &'a str,
        [mut reason, later]: [&str; 2],
        step: impl Fn() -> Result<T>,
    ) -> Result<T> {
        loop {
            ensure!(!self.must_end(), "the Pod ended before {container} started");
            let message = match step() {
                Ok(value) => return Ok(value),
                Err(error) => format!("{error:#}"),
            };
            self.states.insert(
                container,
                json!({"waiting": {"reason": reason, "message": message}}),
            );
            self.report(json!({"phase": "Pending"}))?;
            reason = later;
            sleep(RETRY_DELAY);
        }
    }

    /// Returns the container's `terminated` state.
    fn execute(&self, container: &Value, mut command: Command) -> Result<Value> {
        let log = self.node.log(self.name, text(&container["name"]));
        let output = File::create(&log)?;
        command
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output);
        let code = self.wait(self.node.spawn(self.name, &mut command)?)?;
        let mut end = json!({"exitCode": code, "reason": if code == 0 { "Completed" } else { "Error" }});
        if code != 0 && container["terminationMessagePolicy"] == "FallbackToLogsOnError" {
            end["message"] = tail(&log, 400)?.into();
        }
        Ok(end)
    }

    fn wait(&self, mut child: Child) -> Result<i32> {
        let grace = Duration::from_secs(
            self.spec["terminationGracePeriodSeconds"]
                .as_u64()
                .unwrap_or_default(),
        );
        let mut terminated: Option<Instant> = None;
        loop {
            if let Some(status) = self.node.try_wait(&mut child)? {
                return Ok(status.code().unwrap_or(128 + status.signal().unwrap_or_default()));
            }
            if terminated.is_some_and(|since| since.elapsed() > grace) {
                child.kill()?;
            } else if terminated.is_none() && self.is_bound && self.must_end() {
                kill_process(Pid::from_child(&child), Signal::TERM)?;
                terminated = Some(Instant::now());
            }
            sleep(POLL);
        }
    }

    fn must_end(&self) -> bool {
        self.node.is_stopped() || self.node.is_deleted(self.name) || self.is_overdue()
    }

    fn is_overdue(&self) -> bool {
        let deadline = self.spec["activeDeadlineSeconds"].as_u64();
        deadline.is_some_and(|seconds| self.started.elapsed().as_secs() >= seconds)
    }

    fn finish(&self, result: Result<bool>) -> Result<()> {
        self.report(match result {
            _ if self.is_overdue() => json!({"phase": "Failed", "reason": "DeadlineExceeded"}),
            // The kubelet drops the reason of an eviction if the containers succeed.
            Ok(true) => json!({"phase": "Succeeded", "reason": null, "message": null}),
            Ok(false) => json!({"phase": "Failed"}),
            Err(error) => json!({"phase": "Failed", "message": format!("{error:#}")}),
        })?;
        // The deletion of a Pod that was still running waits for its node.
        let (api, path) = (&self.node.api, self.node.path(&format!("pods/{}", self.name)));
        if self.is_bound && api.get(&path)?["metadata"]["deletionTimestamp"].is_string() {
            api.request("DELETE", &path, r#"{"gracePeriodSeconds": 0}"#)?;
        }
        Ok(())
    }

    /// Writes `status`, together with the states of the containers.
    fn report(&self, mut status: Value) -> Result<()> {
        let waiting = json!({"waiting": {"reason": "PodInitializing"}});
        let describe = |container: &Value| {
            let state = self.states.get(text(&container["name"])).unwrap_or(&waiting);
            json!({
                "name": container["name"], "state": state, "ready": false, "restartCount": 0,
                "image": container["image"], "imageID": "",
            })
        };
        status["initContainerStatuses"] = items(&self.spec["initContainers"]).map(describe).collect();
        status["containerStatuses"] = items(&self.spec["containers"]).map(describe).collect();
        let path = self.node.path(&format!("pods/{}/status", self.name));
        self.node.api.patch(&path, &json!({"status": status}))
    }
}
