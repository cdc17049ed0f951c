//! The programs, files and profiles that a module expects on the machine that runs it.
//!
//! A note names an argument but not its value, which may be secret. The exception is the name of a program.

use std::collections::BTreeSet;

use super::{Checklist, usage::Terms};
use crate::create::{
    checkout::file_name,
    note::{Note, abridge},
    words::is_listed,
};

/// The arguments that select an entry of a configuration file in a home directory.
const PROFILES: &str = "config_file_profile config_profile profile";
/// The environment variables with which a Workspace can supply AWS profiles.
const AWS_FILES: [&str; 2] = ["AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"];

impl Checklist<'_> {
    pub(super) fn machine(&self) -> Vec<Note> {
        [self.programs(), self.home_files(), self.profiles()]
            .into_iter()
            .flatten()
            .collect()
    }

    /// The strings that an expression is known to be made of.
    fn texts<'a>(&'a self, terms: &'a Terms) -> impl Iterator<Item = &'a str> {
        let values = terms.variables.iter().filter_map(|name| self.value(name));
        terms.literals.iter().map(String::as_str).chain(values)
    }

    /// Whether an argument may have a value other than null or the empty string.
    pub(super) fn is_set(&self, terms: &Terms) -> bool {
        terms.is_computed
            || terms.variables.iter().any(|name| self.value(name).is_none())
            || self.texts(terms).any(|text| !text.is_empty())
    }

    /// Each argument of a provider that may be set, with the provider's type and the argument's path.
    fn arguments(&self) -> impl Iterator<Item = (&str, &str, &Terms)> {
        let blocks = self.stack.module.usage.configurations.iter();
        blocks
            .flat_map(|block| {
                block
                    .arguments
                    .iter()
                    .map(|(path, terms)| (&*block.provider, &**path, terms))
            })
            .filter(|(.., terms)| self.is_set(terms))
    }

    fn programs(&self) -> Option<Note> {
        let commands = self
            .arguments()
            .filter(|(_, path, _)| path.ends_with("exec.command"))
            .map(|(.., terms)| terms);
        let is_plain = |name: &&str| {
            !name.is_empty()
                && name
                    .bytes()
                    .all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
        };
        let name = |terms| {
            self.texts(terms)
                .map(file_name)
                .find(|name| *name != "env")
                .filter(is_plain)
                .unwrap_or("a computed one")
        };
        let programs = BTreeSet::from_iter(commands.chain(&self.stack.module.usage.programs).map(name));
        let programs = Vec::from_iter(programs);

        let text = format!(
            "An exec block or an external data source runs these programs: {}. The default image has none. Add them to the \
             image, or give the provider a token instead.",
            programs.join(", ")
        );
        (!programs.is_empty()).then(|| Note::need(format!("programs: {}", abridge(&programs)), text))
    }

    fn home_files(&self) -> Option<Note> {
        let is_in_home = |terms| {
            self.texts(terms)
                .any(|text| text.starts_with('~') || text.starts_with("$HOME"))
        };
        // In a template, a literal that starts with a slash usually follows `path.module`.
        let is_absolute = |terms: &Terms| {
            !terms.is_computed
                && terms.variables.len() + terms.literals.len() == 1
                && self.texts(terms).any(|text| text.starts_with('/'))
        };
        let names_file = |path: &str| {
            !path.contains("auth")
                && ["file", "files", "_path", "_paths"]
                    .iter()
                    .any(|end| path.ends_with(end))
        };
        let arguments = self
            .arguments()
            .filter(|(_, path, terms)| is_in_home(terms) || (names_file(path) && is_absolute(terms)));
        let mut users: BTreeSet<_> = arguments
            .map(|(provider, path, _)| format!("{provider}.{path}"))
            .collect();
        if users.is_empty()
            && self
                .stack
                .module
                .usage
                .paths
                .iter()
                .any(|terms| is_in_home(terms) || is_absolute(terms))
        {
            users.insert("a file function".to_owned());
        }
        let users = Vec::from_iter(users);

        let text = format!(
            "These refer to files in a home directory, or elsewhere on your machine: {}. Supply each file in spec.credentialFiles or as \
             a variable, and let the module take it from there.",
            users.join(", ")
        );
        (!users.is_empty()).then(|| Note::need(format!("home files: {}", abridge(&users)), text))
    }

    fn profiles(&self) -> Option<Note> {
        let has_aws_files = AWS_FILES.iter().any(|name| self.env.contains_key(*name));
        let is_profile = |(provider, path, _): &(&str, &str, &Terms)| {
            let is_aws = provider.starts_with("aws") || *provider == "terraform_remote_state";
            is_listed(PROFILES, path.trim_start_matches("config.")) && !(is_aws && has_aws_files)
        };
        let providers =
            BTreeSet::from_iter(self.arguments().filter(is_profile).map(|(provider, ..)| provider));
        let providers = Vec::from_iter(providers).join(", ");

        let text = format!(
            "The module names a profile for: {providers}. Supply the file that defines it in spec.credentialFiles, for AWS \
             with `env: AWS_CONFIG_FILE`, or remove the argument."
        );
        (!providers.is_empty()).then(|| Note::need(format!("profile: {providers}"), text))
    }
}
