//! The variables and files that state backends may use in one run.

use std::{
    ffi::OsString,
    fs::File,
    io::{self, Read},
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_funcs::{FileError, FunctionContext};
use ashlar_port::{SecretString, token_host};
use ashlar_provider::PrivateInputs;
use ashlar_sources::BackendEnvironment;

use crate::filesystem::open_beneath;

const MAX_FILE_BYTES: u64 = 1 << 20;

/// The variables and files from which a backend takes its settings and credentials.
#[derive(Clone)]
pub(super) struct RunEnvironment {
    pub(super) files: Arc<dyn FunctionContext>,
    /// Whether `files` can read only the Workspace's source, instead of the whole file system.
    pub(super) is_confined: bool,
    /// The directory that `~` expands to.
    pub(super) home: Option<PathBuf>,
    /// The run's variables. Later entries take precedence.
    pub(super) variables: Vec<(OsString, OsString)>,
    /// Whether the variables of this process apply too, as in the CLI.
    pub(super) inherits: bool,
    /// The directory with the Workspace's credential files.
    pub(super) credentials: Option<PathBuf>,
    /// The private variables and files of one provider configuration. Its variables take precedence over `variables`.
    pub(super) provider: Option<PrivateInputs>,
}

fn lookup<'a>(variables: &'a [(OsString, OsString)], name: &str) -> Option<&'a OsString> {
    variables
        .iter()
        .rfind(|(key, _)| key == name)
        .map(|(_, value)| value)
}

impl RunEnvironment {
    /// A confined environment that has `files`, but no variables, credentials or home directory.
    pub(super) fn confined(files: Arc<dyn FunctionContext>) -> Self {
        Self {
            files,
            is_confined: true,
            home: None,
            variables: Vec::new(),
            inherits: false,
            credentials: None,
            provider: None,
        }
    }

    /// Returns the directory from which a credential file may be read. `variable` is the environment variable that supplied
    /// the file's path, or `None` if an argument of the backend did.
    ///
    /// A provider configuration's files are readable only through its own variables. Otherwise, a Workspace author could
    /// name such a file in an argument, and have it sent to any server as a token.
    fn credential_directory(&self, variable: Option<&str>) -> Option<&Path> {
        match (&self.provider, variable) {
            (Some(provider), Some(name)) if lookup(&provider.env, name).is_some() => {
                Some(&provider.directory)
            }
            _ => self.credentials.as_deref(),
        }
    }

    fn read_bytes(&self, path: &str, variable: Option<&str>) -> Result<Option<Vec<u8>>, String> {
        if let Some(directory) = self.credential_directory(variable)
            && let Ok(name) = Path::new(path).strip_prefix(directory)
        {
            let mut bytes = Vec::new();
            let file = File::open(directory).and_then(|directory| open_beneath(&directory, name));
            return match file.and_then(|file| file.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)) {
                Ok(_) => Ok(Some(bytes)),
                Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
                Err(error) => Err(error.to_string()),
            };
        }

        let expanded = match (path.strip_prefix("~/"), &self.home) {
            (Some(rest), Some(home)) if self.has_home() => home.join(rest).to_string_lossy().into_owned(),
            _ => path.to_owned(),
        };
        match self.files.read_file(&expanded) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(FileError::Absent) => Ok(None),
            Err(FileError::Refused(_)) if self.is_confined => Err(
                "a backend can read only the files of the Workspace's source and of spec.credentialFiles"
                    .to_owned(),
            ),
            Err(error) => Err(error.to_string()),
        }
    }
}

impl BackendEnvironment for RunEnvironment {
    fn variable(&self, name: &str) -> Option<String> {
        let of_provider = self
            .provider
            .as_ref()
            .and_then(|provider| lookup(&provider.env, name));
        let value = match of_provider.or_else(|| lookup(&self.variables, name)) {
            Some(value) => value.clone(),
            None if self.inherits => std::env::var_os(name)?,
            None => return None,
        };
        value.into_string().ok().filter(|value| !value.is_empty())
    }

