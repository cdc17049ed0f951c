//! The state file, version 4: bytes to model and back.
//!
//! What is written is what Terraform 1.15 writes, byte for byte: order, indentation, escapes. What is read may be damaged
//! or hostile; it then gives diagnostics, all that can be found at once.
//! Source: Terraform `internal/states/statefile`.

use std::{borrow::Cow, collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags};
use ashlar_value::json;
use sha2::{Digest, Sha256};

use crate::{
    OutputState, State, layout, legacy, read_error, resource,
    resource_list::{Decoded, Encoder},
    wire::{CheckResult, File, Output, Raw, Sniff},
};

const UNSUPPORTED: &str = "Unsupported state file format";
pub(crate) const INVALID: &str = "Invalid state file format";
/// The format version that is written.
const VERSION: u64 = 4;

/// Reads a state file. A file of no bytes is damaged too: whoever holds one must know what it means there.
pub fn read(bytes: &[u8]) -> Result<State, Diags> {
    // A valid file in the current format needs only one pass.
    if let Ok(file @ File { version: VERSION, .. }) = serde_json::from_slice(bytes) {
        return decode(file, bytes);
    }
    let upgraded = match format_version(bytes)? {
        VERSION => None,
        older => Some(legacy::upgrade(bytes, older)?),
    };
    let bytes = upgraded.as_deref().unwrap_or(bytes);
    let file = serde_json::from_slice(bytes)
        .map_err(|error| Diag::error(INVALID, read_error::describe(bytes, &error)))?;
    decode(file, bytes)
}

fn decode(file: File<'_, Decoded>, bytes: &[u8]) -> Result<State, Diags> {
    let Decoded { mut state, mut diags } = file.resources.unwrap_or_default();
    state.lineage = file
        .lineage
        .map_or_else(|| derived_lineage(bytes), Cow::into_owned);
    state.serial = file.serial;
    for (name, output) in file.outputs.into_iter().flatten() {
        if let Some(output) = diags.take(read_output(&name, &output)) {
            state.outputs.insert(Arc::from(&*name), output);
        }
    }
    state.check_results = match file.check_results {
        Some(results) if !results.is_empty() => serde_json::to_value(results).ok(),
        _ => None,
    };
    if diags.has_errors() { Err(diags) } else { Ok(state) }
}

/// Identifies a file that has no lineage by its content. An empty lineage would mean that no state was ever saved.
fn derived_lineage(bytes: &[u8]) -> String {
    let mut lineage = String::new();
    for (at, byte) in Sha256::digest(bytes).iter().take(16).enumerate() {
        let dash = if matches!(at, 4 | 6 | 8 | 10) { "-" } else { "" };
        lineage.push_str(&format!("{dash}{byte:02x}"));
    }
    lineage
}

fn format_version(bytes: &[u8]) -> Result<u64, Diags> {
    let unsupported = |detail: String| Err(Diag::error(UNSUPPORTED, detail).into());
    let sniff: Sniff<'_> = match serde_json::from_slice(bytes) {
        Ok(sniff) => sniff,
        Err(error) => return unsupported(read_error::describe(bytes, &error)),
    };
    let Some(version) = sniff.version else {
        return unsupported(
            "The state file has no \"version\" field. Check that the file is a Terraform state.".to_owned(),
        );
    };
    let writer = sniff
        .terraform_version
        .and_then(|raw| serde_json::from_str::<String>(raw.text()).ok())
        .filter(|text| text.len() < 40 && text.starts_with(|c: char| c.is_ascii_digit()))
        .map(|version| format!(" It was written by Terraform {version}."))
        .unwrap_or_default();
    match version.text().parse::<u64>() {
        Ok(version @ 1..=VERSION) => Ok(version),
        Ok(0) => unsupported(
            "The state file has format version 0, which is not valid for a JSON state.".to_owned(),
        ),
        Ok(version) => unsupported(format!(
            "The state file has format version {version}, but Ashlar only reads versions up to 4.{writer} \
             Upgrade Ashlar, or restore a backup in version 4."
        )),
        Err(_) => unsupported(
            "The \"version\" field of the state file must be a non-negative whole number.".to_owned(),
        ),
    }
}

