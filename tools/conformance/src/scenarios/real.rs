//! Runs published providers in both Ashlar and Terraform, against local servers.
//!
//! Both programs plan and apply each case independently. Each then plans with the other's state, which must produce no
//! changes. Finally, both apply a changed configuration and destroy it, which must leave no objects. Values that
//! Terraform planned as unknown are masked in the comparison. If a case has a `before` directory, Terraform applies it
//! first.

mod servers;

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use anyhow::Context;
use ashlar_runner::Settings;
use serde_json::{Map, Value as Json, json};

use self::servers::Servers;
use super::{compare, instance_addresses, normalise, random::TerraformCli, step::Fixture};
use crate::exception::{Exception, Exceptions};
use crate::report::{Mismatch, Report, Verdict};

/// Runs all cases under `cases`.
pub(crate) fn run(cases: &Path, report: &mut Report) -> anyhow::Result<()> {
    use ashlar_testkit::tools::{self, Group};
    let found: Vec<(String, PathBuf)> = super::find_cases(cases, "main.tf")?
        .into_iter()
        .filter(|(id, _)| report.is_selected(id))
        .collect();
    let is_offline = found.iter().all(|(id, _)| id.starts_with("offline/"));
    let (providers, mirror, cli_config) = if is_offline {
        (
            Group::Providers,
            "ASHLAR_PLUGIN_MIRROR",
            "ASHLAR_TERRAFORM_CONFIG",
        )
    } else {
        (
            Group::Clouds,
            "ASHLAR_CLOUD_MIRROR",
            "ASHLAR_CLOUD_TERRAFORM_CONFIG",
        )
    };
    let tools = tools::build(&[providers, Group::Terraform, Group::Kube])?;

    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let mut servers = Servers::new(&tools, scratch.path());
    let harness = Harness {
        terraform: TerraformCli {
            program: tools.path("ASHLAR_TERRAFORM")?.to_owned(),
            cli_config: tools.path(cli_config)?.to_owned(),
        },
        settings: super::settings(tools.path(mirror)?, scratch.path())?,
        runtime: tokio::runtime::Builder::new_multi_thread()
            .thread_stack_size(ashlar_runner::THREAD_STACK)
            .enable_all()
            .build()?,
    };
    for (id, dir) in found {
        let group = id.split('/').next().unwrap_or(&id).to_owned();
        let sides = ["ours", "theirs"].map(|name| servers.side(&group, name));
        let outcome = match sides {
            [Ok(ours), Ok(theirs)] => harness.run_one(&group, &dir, &ours, &theirs),
            [Err(error), _] | [_, Err(error)] => Err(error),
        };
        let outcome =
            outcome.unwrap_or_else(|error| Err(Mismatch::new("a completed run", format!("{error:#}"))));
        report.case(&group, &id, outcome);
    }
    servers.stop()
}

/// Replaces values that a provider or server generated.
const GENERATED: &str = "<generated>";

