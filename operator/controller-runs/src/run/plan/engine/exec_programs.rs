//! Warns of `exec` credential plugins that a provider cannot start.
//!
//! A provider, such as the Kubernetes provider, starts its credential plugin when it sends its first request. If a plan
//! only creates objects, the provider sends no request until the apply. Without this warning, the failure would appear
//! only after the approval.

use std::{
    collections::BTreeMap,
    ffi::{OsStr, OsString},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::{
    reporting::message::REDACTED,
    settings::{credentials::FileContent, inputs::RunInputs},
};
use ashlar_destination::of_arguments;
use ashlar_diag::Diag;
use ashlar_provider::{DEFAULT_PATH, is_system_path};
use ashlar_value::Value;
use rustix::fs::{Mode, OFlags};
use serde_json::Value as Json;

/// The execute permissions of the owner, the group and others.
const EXECUTE_BITS: u32 = 0o111;
/// Linux reads no more than this of a script's `#!` line.
const MAX_SHEBANG_BYTES: usize = 256;

/// The view that providers have of the file system.
pub(super) struct Programs<'a> {
    pub(super) working_directory: &'a Path,
    /// The directories that providers can read, in addition to those of the system.
    pub(super) readable: Vec<PathBuf>,
    pub(super) env: &'a [(OsString, OsString)],
}

/// Why a provider cannot start a program.
#[derive(Debug, PartialEq)]
enum Problem {
    Missing,
    /// The program or its interpreter is outside the sandbox.
    Forbidden,
    NoInterpreter,
}

impl Programs<'_> {
    /// Returns a warning for each plugin that cannot start. A plugin is named either by `exec.command` in a provider's
    /// `arguments`, or by a credential file that is a kubeconfig.
    pub(super) fn warnings(
        &self,
        arguments: &BTreeMap<ProviderConfig, Value>,
        inputs: &RunInputs,
    ) -> Vec<Diag> {
        let mut warnings = Vec::new();
        for (config, value) in arguments {
            let own_path = provider_path(config, inputs);
            for argument in of_arguments(value) {
                let place = format!("{}{}", argument.path, argument.member.replace('/', "."));
                let is_command = place.replace("[0]", "").ends_with(".exec.command");
                if is_command
                    && let Some(command) = argument.text
                    && let Some(problem) = self.check(&command, own_path)
                {
                    let shown = if argument.marks.is_empty() {
                        &command
                    } else {
                        REDACTED
                    };
                    warnings.push(problem.warning(shown, &config.to_string()));
                }
            }
        }

        for file in inputs.all_files() {
            if let FileContent::Secret(text) | FileContent::Public(text) = &file.content
                && let Some(problem) = kubeconfig_command(text).and_then(|command| self.check(&command, None))
            {
                warnings.push(problem.warning("program", &format!("the credential file {}", file.name)));
            }
        }
        warnings
    }

    /// Why a provider could not start `command`, if there is a reason. `own_path` is the provider's own `PATH`, which takes
    /// precedence over that of the Workspace.
    fn check(&self, command: &str, own_path: Option<&OsStr>) -> Option<Problem> {
        let Some(program) = self.find(command, own_path) else {
            return Some(Problem::Missing);
        };
        if !self.is_readable(&program) {
            return Some(Problem::Forbidden);
        }

        // Only a script needs an interpreter.
        match interpreter(&program)?.canonicalize() {
            Ok(interpreter) if self.is_readable(&interpreter) => None,
            Ok(_) => Some(Problem::Forbidden),
            Err(_) => Some(Problem::NoInterpreter),
        }
    }

    /// Looks for an executable as a shell does, and resolves its links.
    fn find(&self, command: &str, own_path: Option<&OsStr>) -> Option<PathBuf> {
        let shared_path = self
            .env
            .iter()
            .rfind(|(name, _)| name == "PATH")
            .map(|(_, value)| &**value);
        let directories = if command.contains('/') {
            vec![PathBuf::new()]
        } else {
            let search_path = own_path.or(shared_path).unwrap_or(OsStr::new(DEFAULT_PATH));
            std::env::split_paths(search_path).collect()
        };

        let mut candidates = directories
            .iter()
            .map(|directory| self.working_directory.join(directory).join(command));
        let is_executable = |path: &PathBuf| {
            path.metadata()
                .is_ok_and(|file| file.is_file() && file.permissions().mode() & EXECUTE_BITS != 0)
        };
        candidates.find(is_executable)?.canonicalize().ok()
    }

    fn is_readable(&self, program: &Path) -> bool {
        let contains = |directory: &PathBuf| {
            directory
                .canonicalize()
                .is_ok_and(|directory| program.starts_with(directory))
        };
        is_system_path(program) || self.readable.iter().any(contains)
    }
}

