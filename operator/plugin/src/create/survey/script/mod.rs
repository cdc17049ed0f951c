//! Finds what a script, a Makefile or the configuration of a CI system passes to Terraform. It has no I/O.
//!
//! A script is not executed or fully parsed, so it never selects a value. It only shows what a Workspace may lack.

mod patterns;

use std::collections::{BTreeMap, BTreeSet};

use ashlar_value::Dialect;

use self::patterns::{PATTERNS, Patterns};
use crate::{
    create::{
        checkout::{ancestors, file_name},
        words::is_listed,
    },
    generated::relative_path,
};

const SCRIPT_EXTENSIONS: &str = "bash bat cmd env envrc fish groovy just mk nix ps1 sh toml yaml yml zsh";
/// Programs in these languages also mention Terraform in their messages and documentation strings.
const PROGRAM_EXTENSIONS: &str = "js mjs py rake rb ts";
const DOCUMENT_EXTENSIONS: &str = "adoc erb md mdx rst";
/// The number of directories in the longest path of a root that is recognized.
const MAX_DEPTH: usize = 16;
const OPENTOFU_VERSION: &str = ".opentofu-version";
const TERRAFORM_VERSION: &str = ".terraform-version";

/// How a script passes a variable. An option overrides variable files, but an environment variable does not.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::create) enum Passing {
    Environment,
    Option,
}

#[derive(Default)]
pub(in crate::create) struct Script {
    pub(in crate::create) path: String,
    /// Whether it is written for people, like a README. Its commands may be only examples.
    pub(in crate::create) is_document: bool,
    /// The programs that it runs, installs or pins.
    pub(super) programs: BTreeSet<Dialect>,
    pub(super) mentions_opentofu: bool,
    /// The names are in lowercase, because some scripts convert them.
    pub(in crate::create) variables: BTreeMap<String, Passing>,
    /// The files in `-var-file`. `*` stands for a part that the script computes.
    pub(super) variable_files: BTreeSet<String>,
    /// The names that the matching files outside root modules set.
    pub(in crate::create) variables_in_files: BTreeSet<String>,
    /// Whether it writes a variable file that Terraform loads automatically, or passes one that Git does not track.
    pub(in crate::create) supplies_variable_file: bool,
    /// Whether it computes the whole name of a variable file.
    pub(in crate::create) computes_variable_file: bool,
    /// The names in `-backend-config=NAME=VALUE`.
    pub(in crate::create) backend_settings: BTreeSet<String>,
    /// The files in `-backend-config`, like `variable_files`.
    pub(super) backend_files: BTreeSet<String>,
    /// Whether it writes a file that may have a backend block, or passes a backend file that belongs to no root module.
    pub(in crate::create) supplies_backend: bool,
    pub(in crate::create) selects_workspace: bool,
    /// The root modules whose paths it contains, or in which it runs a command.
    roots: BTreeSet<String>,
    /// The root modules whose path is a single word that occurs in the script, with any meaning.
    possible_roots: BTreeSet<String>,
    computes_directory: bool,
}

impl Script {
    pub(super) fn parse(path: &str, text: &str, roots: &BTreeSet<String>) -> Self {
        let mut script = Self {
            path: path.to_owned(),
            is_document: is_listed(DOCUMENT_EXTENSIONS, extension(path)),
            ..Self::default()
        };

        match (file_name(path), &*PATTERNS) {
            (OPENTOFU_VERSION, _) => script.programs = [Dialect::OpenTofu].into(),
            (TERRAFORM_VERSION, _) => script.programs = [Dialect::Terraform].into(),
            (_, Ok(patterns)) => {
                let mut input = None;
                // Other programs have workspaces too.
                let has_actions = ["/terraform-", "/tofu-", "terraform/plan", "terraform/apply"]
                    .iter()
                    .any(|name| text.contains(name));
                for original in text.lines().map(str::trim).filter(|line| !is_comment(line)) {
                    let line = patterns.expansion.replace_all(original, "*");
                    script.add_programs(patterns, original);
                    script.add_values(patterns, &line, original);
                    script.add_inputs(patterns, &line, &mut input);
                    script.add_roots(patterns, &line, roots);
                    script.selects_workspace |= has_actions && line.starts_with("workspace: ");
                }
            }
            (_, Err(_)) => {}
        }
        script.mentions_opentofu |= script.programs.contains(&Dialect::OpenTofu);
        script
    }

