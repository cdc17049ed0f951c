//! Finds what a script, a Makefile or the configuration of a CI system passes to Terraform. It has no I/O.
//!
//! A script is not executed or fully parsed, so it never selects a value. It only shows what a Workspace may lack.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use ashlar_value::Dialect;
use regex::Regex;

use super::atlantis;
use crate::create::{
    checkout::{ancestors, file_name},
    words::is_listed,
};

const SCRIPT_EXTENSIONS: &str = "bash bat cmd env envrc fish groovy just mk nix ps1 sh toml yaml yml zsh";
/// Programs in these languages also mention Terraform in their messages and documentation strings.
const PROGRAM_EXTENSIONS: &str = "js mjs py rake rb ts";
const DOCUMENT_EXTENSIONS: &str = "adoc erb md mdx rst";
const OPENTOFU_VERSION: &str = ".opentofu-version";
const TERRAFORM_VERSION: &str = ".terraform-version";

/// A variable or expression of a shell, Make or a CI system.
const EXPANSION: &str = r"\$\{\{[^}]*\}\}|\{\{[^}]*\}\}|<<[^>]*>>|\$+\([^)]*\)|[$#]*\{[^}]*\}|\$+\w+|%\w+%";

struct Patterns {
    expansion: Regex,
    opentofu: Regex,
    opentofu_command: Regex,
    opentofu_string: Regex,
    terraform: Regex,
    environment_variable: Regex,
    variable: Regex,
    option: Regex,
    action_input: Regex,
    workspace: Regex,
    written_file: Regex,
    computed_directory: Regex,
}

