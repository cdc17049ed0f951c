//! Parses one line of a story, in any family. Pure.

use anyhow::{Context, Result, anyhow};
use clap::{Parser, ValueEnum as _};

use super::team::User;

/// The events of a family, which are written like commands.
pub(super) trait Event: Parser {
    /// Whether a line can end with `--as USER`.
    const HAS_USERS: bool = false;
}

/// An event with its text.
#[derive(Clone, Debug)]
pub(super) struct Line<E> {
    pub(super) text: String,
    pub(super) event: E,
    /// The user who edits the spec, decides on the plan or requests the Operation.
    pub(super) user: User,
}

impl<E: Event> Line<E> {
    /// A line for an event that a story file cannot contain, such as the first step.
    pub(super) fn implicit(text: &str, event: E) -> Self {
        Self {
            text: text.to_owned(),
            event,
            user: User::Admin,
        }
    }

    pub(super) fn parse(text: &str) -> Result<Self> {
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        let parts = text.split_once(" --as ").filter(|_| E::HAS_USERS);
        let (command, user) = parts.unwrap_or((&text, "admin"));
        let event = E::try_parse_from(command.split_whitespace())
            .with_context(|| format!("invalid event `{text}`"))?;
        let user = User::from_str(user, false).map_err(|_| anyhow!("unknown user in `{text}`"))?;
        Ok(Self { text, event, user })
    }
}

/// The first word of a line or a template.
pub(super) fn kind(text: &str) -> &str {
    text.split(' ').next().unwrap_or_default()
}

/// The first words of all events.
pub(super) fn kinds<E: Event>() -> Vec<String> {
    let command = E::command();
    let events = command.get_subcommands();
    events.map(|event| event.get_name().to_owned()).collect()
}

pub(super) fn validate<E: Event>(text: &str) -> Result<()> {
    Line::<E>::parse(text).map(drop)
}