    fn add_programs(&mut self, patterns: &Patterns, line: &str) {
        let labels = ["name:", "- name:", "description:", "echo ", "@echo "];
        if labels.iter().any(|start| line.starts_with(start)) {
            return;
        }

        for found in patterns
            .programs
            .iter()
            .flat_map(|pattern| pattern.captures_iter(line))
        {
            self.programs.insert(if &found[1] == "tofu" {
                Dialect::OpenTofu
            } else {
                Dialect::Terraform
            });
        }
        if !self.is_document && patterns.opentofu_value.is_match(line) {
            self.programs.insert(Dialect::OpenTofu);
        }
        let has_prose = self.is_document || is_listed(PROGRAM_EXTENSIONS, extension(&self.path));
        self.mentions_opentofu |= !has_prose && patterns.opentofu_word.is_match(line);
    }

    /// `line` is the `original` with `*` in place of each expansion.
    fn add_values(&mut self, patterns: &Patterns, line: &str, original: &str) {
        // Make can set a variable inside an expansion.
        for found in patterns.environment_variable.captures_iter(original) {
            self.variables
                .entry(found[1].to_lowercase())
                .or_insert(Passing::Environment);
        }
        for found in patterns.variable.captures_iter(original) {
            self.variables.insert(found[1].to_lowercase(), Passing::Option);
        }
        for (is_backend, value) in options(line) {
            self.add_option(is_backend, value);
        }

        self.selects_workspace |= patterns.workspace.is_match(line);
        self.supplies_variable_file |= patterns.written_variable_file.is_match(line);
        self.supplies_backend |= patterns.written_backend.is_match(line);
    }

    fn add_option(&mut self, is_backend: bool, value: String) {
        match value.split_once('=') {
            Some((name, _)) if is_backend => drop(self.backend_settings.insert(name.to_owned())),
            _ if is_backend => drop(self.backend_files.insert(value)),
            _ => drop(self.variable_files.insert(value)),
        }
    }

    /// Reads the inputs of CI steps. `input` is the name of the one whose value continues on this line.
    fn add_inputs(&mut self, patterns: &Patterns, line: &str, input: &mut Option<String>) {
        if let Some(found) = patterns.task_input.captures(line) {
            let name = match &found[1] {
                "BucketName" => "bucket",
                "ContainerName" => "container_name",
                "StorageAccountName" => "storage_account_name",
                other => other,
            };
            self.backend_settings.insert(name.to_lowercase());
        }

        let found = patterns.action_input.captures(line);
        let value = found
            .as_ref()
            .map_or(line, |found| found.get(2).map_or("", |value| value.as_str()));
        if let Some(found) = &found {
            *input = Some(found[1].to_lowercase());
        } else if line.ends_with(':') || line.contains(": ") {
            *input = None;
        }
        if value.is_empty() || value.starts_with(['|', '>']) {
            return;
        }
        match input.as_deref() {
            Some("variables") => {
                let name = patterns
                    .assignment
                    .captures(value)
                    .map(|found| found[1].to_lowercase());
                self.variables.extend(name.map(|name| (name, Passing::Option)));
            }
            Some(name) => self.add_option(name.starts_with("backend"), unquote(value).replace(' ', "")),
            None => {}
        }
    }

    fn add_roots(&mut self, patterns: &Patterns, line: &str, roots: &BTreeSet<String>) {
        for found in patterns.directory.captures_iter(line) {
            self.computes_directory |= found[1].contains('*');
            let directory = relative_path("", unquote(&found[1]).trim_end_matches([';', ')']));
            self.roots
                .extend(roots.get(&directory).filter(|root| !root.is_empty()).cloned());
        }

        for word in
            line.split(|character: char| character.is_whitespace() || "\"'`=:,;()[]".contains(character))
        {
            let names: Vec<_> = word.split('/').collect();
            for start in 0..names.len() {
                self.possible_roots
                    .extend(roots.get(names[start]).filter(|root| !root.is_empty()).cloned());
                let paths =
                    (start + 2..=names.len().min(start + MAX_DEPTH)).map(|end| names[start..end].join("/"));
                self.roots.extend(paths.filter(|path| roots.contains(path)));
            }
        }
    }

