//! Submits plans of uncommitted files and manifests with the plugin.

use std::collections::BTreeMap;
use std::fs;
use std::process::{Command, Stdio};
use std::thread::sleep;

use anyhow::{Context, Result};
use ashlar_testkit::process;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::Play;
use crate::stories::api::{CORE, list, object, text};
use crate::stories::canary::MARKER;
use crate::stories::mixed::event::{Edit, Form, Part, Span, Stack};
use crate::stories::mixed::history::Submission;
use crate::stories::mixed::manifest;
use crate::stories::mixed::setup::{Setup, Tree, edited};
use crate::stories::operator::{POLL, STEP_TIMEOUT};

impl Play<'_> {
    pub(super) fn submit(&mut self, edit: Edit, form: Form, setup: &Setup) -> Result<()> {
        let (mut command, _files) = self.plan_command(edit, form, setup)?;
        let is_plannable = [Stack::Net, edit.stack]
            .iter()
            .all(|stack| self.view.is_ready(*stack) && setup.is_active(*stack))
            && setup.faults.is_empty()
            && !setup.denies_deletions;
        let is_expected = is_plannable && form == Form::Files && matches!(edit.part, Part::Db | Part::Web);
        let before = self.footprint(edit.stack)?;

        let output = process::capture(&mut command, STEP_TIMEOUT)?;
        self.settle()?;

        let printed = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        if printed.contains(MARKER) {
            self.facts.leaks.push(printed.clone());
        }
        let after = self.footprint(edit.stack)?;
        let changed = before
            .keys()
            .chain(after.keys())
            .filter(|name| before.get(*name) != after.get(*name));
        self.facts.submission = Some(Submission {
            code: output.status.code(),
            output: printed,
            expected: is_expected.then(|| format!("kiln_pot.{}", edit.stack.object(edit.part))),
            changed: changed.cloned().collect(),
            remains: self.has_request(edit.stack)?,
        });
        Ok(())
    }

    pub(super) fn abandon_request(&mut self, edit: Edit, form: Form, setup: &Setup) -> Result<()> {
        let (mut command, _files) = self.plan_command(edit, form, setup)?;
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        while child.try_wait()?.is_none() && !self.has_request(edit.stack)? {
            sleep(POLL);
        }
        child.kill()?;
        child.wait()?;

        self.operator
            .kill(self.environment.testbed, &self.site.namespaces[0])?;
        self.start_operator()?;
        self.advance_clock(Span::Hours)?;
        self.settle()?;
        self.facts.submission = Some(Submission {
            remains: self.has_request(edit.stack)?,
            ..Submission::default()
        });
        Ok(())
    }

    /// The command, and the directory with its files.
    fn plan_command(&self, edit: Edit, form: Form, setup: &Setup) -> Result<(Command, TempDir)> {
        let directory = tempfile::tempdir()?;
        let tree = edited(&setup.main, edit).context("the edit does not apply")?;
        for (path, content) in [
            manifest::fixed_files(self.options),
            manifest::changed_files(&Tree::new(), &tree),
        ]
        .concat()
        {
            let path = directory.path().join(path);
            fs::create_dir_all(path.parent().context("the file has no directory")?)?;
            fs::write(path, content.unwrap_or_default())?;
        }

        let mut command = self
            .environment
            .testbed
            .plugin_command(self.namespace(edit.stack));
        command
            .args(["plan", "--detailed-exitcode", "--timeout=20s", "--source-dir"])
            .arg(directory.path());

        let mut name = self.names[&edit.stack].clone();
        let mut spec = self.api.get(&self.workspace(edit.stack))?["spec"].take();
        match form {
            Form::Files => {
                command.arg(name);
                return Ok((command, directory));
            }
            Form::Variable => spec["variables"] = json!([{"name": "link", "value": "submitted"}]),
            Form::Destroy => spec["mode"] = json!("Destroy"),
            Form::Twin => name += "-twin",
        }
        let path = directory.path().join("workspace.json");
        fs::write(&path, object("Workspace", &name, &spec).to_string())?;
        command.arg("--filename").arg(path);
        Ok((command, directory))
    }

    fn has_request(&self, stack: Stack) -> Result<bool> {
        Ok(!list(self.api, &self.collection(stack.namespace(), "planrequests"))?.is_empty())
    }

    /// The versions of the states and locks in the stack's namespace, and the plan, holds and outputs of its Workspace.
    fn footprint(&self, stack: Stack) -> Result<BTreeMap<String, Value>> {
        let mut status = self.api.get(&self.workspace(stack))?["status"].take();
        let mut parts =
            BTreeMap::from(["plan", "holds", "outputs"].map(|part| (part.to_owned(), status[part].take())));

        for (group, resource) in [(CORE, "secrets"), ("/apis/coordination.k8s.io/v1", "leases")] {
            let path = format!("{group}/namespaces/{}/{resource}", self.namespace(stack));
            for object in list(self.api, &path)? {
                let metadata = &object["metadata"];
                if text(&metadata["name"]).contains("tfstate-") {
                    parts.insert(
                        text(&metadata["name"]).to_owned(),
                        metadata["resourceVersion"].clone(),
                    );
                }
            }
        }
        Ok(parts)
    }
}
