//! Finds and runs other programs. A command that the user cannot watch has a deadline, and its failure quotes its output.

mod exit_hook;
mod progress;
mod running;

use std::env;
use std::fs::{self, File, OpenOptions};
use std::io::{ErrorKind, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};

pub use exit_hook::ExitHook;
pub use progress::Progress;
pub use running::Process;

/// The deadline of a command that should take seconds, on a slow and busy machine.
pub const TIMEOUT: Duration = Duration::from_secs(300);

/// How to install the programs that are not in the tool cache.
const REMEDIES: &[(&str, &str)] = &[
    ("python3", "install Python 3.15 or newer (python.org/downloads)"),
    ("openssl", "install OpenSSL 3 (Debian: apt-get install openssl)"),
    ("git", "install Git (Debian: apt-get install git)"),
    ("valgrind", "install Valgrind (Debian: apt-get install valgrind)"),
];

/// Searches PATH for `program`.
pub fn find(program: &str) -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    env::split_paths(&path)
        .map(|directory| directory.join(program))
        .find(|file| is_executable(file))
}

fn is_executable(file: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;
    fs::metadata(file).is_ok_and(|meta| meta.is_file() && meta.permissions().mode() & 0o111 != 0)
}

/// Like [`find`]. The error for a missing program states its `purpose` and how to install it.
pub fn need(program: &str, purpose: &str) -> Result<PathBuf> {
    if let Some(file) = find(program) {
        return Ok(file);
    }
    let remedy = REMEDIES
        .iter()
        .find(|(name, _)| *name == program)
        .map_or("install it", |(_, remedy)| *remedy);
    bail!("`{program}` is not on PATH; it is needed to {purpose}: {remedy}")
}

/// Runs `command` without input, and returns its standard output. The error quotes its standard error.
pub fn output(command: &mut Command) -> Result<String> {
    output_from(command, Stdio::null(), TIMEOUT)
}

/// Like [`output`], with this standard input and deadline.
pub fn output_from(command: &mut Command, input: impl Into<Stdio>, timeout: Duration) -> Result<String> {
    let output = capture(command.stdin(input), timeout)?;
    ensure!(
        output.status.success(),
        "{} failed ({}): {}",
        show(command),
        output.status,
        String::from_utf8_lossy(&output.stderr).trim()
    );
    String::from_utf8(output.stdout).with_context(|| format!("the output of {} is not UTF-8", show(command)))
}

/// Runs `command` and returns its status and output. After `timeout`, kills it and its descendants, and fails.
pub fn capture(command: &mut Command, timeout: Duration) -> Result<Output> {
    // Unlike pipes, files need no reader, and an orphan that holds them cannot delay the result.
    let (stdout, stderr) = (tempfile::tempfile()?, tempfile::tempfile()?);
    let mut child = spawn(command.stdout(stdout.try_clone()?).stderr(stderr.try_clone()?))?;
    let process = Process::find(i32::try_from(child.id())?);
    let (finished, receiver) = mpsc::channel::<()>();
    let watchdog = thread::Builder::new().spawn(move || match (receiver.recv_timeout(timeout), process) {
        (Err(RecvTimeoutError::Timeout), Some(process)) => Some(timed_out(process, timeout)),
        _ => None,
    });
    if watchdog.is_err() {
        process.iter().try_for_each(Process::kill)?;
    }
    let status = child.wait();
    drop(finished);
    match watchdog.context("cannot create a thread")?.join() {
        Ok(Some(error)) => Err(error),
        _ => Ok(Output {
            status: status?,
            stdout: read_from_start(stdout)?,
            stderr: read_from_start(stderr)?,
        }),
    }
}

fn read_from_start(mut file: File) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Runs `command` with its output in the file `log`, and reports the last line of that file as progress. The error
/// quotes the end of the log, and ends with its path.
pub fn logged(label: &str, command: &mut Command, log: &Path, timeout: Duration) -> Result<()> {
    File::create(log).with_context(|| format!("cannot write {}", log.display()))?;
    let mut progress = Progress::new(label);
    let cause = match append_to_log_while_alive(&mut progress, command, log, timeout) {
        Ok(status) if status.success() => {
            progress.done();
            return Ok(());
        }
        Ok(status) => format!("{} failed ({status})", show(command)),
        Err(error) => format!("{error:#}"),
    };
    bail!(
        "{cause}:\n{}\nThe log is in {}",
        tail(log, 4000)?.trim_end(),
        log.display()
    )
}

/// Like [`append_to_log`], and terminates the command if this process dies.
pub fn append_to_log_while_alive(
    progress: &mut Progress<'_>,
    command: &mut Command,
    log: &Path,
    timeout: Duration,
) -> Result<ExitStatus> {
    let hook = ExitHook::new("kill -TERM 0", &[])?;
    hook.add_to_group(command)?;
    let status = append_to_log(progress, command, log, timeout)?;
    hook.cancel()?;
    Ok(status)
}

