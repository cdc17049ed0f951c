//! Runs the installed `git` command for the CLI, so that the user's SSH agent, SSH configuration and credential helpers
//! work as they do with Terraform.

use std::{
    io::{self, Read, Write},
    path::Path,
    process::{Child, Command, Stdio},
    thread::JoinHandle,
    time::{Duration, Instant},
};

use ashlar_net::address::{Address, encode};
use ashlar_port::explain_spawn_error;
use gix_hash::ObjectId;
use tempfile::NamedTempFile;

use super::refs::{Depth, Ref, Refs};
use crate::{
    context::FetchContext,
    error::{FetchError, Result},
    limits::timeout_error,
};

/// Size limit for each of git's output streams.
const MAX_OUTPUT_BYTES: u64 = 64 << 20;

/// Parts of git's error output, in lowercase, that indicate rejected credentials.
const DENIED_PHRASES: [&str; 4] = [
    "authentication failed",
    "permission denied",
    "could not read username",
    "host key verification",
];
/// Parts that indicate a missing repository, reference or object.
const ABSENT_PHRASES: [&str; 5] = [
    "not found",
    "does not exist",
    "does not appear to be a git repository",
    "couldn't find remote ref",
    "not our ref",
];

/// Runs `git` against one remote repository.
pub(crate) struct GitCommand<'a> {
    address: &'a Address,
    context: &'a FetchContext,
    /// The private key from the source's `sshkey` parameter. Without it, SSH uses the user's keys.
    key: Option<NamedTempFile>,
}

impl<'a> GitCommand<'a> {
    pub(crate) fn new(
        context: &'a FetchContext,
        address: &'a Address,
        identity: Option<&str>,
    ) -> Result<Self> {
        let write_error =
            |error| FetchError::local("Failed to write the SSH private key to a temporary file", &error);
        let key = identity.map(|identity| {
            // The file is created with mode 0600.
            let mut file = NamedTempFile::new()?;
            file.write_all(identity.as_bytes())?;
            Ok(file)
        });
        Ok(Self {
            address,
            context,
            key: key.transpose().map_err(write_error)?,
        })
    }

    /// Lists references with `git ls-remote`.
    pub(crate) fn refs(&self, prefixes: &[String]) -> Result<Refs> {
        let mut git = self.git();
        git.args(["ls-remote", "--symref", "--"])
            .arg(self.address.with_userinfo());
        // Patterns match the end of a name, so a namespace needs a wildcard. `NAME^{}` selects the target of an
        // annotated tag.
        for prefix in prefixes {
            if prefix.ends_with('/') {
                git.arg(format!("{prefix}*"));
            } else {
                git.arg(prefix).arg(format!("{prefix}^{{}}"));
            }
        }

        let output = self.run(git)?;
        Ok(parse_refs(&String::from_utf8_lossy(&output)))
    }

    /// Fetches commit IDs or reference patterns into a new bare repository in `dir`.
    pub(crate) fn fetch(
        &self,
        refspecs: &[String],
        depth: Depth,
        dir: &Path,
    ) -> Result<Vec<gix_pack::Bundle>> {
        let repository = dir.join("repository");
        let mut init = self.git();
        init.args(["init", "--quiet", "--bare", "--object-format=sha1", "--"])
            .arg(&repository);
        self.run(init)?;

        let mut fetch = self.git();
        fetch.arg("-C").arg(&repository);
        // Store the objects as a pack, because the checkout cannot read loose objects.
        for setting in ["fetch.unpackLimit=1", "transfer.unpackLimit=1", "gc.auto=0"] {
            fetch.args(["-c", setting]);
        }
        fetch.args([
            "fetch",
            "--quiet",
            "--no-tags",
            "--no-write-fetch-head",
            "--no-recurse-submodules",
        ]);
        if depth == Depth::Shallow {
            fetch.arg("--depth=1");
        }
        fetch.arg("--").arg(self.address.with_userinfo());
        // Each refspec needs a local name of its own. The names are never read, because the checkout finds objects by ID.
        for (index, refspec) in refspecs.iter().enumerate() {
            let target = if refspec.ends_with('*') {
                format!("refs/all/{index}/*")
            } else {
                format!("refs/one/{index}")
            };
            fetch.arg(format!("{refspec}:{target}"));
        }
        self.run(fetch)?;

        self.open_packs(&repository.join("objects/pack"))
    }

    fn open_packs(&self, dir: &Path) -> Result<Vec<gix_pack::Bundle>> {
        let address = self.address;
        let unreadable = |reason: String| {
            FetchError::refused(format!(
                "Failed to read the git objects fetched from {address}: {reason}."
            ))
        };

        let mut bundles = Vec::new();
        for entry in std::fs::read_dir(dir).map_err(|error| unreadable(error.to_string()))? {
            let path = entry.map_err(|error| unreadable(error.to_string()))?.path();
            if path.extension().is_some_and(|extension| extension == "idx") {
                let bundle = gix_pack::Bundle::at(&path, gix_hash::Kind::Sha1);
                bundles.push(bundle.map_err(|error| unreadable(error.to_string()))?);
            }
        }
        Ok(bundles)
    }

