//! The descriptions of blocks and arguments in the language reference.

mod module;
mod object;
mod query;

/// The section of the reference that describes one block.
pub(super) struct Chapter {
    /// The block's name with its enclosing blocks, as in `ashlar_config::BLOCK_SPECS`.
    pub(super) block: &'static str,
    /// The name of its schema in `tests/oracle/blocks`, or empty if it has none.
    pub(super) schema: &'static str,
    /// The introductory paragraph.
    pub(super) about: &'static str,
    /// Whether Ashlar decodes the block although it has no entry in `BLOCK_SPECS`.
    pub(super) has_custom_decoder: bool,
    /// A configuration that contains the block, and no other block that Ashlar might reject.
    pub(super) example: &'static str,
    /// Its arguments and nested blocks. `*` matches any name.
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

/// A name that the language reserves for future use.
const fn reserved(name: &'static str) -> Row {
    row(name, "Reserved. Using it is an error.")
}

const RULES: &[Row] = &[
    row("condition", "Must refer to another object in the configuration."),
    row("error_message", ""),
];

const DOCUMENTATION_ONLY: &str = "Documentation only.";

/// All blocks, in the order of the manual.
pub(super) fn chapters() -> impl Iterator<Item = &'static Chapter> {
    module::CHAPTERS
        .iter()
        .chain(object::CHAPTERS)
        .chain(query::CHAPTERS)
}
