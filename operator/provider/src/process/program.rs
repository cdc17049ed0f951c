//! Runs a `local-exec` command with the same launcher, sandbox and limits as a provider.
//!
//! Unlike a provider, the command gets no access to its binary's directory, because a configuration can name any path.

use std::{ffi::OsString, fmt, io, os::fd::OwnedFd, path::PathBuf, process::ExitStatus, time::Duration};

use tokio::{
    io::AsyncReadExt,
    net::unix::pipe::Receiver,
    time::{Instant, sleep_until},
};

use super::{
    LaunchOptions, child::ChildProcess, command::launcher_command, private_directory::PrivateDirectory,
};
use crate::sandbox::{LaunchRequest, program_variable};

/// How long to read remaining output after a sandboxed program and its descendants have exited.
const OUTPUT_GRACE: Duration = Duration::from_secs(2);

/// A command from a configuration.
#[derive(Clone)]
pub struct Program {
    /// The executable. A name without a directory is looked up in `PATH`.
    pub binary: OsString,
    /// The command-line arguments.
    pub arguments: Vec<OsString>,
    /// The working directory.
    pub folder: PathBuf,
    /// Environment variables in addition to those of the run.
    pub variables: Vec<(OsString, OsString)>,
}

/// Omits all fields, because they may contain secrets.
impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Program").finish_non_exhaustive()
    }
}

/// How a [`Program`] finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProgramOutcome {
    /// The program exited, or another process killed it.
    Exited(ExitStatus),
    /// The program was killed because the `stop` future completed.
    Stopped,
}

impl Program {
    /// Runs the program, and streams its standard output and standard error to `on_output`.
    ///
    /// The program is killed when `stop` completes or this future is dropped. In the sandbox, its descendants never
    /// outlive it. Without the sandbox, they survive unless the program is killed, as in Terraform.
    pub async fn run(
        &self,
        options: &LaunchOptions,
        mut on_output: impl FnMut(&[u8]) + Send,
        stop: impl Future<Output = ()> + Send,
    ) -> io::Result<ProgramOutcome> {
        let private = PrivateDirectory::new(options, &self.variables)?;
        let is_supervised = options.fence.is_supervised();
        let request = LaunchRequest {
            binary: self.binary.clone().into(),
            arguments: self.arguments.clone(),
            is_user_command: true,
            is_supervised,
            ..LaunchRequest::default()
        };

        let (reader, writer) = io::pipe()?;
        let mut command = launcher_command(request, &self.folder, options, &private);
        command.stdout(writer.try_clone()?).stderr(writer);
        for (name, value) in &self.variables {
            command.env(program_variable(name), value);
        }

        let mut output = Receiver::from_owned_fd(OwnedFd::from(reader))?;
        let mut spawned = ChildProcess::start(command, is_supervised).await?;

        // Forward the output until it closes. In the sandbox, a *supervisor* process kills the program's descendants
        // when the program exits, so forwarding also ends `OUTPUT_GRACE` after that exit.
        let mut chunk = vec![0; 16 << 10];
        let mut exited: Option<(ExitStatus, Instant)> = None;
        let mut stop = std::pin::pin!(stop);
        loop {
            // Until the program has exited, this value is unused, because the branch that waits for it is disabled.
            let end = exited.map_or_else(Instant::now, |(_, at)| at + OUTPUT_GRACE);
            tokio::select! {
                read = output.read(&mut chunk) => match read {
                    Ok(count) if count > 0 => on_output(chunk.get(..count).unwrap_or_default()),
                    _ => break,
                },
                status = spawned.child.wait(), if exited.is_none() => exited = Some((status?, Instant::now())),
                () = sleep_until(end), if is_supervised && exited.is_some() => break,
                () = &mut stop => return spawned.terminate().await.map(|_| ProgramOutcome::Stopped),
            }
        }

        let status = match exited {
            Some((status, _)) => status,
            // The output closed before the program exited.
            None => tokio::select! {
                status = spawned.child.wait() => status?,
                () = &mut stop => return spawned.terminate().await.map(|_| ProgramOutcome::Stopped),
            },
        };
        // The program has exited by itself, so dropping the group must not kill its background processes.
        spawned.group.release();
        Ok(ProgramOutcome::Exited(status))
    }
}
