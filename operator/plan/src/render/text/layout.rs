//! Prints the children of mappings, sequences and blocks, and hides the unchanged ones.

use std::{fmt::Write as _, sync::Arc};

use ashlar_eval::quote;
use ashlar_syntax::is_identifier;

use super::{
    diff::{Diff, MappingKind, NestedBlockDiff, SequenceKind},
    draw::{PrintOptions, Printer, ReplaceComment},
    painter::Sign,
};

/// Attributes that are shown even if unchanged, because they identify the object.
const IDENTIFYING_ATTRIBUTES: [&str; 3] = ["id", "name", "tags"];

/// Quotes a key, unless it is an attribute name and a valid identifier.
pub(super) fn format_key(name: &str, is_attribute: bool) -> String {
    if is_attribute && is_identifier(name) {
        name.to_owned()
    } else {
        quote(name)
    }
}

/// The width of the longest formatted key, limited to the maximum that format strings support.
pub(super) fn key_width<'a>(keys: impl Iterator<Item = &'a Arc<str>>, is_attribute: bool) -> usize {
    let widths = keys.map(|name| format_key(name, is_attribute).chars().count());
    widths.max().unwrap_or(0).min(usize::from(u16::MAX))
}

impl Printer {
    pub(super) fn print_mapping(
        &mut self,
        diff: &Diff,
        entries: &[(Arc<str>, Diff)],
        keys: MappingKind,
        indent: usize,
        options: PrintOptions,
    ) {
        let child_options = PrintOptions {
            omit_null: match keys {
                MappingKind::Attributes | MappingKind::NestedElements => true,
                MappingKind::NestedAttributes => false,
                MappingKind::Elements => diff.sign == Sign::Remove,
            },
            ..options
        };
        let is_object = matches!(keys, MappingKind::Attributes | MappingKind::NestedAttributes);
        self.print_entries(
            entries,
            is_object,
            keys != MappingKind::NestedElements,
            indent,
            child_options,
        );
    }

    /// Prints `name = value` lines, followed by the number of hidden entries.
    fn print_entries(
        &mut self,
        entries: &[(Arc<str>, Diff)],
        is_object: bool,
        aligned: bool,
        indent: usize,
        options: PrintOptions,
    ) {
        let keys = entries.iter().map(|(name, _)| name);
        let width = if aligned { key_width(keys, is_object) } else { 0 };
        let mut hidden = 0;
        for (name, diff) in entries {
            let is_identifying = is_object && IDENTIFYING_ATTRIBUTES.contains(&&**name);
            if diff.sign == Sign::Same && !is_identifying && !options.show_unchanged {
                hidden += 1;
                continue;
            }
            self.print_sensitivity_warning(diff.sensitivity_change.as_ref(), indent + 1);
            self.start_line(indent + 1, diff.sign);
            let name = format_key(name, is_object);
            let _ = write!(self.out, "{name:width$} = ");
            let show_unchanged = options.show_unchanged || is_identifying;
            self.print_diff(
                diff,
                indent + 1,
                PrintOptions {
                    show_unchanged,
                    ..options
                },
            );
            self.out.push('\n');
        }
        self.print_hidden_count(
            indent + 1,
            if is_object { "attribute" } else { "element" },
            hidden,
        );
    }

    /// Prints the changed elements. In a list, their neighbors are printed too, to show the position.
    pub(super) fn print_items(
        &mut self,
        items: &[Diff],
        kind: SequenceKind,
        indent: usize,
        options: PrintOptions,
    ) {
        let changes = |index: Option<usize>| {
            index
                .and_then(|index| items.get(index))
                .is_some_and(|item| item.sign != Sign::Same)
        };
        let mut hidden = 0;
        for (index, item) in items.iter().enumerate() {
            let is_context =
                kind == SequenceKind::List && (changes(index.checked_sub(1)) || changes(Some(index + 1)));
            let same = item.sign == Sign::Same;
            if same && !is_context && !options.show_unchanged {
                hidden += 1;
                continue;
            }
            if kind == SequenceKind::List {
                self.print_hidden_count(indent + 1, "element", std::mem::take(&mut hidden));
            }
            self.print_sensitivity_warning(item.sensitivity_change.as_ref(), indent + 1);
            self.start_line(indent + 1, item.sign);
            let show_unchanged = options.show_unchanged || same;
            self.print_diff(
                item,
                indent + 1,
                PrintOptions {
                    show_unchanged,
                    ..options
                },
            );
            self.push(",\n");
        }
        self.print_hidden_count(indent + 1, "element", hidden);
    }

    pub(super) fn print_block(
        &mut self,
        attributes: &[(Arc<str>, Diff)],
        blocks: &[NestedBlockDiff],
        indent: usize,
        options: PrintOptions,
    ) {
        let child_options = PrintOptions {
            replace_comment: ReplaceComment::IfForcing,
            ..options
        };
        self.print_entries(attributes, true, true, indent, child_options);
        let mut last_kind = None;
        let mut hidden = 0;
        for nested in blocks {
            if nested.diff.sign == Sign::Same && !options.show_unchanged {
                hidden += 1;
                continue;
            }
            if last_kind.is_some_and(|kind| kind != &nested.kind)
                || (last_kind.is_none() && !attributes.is_empty())
            {
                self.out.push('\n');
            }
            last_kind = Some(&nested.kind);
            self.print_sensitivity_warning(nested.diff.sensitivity_change.as_ref(), indent + 1);
            self.start_line(indent + 1, nested.diff.sign);
            self.push(&nested.kind);
            self.out.push(' ');
            if let Some(label) = &nested.label {
                let label = quote(label);
                let _ = write!(self.out, "{label} ");
            }
            let replace_comment = if nested.collection_forces_replacement {
                ReplaceComment::All
            } else {
                ReplaceComment::IfForcing
            };
            self.print_diff(
                &nested.diff,
                indent + 1,
                PrintOptions {
                    replace_comment,
                    ..options
                },
            );
            self.out.push('\n');
        }
        if hidden > 0 {
            self.out.push('\n');
            self.print_hidden_count(indent + 1, "block", hidden);
        }
    }
}
