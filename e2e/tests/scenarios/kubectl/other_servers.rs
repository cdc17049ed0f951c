//! The plugin with an API server that has the CRDs of a later release, or that stops responding.

use std::{
    fs,
    os::unix::process::CommandExt,
    process::{Command, Stdio},
    sync::mpsc,
    thread,
    time::Duration,
};

use anyhow::Result;
use ashlar_testkit::http::{Response, Server};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::plan_requests::Printed;

const TIMEOUT: Duration = Duration::from_secs(60);

fn workspace() -> Value {
    json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "Workspace",
        "metadata": {"name": "app", "namespace": "default", "laterField": 1},
        "spec": {"source": {"inline": {"files": {"main.tf": ""}}}},
        "status": {},
    })
}

/// A command that runs in `directory`, which gets an empty root module.
fn plugin(server: &Server, directory: &TempDir, arguments: &str) -> Result<Command> {
    let cluster = json!({"name": "a", "cluster": {"server": server.url()}});
    let context = json!({"name": "a", "context": {"cluster": "a"}});
    let kubeconfig = json!({"clusters": [cluster], "contexts": [context], "current-context": "a"});
    fs::write(directory.path().join("kubeconfig"), kubeconfig.to_string())?;
    fs::write(directory.path().join("main.tf"), "")?;

    let mut command = Command::new(ashlar_e2e::tool("ASHLAR_BIN")?);
    command.arg0("kubectl-ashlar").current_dir(directory);
    command.args(arguments.split(' ')).env("KUBECONFIG", "kubeconfig");
    Ok(command)
}

#[test]
fn a_review_names_a_field_of_a_later_release() -> Result<()> {
    let review = |object: Value| -> Result<Printed> {
        let server = Server::start(move |_| Ok(Response::json(200, &object)))?;
        let directory = tempfile::tempdir()?;
        Ok(plugin(&server, &directory, "plan app --timeout 0s")?
            .output()?
            .into())
    };
    review(workspace())?
        .expect(1, &["has no plan"])
        .expect_no("Update the plugin");

    for (parent, field) in [
        ("/spec/source/inline", "spec.source.inline.laterField,"),
        ("/status", "status.laterField,"),
    ] {
        let mut object = workspace();
        object.pointer_mut(parent).unwrap()["laterField"] = json!({"name": "a"});
        review(object)?.expect(1, &[field, "Update the plugin"]);
    }
    Ok(())
}

#[test]
fn a_second_interrupt_ends_a_local_plan_without_waiting_for_the_server() -> Result<()> {
    let (sender, unanswered) = mpsc::channel();
    let server = Server::start(move |request| {
        if request.target.contains("/planrequests") {
            sender.send(request.method.clone())?;
            thread::sleep(TIMEOUT * 2);
        }

        let status = json!({"allowed": true, "userInfo": {"username": "alice"}});
        Ok(match request.method.as_str() {
            "GET" => Response::json(200, &workspace()),
            _ => Response::json(201, &json!({"metadata": {}, "spec": {}, "status": status})),
        })
    })?;
    let directory = tempfile::tempdir()?;
    let mut command = plugin(&server, &directory, "plan app --source-dir .")?;
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;

    for method in ["POST", "DELETE"] {
        assert_eq!(unanswered.recv_timeout(TIMEOUT)?, method);
        kill_process(Pid::from_child(&child), Signal::INT)?;
    }
    Printed::from(child.wait_with_output()?).expect(1, &["again to exit now", "may remain", "cancelled"]);
    Ok(())
}
