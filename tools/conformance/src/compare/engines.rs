//! Runs both engines with recorded providers, in an environment that directs cloud APIs to local mocks.

use std::{
    collections::BTreeSet,
    fmt, fs,
    io::{BufRead, BufReader, Write},
    net::{SocketAddr, TcpListener},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{
    layout,
    testbed::moto::{self, Moto},
    tools::{self, Group, Tools},
};
use serde_json::Value as Json;
use tempfile::{NamedTempFile, TempDir};

use super::requests::{self, Requests};
use crate::scenarios::COMMAND_LINE;

const BUILT_IN_PROVIDER: &str = "terraform.io/builtin/terraform";
const PLAN_FILE: &str = "comparison.tfplan";
/// The exit status of `timeout` when it has stopped a command.
const TIMED_OUT: i32 = 124;

#[derive(Clone, Copy, Debug)]
pub(super) enum Engine {
    Terraform,
    Ashlar,
}

pub(super) struct Engines {
    tools: Tools,
    /// Holds the mirror of recorded providers, and is the engines' home and temporary directory.
    home: TempDir,
    /// A server that rejects every request.
    deny_server: SocketAddr,
    timeout_seconds: u32,
}

/// A root module and the servers of its providers.
#[derive(Clone, Copy)]
pub(super) struct Site<'a> {
    pub(super) engines: &'a Engines,
    pub(super) directory: &'a Path,
    pub(super) moto: Option<&'a Moto>,
    /// Whether the recorder skips validation and survives crashes.
    pub(super) is_lenient: bool,
}

#[derive(Default)]
pub(super) struct Planned {
    /// The output of `show -json`, or null if no plan was saved.
    pub(super) plan: Json,
    pub(super) requests: Requests,
    pub(super) error: Option<Failure>,
}

/// Why an engine's command failed.
#[derive(Debug)]
pub(super) struct Failure {
    /// The summaries of its errors, which are the same in both engines.
    pub(super) summaries: BTreeSet<String>,
    /// The start of its errors, on one line.
    excerpt: String,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.excerpt)
    }
}

impl std::error::Error for Failure {}

impl Engines {
    /// Without `all_providers`, only those that need no server are available.
    pub(super) fn install(all_providers: bool, timeout_seconds: u32) -> Result<Self> {
        let (group, mirror) = if all_providers {
            (Group::Comparison, "ASHLAR_COMPARISON_MIRROR")
        } else {
            (Group::Providers, "ASHLAR_PLUGIN_MIRROR")
        };
        let tools = tools::build(&[group, Group::Terraform, Group::Recorder])?;
        let home = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
        let recorded = home.path().join("mirror");
        wrap_providers(tools.path(mirror)?, &recorded, tools.path("ASHLAR_RECORDER")?)?;
        let settings =
            format!("provider_installation {{\n  filesystem_mirror {{ path = {recorded:?} }}\n}}\n");
        fs::write(home.path().join("terraformrc"), settings)?;
        Ok(Self {
            tools,
            home,
            deny_server: start_deny_server()?,
            timeout_seconds,
        })
    }

    pub(super) fn start_moto(&self) -> Result<Moto> {
        let options = moto::Options {
            variables: &[
                ("MOTO_IAM_LOAD_MANAGED_POLICIES", "true"),
                ("MOTO_ACM_VALIDATION_WAIT", "1"),
            ],
            ..moto::Options::default()
        };
        Moto::start_with(self.tools.path("ASHLAR_MOTO")?, &options)
    }
}

