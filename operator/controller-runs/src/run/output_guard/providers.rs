//! Lists the secrets that providers receive, and that they could return without a sensitive mark. Pure.
//!
//! A provider can copy its token to an attribute that is not sensitive, and an output can then refer to that attribute.
//! `guard` searches the outputs for the secrets that are listed here.

use std::collections::BTreeMap;

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::{
    settings::{credentials::FileContent, inputs::RunInputs},
    states::withheld::{NamedSecret, strings},
};
use ashlar_destination::{Argument, of_arguments};
use ashlar_plan::{Plan, Schemas, objchange::mark_sensitive};
use ashlar_runner::{credential_fields, is_setting};
use ashlar_value::{Mark, PathStep, Value};

/// The provider secrets to store with a plan. The apply does not configure a provider that has no changes, so it can
/// learn that provider's secrets only from the stored plan. Ephemeral values are never stored.
pub(in crate::run) fn storable(
    arguments: &BTreeMap<ProviderConfig, Value>,
    schemas: &Schemas,
) -> Vec<NamedSecret> {
    let marked = arguments.iter().filter_map(|(config, value)| {
        let schema = schemas.get(&config.provider)?;
        Some(mark_sensitive(&schema.provider.block, value.clone()))
    });
    let is_storable =
        |part: &Value| part.marks().contains(Mark::Sensitive) && !part.marks_deep().contains(Mark::Ephemeral);

    let mut found: Vec<_> = marked.flat_map(|value| parts(&value, is_storable)).collect();
    found.extend(undeclared_credentials(arguments));
    found
}

/// The arguments that are named like credentials, but have no mark.
fn undeclared_credentials(arguments: &BTreeMap<ProviderConfig, Value>) -> Vec<NamedSecret> {
    let unmarked = arguments
        .values()
        .flat_map(of_arguments)
        .filter(|argument| argument.marks.is_empty());
    let secrets = |argument: Argument| -> Vec<_> {
        argument
            .distinctive_credentials()
            .map(|text| NamedSecret::new("", text))
            .collect()
    };
    unmarked.flat_map(secrets).collect()
}

/// The secrets in the arguments that a run has evaluated, and in its environment, files and ephemeral variables.
pub(in crate::run) fn of_run(
    arguments: &BTreeMap<ProviderConfig, Value>,
    inputs: &RunInputs,
    plan: &Plan,
) -> Vec<NamedSecret> {
    let mut found: Vec<_> = arguments
        .values()
        .flat_map(|value| parts(value, |part| part.marks().may_be_secret()))
        .collect();
    // `given_again` names the ephemeral variables.
    for name in &plan.given_again {
        let value = inputs.variables.get(&**name).filter(|value| value.sensitive);
        found.extend(value.map(|value| NamedSecret::new(name, &value.text)));
    }

    for variable in inputs.secret_env() {
        // A setting, such as a region or a user name, is not secret itself. Only credentials embedded in it count.
        let texts = if is_setting(&variable.name) {
            credential_fields(&variable.value)
        } else {
            vec![variable.value.clone()]
        };
        found.extend(texts.iter().map(|text| NamedSecret::new("", text)));
    }

    for file in inputs.all_files() {
        if let FileContent::Secret(text) = &file.content {
            found.push(NamedSecret::new("", text));
        }
    }
    found
}

/// Finds the outermost parts of `arguments` that satisfy `is_secret`. Returns the strings in those parts, each with the
/// name of its attribute.
pub(super) fn parts(arguments: &Value, is_secret: impl Fn(&Value) -> bool) -> Vec<NamedSecret> {
    let mut found = Vec::new();
    arguments.walk(&mut |path, part| {
        if is_secret(part) {
            let name = match path.0.last() {
                Some(PathStep::Attr(name)) => name,
                _ => "",
            };
            found.extend(strings(name, part));
        }
        !is_secret(part)
    });
    found
}
