//! The regular expressions that find commands and options in scripts of any language.

use std::sync::LazyLock;

use regex::Regex;

pub(super) struct Patterns {
    /// A variable or expression of a shell, Make or a CI system.
    pub(super) expansion: Regex,
    pub(super) opentofu_word: Regex,
    /// A command, a setup action or a version pin. The group is the program.
    pub(super) programs: [Regex; 2],
    /// `tofu` as the value of a variable or an argument.
    pub(super) opentofu_value: Regex,
    pub(super) environment_variable: Regex,
    pub(super) variable: Regex,
    pub(super) option: Regex,
    /// An input of a GitHub action that stands for an option.
    pub(super) action_input: Regex,
    /// An input of an Azure Pipelines task that stands for a backend setting.
    pub(super) task_input: Regex,
    pub(super) assignment: Regex,
    pub(super) workspace: Regex,
    pub(super) written_variable_file: Regex,
    pub(super) written_backend: Regex,
    /// The directory in which a command runs.
    pub(super) directory: Regex,
}

pub(super) static PATTERNS: LazyLock<Result<Patterns, regex::Error>> = LazyLock::new(|| {
    Ok(Patterns {
        expansion: Regex::new(
            r"\$\{\{[^}]*\}\}|\{\{[^}]*\}\}|<<[^>]*>>|\$+\([^)]*\)|[$#]*\{[^}]*\}|\$+\w+|%\w+%",
        )?,
        opentofu_word: Regex::new(r"(?i-u)\b(open)?tofu(\b|_)")?,
        programs: [
            Regex::new(r#"(?:^|[\s;(@"'])(terraform|tofu) +(?:-chdir\S+ +)?(?:init|plan|apply)"#)?,
            Regex::new(r#"(?:setup-|^)(?:open)?(terraform|tofu)(?:@|[ =]+"?[0-9])"#)?,
        ],
        opentofu_value: Regex::new(r#"[=:\[(-] *["']?(open)?tofu["']?( *$|[,})\]])"#)?,
        environment_variable: Regex::new(r"TF_VAR_([A-Za-z0-9_]+)")?,
        variable: Regex::new(r#"-var["']?[ =,]+[\\"']*([A-Za-z0-9_-]+)["']?="#)?,
        option: Regex::new(r#"-(var-file|backend-config)["']?[ =,]+([^\s,;|)\]`]+)"#)?,
        action_input: Regex::new(
            r"^(?i)(var[-_]?files?|variables|backend[-_]?config(?:[-_]?file)?): +(\S+)$",
        )?,
        task_input: Regex::new(
            r"^backend(?:AWS|AzureRm|GCP)(Key|Prefix|BucketName|ContainerName|StorageAccountName):",
        )?,
        assignment: Regex::new(r"^([A-Za-z0-9_-]+) *=")?,
        workspace: Regex::new(
            r"\sworkspace +(select|new)|TF_WORKSPACE\S{0,2} *[:?]?[=:]|^(tf|terraform)[-_]workspace: *[^ ]",
        )?,
        written_variable_file: Regex::new(r"(>|(cp|ln|mv|tee) .* )\s*\S*(terraform|\.auto)\.tfvars")?,
        written_backend: Regex::new(
            r"((>|(cp|ln|mv|tee) .* )\s*\S*(backend|override)\S*|sed +-i.*)\.tf([^a-z.]|$)",
        )?,
        directory: Regex::new(
            r"(?i)(?:chdir|dir(?:ectory)?|path|folder|(?:^|[\s;(@])cd|pushd|\s-C)[\s:=]+(\S+)",
        )?,
    })
});