/// Runs `command`, appends its output to the file `log`, and returns its status. After `timeout`, kills it and its
/// descendants, and fails.
pub fn append_to_log(
    progress: &mut Progress<'_>,
    command: &mut Command,
    log: &Path,
    timeout: Duration,
) -> Result<ExitStatus> {
    let file = OpenOptions::new().create(true).append(true).open(log);
    let file = file.with_context(|| format!("cannot write {}", log.display()))?;
    let mut child = spawn(
        command
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file),
    )?;
    let start = Instant::now();
    loop {
        if let Some(status) = child.try_wait()? {
            return Ok(status);
        }
        if start.elapsed() > timeout
            && let Some(process) = Process::find(i32::try_from(child.id())?)
        {
            let error = timed_out(process, timeout);
            child.try_wait()?;
            return Err(error);
        }
        progress.tick_with(|| {
            let end = tail(log, 1000).unwrap_or_default();
            end.trim_end().lines().next_back().unwrap_or_default().to_owned()
        });
        thread::sleep(Duration::from_millis(50));
    }
}

/// Runs `command` in the terminal of this process, where the user can follow and interrupt it.
pub fn foreground(command: &mut Command) -> Result<()> {
    let status = spawn(command)?.wait()?;
    ensure!(status.success(), "{} failed ({status})", show(command));
    Ok(())
}

fn spawn(command: &mut Command) -> Result<Child> {
    command
        .spawn()
        .with_context(|| format!("cannot start {}", show(command)))
}

/// Kills `process` and its descendants, and returns an error that names them.
fn timed_out(process: Process, timeout: Duration) -> anyhow::Error {
    match process.kill_tree() {
        Ok(killed) => anyhow::anyhow!(
            "timed out after {} s, waiting for these processes:\n{}",
            timeout.as_secs(),
            killed.join("\n")
        ),
        Err(error) => error.context(format!("timed out after {} s", timeout.as_secs())),
    }
}

/// The last `limit` bytes of a file, as text.
pub fn tail(file: &Path, limit: u64) -> Result<String> {
    let mut open = File::open(file).with_context(|| format!("cannot read {}", file.display()))?;
    let length = open.metadata()?.len();
    open.seek(SeekFrom::Start(length.saturating_sub(limit)))?;
    let mut bytes = Vec::new();
    open.read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Locks `file` until the returned handle is dropped. Prints a line about `subject` if it has to wait.
pub fn lock(file: &Path, subject: &str) -> Result<File> {
    let handle = OpenOptions::new()
        .create(true)
        .append(true)
        .open(file)
        .with_context(|| format!("cannot open the lock {}", file.display()))?;
    if handle.try_lock().is_err() {
        eprintln!("{subject}: waiting for another run to finish");
        handle
            .lock()
            .with_context(|| format!("cannot lock {}", file.display()))?;
    }
    Ok(handle)
}

/// The peak resident memory of a process so far, in bytes.
pub fn peak_memory(pid: u32) -> Result<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
    let kibibytes = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB"));
    Ok(kibibytes
        .with_context(|| format!("cannot read the memory use of process {pid}"))?
        .parse::<u64>()?
        * 1024)
}

/// Removes a directory and its contents, if it exists.
pub fn remove_directory(directory: &Path) -> Result<()> {
    match fs::remove_dir_all(directory) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(error).with_context(|| format!("cannot remove {}", directory.display()))
        }
        _ => Ok(()),
    }
}

/// The program and its arguments, for messages.
pub fn show(command: &Command) -> String {
    let words = [command.get_program()].into_iter().chain(command.get_args());
    words
        .map(|word| word.to_string_lossy())
        .collect::<Vec<_>>()
        .join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_program_is_reported_with_its_purpose_and_a_remedy() {
        let message = need("no-such-program", "test this").unwrap_err().to_string();
        assert_eq!(
            message,
            "`no-such-program` is not on PATH; it is needed to test this: install it"
        );
        assert!(find("sh").is_some());
    }

    #[test]
    fn failure_quotes_standard_error() {
        let message = output(Command::new("sh").args(["-c", "echo why >&2; exit 3"]))
            .unwrap_err()
            .to_string();
        assert!(
            message.contains("exit status: 3") && message.ends_with("why"),
            "{message}"
        );
    }

    #[test]
    fn a_timeout_names_and_kills_the_descendants_of_a_command() {
        let directory = tempfile::tempdir().unwrap();
        let log = directory.path().join("log");
        let ids = directory.path().join("ids");
        let command = || {
            let mut command = Command::new("sh");
            command
                .args(["-c", r#"sleep 601 & echo $! >> "$0"; wait"#])
                .arg(&ids);
            command
        };
        let timeout = Duration::from_secs(2);
        let captured = capture(&mut command(), timeout).unwrap_err().to_string();
        let logged = logged("test", &mut command(), &log, timeout)
            .unwrap_err()
            .to_string();
        for message in [&captured, &logged] {
            assert!(message.starts_with("timed out after 2 s"), "{message}");
            assert!(message.contains("sleep 601"), "{message}");
        }
        assert!(
            logged.ends_with(&format!("The log is in {}", log.display())),
            "{logged}"
        );
        let ids = fs::read_to_string(ids).unwrap();
        let survivors = ids.lines().map(|id| Process::find(id.parse().unwrap()));
        assert_eq!(Vec::from_iter(survivors), [None, None]);
    }
}