static PATTERNS: LazyLock<Result<Patterns, regex::Error>> = LazyLock::new(|| {
    Ok(Patterns {
        expansion: Regex::new(EXPANSION)?,
        opentofu: Regex::new(r"(?i-u)\b(open)?tofu(\b|_)")?,
        opentofu_string: Regex::new(r#"["'`]tofu["' ]"#)?,
        opentofu_command: Regex::new(r"(?-u:\b)tofu +(-chdir\S+ +)?(init|plan|apply)")?,
        terraform: Regex::new(
            r"(^|[\s;(@])terraform +(-chdir\S+ +)?(init|plan|apply)|setup-terraform|^terraform[ =]+\x22?[0-9]",
        )?,
        environment_variable: Regex::new(r"TF_VAR_([A-Za-z0-9_]+)")?,
        variable: Regex::new(r#"-var["']?[ =,]+[\\"']*([A-Za-z0-9_-]+)["']?="#)?,
        option: Regex::new(r#"-(var-file|backend-config)["']?[ =,]+([^\s,;|)\]`]+)"#)?,
        action_input: Regex::new(
            r"(?i-u)^(?:var[-_]?files?|backend[-_]?config(?:[-_]?file)?): +(?u:(\S+))$",
        )?,
        workspace: Regex::new(
            r"\sworkspace +(select|new)|TF_WORKSPACE\S{0,2} *[:?]?[=:]|^(- )?(tf_|terraform_)?workspace: *[^ ]",
        )?,
        written_file: Regex::new(r"(>|(cp|ln|mv|tee) .* )\s*\S*(terraform|\.auto)\.tfvars")?,
        computed_directory: Regex::new(
            r"(?i)(chdir|dir(ectory)?|path|folder|(^|\s)cd|pushd|\s-C)[\s:=]+\S*\*",
        )?,
    })
});

/// How a script passes a variable. An option overrides variable files, but an environment variable does not.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::create) enum Passing {
    Environment,
    Option,
}

/// In each pattern, `*` stands for a part that the script computes.
#[derive(Default)]
pub(in crate::create) struct Script {
    pub(in crate::create) path: String,
    /// Whether it is written for people, like a README. Its commands may be only examples.
    pub(in crate::create) is_document: bool,
    pub(in crate::create) programs: BTreeSet<Dialect>,
    pub(in crate::create) variables: BTreeMap<String, Passing>,
    /// The patterns of the files in `-var-file`.
    pub(super) variable_files: BTreeSet<String>,
    /// Whether one of those matches no tracked file.
    pub(in crate::create) passes_untracked_file: bool,
    /// The names in `-backend-config=NAME=VALUE`.
    pub(in crate::create) backend_settings: BTreeSet<String>,
    pub(in crate::create) selects_workspace: bool,
    /// Whether it creates a variable file that Terraform loads automatically.
    pub(in crate::create) writes_variable_file: bool,
    /// The root modules whose paths it contains.
    roots: BTreeSet<String>,
    computes_directory: bool,
}

impl Script {
    pub(super) fn parse(path: &str, text: &str, roots: &BTreeSet<String>) -> Self {
        // A path of one word, such as `app`, counts only where it is written as a path.
        let is_named = |root: &&String| match root.as_str() {
            "" => false,
            root if root.contains('/') => text.contains(root),
            root => ["directory: ", "directory: ./", "chdir=", "cd "]
                .iter()
                .any(|start| {
                    let mut rests = text
                        .split(start)
                        .skip(1)
                        .filter_map(|rest| rest.strip_prefix(root));
                    rests.any(|rest| {
                        !rest.starts_with(|next: char| next.is_alphanumeric() || "-_/".contains(next))
                    })
                }),
        };
        let mut script = Self {
            path: path.to_owned(),
            is_document: is_listed(DOCUMENT_EXTENSIONS, extension(path)),
            roots: roots.iter().filter(is_named).cloned().collect(),
            ..Self::default()
        };

        match (file_name(path), &*PATTERNS) {
            (OPENTOFU_VERSION, _) => script.programs = [Dialect::OpenTofu].into(),
            (TERRAFORM_VERSION, _) => script.programs = [Dialect::Terraform].into(),
            (_, Ok(patterns)) => {
                let lines = text.lines().map(str::trim);
                for line in lines.filter(|line| !line.starts_with('#') && !line.starts_with("//")) {
                    script.add_line(patterns, &patterns.expansion.replace_all(line, "*"), line);
                }
            }
            (_, Err(_)) => {}
        }
        // Its projects declare their own workspaces.
        script.selects_workspace &= path != atlantis::FILE;
        script
    }

    /// `line` is the `original` with `*` in place of each expansion.
    fn add_line(&mut self, patterns: &Patterns, line: &str, original: &str) {
        let is_label = ["name:", "- name:", "description:", "echo ", "@echo "]
            .iter()
            .any(|start| line.starts_with(start));
        let opentofu = if self.is_document {
            &patterns.opentofu_command
        } else if is_listed(PROGRAM_EXTENSIONS, extension(&self.path)) {
            &patterns.opentofu_string
        } else {
            &patterns.opentofu
        };
        if !is_label && opentofu.is_match(original) {
            self.programs.insert(Dialect::OpenTofu);
        }
        if !is_label && patterns.terraform.is_match(original) {
            self.programs.insert(Dialect::Terraform);
        }

        // Make can set a variable inside an expansion.
        for found in patterns.environment_variable.captures_iter(original) {
            self.variables
                .entry(found[1].to_owned())
                .or_insert(Passing::Environment);
        }
        for found in patterns.variable.captures_iter(original) {
            self.variables.insert(found[1].to_owned(), Passing::Option);
        }

        let input = patterns.action_input.captures(line).map(|found| {
            let is_backend = line.to_ascii_lowercase().starts_with("backend");
            (is_backend, unquote(&found[1]))
        });
        for (is_backend, value) in options(line).into_iter().chain(input) {
            match value.split_once('=') {
                Some((name, _)) if is_backend => self.backend_settings.insert(name.to_owned()),
                None if !is_backend => self.variable_files.insert(value),
                _ => false,
            };
        }

        self.selects_workspace |= patterns.workspace.is_match(line);
        self.writes_variable_file |= patterns.written_file.is_match(line);
        self.computes_directory |= patterns.computed_directory.is_match(line);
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
        is_inside || self.roots.is_empty() || self.computes_directory || self.names(root)
    }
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
            ("cd application\ncd live/db", false),
            ("cd live/db\nterraform -chdir=$1 plan", true),
        ] {
            assert_eq!(parse(text).may_run("app"), expected, "{text}");
        }
    }
}
