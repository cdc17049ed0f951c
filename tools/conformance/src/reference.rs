//! Reference pages generated from the product's tables. `cargo xtask gen` writes and checks them.

mod functions;
mod language;

use std::collections::BTreeMap;
use std::process::ExitCode;

use anyhow::Result;

/// Prints a JSON object that maps the path of each page to its text.
pub(crate) fn print() -> Result<ExitCode> {
    let pages = BTreeMap::from([
        (functions::FILE, functions::text()),
        (language::FILE, language::text()?),
    ]);
    println!("{}", serde_json::to_string(&pages)?);
    Ok(ExitCode::SUCCESS)
}
