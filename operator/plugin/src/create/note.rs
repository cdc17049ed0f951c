//! The messages that accompany a generated Workspace.

use super::{answer::Answer, evidence::Choice};

const MAX_LISTED: usize = 5;

#[derive(Clone, Debug)]
pub(super) struct Note {
    /// For something that the Workspace still needs, a few words for the table of `--recursive`.
    pub(super) summary: Option<String>,
    pub(super) text: String,
    /// The choices that are open until the need is met, each with the reason.
    pub(super) open: Vec<(Choice, String)>,
    pub(super) answers: Vec<Answer>,
}

impl Note {
    /// An assumption or advice.
    pub(super) fn info(text: impl Into<String>) -> Self {
        Self {
            summary: None,
            text: text.into(),
            open: Vec::new(),
            answers: Vec::new(),
        }
    }

    /// Something that the user must supply or decide.
    pub(super) fn need(summary: impl Into<String>, text: impl Into<String>) -> Self {
        Self {
            summary: Some(summary.into()),
            ..Self::info(text)
        }
    }

    /// Names the values of `--backend-config` that a module's backend has no use for, if there are any.
    pub(super) fn unused_options(values: &[String]) -> Option<Self> {
        let text = format!(
            "The backend of this module does not take these values of --backend-config: {}.",
            values.join(", ")
        );
        (!values.is_empty()).then(|| Self::info(text))
    }

    pub(super) fn opens(mut self, choice: Choice, reason: impl Into<String>) -> Self {
        self.open.push((choice, reason.into()));
        self
    }

    /// Whether the note leaves this choice open.
    pub(super) fn is_about(&self, choice: Choice) -> bool {
        self.open.iter().any(|(open, _)| *open == choice)
    }

    pub(super) fn answered_by(mut self, answer: Answer) -> Self {
        self.answers.push(answer);
        self
    }
}

/// Lists the first few items, and counts the others.
pub(super) fn abridge(items: &[impl AsRef<str>]) -> String {
    let listed: Vec<_> = items.iter().take(MAX_LISTED).map(AsRef::as_ref).collect();
    let listed = listed.join(", ");
    match items.len().saturating_sub(MAX_LISTED) {
        0 => listed,
        others => format!("{listed} and {others} more"),
    }
}
