//! The `local-exec` provisioner, which runs a command on this machine.
//!
//! Behavior reference: Terraform `builtin/provisioners/local-exec`.
//!
//! The command starts through the same launcher as a provider. `request.hearer` receives its output line by line, after
//! redaction.

use std::ffi::OsString;

use ashlar_port::ProvisionRequest;
use ashlar_provider::{Program, ProgramOutcome, SandboxMode};
use ashlar_value::Value;

use super::ProvisionerRunner;
use crate::{
    argument::{flag, string, string_map, strings},
    output::LineBuffer,
    policy::LocalExecPolicy,
};

impl ProvisionerRunner {
    pub(super) async fn local_exec(&self, request: &ProvisionRequest<'_>) -> Result<(), String> {
        let mut launch = self.launch.clone();
        match self.policy.programs {
            LocalExecPolicy::Allowed => {}
            LocalExecPolicy::Fenced => launch.fence = SandboxMode::Required,
            LocalExecPolicy::Refused(reason) => return Err(reason.to_owned()),
        }

        let config = request.config;
        let command = string(config, "command").unwrap_or_default();
        let mut argv = strings(config, "interpreter");
        if argv.is_empty() {
            argv = vec!["/bin/sh".to_owned(), "-c".to_owned()];
        }
        argv.push(command.clone());

        let redact = &self.launch.redact;
        let emit = |line: &str| (request.hearer)(&redact(line));
        if flag(config, "quiet") {
            emit("local-exec: Executing: Suppressed by quiet=true");
        } else {
            emit(&format!("Executing: {}", quoted(&argv)));
        }

        let program = program(config, argv, self);
        let mut output = LineBuffer::new(|text| redact(text), request.hearer);
        let outcome = program
            .run(&launch, |bytes| output.push(bytes), self.stop_requested())
            .await;
        let tail = output.finish();

        let cause = match outcome {
            Ok(ProgramOutcome::Exited(status)) if status.success() => return Ok(()),
            Ok(ProgramOutcome::Exited(status)) => status.to_string(),
            Ok(ProgramOutcome::Stopped) => "the run was interrupted".to_owned(),
            // The run was stopped, but some processes survived. The error describes that.
            Err(error) if error.kind() == std::io::ErrorKind::TimedOut => error.to_string(),
            Err(error) => format!(
                "could not start the process in {} ({error})",
                program.folder.display()
            ),
        };
        if request.is_secret {
            return Err(format!(
                "The command failed: {cause}. The command and its output are hidden because the \
                 configuration contains a sensitive or ephemeral value."
            ));
        }
        Err(format!("The command '{command}' failed: {cause}. Output: {tail}"))
    }
}

fn program(config: &Value, argv: Vec<String>, runner: &ProvisionerRunner) -> Program {
    let mut argv = argv.into_iter().map(OsString::from);
    let variables = string_map(config, "environment").into_iter();
    Program {
        binary: argv.next().unwrap_or_default(),
        arguments: argv.collect(),
        folder: match string(config, "working_dir") {
            Some(directory) => runner.directory.join(directory),
            None => runner.directory.clone(),
        },
        variables: variables
            .map(|(name, value)| (name.into(), value.into()))
            .collect(),
    }
}

/// Formats a command line for the log, with each argument quoted.
fn quoted(argv: &[String]) -> String {
    let argv: Vec<String> = argv.iter().map(|argument| format!("{argument:?}")).collect();
    format!("[{}]", argv.join(" "))
}
