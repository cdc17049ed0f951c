//! Arguments that several commands take.

use std::{path::PathBuf, time::Duration};

use ashlar_config::VersionCheck;
use clap::{ArgAction, Args, ValueEnum};

/// The root module's directory, and the settings for loading it.
#[derive(Args)]
pub(crate) struct RootArgs {
    /// Directory of the root module.
    #[arg(long, default_value = ".")]
    pub(crate) dir: PathBuf,
    /// Install providers only from this filesystem mirror. Repeatable; mirrors are searched in order.
    #[arg(
        long = "mirror",
        value_name = "DIR",
        visible_alias = "plugin-dir",
        env = "ASHLAR_PLUGIN_MIRROR",
        value_delimiter = ':'
    )]
    pub(crate) mirrors: Vec<PathBuf>,
    #[command(flatten)]
    pub(crate) backend_args: BackendArgs,
    #[command(flatten)]
    pub(crate) evaluation: ashlar_controller::EvaluationArgs,
}

#[derive(Args, Clone, Copy)]
pub(crate) struct BackendArgs {
    /// Use the local state file even if the configuration has a `cloud` block or a remote backend. Copy any existing
    /// remote state to that file first.
    #[arg(
        long,
        env = "ASHLAR_IGNORE_BACKEND",
        value_name = "BOOL",
        default_value = "false",
        default_missing_value = "true",
        num_args = 0..=1,
        require_equals = true,
        value_parser = parse_bool,
        action = ArgAction::Set
    )]
    pub(crate) ignore_backend: bool,
}

#[derive(Args, Default)]
pub(crate) struct VariableArgs {
    /// Set an input variable. Repeatable. Overrides variable files.
    #[arg(long = "var", value_name = "NAME=VALUE")]
    pub(crate) vars: Vec<String>,
    /// Read input variables from this file. Repeatable; later files override earlier ones.
    #[arg(long = "var-file", value_name = "FILE")]
    pub(crate) var_files: Vec<PathBuf>,
}

/// Arguments of every command that plans.
#[derive(Args)]
pub(crate) struct RunArgs {
    #[command(flatten)]
    pub(crate) root: RootArgs,
    #[command(flatten)]
    pub(crate) values: VariableArgs,
    #[command(flatten)]
    pub(crate) prompt: PromptArgs,
    /// Maximum number of concurrent provider calls.
    #[arg(long, value_name = "N", default_value_t = 10)]
    pub(crate) parallelism: usize,
    /// How long to wait for the state lock, such as `30s` or `5m`.
    #[arg(long, value_name = "DURATION", default_value = "0s", value_parser = duration)]
    pub(crate) lock_timeout: Duration,
    #[command(flatten)]
    pub(crate) download: DownloadArgs,
    #[command(flatten)]
    pub(crate) version: VersionCheckArgs,
    #[command(flatten)]
    pub(crate) language: LanguageArgs,
}

#[derive(Args)]
pub(crate) struct PromptArgs {
    /// Prompt for missing variables and for approval. Set to false to fail instead.
    #[arg(
        long,
        value_name = "BOOL",
        default_value = "true",
        default_missing_value = "true",
        num_args = 0..=1,
        require_equals = true,
        value_parser = parse_bool,
        action = ArgAction::Set
    )]
    input: bool,
    /// Same as `--input=false`.
    #[arg(long)]
    no_input: bool,
}

impl PromptArgs {
    /// Whether prompts are enabled. As in Terraform, `TF_INPUT` can also disable them.
    pub(crate) fn is_allowed(&self) -> bool {
        let forbidden = std::env::var("TF_INPUT").is_ok_and(|text| parse_bool(&text) == Ok(false));
        self.input && !self.no_input && !forbidden
    }
}

#[derive(Args, Default)]
pub(crate) struct TargetArgs {
    /// Plan only this module, resource or instance and its dependencies. Repeatable.
    #[arg(long = "target", value_name = "ADDRESS", conflicts_with = "excludes")]
    pub(crate) targets: Vec<ashlar_addr::Target>,
    /// Skip this module, resource or instance and its dependents. Repeatable.
    #[arg(long = "exclude", value_name = "ADDRESS")]
    pub(crate) excludes: Vec<ashlar_addr::Target>,
}

#[derive(Args)]
pub(crate) struct DownloadArgs {
    /// Select the newest allowed module and provider versions instead of the locked ones.
    #[arg(long)]
    pub(crate) upgrade: bool,
}

#[derive(Args)]
pub(crate) struct LanguageArgs {
    /// Language dialect of the configuration: terraform or opentofu.
    #[arg(long, default_value = "terraform")]
    pub(crate) dialect: ashlar_value::Dialect,
}

#[derive(Args)]
pub(crate) struct VersionCheckArgs {
    /// Whether a `required_version` that excludes every implemented release is an error or a warning.
    #[arg(
        long,
        value_enum,
        value_name = "MODE",
        ignore_case = true,
        default_value = "enforce"
    )]
    required_version: RequiredVersion,
}

#[derive(Clone, Copy, ValueEnum)]
enum RequiredVersion {
    Enforce,
    Warn,
}

impl VersionCheckArgs {
    pub(crate) fn check(&self) -> VersionCheck {
        match self.required_version {
            RequiredVersion::Enforce => VersionCheck::Enforce,
            RequiredVersion::Warn => VersionCheck::Warn,
        }
    }
}

/// Parses `0`, or whole numbers with the units `h`, `m`, `s` and `ms` in any order.
fn duration(text: &str) -> Result<Duration, &'static str> {
    let has_supported_syntax = text.chars().all(|c| matches!(c, '0'..='9' | 'h' | 'm' | 's'));
    let nanoseconds = if has_supported_syntax {
        ashlar_value::parse_duration(text)
    } else {
        None
    };
    nanoseconds
        .and_then(|nanoseconds| u64::try_from(nanoseconds / 1_000_000).ok())
        .map(Duration::from_millis)
        .ok_or("expected a duration such as 30s or 5m")
}

/// Parses a Boolean in any spelling that Terraform's options accept.
pub(super) fn parse_bool(text: &str) -> Result<bool, &'static str> {
    match text {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Ok(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Ok(false),
        _ => Err("expected true or false"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_valid_durations_and_rejects_others() {
        let check = |text: &str, expected: Option<u64>| {
            let read = duration(text).ok().map(|span| span.as_secs());
            assert_eq!(read, expected, "{text}");
        };
        check("0", Some(0));
        check("0s", Some(0));
        check("5m", Some(300));
        check("1h1m1s", Some(3661));
        for invalid in ["", "5", "m", "5x", "-1s", "99999999999999999999s"] {
            check(invalid, None);
        }
    }
}
