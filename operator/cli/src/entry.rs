//! Parses the arguments, runs one command and returns its exit status.

use std::{ffi::OsString, process::ExitCode};

use ashlar_command::runtime::{self, Role};
use clap::{CommandFactory, FromArgMatches};

use crate::{
    args::{Arguments, Cli, Command, normalize_flags},
    commands, log,
    ui::{AlreadyReported, Printer},
};

/// The exit status of a shell for a program that cannot be executed.
const CANNOT_EXECUTE: u8 = 126;

/// Runs a command. The first argument is the program name. Call this before the process starts any thread.
pub fn main(arguments: Vec<OsString>) -> ExitCode {
    if arguments
        .first()
        .is_some_and(|program| ashlar_plugin::is_plugin(program))
    {
        return ashlar_plugin::main(arguments);
    }

    // This must precede the first thread, because the process sandboxes itself and then executes a provider.
    if arguments.get(1).is_some_and(|word| word == "launch") {
        let error = ashlar_provider::launch::run(arguments.into_iter().skip(2));
        Printer::plain().error(&format!("{:#}", anyhow::Error::new(error)));
        return ExitCode::from(CANNOT_EXECUTE);
    }

    let cli = match parse(arguments) {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    if matches!(cli.command, Command::Run(_)) {
        ashlar_heap::configure();
    }
    log::init(&cli.command);

    let printer = printer_for(&cli);
    let role = match cli.command {
        Command::Run(_) | Command::Job(_) => Role::Operator,
        _ => Role::Command,
    };

    match runtime::block_on(
        role,
        move |text| printer.error(text),
        commands::run(cli.command, &printer),
    )
    .flatten()
    {
        Ok(code) => code,
        Err(error) if error.is::<AlreadyReported>() => ExitCode::FAILURE,
        Err(error) => {
            printer.error(&format!("{error:#}"));
            ExitCode::FAILURE
        }
    }
}

/// Parses the arguments. If there is no command to run, prints the help or the error, and returns the exit status as `Err`.
fn parse(arguments: Vec<OsString>) -> Result<Cli, ExitCode> {
    let command = Cli::command();
    let words = prepare_arguments(arguments, &command).map_err(|reason| {
        Printer::plain().error(&reason);
        ExitCode::FAILURE
    })?;

    let matches = command.try_get_matches_from(words);
    let cli = matches.and_then(|mut matches| Cli::from_arg_matches_mut(&mut matches));
    cli.map_err(|error| print_usage(&error))
}

/// Prints a usage error, the help or the version. A usage error has exit status 1, because clap's own status, 2, means
/// here that a plan has changes.
fn print_usage(error: &clap::Error) -> ExitCode {
    // Replace clap's prefix `error:` with `Error:`, which scripts for Terraform look for.
    if let Some(message) = error.to_string().strip_prefix("error: ") {
        Printer::plain().error(message.trim_end());
        return ExitCode::FAILURE;
    }

    match error.print() {
        Ok(()) if !error.use_stderr() => ExitCode::SUCCESS,
        _ => ExitCode::FAILURE,
    }
}

fn printer_for(cli: &Cli) -> Printer {
    if cli.command.is_json() {
        return Printer::start_json();
    }

    let env_no_color = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    let printer = Printer::new(cli.no_color || env_no_color);
    if cli.compact_warnings {
        printer.compact()
    } else {
        printer
    }
}

/// Normalizes the arguments for clap, and changes the directory if `-chdir` is given.
fn prepare_arguments(arguments: Vec<OsString>, command: &clap::Command) -> Result<Vec<OsString>, String> {
    let Arguments { chdir, words } = Arguments::expand(arguments, |name| std::env::var_os(name))?;
    if let Some(dir) = chdir {
        ashlar_runner::change_directory(&dir).map_err(|error| {
            format!(
                "Failed to change directory for -chdir={}: {error}.",
                dir.display()
            )
        })?;
    }
    normalize_flags(words, command)
}