    fn token(&self, host: &str) -> Option<SecretString> {
        // All variables, in order of precedence.
        let inherited = self.inherits.then(std::env::vars_os).into_iter().flatten();
        let of_provider = self
            .provider
            .iter()
            .flat_map(|provider| provider.env.iter().rev());
        let variables = of_provider
            .chain(self.variables.iter().rev())
            .cloned()
            .chain(inherited);

        let mut names = variables.filter_map(|(name, _)| name.into_string().ok());
        let name = names.find(|name| token_host(name).as_deref() == Some(host))?;
        self.variable(&name).map(SecretString)
    }

    fn read_file(&self, path: &str, variable: Option<&str>) -> Result<Option<String>, String> {
        let decode = |bytes: Vec<u8>| {
            if bytes.len() as u64 > MAX_FILE_BYTES {
                return Err("it is larger than 1 MiB".to_owned());
            }
            String::from_utf8(bytes).map_err(|_| "it is not UTF-8 text".to_owned())
        };

        let origin = variable.map(|name| format!(" in {name}")).unwrap_or_default();
        self.read_bytes(path, variable)
            .and_then(|bytes| bytes.map(decode).transpose())
            .map_err(|cause| format!("Cannot read the file {path:?}{origin}: {cause}."))
    }

    fn has_home(&self) -> bool {
        self.inherits && !self.is_confined && self.home.is_some()
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::remote_state::tests::files;

    /// A confined run in `root/source`. Each directory has a file `token` that contains the directory's name.
    fn confined(root: &Path) -> RunEnvironment {
        for name in ["source", "own", "other", "provider"] {
            fs::create_dir(root.join(name)).unwrap();
            fs::write(root.join(name).join("token"), name).unwrap();
        }
        RunEnvironment {
            files: Arc::new(files(&root.join("source"), true)),
            is_confined: true,
            home: None,
            variables: vec![("A".into(), "run".into()), ("B".into(), "run".into())],
            inherits: false,
            credentials: Some(root.join("own")),
            provider: Some(PrivateInputs {
                env: vec![
                    ("B".into(), "provider".into()),
                    ("FILE".into(), root.join("provider/token").into()),
                ],
                directory: root.join("provider"),
            }),
        }
    }

    #[test]
    fn a_confined_run_does_not_see_the_variables_of_the_process() {
        let root = tempfile::tempdir().unwrap();
        let mut environment = confined(root.path());
        assert_eq!(environment.variable("A").as_deref(), Some("run"));
        assert_eq!(environment.variable("B").as_deref(), Some("provider"));
        assert_eq!(environment.variable("PATH"), None);
        environment.inherits = true;
        assert!(environment.variable("PATH").is_some());
    }

    #[test]
    fn a_confined_run_reads_only_its_own_files() {
        let root = tempfile::tempdir().unwrap();
        let environment = confined(root.path());
        let absolute = |path: &str| root.path().join(path).display().to_string();
        for link in ["source/link", "own/link"] {
            std::os::unix::fs::symlink(absolute("other/token"), absolute(link)).unwrap();
        }
        for (path, variable, expected) in [
            ("token".to_owned(), None, Some("source")),
            (absolute("own/token"), Some("A"), Some("own")),
            (absolute("provider/token"), Some("FILE"), Some("provider")),
            (absolute("own/missing"), None, None),
        ] {
            assert_eq!(
                environment.read_file(&path, variable).unwrap().as_deref(),
                expected
            );
        }
        for path in [
            "other/token",
            "other/missing",
            "own/../other/token",
            "own/link",
            "source/link",
            "source/../other/token",
            "provider/token",
        ] {
            for variable in [None, Some("A")] {
                let error = environment.read_file(&absolute(path), variable).unwrap_err();
                assert!(error.starts_with("Cannot read the file"), "{path}: {error}");
                assert_eq!(error.contains(" in A: "), variable.is_some(), "{error}");
            }
        }
    }
}