    pub(super) fn pins_opentofu(&self) -> bool {
        file_name(&self.path) == OPENTOFU_VERSION
    }

    pub(super) fn names(&self, root: &str) -> bool {
        ancestors(root).any(|path| self.roots.contains(path))
    }

    /// Whether the script may be run for this root. It is not if it names only other roots.
    pub(super) fn may_run(&self, root: &str) -> bool {
        let is_inside = ancestors(&self.path).any(|path| path == root);
        // The search for paths does not find one with a space.
        let is_named = self.names(root) || self.possible_roots.contains(root) || root.contains(' ');
        is_inside || is_named || self.roots.is_empty() || self.computes_directory
    }
}

pub(super) fn is_comment(line: &str) -> bool {
    line.starts_with('#') || line.starts_with("//")
}

/// The value of each `-backend-config` and `-var-file` in a command, and whether it is the former.
pub(super) fn options(command: &str) -> Vec<(bool, String)> {
    let Ok(patterns) = &*PATTERNS else {
        return Vec::new();
    };
    let found = patterns.option.captures_iter(command);
    found
        .map(|found| (&found[1] == "backend-config", unquote(&found[2])))
        .collect()
}

fn unquote(word: &str) -> String {
    word.replace(['"', '\'', '\\'], "")
}

fn extension(path: &str) -> &str {
    file_name(path)
        .rsplit_once('.')
        .map_or("", |(_, extension)| extension)
}

pub(super) fn is_version_file(name: &str) -> bool {
    [OPENTOFU_VERSION, TERRAFORM_VERSION].contains(&name)
}

/// Whether the name is that of a script, a document or a list of tools.
pub(super) fn is_script(path: &str) -> bool {
    let name = file_name(path);
    let is_history = name.to_ascii_uppercase().starts_with("CHANGELOG") || name == "CODEOWNERS";
    let has_known_name = is_version_file(name)
        || is_listed(".tool-versions devbox.json package.json", name)
        || ["Dockerfile", "Jenkinsfile", "Makefile"]
            .iter()
            .any(|start| name.starts_with(start));
    let has_known_extension = [SCRIPT_EXTENSIONS, PROGRAM_EXTENSIONS, DOCUMENT_EXTENSIONS]
        .iter()
        .any(|list| is_listed(list, extension(name)));
    !is_history && (has_known_name || has_known_extension || !name.contains('.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Script {
        Script::parse("ci.sh", text, &["app".to_owned(), "live/db".to_owned()].into())
    }

    #[test]
    fn options_are_found_in_each_spelling() {
        for line in [
            r#"terraform plan -var-file="envs/${ENV}.tfvars" -var size=$1 -backend-config="key=$ENV""#,
            r"$(TF) -var-file envs/$(ENV).tfvars -var='size=1' -backend-config=key=$$KEY",
            r#"args: ["-var-file", "envs/${{ matrix.env }}.tfvars", "-var", "size=1", "-backend-config", "key=a"]"#,
        ] {
            let script = parse(line);
            assert_eq!(
                Vec::from_iter(&script.variable_files),
                ["envs/*.tfvars"],
                "{line}"
            );
            assert_eq!(Vec::from_iter(script.variables.keys()), ["size"], "{line}");
            assert_eq!(Vec::from_iter(&script.backend_settings), ["key"], "{line}");
        }
    }

    #[test]
    fn comments_and_labels_name_no_program() {
        let script = parse("# terraform plan\n- name: terraform plan\n  run: tofu plan");
        assert_eq!(Vec::from_iter(script.programs), [Dialect::OpenTofu]);
    }

    #[test]
    fn a_script_for_other_roots_is_irrelevant_unless_it_computes_a_directory() {
        for (text, expected) in [
            ("terraform plan", true),
            ("cd live/db", false),
            ("cd app\ncd live/db", true),
            ("cd live/db\nworking-directory: \"./app/\"", true),
            ("cd live/db\nmatrix: [app]", true),
            ("cd live/db2", true),
            ("cd application\ncd live/db", false),
            ("cd live/db\nterraform -chdir=$1 plan", true),
        ] {
            assert_eq!(parse(text).may_run("app"), expected, "{text}");
        }
    }
}
