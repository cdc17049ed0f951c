//! Finds the sensitive values that the configuration itself publishes as constants. Pure.
//!
//! Masking searches a plan for copies of each sensitive text, and skips the texts that this module finds. For example,
//! a provider marks all data of a Kubernetes Secret as sensitive, including a user name such as `admin` that the
//! configuration spells out. Searching for `admin` would only mask unrelated values. The value itself stays masked
//! wherever it has a sensitive mark.

use std::collections::BTreeSet;

use ashlar_config::{Module, Tree};
use ashlar_controller_model::{
    settings::inputs::RunInputs,
    states::withheld::{NamedSecret, strings},
};
use ashlar_destination::Kind;
use ashlar_eval::string_literals;
use ashlar_plan::Plan;
use ashlar_runner::{credential_fields, is_secret_name};
use ashlar_state::attributes_and_sensitivity;
use ashlar_syntax::{Body, Expr};
use ashlar_value::{Mark, PathStep, Value};
use serde_json::Value as Json;

use crate::run::expressions::calls_of;

/// The maximum length of a text that counts as an ordinary setting. A longer text is treated as a credential.
const MAX_BYTES: usize = 64;

/// The sensitive texts that occur in a constant or a public variable, and that nothing declares or names as a
/// secret.
///
/// `unmarked` has the secrets without a mark, such as the withheld outputs of other Workspaces.
pub(crate) fn find(
    plan: &Plan,
    tree: &Tree,
    inputs: &RunInputs,
    unmarked: &[NamedSecret],
) -> BTreeSet<String> {
    let (settings, credentials): (Vec<_>, Vec<_>) =
        sensitive_values(plan, inputs).into_iter().partition(is_setting);
    let mut found: BTreeSet<_> = settings.into_iter().map(|setting| setting.text).collect();
    if found.is_empty() {
        return found;
    }

    let Constants { public, mut hidden } = Constants::of(plan, tree);
    hidden.extend(
        credentials
            .iter()
            .chain(unmarked)
            .map(|secret| secret.text.clone()),
    );
    found.retain(|text| !hidden.contains(text) && public.iter().any(|constant| constant.contains(text)));
    found
}

/// Whether a sensitive value looks like an ordinary setting instead of a credential.
fn is_setting(NamedSecret { name, text }: &NamedSecret) -> bool {
    let classes = [u8::is_ascii_digit, u8::is_ascii_lowercase, u8::is_ascii_uppercase];
    let looks_generated = classes.iter().all(|class| text.as_bytes().iter().any(class));
    text.len() <= MAX_BYTES && !looks_generated && !is_credential(name) && credential_fields(text).is_empty()
}

fn is_credential(name: &str) -> bool {
    is_secret_name(name) || Kind::of_name(name) == Kind::Credential
}

/// The sensitive strings in the state, the planned objects and the environment, with their names.
fn sensitive_values(plan: &Plan, inputs: &RunInputs) -> Vec<NamedSecret> {
    let env = inputs
        .secret_env()
        .map(|variable| NamedSecret::new(&variable.name, &variable.value));
    let mut found: Vec<_> = env.collect();

    let objects = plan.previous_state.objects().chain(plan.prior_state.objects());
    for (.., object) in objects.filter(|(.., object)| !object.sensitive.is_empty()) {
        let (attributes, flags) = attributes_and_sensitivity(object);
        add_stored("", &attributes, &flags, &mut found);
    }

    for change in plan.changes.iter().filter(|change| change.is_effective()) {
        change.after.walk(&mut |path, part| {
            let is_marked = part.marks().contains(Mark::Sensitive);
            if is_marked {
                let name = path.0.iter().rev().find_map(|step| match step {
                    PathStep::Attr(name) => Some(name),
                    PathStep::Index(key) => key.as_str(),
                });
                found.extend(strings(name.map_or("", |name| name), part));
            }
            !is_marked && part.marks_deep().contains(Mark::Sensitive)
        });
    }
    found
}

