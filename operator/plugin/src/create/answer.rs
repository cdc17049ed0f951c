//! The command-line options that supply what a Workspace lacks. `--recursive` combines them into commands.

use ashlar_api::shell_word;

/// Each text is one or more options, quoted for a POSIX shell.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Answer {
    /// Selects all files of a Workspace. It precedes the user's options, whose settings must override the files.
    Files(String),
    /// Selects a state or its values.
    Selection(String),
    /// Names the environments of a root module.
    Environments(Vec<String>),
    /// Does no harm to a Workspace that does not need it, so it splits no group.
    Harmless(String),
    /// Sets a variable. That is harmless unless another Workspace declares the variable and does not ask for it.
    Variable { name: String, option: String },
    /// Separates states. It is proposed only if there is no answer of the above kinds, which may do that too.
    Separation(String),
    /// Supplies credentials or secret values. It is proposed last, so that they do not reach Workspaces that need none.
    Secret(String),
}

impl Answer {
    /// Whether a group's command can have this answer although only some of its members need it.
    pub(super) fn is_shared(&self) -> bool {
        matches!(
            self,
            Self::Environments(_) | Self::Harmless(_) | Self::Variable { .. }
        )
    }
}

pub(super) fn option(name: &str, value: &str) -> String {
    let separator = if value.starts_with('-') { '=' } else { ' ' };
    format!("{name}{separator}{}", shell_word(value))
}

/// An option whose value only the user knows. The shell stops with the variable's name unless it is set.
///
/// `prefix` and `variable` must need no quoting.
pub(super) fn asked(name: &str, prefix: &str, variable: &str) -> String {
    format!("{name} \"{prefix}${{{variable}:?}}\"")
}

/// The name of a shell variable for these words.
pub(super) fn variable(words: &[&str]) -> String {
    let name = words.join("_").to_ascii_uppercase();
    name.replace(|character: char| !character.is_ascii_alphanumeric(), "_")
}