/// The placeholders in a case's files, each with its value on one side.
type Placeholders = Vec<(&'static str, String)>;

struct Harness {
    terraform: TerraformCli,
    settings: Settings,
    runtime: tokio::runtime::Runtime,
}

/// The working directory and placeholder values of one program.
struct Side {
    fixture: Fixture,
    root: tempfile::TempDir,
    placeholders: Placeholders,
}

impl Side {
    fn new(settings: &Settings, placeholders: &Placeholders) -> anyhow::Result<Self> {
        let root = tempfile::Builder::new().prefix("ashlar-real-").tempdir()?;
        Ok(Self {
            fixture: Fixture::new(root.path(), settings.clone())?,
            root,
            placeholders: placeholders.clone(),
        })
    }

    fn step(&self, name: &str, action: &str, text: Option<&str>) -> Json {
        let mut step = json!({ "name": name, "action": action });
        if let Some(text) = text {
            let text = self
                .placeholders
                .iter()
                .fold(text.to_owned(), |text, (placeholder, value)| {
                    text.replace(placeholder, value)
                });
            step["files"] = json!({ "main.tf": text });
        }
        step
    }

    /// Normalises a step's result, replacing this side's values with their placeholders.
    fn normalise_result(&self, settings: &Settings, result: Json) -> anyhow::Result<Json> {
        let mut placeholders = super::placeholders(&self.fixture, self.root.path(), settings).to_vec();
        placeholders.extend(
            self.placeholders
                .iter()
                .map(|(name, value)| (value.clone(), *name)),
        );
        let mut steps = normalise::normalise(vec![result], &placeholders);
        steps
            .pop()
            .context("normalisation returned no result for the step")
    }
}

impl Harness {
    fn run_one(
        &self,
        group: &str,
        dir: &Path,
        ours: &Placeholders,
        theirs: &Placeholders,
    ) -> anyhow::Result<Verdict> {
        let (ours, theirs) = (
            Side::new(&self.settings, ours)?,
            Side::new(&self.settings, theirs)?,
        );
        let before = dir.join("before/main.tf");
        if before.is_file() {
            // Create the prerequisites of the case on the servers.
            let side = Side::new(&self.settings, &theirs.placeholders)?;
            let step = side.step("before", "apply", Some(&std::fs::read_to_string(before)?));
            let result = self.terraform.run(&side.fixture, &step, true)?;
            if let Err(miss) = succeeded(&result) {
                return Ok(Err(miss));
            }
        }
        let first = std::fs::read_to_string(dir.join("main.tf"))?;
        let changed = std::fs::read_to_string(dir.join("changed/main.tf"))?;
        let mut unknown = Unknown::default();
        // Strings generated on either side. They are also masked where they appear inside other strings.
        let mut generated = BTreeSet::new();
        let steps = [
            ("create", "apply", Some(&*first)),
            ("plan after create", "plan", None),
            ("swap states", "plan", None),
            ("change", "apply", Some(&*changed)),
            ("plan after change", "plan", None),
            ("destroy", "destroy", None),
            ("plan after destroy", "plan", None),
        ];
        let mut before = None;
        let mut used = Exceptions::new();
        for (name, action, text) in steps {
            let states = [&ours, &theirs].map(|side| side.fixture.work.join("terraform.tfstate"));
            match name {
                "destroy" => before = Some([std::fs::read(&states[0])?, std::fs::read(&states[1])?]),
                // Restore the earlier state, so that the refresh shows whether its objects were really deleted.
                "plan after destroy" => {
                    for (state, text) in states.iter().zip(before.iter().flatten()) {
                        std::fs::write(state, text)?;
                    }
                }
                _ => {}
            }
            let (one, other) = if name == "swap states" {
                (&theirs, &ours)
            } else {
                (&ours, &theirs)
            };
            let step = other.step(name, action, text);
            let is_first = name == "create" || name == "swap states";
            // The sides share nothing and spend much of their time polling, so they run concurrently.
            let (got, expected) = std::thread::scope(|scope| {
                let terraform = scope.spawn(|| self.terraform.run(&other.fixture, &step, is_first));
                (
                    self.runtime
                        .block_on(one.fixture.run(&one.step(name, action, text))),
                    terraform.join(),
                )
            });
            let got = got?.map_err(anyhow::Error::msg)?;
            let expected = expected
                .ok()
                .context("the thread that runs Terraform panicked")??;
            let mut got = one.normalise_result(&self.settings, got)?;
            let mut expected = other.normalise_result(&self.settings, expected)?;
            unknown.add(&expected);
            unknown.mask(&mut got, &mut generated);
            unknown.mask(&mut expected, &mut generated);
            let placeholders: Vec<(String, &str)> =
                generated.iter().map(|text| (text.clone(), GENERATED)).collect();
            let [got, expected] =
                [got, expected].map(|result| normalise::normalise(vec![result], &placeholders).remove(0));
            let same = compare::compare(&json!([expected]), std::slice::from_ref(&got));
            let outcome = same.map(|needed| used.extend(needed)).and_then(|()| match name {
                "plan after create" | "plan after change" | "swap states" => check_actions(&got, &["no-op"]),
                "plan after destroy" if group != "offline" => check_actions(&got, &["create"]),
                _ => succeeded(&got),
            });
            if let Err(miss) = outcome {
                return Ok(Err(Mismatch::new(
                    format!("[{name}] {}", miss.expected),
                    format!("[{name}] {}", miss.got),
                )));
            }
        }
        used.extend((!generated.is_empty()).then_some(Exception::GeneratedValue));
        Ok(Ok(used))
    }
}

/// Checks that the plan has managed resources, and that all of them have these actions.
fn check_actions(step: &Json, actions: &[&str]) -> Result<(), Mismatch> {
    succeeded(step)?;
    let managed = step["plan"]["resource_changes"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(|change| change["mode"] == "managed");
    let mut has_resources = false;
    for change in managed {
        has_resources = true;
        if change["change"]["actions"] != json!(actions) {
            return Err(Mismatch::new(
                format!("actions {actions:?} for every resource"),
                change.to_string(),
            ));
        }
    }
    if has_resources {
        Ok(())
    } else {
        Err(Mismatch::new("at least one managed resource in the plan", "none"))
    }
}

fn succeeded(step: &Json) -> Result<(), Mismatch> {
    for phase in ["init", "plan", "apply"] {
        if step[phase]["exit"].as_i64().is_some_and(|exit| exit != 0) {
            return Err(Mismatch::new(
                format!("a successful {phase}"),
                step[phase].to_string(),
            ));
        }
    }
    Ok(())
}

/// The `after_unknown` trees of all plans so far, by resource or output address.
#[derive(Default)]
struct Unknown(BTreeMap<String, Vec<Json>>);

impl Unknown {
    fn add(&mut self, step: &Json) {
        for change in step["plan"]["resource_changes"].as_array().into_iter().flatten() {
            let address = change["address"].as_str().unwrap_or_default().to_owned();
            let unknown = change["change"]["after_unknown"].clone();
            self.0.entry(address).or_default().push(unknown);
        }
        for (name, change) in step["plan"]["output_changes"].as_object().into_iter().flatten() {
            let unknown = change["after_unknown"].clone();
            self.0.entry(format!("output.{name}")).or_default().push(unknown);
        }
    }

    /// Masks the values that were planned as unknown, and adds their strings to `generated`.
    fn mask(&self, step: &mut Json, generated: &mut BTreeSet<String>) {
        for list in ["resource_changes", "resource_drift"] {
            for change in array(&mut step["plan"][list]) {
                let address = change["address"].as_str().unwrap_or_default().to_owned();
                self.mask_address(&address, &mut change["change"]["before"], generated);
                self.mask_address(&address, &mut change["change"]["after"], generated);
            }
        }
        for (name, change) in object(&mut step["plan"]["output_changes"]) {
            self.mask_address(&format!("output.{name}"), &mut change["before"], generated);
            self.mask_address(&format!("output.{name}"), &mut change["after"], generated);
        }
        for resource in array(&mut step["state"]["resources"]) {
            let addresses = instance_addresses(resource);
            for (address, instance) in addresses.iter().zip(array(&mut resource["instances"])) {
                self.mask_address(address, &mut instance["attributes"], generated);
            }
        }
        for section in ["state", "apply"] {
            for (name, output) in object(&mut step[section]["outputs"]) {
                self.mask_address(&format!("output.{name}"), &mut output["value"], generated);
            }
        }
        if let Some(fields) = step.as_object_mut() {
            // Mutable indexing above inserts null for missing fields.
            fields.retain(|_, value| !value.is_null() && *value != json!({ "outputs": null }));
        }
    }

    fn mask_address(&self, address: &str, value: &mut Json, generated: &mut BTreeSet<String>) {
        for unknown in self.0.get(address).into_iter().flatten() {
            mask_unknown(value, unknown, generated);
        }
    }
}

fn mask_unknown(value: &mut Json, unknown: &Json, generated: &mut BTreeSet<String>) {
    match unknown {
        Json::Bool(true) => {
            collect_generated(value, generated);
            if !value.is_null() {
                *value = GENERATED.into();
            }
        }
        Json::Object(fields) => {
            for (name, unknown) in fields {
                if let Some(part) = value.get_mut(name) {
                    mask_unknown(part, unknown, generated);
                }
            }
        }
        Json::Array(items) => {
            for (index, unknown) in items.iter().enumerate() {
                if let Some(part) = value.get_mut(index) {
                    mask_unknown(part, unknown, generated);
                }
            }
        }
        _ => {}
    }
}

/// Collects the strings that are distinctive enough to mask everywhere: at least 8 bytes, including a digit.
fn collect_generated(value: &Json, generated: &mut BTreeSet<String>) {
    match value {
        Json::String(text) if text.len() >= 8 && text.contains(|c: char| c.is_ascii_digit()) => {
            generated.insert(text.clone());
        }
        Json::Array(items) => items.iter().for_each(|item| collect_generated(item, generated)),
        Json::Object(fields) => fields
            .values()
            .for_each(|field| collect_generated(field, generated)),
        _ => {}
    }
}

fn array(value: &mut Json) -> impl Iterator<Item = &mut Json> {
    value.as_array_mut().into_iter().flatten()
}

fn object(value: &mut Json) -> impl Iterator<Item = (String, &mut Json)> {
    value
        .as_object_mut()
        .into_iter()
        .flat_map(Map::iter_mut)
        .map(|(name, value)| (name.clone(), value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exception::edited;

    #[test]
    fn only_values_that_terraform_planned_as_unknown_are_masked() {
        let mut unknown = Unknown::default();
        let change =
            json!({"address": "t.a", "change": {"after_unknown": {"id": true, "list": [true, false]}}});
        unknown.add(&json!({"plan": {"resource_changes": [change]}}));
        let attributes = json!({"id": "i-1234567", "list": ["short1", "y"], "size": 1});
        let resource = |name| json!({"type": "t", "name": name, "instances": [{"attributes": attributes}]});
        let step = json!({"state": {"resources": [resource("a"), resource("b")]}});
        let masked = |mut step: Json| {
            let mut generated = BTreeSet::new();
            unknown.mask(&mut step, &mut generated);
            (step, generated)
        };
        let (wanted, generated) = masked(step.clone());
        assert_eq!(Vec::from_iter(generated), ["i-1234567"]);
        for (resource, path, value, accepted) in [
            (0, "id", json!("other"), true),
            (0, "list/0", json!("other"), true),
            (0, "id", Json::Null, false),
            (0, "list/1", json!("other"), false),
            (0, "size", json!(2), false),
            (1, "id", json!("other"), false),
        ] {
            let pointer = format!("/state/resources/{resource}/instances/0/attributes/{path}");
            assert_eq!(
                masked(edited(&step, &pointer, value)).0 == wanted,
                accepted,
                "{pointer}"
            );
        }
    }
}