fn read_output(name: &str, output: &Output<'_>) -> Result<OutputState, Diags> {
    let name = resource::shown(name);
    let ty = serde_json::from_str(output.ty.text())
        .ok()
        .and_then(|ty| json::type_from_json(&ty).ok())
        .ok_or_else(|| {
            Diag::error(
                "Invalid output value type in state",
                format!("Output {name:?} in the state file has an invalid \"type\" field."),
            )
        })?;
    let value = json::decode(output.value.text().as_bytes(), &ty).map_err(|error| {
        Diag::error(
            "Invalid output value saved in state",
            format!(
                "The value of output {name:?} in the state file does not match its type: {}.",
                error.message
            ),
        )
    })?;
    Ok(OutputState {
        value,
        sensitive: output.sensitive,
    })
}

/// Writes a state file in the name of this version of Terraform. Fails only for a state that cannot be kept: an unknown
/// output value, or attributes that are no JSON.
pub fn write(state: &State, terraform_version: &str) -> Result<Vec<u8>, Diags> {
    let mut outputs = BTreeMap::new();
    for (name, output) in &state.outputs {
        outputs.insert(Cow::Borrowed(&**name), write_output(name, output)?);
    }
    let resources = Encoder::new(state);
    let check_results: Option<Vec<CheckResult>> = match &state.check_results {
        None => None,
        Some(results) => {
            serde::Deserialize::deserialize(results).map_err(|_| unwritable("the check results"))?
        }
    };
    let file = File {
        version: VERSION,
        terraform_version: terraform_version.into(),
        serial: state.serial,
        lineage: Some(Cow::Borrowed(&state.lineage)),
        outputs: Some(outputs),
        resources: Some(&resources),
        check_results: check_results.filter(|results| !results.is_empty()),
    };
    let mut writer = layout::Writer::indented();
    serde_json::to_writer(&mut writer, &file).map_err(|error| match resources.error.take() {
        Some(diags) => diags,
        None if error.is_io() => unwritable("a value that exceeds the nesting limit").into(),
        None => unwritable("the state").into(),
    })?;
    writer.out.push(b'\n');
    Ok(writer.out)
}

fn write_output<'a>(name: &str, output: &'a OutputState) -> Result<Output<'a>, Diags> {
    let fault = || unwritable(&format!("the value of output {name:?}"));
    let ty = output.value.ty();
    let value = json::encode(&output.value, &ty).map_err(|why| {
        let detail = format!(
            "Output {name:?} cannot be stored in the state: {}. Change its value expression.",
            why.message
        );
        Diag::error("Failed to serialize state", detail)
    })?;
    let ty = json::type_to_json(&ty).to_string();
    Ok(Output {
        value: Raw::owned(value).map_err(|_| fault())?,
        ty: Raw::owned(ty.into_bytes()).map_err(|_| fault())?,
        sensitive: output.sensitive,
    })
}

pub(crate) fn unwritable(what: &str) -> Diag {
    Diag::error(
        "Failed to serialize state",
        format!("Cannot encode {what} as JSON. This is a bug in Ashlar. The stored state was not changed."),
    )
}

/// Would both be written the same but for lineage and serial? Then there is nothing to save.
pub fn same_content(a: &State, b: &State) -> bool {
    if a.resources == b.resources && a.outputs == b.outputs && a.check_results == b.check_results {
        return true;
    }
    let body = |state: &State| {
        let shallow = State {
            lineage: String::new(),
            serial: 0,
            ..state.clone()
        };
        write(&shallow, "").ok()
    };
    matches!((body(a), body(b)), (Some(a), Some(b)) if a == b)
}

#[cfg(test)]
#[path = "file/tests.rs"]
mod tests;
