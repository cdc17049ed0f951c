//! Reads variable files and backend files.
//!
//! `create` never copies these values into the Workspace, which only names the files. It reads them to learn which
//! variables are still unset, and which state the backend selects.

use std::{collections::BTreeMap, sync::Arc};

use anyhow::bail;
use ashlar_config::{Input, InputValue, parse_values_file};
use ashlar_diag::{Diags, Severity, Sources};
use ashlar_eval::evaluate_constant;
use ashlar_syntax::{parse_expression, parse_file};
use ashlar_value::Value;

use super::checkout::Checkout;

/// The values of variables or backend arguments, by name. A null becomes an empty string, and any other value that is not a
/// constant string becomes `None`. The values can be credentials, so they are never printed.
pub(super) type Assignments = BTreeMap<String, Option<String>>;

pub(super) fn text<'a>(values: &'a Assignments, name: &str) -> Option<&'a str> {
    values.get(name)?.as_deref()
}

/// Whether Terraform loads this variable file without `-var-file`.
pub(super) fn is_automatic(file: &str) -> bool {
    let name = file.trim_end_matches(".json");
    !name.contains('/') && (name == "terraform.tfvars" || name.ends_with(".auto.tfvars"))
}

/// The values that these variable files assign. Later files take precedence.
pub(super) fn inputs(
    checkout: &Checkout,
    files: impl IntoIterator<Item = impl AsRef<str>>,
    sources: &mut Sources,
) -> anyhow::Result<BTreeMap<Arc<str>, Input>> {
    let mut assigned = BTreeMap::new();
    for file in files {
        let (inputs, diags) = parse_values_file(file.as_ref(), checkout.read(file.as_ref())?, sources);
        check(&diags, sources)?;
        assigned.extend(inputs);
    }
    Ok(assigned)
}

/// Like [`inputs`], with the values as text.
pub(super) fn assignments(
    checkout: &Checkout,
    files: impl IntoIterator<Item = impl AsRef<str>>,
) -> anyhow::Result<Assignments> {
    let inputs = inputs(checkout, files, &mut Sources::new())?.into_iter();
    let assigned = inputs.map(|(name, input)| match &input.value {
        InputValue::Value(value, _) => (name.to_string(), text_of(value)),
        InputValue::Text(text) => (name.to_string(), Some(text.to_string())),
    });
    Ok(assigned.collect())
}

/// The arguments in a backend file, which can have a `workspaces` block.
pub(super) fn backend_assignments(checkout: &Checkout, file: &str) -> anyhow::Result<Assignments> {
    let mut sources = Sources::new();
    let id = sources.add(file, checkout.read(file)?);
    let (body, diags) = parse_file(&sources, id);
    check(&diags, &sources)?;

    let mut assigned = Assignments::new();
    // Without a `workspaces` block, the file has the syntax of a variable file.
    let Some(block) = body.blocks_of("workspaces").next() else {
        for (name, input) in inputs(checkout, [file], &mut sources)? {
            if let InputValue::Value(value, _) = &input.value {
                set_argument(&mut assigned, &name, value);
            }
        }
        return Ok(assigned);
    };

    // Record the block as `set_argument` records an object: one entry for `workspaces`, and one for each attribute.
    assigned.insert("workspaces".to_owned(), None);
    for (prefix, body) in [("", &body), ("workspaces.", &block.body)] {
        for attribute in &body.attributes {
            let (value, diags) = evaluate_constant(&attribute.expr);
            check(&diags, &sources)?;
            assigned.insert(format!("{prefix}{}", attribute.name.name), text_of(&value));
        }
    }
    Ok(assigned)
}

/// The arguments that `--backend-config NAME=VALUE` assigns.
pub(super) fn setting_assignments(name: &str, value: &str) -> Assignments {
    let mut assigned = Assignments::from([(name.to_owned(), Some(value.to_owned()))]);
    if name == "workspaces" && !value.is_empty() {
        let mut sources = Sources::new();
        let id = sources.add(name, value);
        let (expression, _) = parse_expression(&sources, id);
        let (workspaces, _) = evaluate_constant(&expression);
        set_argument(&mut assigned, name, &workspaces);
    }
    assigned
}

/// Records a backend argument. Each attribute of `workspaces` also gets an entry, such as `workspaces.name`.
pub(super) fn set_argument(assigned: &mut Assignments, name: &str, value: &Value) {
    assigned.insert(name.to_owned(), text_of(value));
    if name == "workspaces" {
        for (attribute, value) in value.as_entries().into_iter().flatten() {
            assigned.insert(format!("workspaces.{attribute}"), text_of(value));
        }
    }
}

pub(super) fn text_of(value: &Value) -> Option<String> {
    if value.is_null() {
        return Some(String::new());
    }
    value.as_str().map(ToString::to_string)
}

/// Describes the first error without its detail and source line, which can contain a credential.
pub(super) fn first_error(diags: &Diags, sources: &Sources) -> Option<String> {
    let error = diags.into_iter().find(|diag| diag.severity == Severity::Error)?;
    let range = error.subject.and_then(|span| sources.resolve(span));
    let location = range.map(|range| format!("{}:{}: ", range.file, range.start.line));
    Some(format!("{}{}", location.unwrap_or_default(), error.summary))
}

/// Fails with [`first_error`].
pub(super) fn check(diags: &Diags, sources: &Sources) -> anyhow::Result<()> {
    match first_error(diags, sources) {
        Some(error) => bail!("{error}. Correct the file, and run the command again."),
        None => Ok(()),
    }
}