/// Adds the sensitive strings of a stored value to `found`. `flags` is a parallel tree, in which `true` marks a value with
/// all of its parts.
fn add_stored(name: &str, json: &Json, flags: &Json, found: &mut Vec<NamedSecret>) {
    let is_marked = *flags == true;
    match json {
        Json::String(text) if is_marked => found.push(NamedSecret::new(name, text)),
        Json::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                add_stored(name, item, if is_marked { flags } else { &flags[index] }, found);
            }
        }
        Json::Object(members) => {
            for (name, member) in members {
                add_stored(name, member, if is_marked { flags } else { &flags[name] }, found);
            }
        }
        _ => {}
    }
}

/// The strings in a configuration and its variables.
#[derive(Default)]
struct Constants {
    public: BTreeSet<String>,
    /// The strings that are declared sensitive, passed to `sensitive`, or named like credentials.
    hidden: BTreeSet<String>,
}

/// Whether the configuration publishes a string.
#[derive(Clone, Copy)]
enum Visibility {
    Public,
    Hidden,
}

impl Visibility {
    fn hidden_if(is_sensitive: bool) -> Self {
        if is_sensitive { Self::Hidden } else { Self::Public }
    }
}

impl Constants {
    fn of(plan: &Plan, tree: &Tree) -> Self {
        let mut constants = Self::default();
        for (name, value) in &plan.variables {
            let declared = tree.root().variables.get(name);
            let is_sensitive = is_credential(name)
                || declared.is_none_or(|variable| variable.sensitive)
                || value.marks_deep().contains(Mark::Sensitive);
            constants.add_value(value, Visibility::hidden_if(is_sensitive));
        }

        for (path, member) in &tree.members {
            constants.add_module(&member.module);
            for (name, argument) in tree.arguments(path) {
                let declared = member.module.variables.get(&name);
                let is_sensitive = is_credential(&name) || declared.is_none_or(|variable| variable.sensitive);
                constants.add_expression(argument, Visibility::hidden_if(is_sensitive));
            }
        }
        constants
    }

    fn add_module(&mut self, module: &Module) {
        for (name, variable) in &module.variables {
            if let Some(default) = &variable.default {
                let is_sensitive = variable.sensitive || is_credential(name);
                self.add_value(default, Visibility::hidden_if(is_sensitive));
            }
        }
        for (name, local) in &module.locals {
            self.add_expression(&local.expr, Visibility::hidden_if(is_credential(name)));
        }
        for output in module.outputs.values() {
            self.add_expression(&output.value, Visibility::hidden_if(output.sensitive));
        }
        for resource in module.resources.values() {
            self.add_body(&resource.body);
        }
    }

    fn add_body(&mut self, body: &Body) {
        let body = body.decoded();
        for attribute in body.attributes.iter() {
            self.add_expression(&attribute.expr, Visibility::Public);
        }
        for block in body.blocks.iter() {
            self.add_body(&block.body);
        }
    }

    fn add_expression(&mut self, expr: &Expr, visibility: Visibility) {
        let literals = |expr| string_literals(expr).into_iter().map(ToString::to_string);
        self.hidden
            .extend(calls_of("sensitive", expr).into_iter().flat_map(literals));
        self.strings_mut(visibility).extend(literals(expr));
    }

    fn add_value(&mut self, value: &Value, visibility: Visibility) {
        for NamedSecret { name, text } in strings("", value) {
            let visibility = if is_credential(&name) {
                Visibility::Hidden
            } else {
                visibility
            };
            self.strings_mut(visibility).insert(text);
        }
    }

    fn strings_mut(&mut self, visibility: Visibility) -> &mut BTreeSet<String> {
        match visibility {
            Visibility::Public => &mut self.public,
            Visibility::Hidden => &mut self.hidden,
        }
    }
}
