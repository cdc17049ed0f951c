//! Git plumbing on a bare repository. Merges need Git 2.38 or later.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};
use std::{env, thread};

use anyhow::{Context, Result, bail, ensure};

use super::host::DEFAULT_BRANCH;
use crate::process;

/// Commits are one second apart, starting here, so the same actions produce the same IDs.
const FIRST_COMMIT_TIME: u64 = 1_700_000_000;

pub(super) struct BareRepository {
    program: PathBuf,
    path: PathBuf,
    commits: AtomicU64,
}

impl BareRepository {
    pub(super) fn open(path: PathBuf) -> Result<Self> {
        Ok(Self {
            program: process::need("git", "run the test Git hosts")?,
            path,
            commits: AtomicU64::new(0),
        })
    }

    pub(super) fn create(path: PathBuf) -> Result<Self> {
        let repository = Self::open(path)?;
        repository.run(&["init", "--bare", "--template=", "-b", DEFAULT_BRANCH])?;
        Ok(repository)
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// A `git` command that ignores the user's configuration and proxies.
    pub(super) fn command(&self) -> Command {
        let mut git = Command::new(&self.program);
        git.env_clear()
            .env("PATH", env::var_os("PATH").unwrap_or_default())
            .env("GIT_DIR", &self.path)
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env("GIT_CONFIG_NOSYSTEM", "1")
            .env("GIT_TERMINAL_PROMPT", "0")
            .args(["-c", "core.fsync=none"]);
        git
    }

    /// Returns the trimmed output.
    pub(super) fn run(&self, arguments: &[&str]) -> Result<String> {
        Ok(process::output(self.command().args(arguments))?.trim().to_owned())
    }

    /// Runs a command whose exit code 1 means that there is no result.
    fn query(&self, arguments: &[&str]) -> Result<Option<String>> {
        let output = self
            .command()
            .args(arguments)
            .output()
            .context("cannot start git")?;
        match output.status.code() {
            Some(0) => Ok(Some(String::from_utf8(output.stdout)?.trim().to_owned())),
            Some(1) => Ok(None),
            _ => bail!(
                "git {} failed: {}",
                arguments.join(" "),
                String::from_utf8_lossy(&output.stderr).trim()
            ),
        }
    }

    /// The ID of the commit that a reference or a possibly abbreviated ID names.
    pub(super) fn resolve(&self, revision: &str) -> Result<Option<String>> {
        let commit = format!("{revision}^{{commit}}");
        self.query(&["rev-parse", "--verify", "--quiet", "--end-of-options", &commit])
    }

    pub(super) fn merge_base(&self, first: &str, second: &str) -> Result<Option<String>> {
        self.query(&["merge-base", first, second])
    }

    /// The commits of a revision or a range, newest first. With a `path`, only those that changed it.
    pub(super) fn log(&self, revision: &str, path: Option<&str>) -> Result<Vec<String>> {
        let mut arguments = vec!["rev-list", revision, "--"];
        arguments.extend(path);
        Ok(self.run(&arguments)?.lines().map(str::to_owned).collect())
    }

    /// The paths that `head` has changed since it branched from `base`.
    pub(super) fn changed_paths(&self, base: &str, head: &str) -> Result<Vec<String>> {
        let paths = self.run(&["diff", "--name-only", "--no-renames", &format!("{base}...{head}")])?;
        Ok(paths.lines().map(str::to_owned).collect())
    }

    pub(super) fn blob(&self, commit: &str, path: &str) -> Result<Option<String>> {
        self.query(&["rev-parse", "--verify", "--quiet", &format!("{commit}:{path}")])
    }

    /// The tree that results from merging two commits, or `None` if they conflict.
    pub(super) fn merge_tree(&self, base: &str, head: &str) -> Result<Option<String>> {
        self.query(&["merge-tree", "--write-tree", base, head])
    }

    /// Creates a commit that changes `files`, and points `reference` at it.
    pub(super) fn commit(
        &self,
        reference: &str,
        parent: Option<&str>,
        files: &[(&str, Option<&str>)],
    ) -> Result<String> {
        let time = self.next_time();
        let mut stream = format!(
            "commit {reference}\nmark :1\ncommitter Test <test@example.test> {time} +0000\ndata 6\nChange\n"
        );
        if let Some(parent) = parent {
            stream += &format!("from {parent}\n");
        }
        for (path, content) in files {
            stream += &match content {
                Some(text) => format!("M 100644 inline {path}\ndata {}\n{text}\n", text.len()),
                None => format!("D {path}\n"),
            };
        }
        stream += "\nget-mark :1\n";
        let mut import = self.command();
        // Unpacking the objects would start a second process.
        import.args([
            "-c",
            "fastimport.unpackLimit=0",
            "fast-import",
            "--quiet",
            "--force",
        ]);
        Ok(String::from_utf8(pipe(import, stream.as_bytes())?)?
            .trim()
            .to_owned())
    }

    /// Creates a commit without changing a reference.
    pub(super) fn commit_tree(&self, tree: &str, parents: &[&str], message: &str) -> Result<String> {
        let date = format!("{} +0000", self.next_time());
        let mut git = self.command();
        git.env("GIT_AUTHOR_DATE", &date)
            .env("GIT_COMMITTER_DATE", &date)
            .args(["-c", "user.name=Test", "-c", "user.email=test@example.test"])
            .args(["commit-tree", tree, "-m", message])
            .args(parents.iter().flat_map(|&parent| ["-p", parent]));
        Ok(process::output(&mut git)?.trim().to_owned())
    }

    fn next_time(&self) -> u64 {
        FIRST_COMMIT_TIME + self.commits.fetch_add(1, Ordering::Relaxed)
    }
}

/// Runs a command with this input, and returns its output.
pub(super) fn pipe(mut command: Command, input: &[u8]) -> Result<Vec<u8>> {
    command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = command.spawn().context("cannot start git")?;
    let mut stdin = child.stdin.take().context("git has no input")?;
    let output = thread::scope(|scope| {
        // If git exits before it has read everything, its status reports the failure.
        scope.spawn(move || stdin.write_all(input));
        child.wait_with_output()
    })?;
    ensure!(
        output.status.success(),
        "{} failed: {}",
        process::show(&command),
        String::from_utf8_lossy(&output.stderr).trim()
    );
    Ok(output.stdout)
}
