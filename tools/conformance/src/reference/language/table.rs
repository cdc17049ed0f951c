//! The descriptions of blocks and arguments in the language reference.

mod module;
mod object;
mod query;

/// A block.
pub(super) struct Chapter {
    /// With the blocks around it, as `ashlar_config::BLOCK_SPECS` names it.
    pub(super) block: &'static str,
    /// Its schema in `tests/oracle/blocks`, if there is one.
    pub(super) schema: &'static str,
    /// What it is.
    pub(super) about: &'static str,
    /// Whether Ashlar decodes the block although it has no entry in `FORMS`.
    pub(super) has_custom_decoder: bool,
    /// A configuration that has it, and nothing else that may be refused.
    pub(super) example: &'static str,
    /// Its arguments and nested blocks. `*` stands for any.
    pub(super) rows: &'static [Row],
}

/// An argument or nested block.
pub(super) struct Row {
    pub(super) name: &'static str,
    pub(super) note: &'static str,
}

const fn row(name: &'static str, note: &'static str) -> Row {
    Row { name, note }
}

/// Kept by the language for later: always an error.
const fn reserved(name: &'static str) -> Row {
    row(name, "Reserved. Using it is an error.")
}

const RULES: &[Row] = &[
    row("condition", "Must refer to another object in the configuration."),
    row("error_message", ""),
];

const FOR_PEOPLE: &str = "Documentation only.";

/// All blocks, in the order of the manual.
pub(super) fn chapters() -> impl Iterator<Item = &'static Chapter> {
    module::CHAPTERS
        .iter()
        .chain(object::CHAPTERS)
        .chain(query::CHAPTERS)
}
