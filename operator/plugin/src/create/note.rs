//! The messages that accompany a generated Workspace.

const MAX_LISTED: usize = 5;

#[derive(Clone, Debug)]
pub(super) struct Note {
    /// For something that the Workspace still needs, a few words for the table of `--recursive`.
    pub(super) summary: Option<String>,
    pub(super) text: String,
}

impl Note {
    /// An assumption or advice.
    pub(super) fn info(text: impl Into<String>) -> Self {
        Self {
            summary: None,
            text: text.into(),
        }
    }

    /// Something that the user must supply or decide.
    pub(super) fn need(summary: impl Into<String>, text: impl Into<String>) -> Self {
        Self {
            summary: Some(summary.into()),
            text: text.into(),
        }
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
