//! Records the files that the CLI stores in a root module directory.
//!
//! Each directory becomes one JSON file, because git would ignore most of the files and lose their modes.

use std::{fs, os::unix::fs::PermissionsExt, path::Path, process::Stdio};

use anyhow::{Context, Result};
use ashlar_testkit::layout;
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use crate::{
    ensure_portable,
    modules::{self, BASIC, CHANGES, INTERRUPTED, NOTE, PROVIDER},
    support::{
        Build, KillOnDrop,
        directory::Directory,
        git::{GitServer, LOCAL_ADDRESS},
        list_files, poll, read, read_json, text, write, write_json,
    },
};

const APPLY: &str = "apply -auto-approve";

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let create = |module: &str| -> Result<Directory> {
        let directory = Directory::new(build)?;
        write(&directory.path.join("main.tf"), module)?;
        Ok(directory)
    };
    let save = |name: &str, directory: &Directory, mut fixture: Value| {
        fixture["files"] = snapshot(&directory.path)?;
        fixture["state"] = directory.state()?;
        write_json(&output.join(format!("{name}.json")), &fixture)
    };

    let directory = create(BASIC)?;
    directory.run("apply -auto-approve -var release=backup")?;
    directory.run(APPLY)?;
    let default = directory.state()?;
    directory.run("workspace new staging")?;
    directory.run(APPLY)?;
    save("workspaces", &directory, json!({"defaultState": default}))?;

    let directory = create(&modules::with_backend(
        "\"local\" { path = \"states/main.tfstate\" }",
    ))?;
    directory.run(APPLY)?;
    save("backend", &directory, json!({}))?;

    let directory = create(&format!("{BASIC}{CHANGES}{PROVIDER}"))?;
    write(&directory.path.join("note.txt"), NOTE)?;
    directory.run(APPLY)?;
    let digest = directory.plan_digest("plan -var release=second -out saved.plan")?;
    save("plan", &directory, json!({"digest": digest}))?;

    let git = GitServer::start(build, LOCAL_ADDRESS)?;
    git.commit("child", &[("main.tf", &modules::child("pinned"))], &[])?;
    let directory = create(&modules::parent(&git.url("child")))?;
    directory.run(APPLY)?;
    save("pinned", &directory, json!({}))?;
    git.commit("child", &[("main.tf", &modules::child("newer"))], &[])?;
    git.save("child", output)?;

    let directory = create(INTERRUPTED)?;
    let apply = KillOnDrop(directory.command(APPLY)?.stdout(Stdio::null()).spawn()?);
    poll("the journal contains the slow change", || {
        let journal = read(&directory.path.join(".ashlar/journal.jsonl")).unwrap_or_default();
        Ok(journal.contains("time_sleep.slow").then_some(()))
    })?;
    drop(apply);
    // The hash of the time provider depends on how it was built.
    fs::remove_file(directory.path.join(".terraform.lock.hcl"))?;
    save("interrupted", &directory, json!({}))
}

/// Records a saved plan of the module with which the format v11 was first recorded.
pub(crate) fn record_lifecycle_plan(build: &Build, output: &Path) -> Result<()> {
    let first = read_json(&layout::root().join("tests/upgrade/v11/lifecycle-plan.json"))?;
    let directory = Directory::new(build)?;
    for name in ["main.tf", "child/main.tf"] {
        write(&directory.path.join(name), text(&first["files"][name]["text"])?)?;
    }

    directory.run("apply -auto-approve -var release=1 -var secret=first")?;
    let digest = directory.plan_digest("plan -var secret=second -out saved.plan")?;
    fs::remove_file(directory.path.join("actions.log"))?;

    let fixture = json!({"digest": digest, "files": snapshot(&directory.path)?, "state": directory.state()?});
    write_json(&output.join("lifecycle-plan.json"), &fixture)
}

fn snapshot(directory: &Path) -> Result<Value> {
    let mut files = json!({});
    for path in list_files(directory)? {
        let name = path.strip_prefix(directory)?.to_string_lossy();
        let content = anonymize(directory, &name, fs::read(&path)?)?;
        ensure_portable(&name, &content)?;
        let mode = format!("{:o}", path.metadata()?.permissions().mode() & 0o777);
        files[&*name] = match str::from_utf8(&content) {
            Ok(text) => json!({"mode": mode, "text": text}),
            Err(_) => json!({"mode": mode, "base64": BASE64_STANDARD.encode(&content)}),
        };
    }
    Ok(files)
}

/// Replaces the host name in lock information, and the directory there and in the header line of a saved plan.
fn anonymize(directory: &Path, name: &str, content: Vec<u8>) -> Result<Vec<u8>> {
    let relocate = |text: &str| text.replace(&*directory.to_string_lossy(), "/nonexistent/module");
    if name.ends_with(".lock.info") {
        let mut info: Value = serde_json::from_slice(&content)?;
        info["Who"] = json!("user@example.test");
        Ok(relocate(&info.to_string()).into_bytes())
    } else if name == "saved.plan" {
        let end = content
            .iter()
            .position(|byte| *byte == b'\n')
            .context("the saved plan has no header")?;
        let (header, plan) = content.split_at(end);
        Ok([relocate(str::from_utf8(header)?).as_bytes(), plan].concat())
    } else {
        Ok(content)
    }
}
