//! Prevents plain-text states and saved plans where OpenTofu's encryption is enforced, and warns where it is configured.

use std::path::Path;

use ashlar_config::{Encryption, EncryptionTarget, Files};
use ashlar_diag::{Diag, Sources};
use ashlar_value::Dialect;

use super::inputs::read_config;
use crate::ui::Printer;

/// The local file that a command writes.
#[derive(Clone, Copy)]
pub(crate) enum Writes {
    Nothing,
    Plan,
    State,
}

/// Fails if encryption is enforced for the file that the command writes, and warns if it is only configured. Call this before
/// locking the state, because locking can already create the state's file.
pub(crate) fn check(dir: &Path, writes: Writes, printer: &Printer) -> anyhow::Result<()> {
    let variable = std::env::var_os(Encryption::VARIABLE).unwrap_or_default();
    let variable = variable.to_string_lossy();
    let read = || read_config(dir, Dialect::OpenTofu).map(|files| Encryption::read(&files, &variable));

    let diag = match writes {
        Writes::Nothing => None,
        Writes::Plan => diagnose(&read()?.plan, "plan"),
        Writes::State => diagnose(&read()?.state, "state"),
    };
    let diag = match diag {
        None if !variable.trim().is_empty() => {
            let detail = "Ashlar cannot encrypt or decrypt states and plans as OpenTofu does.";
            Some(Diag::warning("Unused TF_ENCRYPTION variable", detail))
        }
        diag => diag,
    };

    let diags = diag.into_iter().collect();
    Ok(printer.check(&diags, &Sources::new())?)
}

/// Fails if a saved plan's configuration enforces the encryption of the state. [`check`] does not cover this, because that
/// configuration may no longer be in the directory.
pub(crate) fn check_saved_plan(configuration: &Files, printer: &Printer) -> anyhow::Result<()> {
    match diagnose(&Encryption::read(configuration, "").state, "state") {
        Some(diag) if diag.is_error() => Err(printer.reporter()(diag.into())),
        _ => Ok(()),
    }
}

fn diagnose(target: &EncryptionTarget, kind: &str) -> Option<Diag> {
    if let Some(origin) = target.enforced_by() {
        let detail = format!(
            "Encryption of the {kind} is enforced by {origin}, but Ashlar can write the {kind} file only in plain text. \
             Nothing was changed. Run this command with OpenTofu, or remove `enforced` from the {kind} block to accept \
             plain text. A state that is already encrypted by OpenTofu must first be exported with `tofu state pull`."
        );
        return Some(Diag::error("Encryption is enforced", detail));
    }

    target.is_encrypted().then(|| {
        let detail = format!(
            "Ashlar does not apply the encryption block or TF_ENCRYPTION, so the {kind} file has sensitive values in plain \
             text. OpenTofu reads such a file only with an unencrypted fallback method."
        );
        Diag::warning(format!("The {kind} is written without encryption"), detail)
    })
}
