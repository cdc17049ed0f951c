//! A standalone `ashlar launch` for this crate's tests, which cannot depend on the `ashlar` binary.

use std::{error::Error, io::Write, process::ExitCode};

fn main() -> ExitCode {
    let error = ashlar_provider::launch::run(std::env::args_os().skip(1));

    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(source) = next {
        text.push_str(&format!(": {source}"));
        next = source.source();
    }

    let _ = writeln!(std::io::stderr(), "{text}");
    ExitCode::FAILURE
}
