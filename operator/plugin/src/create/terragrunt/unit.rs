//! A Terragrunt unit's configuration after evaluation, and the origin of each of its values.
//!
//! `terragrunt render` supplies the values, but does not say which are secrets. The `trace` module supplies each
//! value's *provenance*: where it comes from, such as an environment variable or a command. The conversion to a
//! Workspace reads both through [`Unit`]. It prints a value only if the value is *public*, which means that it reveals
//! nothing beyond the committed files.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;

use super::{
    paths::{self, CONFIG_FILE},
    provenance::{Origin, Provenance},
    trace::Trace,
};
use crate::create::{checkout::Checkout, name, note::Note};

pub(super) struct Unit<'a> {
    pub(super) checkout: &'a Checkout,
    /// `spec.source.git` for the unit's repository.
    pub(super) git: &'a Json,
    /// The output of `terragrunt render`. It can contain secrets.
    pub(super) rendered: Json,
    pub(super) trace: Trace,
    /// The names of the caller's environment variables.
    pub(super) ambient: BTreeSet<String>,
    /// Whether the caller passed `--terraform-workspace`.
    pub(super) has_workspace_option: bool,
}

/// The Workspaces of the units that this one depends on.
#[derive(Default)]
pub(super) struct Dependencies {
    pub(super) workspaces: BTreeSet<String>,
    /// The Workspaces whose real outputs the unit reads, by the label of the `dependency` block.
    pub(super) by_label: BTreeMap<String, String>,
}

impl Unit<'_> {
    /// The rendered value at a path, and its provenance.
    pub(super) fn get(&self, path: &[&str]) -> (&Json, Provenance) {
        let value = path.iter().fold(&self.rendered, |value, name| &value[name]);
        let provenance = self.trace.config.of_rendered(path);

        // The output of a script that Git tracks is public if each of its words also occurs in the repository's files
        // or in the unit's path. An empty provenance marks it as public.
        let is_from_script = provenance.origins.iter().eq([&Origin::Script]);
        if is_from_script && self.trace.vocabulary.covers(value) {
            return (value, Provenance::default());
        }
        (value, provenance)
    }

    pub(super) fn provenance(&self, path: &[&str]) -> Provenance {
        let (_, provenance) = self.get(path);
        provenance
    }

    pub(super) fn public_text(&self, path: &[&str]) -> Option<&str> {
        let (value, provenance) = self.get(path);
        value.as_str().filter(|_| provenance.is_public())
    }

    pub(super) fn workspace_name(&self, checkout: &Checkout) -> String {
        name::of_directory(checkout, self.git["url"].as_str().unwrap_or_default())
    }

    pub(super) fn dependencies(&self, notes: &mut Vec<Note>) -> Dependencies {
        let workspace = |path: &str| {
            let directory = paths::join(&self.checkout.directory, path.trim_end_matches(CONFIG_FILE));
            let other = self.checkout.at(&paths::from_root(self.checkout, &directory)?);
            other.tracks(CONFIG_FILE).then(|| self.workspace_name(&other))
        };

        let mut dependencies = Dependencies::default();
        let mut is_complete = true;
        for (label, block) in
            entries(&self.rendered["dependency"]).filter(|(_, block)| block["enabled"] != false)
        {
            let Some(name) = workspace(block["config_path"].as_str().unwrap_or_default()) else {
                is_complete = false;
                continue;
            };
            if block["skip"] != true {
                dependencies.by_label.insert(label.clone(), name.clone());
            }
            dependencies.workspaces.insert(name);
        }

        // The `dependencies` block only orders the units.
        for path in strings(&self.rendered["dependencies"]["paths"]) {
            let name = workspace(path);
            is_complete &= name.is_some();
            dependencies.workspaces.extend(name);
        }

        if !is_complete {
            notes.push(Note::need(
                "dependsOn",
                "A dependency is not a unit that this repository tracks. Add its Workspace to spec.dependsOn.",
            ));
        }
        dependencies
    }
}

pub(super) fn entries(object: &Json) -> impl Iterator<Item = (&String, &Json)> {
    object.as_object().into_iter().flatten()
}

pub(super) fn strings(list: &Json) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Json::as_str)
}

/// A value as Terragrunt passes it in a `TF_VAR_` variable: a string unchanged, and anything else as HCL.
pub(super) fn to_argument(value: &Json) -> String {
    match value {
        Json::String(text) => text.clone(),
        other => other.to_string().replace("${", "$${").replace("%{", "%%{"),
    }
}
