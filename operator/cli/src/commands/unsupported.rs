//! Explains the alternatives to Terraform commands that Ashlar lacks. No command that changes infrastructure is
//! suggested.

use std::ffi::OsString;

use anyhow::bail;

use crate::ui::Printer;

pub(crate) fn run(words: &[OsString], printer: &Printer) -> anyhow::Result<()> {
    let name = words
        .first()
        .map(|word| word.to_string_lossy())
        .unwrap_or_default();
    match &*name {
        "init" if words.iter().any(is_backend_config) => bail!(
            "-backend-config is not supported. Set the arguments in the backend block instead. The Ashlar \
             CLI supports only the local backend."
        ),
        "init" | "get" => {
            printer.note(
                "No initialization is needed: Ashlar installs modules and providers when it plans. Run \
                 `ashlar plan --upgrade` to select newer versions.",
            );
            Ok(())
        }
        "fmt" | "test" | "login" | "logout" | "metadata" | "modules" | "stacks" => {
            bail!(
                "The {name:?} command is not supported. Use the Terraform or OpenTofu CLI for this command."
            )
        }
        _ => bail!("Unknown command {name:?}. Run `ashlar --help` to list the commands."),
    }
}

fn is_backend_config(word: &OsString) -> bool {
    let word = word.to_string_lossy();
    word.trim_start_matches('-').split('=').next() == Some("backend-config") && word.starts_with('-')
}
