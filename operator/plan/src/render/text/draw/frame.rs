//! The delimiters of each kind of difference, which determine where its annotations go.

use crate::render::text::diff::{Body, MappingKind, SequenceKind};

/// The text around the content of a difference.
pub(super) struct Frame {
    pub(super) open: String,
    pub(super) close: String,
    /// The content is on its own lines, between the delimiters.
    pub(super) multiline: bool,
    /// The replacement comment follows the opening delimiter instead of the whole value.
    pub(super) comment_first: bool,
    /// A removal ends in `-> null`.
    pub(super) nullable: bool,
    /// The elements carry the replacement comment instead of their container.
    pub(super) delegates: bool,
}

impl Frame {
    pub(super) fn of(body: &Body) -> Self {
        let new = |open: &str, close: &str, multiline| Self {
            open: open.to_owned(),
            close: close.to_owned(),
            multiline,
            comment_first: multiline,
            nullable: true,
            delegates: false,
        };
        let label = |text: &str| new("", text, false);
        let block = |multiline| Self {
            comment_first: true,
            nullable: false,
            ..new("{", "}", multiline)
        };
        match body {
            Body::Sensitive => label("(sensitive value)"),
            Body::WriteOnly { sensitive: true } => label("(sensitive, write-only attribute)"),
            Body::WriteOnly { sensitive: false } => label("(write-only attribute)"),
            Body::TooDeep => label("(nested too deeply to display)"),
            Body::Unknown(_) => Self {
                nullable: false,
                ..label("(known after apply)")
            },
            Body::TypeChange(..) => Self {
                nullable: false,
                ..label("")
            },
            Body::Scalar { before, .. } => Self {
                nullable: before.as_deref() != Some("null"),
                ..label("")
            },
            Body::Json(inner) => Self {
                comment_first: false,
                ..new("jsonencode(", ")", spans_lines(&inner.body))
            },
            Body::SensitiveBlock => block(true),
            Body::Block { attributes, blocks } => block(!attributes.is_empty() || !blocks.is_empty()),
            Body::Mapping { entries, keys } => Self {
                delegates: *keys == MappingKind::NestedElements,
                ..new("{", "}", !entries.is_empty())
            },
            Body::Sequence { items, kind } => Self {
                delegates: *kind == SequenceKind::NestedSet,
                ..new("[", "]", !items.is_empty())
            },
            Body::Lines { before, after } => {
                let lines = before.iter().chain(after).flat_map(|text| text.lines());
                let mut marker = "EOT".to_owned();
                while lines.clone().any(|line| line.trim() == marker) {
                    marker.push('_');
                }
                new(&format!("<<-{marker}"), &marker, true)
            }
        }
    }

    /// Appends text to the first line.
    pub(super) fn annotate(&mut self, text: &str) {
        let end = if self.multiline {
            &mut self.open
        } else {
            &mut self.close
        };
        end.push_str(text);
    }
}

fn spans_lines(body: &Body) -> bool {
    match body {
        Body::TypeChange(before, after) => spans_lines(&before.body) || spans_lines(&after.body),
        _ => Frame::of(body).multiline,
    }
}
