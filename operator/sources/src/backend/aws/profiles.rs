//! AWS's shared configuration and credentials files.

use std::collections::BTreeMap;

use ashlar_port::S3Backend;
use ini::{Ini, ParseOption};

use crate::{
    backend::BackendEnvironment,
    error::{FetchError, Result, quoted},
};

pub(super) type Profile = BTreeMap<String, String>;

/// One of the two kinds of files that contain profiles.
struct FileKind {
    /// The variable that overrides the file's path.
    variable: &'static str,
    default_path: &'static str,
    /// Precedes the name of a profile in a section header, except for `default`.
    section_prefix: &'static str,
}

const CONFIG_FILE: FileKind = FileKind {
    variable: "AWS_CONFIG_FILE",
    default_path: "~/.aws/config",
    section_prefix: "profile ",
};

const CREDENTIALS_FILE: FileKind = FileKind {
    variable: "AWS_SHARED_CREDENTIALS_FILE",
    default_path: "~/.aws/credentials",
    section_prefix: "",
};

/// The merged profiles of all files. Later files take precedence, and credentials files come last.
pub(super) struct Profiles {
    by_name: BTreeMap<String, Profile>,
    pub(super) selected_name: String,
}

impl Profiles {
    pub(super) fn load(backend: &S3Backend, environment: &dyn BackendEnvironment) -> Result<Self> {
        let variables = ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"];
        let from_variables = || variables.iter().find_map(|name| environment.variable(name));
        let requested = backend.profile.clone().or_else(from_variables);
        let mut profiles = Self {
            by_name: BTreeMap::new(),
            selected_name: requested.clone().unwrap_or_else(|| "default".to_owned()),
        };

        profiles.add_files(&CONFIG_FILE, &backend.shared_config_files, environment)?;
        profiles.add_files(&CREDENTIALS_FILE, &backend.shared_credentials_files, environment)?;

        // A profile that is requested by name must exist.
        if let Some(name) = requested {
            profiles.get(&name)?;
        }
        Ok(profiles)
    }

    /// Reads the `configured` files, or else the one that the variable names, or else the default one. Skips a missing
    /// file.
    fn add_files(
        &mut self,
        kind: &FileKind,
        configured: &[String],
        environment: &dyn BackendEnvironment,
    ) -> Result<()> {
        let (paths, variable) = match environment.variable(kind.variable) {
            _ if !configured.is_empty() => (configured.to_vec(), None),
            Some(path) => (vec![path], Some(kind.variable)),
            None if environment.has_home() => (vec![kind.default_path.to_owned()], None),
            None => return Ok(()),
        };

        for path in paths {
            let text = environment
                .read_file(&path, variable)
                .map_err(FetchError::invalid)?;
            if let Some(text) = text {
                self.add(&path, &text, kind.section_prefix)?;
            }
        }
        Ok(())
    }

    fn add(&mut self, path: &str, text: &str, section_prefix: &str) -> Result<()> {
        let options = ParseOption {
            enabled_escape: false,
            ..ParseOption::default()
        };
        // Only the line number is reported, because the parser's message could quote a secret.
        let file = Ini::load_from_str_opt(text, options).map_err(|error| {
            FetchError::invalid(format!(
                "The AWS profile file {} has a syntax error near line {}.",
                quoted(path),
                error.line
            ))
        })?;

        for (section, settings) in &file {
            let name = match section {
                Some("default") => section,
                _ => section.and_then(|section| section.strip_prefix(section_prefix)),
            };
            let Some(name) = name else { continue };
            let settings = settings.iter().filter(|(_, value)| !value.is_empty());
            let profile = self.by_name.entry(name.trim().to_owned()).or_default();
            profile.extend(settings.map(|(key, value)| (key.to_ascii_lowercase(), without_comment(value))));
        }
        Ok(())
    }

    pub(super) fn selected(&self) -> Option<&Profile> {
        self.by_name.get(&self.selected_name)
    }

    pub(super) fn get(&self, name: &str) -> Result<&Profile> {
        self.by_name.get(name).ok_or_else(|| {
            FetchError::invalid(format!(
                "The AWS profile {} was not found. Check the name, AWS_CONFIG_FILE and AWS_SHARED_CREDENTIALS_FILE.",
                quoted(name)
            ))
        })
    }
}

/// Removes a trailing comment, which starts with `#` or `;` after a space or a tab.
fn without_comment(value: &str) -> String {
    let starts = [" #", " ;", "\t#", "\t;"].into_iter();
    let end = starts.filter_map(|start| value.find(start)).min();
    value[..end.unwrap_or(value.len())].trim_end().to_owned()
}