impl Site<'_> {
    /// Installs modules and providers. This is the only command that keeps the caller's environment and network access.
    pub(super) fn init(self) -> Result<Result<String, Failure>> {
        let mut command = self.command(Engine::Terraform)?;
        command
            .args(["init", "-no-color", "-input=false"])
            .env_remove("TF_DATA_DIR")
            .env_remove("TF_PLUGIN_CACHE_DIR");
        finish(command.envs(self.settings()))
    }

    /// Returns the standard output.
    pub(super) fn run(self, engine: Engine, arguments: &[&str]) -> Result<Result<String, Failure>> {
        finish(self.isolated(engine)?.args(arguments))
    }

    pub(super) fn plan(self, engine: Engine, options: &[&str]) -> Result<Planned> {
        let (log, file) = (NamedTempFile::new()?, self.directory.join(PLAN_FILE));
        let mut command = self.isolated(engine)?;
        command
            .args(["plan", "-no-color", "-input=false", "-out", PLAN_FILE])
            .args(options);
        let mut error = finish(command.env("RECORDER_LOG", log.path()))?.err();
        let mut plan = Json::Null;
        if file.exists() {
            match self.run(engine, &["show", "-json", PLAN_FILE])? {
                Ok(text) => plan = serde_json::from_str(&text)?,
                Err(cause) => error = error.or(Some(cause)),
            }
            fs::remove_file(file)?;
        }
        let requests = requests::parse(&fs::read_to_string(log)?)?;
        let mut changes = plan["resource_changes"].as_array().into_iter().flatten();
        let has_plugin = changes.any(|change| change["provider_name"] != BUILT_IN_PROVIDER);
        ensure!(
            !has_plugin || !requests.is_empty(),
            "the requests of {engine:?} were not recorded"
        );
        Ok(Planned {
            plan,
            requests,
            error,
        })
    }

    fn command(self, engine: Engine) -> Result<Command> {
        // `timeout` also stops the providers, which are in its process group.
        let mut command = Command::new("timeout");
        command
            .arg("--kill-after=10")
            .arg(self.engines.timeout_seconds.to_string());
        match engine {
            Engine::Terraform => command.arg(self.engines.tools.path("ASHLAR_TERRAFORM")?),
            Engine::Ashlar => command.arg(std::env::current_exe()?).arg(COMMAND_LINE),
        };
        command.current_dir(self.directory).stdin(Stdio::null());
        Ok(command)
    }

    fn settings(self) -> [(&'static str, PathBuf); 3] {
        [
            ("TF_CLI_CONFIG_FILE", self.engines.home.path().join("terraformrc")),
            ("TF_WORKSPACE", "default".into()),
            ("CHECKPOINT_DISABLE", "1".into()),
        ]
    }

    fn isolated(self, engine: Engine) -> Result<Command> {
        let (home, deny_server) = (self.engines.home.path(), self.engines.deny_server);
        let deny_url = format!("http://{deny_server}");
        let aws = self.moto.map_or(&deny_url, |moto| &moto.url);
        let mut command = self.command(engine)?;
        command
            .env_clear()
            .envs(self.settings())
            .envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
        command.envs([("HOME", home), ("TMPDIR", home), ("KILN_DIR", home)]);
        command.env("XDG_CACHE_HOME", layout::cache()?.join("comparison"));
        command.envs([
            ("HTTPS_PROXY", deny_url.as_str()),
            // The aws provider puts account IDs in front of the endpoint's host name.
            ("HTTP_PROXY", aws),
            ("AWS_ENDPOINT_URL", aws),
            ("AWS_REGION", "us-east-1"),
            ("AWS_ACCESS_KEY_ID", "test"),
            ("AWS_SECRET_ACCESS_KEY", "test"),
            ("AWS_MAX_ATTEMPTS", "1"),
            ("AWS_EC2_METADATA_DISABLED", "true"),
            ("GOOGLE_OAUTH_ACCESS_TOKEN", "test"),
            ("GOOGLE_PROJECT", "test-project"),
            ("GOOGLE_REGION", "us-central1"),
            ("GOOGLE_ZONE", "us-central1-a"),
            ("GCE_METADATA_HOST", &deny_server.to_string()),
            ("KUBE_HOST", &deny_url),
            ("RECORDER_LENIENT", if self.is_lenient { "1" } else { "" }),
        ]);
        Ok(command)
    }
}

fn finish(command: &mut Command) -> Result<Result<String, Failure>> {
    let output = command
        .output()
        .context("failed to run an engine with `timeout`")?;
    let errors = String::from_utf8_lossy(&output.stderr).replace(['╷', '│', '╵'], "");
    let first = errors
        .find("Error: ")
        .and_then(|start| errors.get(start..))
        .unwrap_or(&errors);
    let excerpt = match output.status.code() {
        Some(0) => return Ok(Ok(String::from_utf8(output.stdout)?)),
        Some(TIMED_OUT) => "timed out".to_owned(),
        _ => format!("{:.500}", first.replace(char::is_control, " ")),
    };
    let summaries = errors
        .lines()
        .filter_map(|line| line.trim_start().strip_prefix("Error: "));
    Ok(Err(Failure {
        summaries: summaries.map(str::to_owned).collect(),
        excerpt,
    }))
}

/// Copies a mirror, replacing each provider with a script that starts it through the recorder.
fn wrap_providers(from: &Path, to: &Path, recorder: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (source, target) = (entry.path(), to.join(entry.file_name()));
        if source.is_dir() {
            wrap_providers(&source, &target, recorder)?;
        } else {
            let [recorder, provider] =
                [recorder, &source].map(|path| path.to_string_lossy().replace('\'', r"'\''"));
            fs::write(&target, format!("#!/bin/sh\nexec '{recorder}' '{provider}'\n"))?;
            fs::set_permissions(target, fs::Permissions::from_mode(0o755))?;
        }
    }
    Ok(())
}

/// Starts a server that responds with a status that clients do not retry. It runs until the process exits.
fn start_deny_server() -> Result<SocketAddr> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let address = listener.local_addr()?;
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            std::thread::spawn(move || {
                let lines = BufReader::new(&stream).lines().map_while(Result::ok);
                lines.take_while(|line| !line.is_empty()).for_each(drop);
                stream.write_all(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
            });
        }
    });
    Ok(address)
}
