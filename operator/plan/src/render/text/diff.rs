//! The diff tree, which [`super::compare`] builds and [`super::draw`] prints.
//!
//! It contains no sensitive content: a sensitive value is a leaf without data.

use std::sync::Arc;

use super::painter::Sign;

/// The difference between the old and new value of an attribute, element or block.
pub(super) struct Diff {
    pub(super) sign: Sign,
    pub(super) forces_replacement: bool,
    pub(super) sensitivity_change: Option<SensitivityChange>,
    pub(super) body: Body,
}

/// A change of sensitivity, for which a warning is printed.
pub(super) struct SensitivityChange {
    pub(super) becomes_sensitive: bool,
    /// Whether only the sensitivity changes.
    pub(super) unchanged: bool,
}

/// The content of a diff.
pub(super) enum Body {
    /// Primitive values in HCL syntax, on one line.
    Scalar {
        before: Option<String>,
        after: Option<String>,
    },
    /// Strings, at least one of which has several lines.
    Lines {
        before: Option<Arc<str>>,
        after: Option<Arc<str>>,
    },
    /// Strings that contain JSON, with the diff of the decoded values.
    Json(Box<Diff>),
    /// A value that is unknown until apply, with the previous value if there is one.
    Unknown(Option<Box<Diff>>),
    /// A sensitive value.
    Sensitive,
    /// A nested block that is sensitive as a whole.
    SensitiveBlock,
    /// A write-only attribute, whose value is never stored.
    WriteOnly { sensitive: bool },
    /// The old and new values, if they have different shapes.
    TypeChange(Box<Diff>, Box<Diff>),
    /// Attributes or elements by name.
    Mapping {
        entries: Vec<(Arc<str>, Diff)>,
        keys: MappingKind,
    },
    /// Elements in order.
    Sequence { items: Vec<Diff>, kind: SequenceKind },
    /// The content of a block.
    Block {
        attributes: Vec<(Arc<str>, Diff)>,
        blocks: Vec<NestedBlockDiff>,
    },
    /// A value beyond the nesting limit.
    TooDeep,
}

/// The kind of a mapping, which determines its layout.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MappingKind {
    /// Attributes of an object.
    Attributes,
    /// An object with a nested attribute type. Each removed attribute shows `-> null`.
    NestedAttributes,
    /// Elements of a map.
    Elements,
    /// A map with a nested attribute type. Keys are not aligned, and each element shows `# forces replacement`.
    NestedElements,
}

/// The kind of a sequence, which determines its layout.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SequenceKind {
    /// A list or tuple. The neighbors of changed elements are shown as context.
    List,
    Set,
    /// A list with a nested attribute type.
    NestedList,
    /// A set with a nested attribute type. Each element shows `# forces replacement`.
    NestedSet,
}

pub(super) struct NestedBlockDiff {
    pub(super) kind: Arc<str>,
    /// The block's key, if the blocks of its type form a map.
    pub(super) label: Option<Arc<str>>,
    /// Whether the collection of blocks as a whole forces a replacement.
    pub(super) collection_forces_replacement: bool,
    pub(super) diff: Diff,
}
