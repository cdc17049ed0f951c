//! Reads and writes the state file, version 4.
//!
//! The output matches Terraform 1.15 byte for byte, including order, indentation and escapes. Input is untrusted, and
//! reading reports as many errors as it can. Behavior reference: Terraform `internal/states/statefile`.
//!
//! | Module | Contents |
//! |---|---|
//! | `wire` | The serde types that define the file's fields |
//! | `decode`, `encode` | Converts one resource from and to those types |
//! | `unconfirmed` | The one field that Ashlar adds to the format |
//! | `resource_list` | Streams the list of resources |
//! | `address_cache` | Shares the addresses that a file repeats |
//! | `legacy` | Upgrades formats 1 to 3 |
//! | `portable` | Omits the parts that earlier releases of Terraform reject |
//! | `error` | Describes a parse error without quoting values |

mod address_cache;
pub(crate) mod decode;
pub(crate) mod encode;
mod error;
mod legacy;
pub(crate) mod portable;
mod resource_list;
pub(crate) mod unconfirmed;
mod wire;

use std::{borrow::Cow, collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags};
use ashlar_value::json;
use sha2::{Digest, Sha256};

use self::{
    error::{INVALID_FORMAT, describe, encoding_error, truncate},
    resource_list::{DecodedResources, ResourceEncoder},
    wire::{CheckResult, File, Output, Raw, VersionFields},
};
use crate::{OutputState, State, layout};

const UNSUPPORTED_FORMAT: &str = "Unsupported state file format";
const ENCRYPTED: &str = "The state is encrypted by OpenTofu, and Ashlar cannot decrypt it. Export it with \
    `tofu state pull`, and use the exported file, for example with `ashlar state push`.";
/// The format version that is written.
const VERSION: u64 = 4;

/// Reads a state file. Empty input is an error, so that a truncated file is never mistaken for an empty state.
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
        .map_err(|error| Diag::error(INVALID_FORMAT, describe(bytes, &error)))?;
    decode(file, bytes)
}

/// If OpenTofu has encrypted this file, returns a message with the remedy. Unlike the errors of [`read`], it never
/// quotes the file.
pub fn encryption_error(bytes: &[u8]) -> Option<&'static str> {
    let fields = VersionFields::parse(bytes).ok()?;
    fields.encryption_version.is_some().then_some(ENCRYPTED)
}

fn decode(file: File<'_, DecodedResources>, bytes: &[u8]) -> Result<State, Diags> {
    let DecodedResources { mut state, mut diags } = file.resources.unwrap_or_default();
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

/// Derives a lineage, in the form of a UUID, from the content of a file that has none. The lineage cannot be left empty,
/// because that would mean that no state was ever saved.
fn derived_lineage(bytes: &[u8]) -> String {
    let mut lineage = String::new();
    for (index, byte) in Sha256::digest(bytes).iter().take(16).enumerate() {
        let dash = if matches!(index, 4 | 6 | 8 | 10) { "-" } else { "" };
        lineage.push_str(&format!("{dash}{byte:02x}"));
    }
    lineage
}

/// Returns the file's format version if it is supported. Other fields are skipped without being copied.
fn format_version(bytes: &[u8]) -> Result<u64, Diags> {
    let unsupported = |detail: String| Diags::from(Diag::error(UNSUPPORTED_FORMAT, detail));
    let fields = VersionFields::parse(bytes).map_err(|error| unsupported(describe(bytes, &error)))?;
    if fields.encryption_version.is_some() {
        return Err(unsupported(ENCRYPTED.to_owned()));
    }

    match fields.version.and_then(|raw| raw.text().parse::<u64>().ok()) {
        Some(version @ 1..=VERSION) => Ok(version),
        Some(version) if version > VERSION => Err(unsupported(format!(
            "Reading state format {version} needs a later release of Ashlar."
        ))),
        _ => Err(unsupported(format!(
            "Expected a top-level \"version\" field with an integer from 1 to {VERSION}. Check that \
             the file is an unencrypted state."
        ))),
    }
}

fn read_output(name: &str, output: &Output<'_>) -> Result<OutputState, Diags> {
    let name = truncate(name);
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

/// Encodes a state file. Fails if the state cannot be represented, as with an unknown output value or attributes that
/// are not valid JSON.
pub fn write(state: &State, terraform_version: &str) -> Result<Vec<u8>, Diags> {
    let mut bytes = Vec::new();
    write_streamed(state, terraform_version, &mut |piece| {
        bytes.extend_from_slice(piece)
    })?;
    Ok(bytes)
}

/// Like [`write()`], but passes the file to `sink` in pieces. After an error, the pieces must be discarded.
pub fn write_streamed(
    state: &State,
    terraform_version: &str,
    sink: &mut dyn FnMut(&[u8]),
) -> Result<(), Diags> {
    let mut outputs = BTreeMap::new();
    for (name, output) in &state.outputs {
        outputs.insert(Cow::Borrowed(&**name), write_output(name, output)?);
    }

    let resources = ResourceEncoder::new(state);
    let check_results: Option<Vec<CheckResult>> = match &state.check_results {
        None => None,
        Some(results) => {
            serde::Deserialize::deserialize(results).map_err(|_| encoding_error("the check results"))?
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

    let mut writer = layout::IndentedStream::new(sink);
    serde_json::to_writer(&mut writer, &file).map_err(|error| match resources.error.take() {
        Some(diags) => diags,
        None if error.is_io() => encoding_error("a value that exceeds the nesting limit").into(),
        None => encoding_error("the state").into(),
    })?;
    writer.finish();
    Ok(())
}

fn write_output<'a>(name: &str, output: &'a OutputState) -> Result<Output<'a>, Diags> {
    let error = || encoding_error(&format!("the value of output {name:?}"));
    let ty = output.value.ty();
    let value = json::encode(&output.value, &ty).map_err(|cause| {
        let detail = format!(
            "Output {name:?} cannot be stored in the state: {}. Change its value expression.",
            cause.message
        );
        Diag::error("Failed to serialize state", detail)
    })?;

    let ty = json::type_to_json(&ty).to_string();
    Ok(Output {
        value: Raw::owned(value).map_err(|_| error())?,
        ty: Raw::owned(ty.into_bytes()).map_err(|_| error())?,
        sensitive: output.sensitive,
    })
}

/// Whether two states have the same encoding, apart from their lineage and serial.
pub fn same_content(a: &State, b: &State) -> bool {
    if a.resources == b.resources && a.outputs == b.outputs && a.check_results == b.check_results {
        return true;
    }

    // States that differ in memory can still have the same encoding. Each resource is encoded independently, so only the
    // resources that differ need to be encoded and compared.
    let hash = |state: &State, other: &State| {
        let resources = state.resources.iter();
        let differing = resources.filter(|(address, stored)| other.resources.get(*address) != Some(*stored));
        let rest = State {
            resources: differing
                .map(|(address, stored)| (address.clone(), stored.clone()))
                .collect(),
            outputs: state.outputs.clone(),
            check_results: state.check_results.clone(),
            ..State::default()
        };

        let mut hasher = Sha256::new();
        write_streamed(&rest, "", &mut |piece| hasher.update(piece)).ok()?;
        Some(hasher.finalize())
    };

    matches!((hash(a, b), hash(b, a)), (Some(a), Some(b)) if a == b)
}

#[cfg(test)]
mod tests;
