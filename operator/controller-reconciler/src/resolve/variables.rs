//! Resolves `spec.variables`, `spec.variablesFrom` and `spec.env`. Values are not parsed here.

use ashlar_api::{
    EnvVariable, Format, InputKind, OutputRef, Variable, VariablesFrom, WorkspaceKey, WorkspaceSpec,
};
use ashlar_controller_model::{
    reporting::message::Redactor,
    settings::{
        inputs::{EnvVar, InputError, RunInputs},
        variables::{Precedence, RawValue, Syntax, encode_output},
    },
};
use ashlar_runner::{credential_fields, is_secret_name};
use ashlar_state::OutputState;

use super::objects::{ReferencedObjects, key_reference};
use crate::cluster::dependencies::watch_key;

/// In `RunInputs::unavailable`, this stands for all variables of a Secret or ConfigMap.
const WHOLE_OBJECT: &str = "";

/// What to do if a variable cannot be resolved. An unresolved environment variable is always an error.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OnError {
    Fail,
    /// Omit the variable, and list its name in `RunInputs::unavailable`. A destroy may not need it.
    SkipVariable,
}

/// Collects the variables and the environment, and registers their secret values for redaction.
pub fn resolve(
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
    on_error: OnError,
) -> Result<RunInputs, InputError> {
    let mut inputs = RunInputs {
        withheld: objects.withheld.clone(),
        ..RunInputs::default()
    };
    let check = |inputs: &mut RunInputs, name: &str, result: Result<(), InputError>| match result {
        Err(_) if on_error == OnError::SkipVariable => {
            inputs.unavailable.insert(name.to_owned());
            Ok(())
        }
        result => result,
    };

    for (index, from) in spec.variables_from.iter().enumerate() {
        let added = add_object(&mut inputs, index, from, objects);
        check(&mut inputs, WHOLE_OBJECT, added)?;
    }
    for variable in &spec.variables {
        let added = add_variable(&mut inputs, variable, objects);
        check(&mut inputs, &variable.name, added)?;
    }
    for variable in &spec.env {
        add_env(&mut inputs, variable, objects)?;
    }
    Ok(inputs)
}

/// Adds the variables of the entry of `spec.variablesFrom` with this index.
fn add_object(
    inputs: &mut RunInputs,
    index: usize,
    from: &VariablesFrom,
    objects: &ReferencedObjects,
) -> Result<(), InputError> {
    let sensitive = from.kind == InputKind::Secret;
    for (key, bytes) in objects.select(from.kind, &from.name, from.key.as_deref(), from.optional)? {
        // A Secret or ConfigMap often has binary keys, such as a keystore, that are not meant as variables. Such a key
        // is no error here, unless the entry selects it.
        let is_binary = from.key.is_none() && str::from_utf8(bytes).is_err();
        let text = if is_binary {
            String::new()
        } else {
            objects.utf8(from.kind, &from.name, key, bytes)?
        };
        if sensitive {
            inputs.redactor.add(&text);
        }

        let (name, syntax) = match from.format {
            Format::Keys if is_binary => (key.clone(), Syntax::Binary),
            Format::Keys => (key.clone(), Syntax::Text),
            Format::TFVars => (file_name(index), Syntax::Tfvars),
            Format::JSON => (file_name(index), Syntax::JsonObject),
        };
        let value = RawValue {
            text,
            syntax,
            sensitive,
            is_from_secret: sensitive,
            location: format!("key {key:?} of {}", objects.describe(from.kind, &from.name)),
            precedence: Precedence::VariablesFrom(index),
            is_selected: from.key.is_some(),
        };
        inputs.variables.insert(name, value);
    }
    Ok(())
}

/// The key in `RunInputs::variables` for a file that sets several variables. It starts with a null byte, so it cannot
/// collide with the name of a variable.
fn file_name(index: usize) -> String {
    format!("\0{index:02}")
}