/// The value of `PATH` in the environment that only this provider receives.
fn provider_path<'a>(config: &ProviderConfig, inputs: &'a RunInputs) -> Option<&'a OsStr> {
    let provider = config.provider.to_string();
    let own = inputs.providers.iter().filter(|own| own.provider == provider);
    let path = own
        .flat_map(|own| &own.env)
        .find(|variable| variable.name == "PATH")?;
    Some(OsStr::new(&path.value))
}

/// The program that the first line of a script names.
fn interpreter(script: &Path) -> Option<PathBuf> {
    // A provider could have replaced the file with a named pipe.
    let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let file = rustix::fs::open(script, flags, Mode::empty()).ok()?;
    let mut start = [0; MAX_SHEBANG_BYTES];
    let length = rustix::io::read(file, &mut start).ok()?;

    let line = String::from_utf8_lossy(start[..length].strip_prefix(b"#!")?).into_owned();
    line.split_whitespace()
        .next()
        .map(PathBuf::from)
        .filter(|path| path.is_absolute())
}

/// The `exec` command of a kubeconfig's current user.
fn kubeconfig_command(text: &str) -> Option<String> {
    if !text.contains("exec") {
        return None;
    }

    let config: Json = serde_saphyr::from_str(text).ok()?;
    let named = |list: &str, name: &Json| {
        config[list]
            .as_array()?
            .iter()
            .find(|entry| entry["name"] == *name)
    };

    let context = named("contexts", &config["current-context"])?;
    let user = named("users", &context["context"]["user"])?;
    user["user"]["exec"]["command"].as_str().map(str::to_owned)
}

impl Problem {
    fn warning(&self, command: &str, owner: &str) -> Diag {
        let remedy = match self {
            Self::Missing => "is missing or not executable. Add it to the image, and check PATH in spec.env",
            Self::NoInterpreter => "is a script whose interpreter is missing. The default image has no shell",
            Self::Forbidden => {
                "is outside the sandbox. An administrator can add its directory to the chart value readOnlyFolders"
            }
        };
        Diag::warning(
            "The apply cannot start an exec plugin",
            format!("{command} in {owner} {remedy}."),
        )
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_program_must_exist_in_a_readable_directory() {
        let top = tempfile::tempdir().unwrap();
        let [source, tools, other] = ["source", "tools", "other"].map(|name| top.path().join(name));
        for directory in [&source, &tools, &other] {
            fs::create_dir(directory).unwrap();
            fs::write(directory.join("login"), "").unwrap();
            fs::set_permissions(directory.join("login"), fs::Permissions::from_mode(0o755)).unwrap();
        }
        fs::write(source.join("text"), "").unwrap();
        fs::copy(source.join("login"), source.join("script")).unwrap();
        fs::write(source.join("script"), "#!/no/such/shell -e\n").unwrap();
        std::os::unix::fs::symlink(other.join("login"), tools.join("link")).unwrap();

        let programs = Programs {
            working_directory: &source,
            readable: vec![source.clone(), tools.clone()],
            env: &[("PATH".into(), format!("{}:/bin", tools.display()).into())],
        };
        for (command, expected) in [
            ("login", None),
            ("./login", None),
            ("sh", None),
            ("./text", Some(Problem::Missing)),
            ("./script", Some(Problem::NoInterpreter)),
            ("absent", Some(Problem::Missing)),
            ("link", Some(Problem::Forbidden)),
        ] {
            assert_eq!(programs.check(command, None), expected, "{command}");
        }
        assert_eq!(
            programs.check("login", Some(other.as_os_str())),
            Some(Problem::Forbidden)
        );
    }

    #[test]
    fn a_kubeconfig_names_the_program_of_its_current_user() {
        let config = "current-context: c\ncontexts: [{name: c, context: {user: b}}]\n\
            users: [{name: a, user: {exec: {command: az}}}, {name: b, user: {exec: {command: aws}}}]";
        assert_eq!(kubeconfig_command(config).unwrap(), "aws");
        assert_eq!(kubeconfig_command("exec"), None);
    }
}
