//! Decodes the `config` of the `local` and `kubernetes` backends.

use std::collections::BTreeMap;

use ashlar_port::{ClusterAccess, ProviderDiag, RemoteStateLocation};
use ashlar_value::{Data, Type, Value, convert};

use super::arguments::{INVALID, attribute_error};

const LOCAL_STRINGS: [&str; 2] = ["path", "workspace_dir"];
const KUBERNETES_STRINGS: [&str; 4] = ["secret_suffix", "namespace", "config_path", "config_context"];

pub(super) fn decode_local(arguments: &Value) -> Result<RemoteStateLocation, ProviderDiag> {
    let mut strings: BTreeMap<&str, String> = BTreeMap::new();
    for (name, value) in arguments.as_entries().into_iter().flatten() {
        check_local_path(name, value)?;
        strings.extend(string_argument("local", &LOCAL_STRINGS, name, value)?);
    }

    Ok(RemoteStateLocation::Local {
        path: strings.remove("path"),
        workspace_folder: strings.remove("workspace_dir"),
    })
}

/// Rejects an empty path, with Terraform's summary.
fn check_local_path(name: &str, value: &Value) -> Result<(), ProviderDiag> {
    let noun = match name {
        "path" => "state file",
        "workspace_dir" => "workspace directory",
        _ => return Ok(()),
    };
    if value.as_str().is_some_and(|text| text.is_empty()) {
        let summary = format!("Invalid local {noun} path");
        let detail = format!("Set {name:?} to the location of the {noun}, or omit it to use the default.");
        return Err(attribute_error(name, &summary, detail));
    }
    Ok(())
}

pub(super) fn decode_kubernetes(arguments: &Value) -> Result<RemoteStateLocation, ProviderDiag> {
    let mut strings: BTreeMap<&str, String> = BTreeMap::new();
    let mut access = ClusterAccess::default();
    for (name, value) in arguments.as_entries().into_iter().flatten() {
        match &**name {
            // `labels` affects only writes, and Terraform also ignores `load_config_file`.
            "labels" | "load_config_file" => {}
            "config_paths" | "in_cluster_config" if value.is_null() => {}
            "in_cluster_config" => {
                let flag = to_bool(value).ok_or_else(|| wrong_type(name, "true or false"))?;
                access.in_cluster = Some(flag);
            }
            "config_paths" => {
                access.config_paths =
                    to_strings(value).ok_or_else(|| wrong_type(name, "a list of strings"))?;
            }
            _ => strings.extend(string_argument("kubernetes", &KUBERNETES_STRINGS, name, value)?),
        }
    }

    let Some(suffix) = strings.remove("secret_suffix") else {
        let detail = "The argument \"secret_suffix\" is required. Set it to the last part of the state Secret's \
                      name.";
        return Err(attribute_error("config", INVALID, detail));
    };
    access.config_path = strings.remove("config_path");
    access.context = strings.remove("config_context");
    Ok(RemoteStateLocation::Kubernetes {
        namespace: strings.remove("namespace"),
        suffix,
        access,
    })
}

/// Returns the name and text of a string argument, or `None` if it is null. Fails if the name is not in `supported`, or
/// if the value is not a string or is empty.
fn string_argument<'a>(
    backend: &str,
    supported: &[&str],
    name: &'a str,
    value: &Value,
) -> Result<Option<(&'a str, String)>, ProviderDiag> {
    if value.is_null() {
        return Ok(None);
    }
    if !supported.contains(&name) {
        let detail = format!(
            "The argument {name:?} is not supported for backend {backend:?}. Supported arguments: {}.",
            supported.join(", ")
        );
        return Err(attribute_error("config", INVALID, detail));
    }

    match value.as_str() {
        Some(text) if !text.is_empty() => Ok(Some((name, text.to_string()))),
        _ => {
            let detail = format!("The argument {name:?} of backend {backend:?} must be a non-empty string.");
            Err(attribute_error("config", INVALID, detail))
        }
    }
}

fn to_bool(value: &Value) -> Option<bool> {
    convert(value, &Type::Bool).ok()?.as_bool()
}

fn to_strings(value: &Value) -> Option<Vec<String>> {
    let (Data::List(_, items) | Data::Tuple(items)) = value.data() else {
        return None;
    };
    items
        .iter()
        .map(|item| Some(item.as_str()?.to_string()))
        .collect()
}

fn wrong_type(name: &str, expected: &str) -> ProviderDiag {
    let detail = format!("The argument {name:?} of backend \"kubernetes\" must be {expected}.");
    attribute_error("config", INVALID, detail)
}