/// Adds an entry of `spec.variables`, unless it is an optional reference to something that is missing.
fn add_variable(
    inputs: &mut RunInputs,
    variable: &Variable,
    objects: &ReferencedObjects,
) -> Result<(), InputError> {
    let mut sensitive = variable.sensitive;
    let mut is_from_secret = false;
    let mut location = format!("spec.variables[{}]", variable.name);

    let source = variable.value_from.as_ref();
    let (syntax, text) = match (&variable.value, &variable.hcl, source.and_then(key_reference)) {
        (Some(json), _, _) => (Syntax::Json, json.to_string()),
        (None, Some(hcl), _) => (Syntax::Expression, hcl.clone()),
        (None, None, Some((kind, key))) => {
            let Some(text) = objects.text(kind, key)? else {
                return Ok(());
            };
            is_from_secret = kind == InputKind::Secret;
            sensitive |= is_from_secret;
            location = format!("key {:?} of {}", key.key, objects.describe(kind, &key.name));
            (Syntax::Text, text)
        }
        (None, None, None) => {
            let Some(reference) = source.and_then(|source| source.output_ref.as_ref()) else {
                return Ok(());
            };
            let Some(output) = output(reference, objects)? else {
                return Ok(());
            };
            sensitive |= output.sensitive;
            if sensitive && let Some(text) = output.value.as_str() {
                inputs.redactor.add(text);
            }
            let invalid = || InputError::Invalid(format!("The output in {location} cannot be encoded."));
            encode_output(&output.value).ok_or_else(invalid)?
        }
    };

    if sensitive {
        let unquoted = variable.value.as_ref().and_then(|json| json.as_str());
        inputs.redactor.add(unquoted.unwrap_or(&text));
    }

    let value = RawValue {
        text,
        syntax,
        sensitive,
        is_from_secret,
        location,
        precedence: Precedence::Variables,
        is_selected: false,
    };
    inputs.variables.insert(variable.name.clone(), value);
    Ok(())
}

/// Returns `None` if an optional output is missing.
fn output<'a>(
    reference: &OutputRef,
    objects: &'a ReferencedObjects,
) -> Result<Option<&'a OutputState>, InputError> {
    let key = WorkspaceKey::new(
        &reference.name,
        reference.namespace.as_deref(),
        &objects.namespace,
    );
    let problem = match objects.outputs.get(&key) {
        Some(Ok(outputs)) => match outputs.get(&*reference.output) {
            None if !reference.optional => format!("has no output {:?}, or it is null.", reference.output),
            output => return Ok(output),
        },
        Some(Err(cause)) => {
            return Err(InputError::UnreadableOutputs {
                workspace: Box::new(watch_key(&key)),
                message: format!("Workspace {key} has outputs that cannot be read. {cause}"),
            });
        }
        None => "is not available.".to_owned(),
    };

    Err(InputError::missing_from(
        watch_key(&key),
        format!("Workspace {key} {problem}"),
    ))
}

/// Adds an entry of `spec.env`. One named `TF_VAR_name` also sets that variable, unless another field sets it.
fn add_env(
    inputs: &mut RunInputs,
    variable: &EnvVariable,
    objects: &ReferencedObjects,
) -> Result<(), InputError> {
    let Some(resolved) = env_var(&mut inputs.redactor, variable, objects)? else {
        return Ok(());
    };

    let EnvVar { name, value, .. } = &resolved;
    let from_secret = variable
        .value_from
        .as_ref()
        .is_some_and(|source| source.secret_key_ref.is_some());
    if let Some(variable_name) = name.strip_prefix("TF_VAR_") {
        inputs
            .variables
            .entry(variable_name.to_owned())
            .or_insert_with(|| RawValue {
                text: value.clone(),
                syntax: Syntax::Text,
                sensitive: from_secret,
                is_from_secret: from_secret,
                location: format!("spec.env[{name}]"),
                precedence: Precedence::Environment,
                is_selected: false,
            });
    }

    inputs.env.push(resolved);
    Ok(())
}

/// Returns `None` if an optional reference is missing.
pub(super) fn env_var(
    redactor: &mut Redactor,
    variable: &EnvVariable,
    objects: &ReferencedObjects,
) -> Result<Option<EnvVar>, InputError> {
    let name = variable.name.clone();
    let reference = variable.value_from.as_ref().and_then(key_reference);
    let value = match (&variable.value, reference) {
        (None, Some((kind, key))) => objects.text(kind, key)?,
        (literal, _) => literal.clone(),
    };
    let Some(value) = value else { return Ok(None) };

    let is_credential = looks_like_credential(&name, &value);
    match reference {
        // Redact credentials from a ConfigMap too, because logs have more readers than the ConfigMap.
        Some((InputKind::ConfigMap, _)) => {
            for field in &credential_fields(&value) {
                redactor.add_with_parts(field);
            }
        }
        // A literal value is redacted only if it looks like a credential. A value from a Secret always is.
        None if !is_credential => {}
        _ => redactor.add_with_parts(&value),
    }

    Ok(Some(EnvVar {
        name,
        value,
        sensitive: is_credential || reference.is_some(),
    }))
}

/// Whether an environment variable has a secret-like name or a URL with a user. Such a variable is redacted even if its
/// value is in the spec.
fn looks_like_credential(name: &str, value: &str) -> bool {
    let has_user_info = value
        .split_once("://")
        .is_some_and(|(_, rest)| rest.contains('@'));
    has_user_info || is_secret_name(name)
}