    /// A `git` command without arguments, which ignores any repository that the environment selects.
    fn git(&self) -> Command {
        let mut git = Command::new("git");
        if let Some(key) = &self.key {
            let ssh = format!("ssh -i '{}' -o IdentitiesOnly=yes", key.path().display());
            git.env("GIT_SSH_COMMAND", ssh);
        }
        // Other protocols, such as `ext::`, would let a source run an arbitrary program.
        git.env("GIT_ALLOW_PROTOCOL", "file:http:https:ssh");
        for name in [
            "GIT_DIR",
            "GIT_WORK_TREE",
            "GIT_INDEX_FILE",
            "GIT_OBJECT_DIRECTORY",
        ] {
            git.env_remove(name);
        }
        git.stdout(Stdio::piped()).stderr(Stdio::piped());
        git
    }

    /// Runs a command until the deadline, and returns its standard output.
    fn run(&self, mut git: Command) -> Result<Vec<u8>> {
        let address = self.address;
        let mut child = git.spawn().map_err(explain_spawn_error).map_err(|error| {
            let context = format!("Fetching {address} requires `git` on PATH, but it failed to start");
            FetchError::local(&context, &error)
        })?;

        let stderr = child.stderr.take().map(spawn_reader).transpose();
        let output = child.stdout.take().map(spawn_reader).transpose();
        let (stderr, output) = match (stderr, output) {
            (Ok(stderr), Ok(output)) => (stderr, output),
            (Err(error), _) | (_, Err(error)) => {
                kill(&mut child);
                let context = "Failed to start a thread for the output of `git`";
                return Err(FetchError::local(context, &explain_spawn_error(error)));
            }
        };

        let exit = wait(&mut child, self.context.deadline);
        if exit == Exit::TimedOut {
            kill(&mut child);
        }
        let join = |thread: Option<JoinHandle<Vec<u8>>>| {
            thread.and_then(|thread| thread.join().ok()).unwrap_or_default()
        };
        let output = join(output);
        let stderr = join(stderr);
        match exit {
            Exit::Succeeded => Ok(output),
            Exit::Failed => Err(command_error(address, &String::from_utf8_lossy(&stderr))),
            Exit::TimedOut => Err(timeout_error(&self.context.http.limits)),
        }
    }
}

/// Parses the lines `ID<tab>NAME` of `git ls-remote`. The target of an annotated tag follows it as `NAME^{}`.
fn parse_refs(output: &str) -> Refs {
    let mut refs = Vec::<Ref>::new();
    let mut symbolic_target = None;
    for line in output.lines() {
        let Some((id, name)) = line.split_once('\t') else {
            continue;
        };
        // The target of a symbolic reference is on the line before its ID.
        if let Some(target) = id.strip_prefix("ref: ") {
            symbolic_target = Some(target.to_owned());
            continue;
        }

        let Ok(id) = ObjectId::from_hex(id.as_bytes()) else {
            continue;
        };
        match name.strip_suffix("^{}") {
            Some(name) => {
                if let Some(tag) = refs.iter_mut().find(|reference| reference.name == name) {
                    tag.peeled = Some(id);
                }
            }
            None => refs.push(Ref {
                name: name.to_owned(),
                id,
                peeled: None,
                symbolic_target: symbolic_target.take(),
            }),
        }
    }
    Refs(refs)
}

#[derive(PartialEq)]
enum Exit {
    Succeeded,
    Failed,
    /// The process was still running at the deadline.
    TimedOut,
}

fn wait(child: &mut Child, deadline: Instant) -> Exit {
    loop {
        match child.try_wait() {
            Ok(Some(status)) if status.success() => return Exit::Succeeded,
            Ok(Some(_)) | Err(_) => return Exit::Failed,
            Ok(None) if Instant::now() < deadline => std::thread::sleep(Duration::from_millis(10)),
            Ok(None) => return Exit::TimedOut,
        }
    }
}

fn kill(child: &mut Child) {
    let _ = child.kill();
    let _ = child.wait();
}

fn spawn_reader(reader: impl Read + Send + 'static) -> io::Result<JoinHandle<Vec<u8>>> {
    std::thread::Builder::new().spawn(move || {
        let mut bytes = Vec::new();
        // After a read error, use the partial output.
        let _ = reader.take(MAX_OUTPUT_BYTES).read_to_end(&mut bytes);
        bytes
    })
}

/// Classifies git's error output and removes credentials from it.
fn command_error(address: &Address, stderr: &str) -> FetchError {
    let mut stderr = stderr
        .trim()
        .replace(&address.with_userinfo(), &address.to_string());
    let lower = stderr.to_lowercase();
    // Without a password, the user name may be a token. Git can print it encoded or decoded.
    let user = address.user.as_deref().filter(|_| address.scheme != "ssh");
    if let Some(secret) = address.password.as_deref().or(user) {
        stderr = stderr.replace(&encode(secret), "***").replace(secret, "***");
    }

    let text = format!("Failed to fetch {address}. Git reported: {stderr}");
    let mentions = |parts: &[&str]| parts.iter().any(|part| lower.contains(part));
    if mentions(&DENIED_PHRASES) {
        FetchError::denied(text)
    } else if mentions(&ABSENT_PHRASES) {
        FetchError::absent(text)
    } else {
        FetchError::unreachable(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FetchErrorKind;

    #[test]
    fn errors_omit_url_credentials() {
        for account in ["t0%40ken", "me:t0%40ken"] {
            let address = Address::parse(&format!("https://{account}@h.test/r")).unwrap();
            let stderr = "fatal: Authentication failed for 'https://t0%40ken@h.test/r' (t0@ken)";
            let error = command_error(&address, stderr);
            assert_eq!(error.kind, FetchErrorKind::Denied);
            assert!(!error.text.contains("ken"), "{error}");
        }
    }
}
