//! Prints a diff tree.
//!
//! Every part is drawn as content inside a [`Frame`]. Only the frame carries annotations.

mod frame;

use std::{fmt::Write as _, sync::Arc};

use self::frame::Frame;
use super::{
    align::align_by_lcs,
    diff::{Body, Diff, SensitivityChange},
    painter::{Painter, Sign},
};

const INDENT_WIDTH: usize = 4;

/// The options that a container passes to its children.
#[derive(Clone, Copy, Default)]
pub(super) struct PrintOptions {
    /// Omits `-> null`, because the container already shows the removal.
    pub(super) omit_null: bool,
    pub(super) show_unchanged: bool,
    pub(super) replace_comment: ReplaceComment,
}

/// Which values show the comment `# forces replacement`.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum ReplaceComment {
    /// Only the values that force a replacement.
    #[default]
    IfForcing,
    All,
    /// None, because the container shows it.
    None,
}

/// Prints the text that follows `name = ` or a block header.
pub(super) fn draw(diff: &Diff, show_unchanged: bool, painter: Painter) -> String {
    Printer::new(painter, true).render(diff, 0, show_unchanged)
}

/// Prints a whole value without change signs. Lines after the first are indented by `indent` levels.
pub(super) fn draw_value(diff: &Diff, indent: usize, painter: Painter) -> String {
    Printer::new(painter, false).render(diff, indent, true)
}

pub(super) struct Printer {
    pub(super) painter: Painter,
    pub(super) show_signs: bool,
    pub(super) out: String,
}

impl Printer {
    fn new(painter: Painter, show_signs: bool) -> Self {
        let out = String::new();
        Self {
            painter,
            show_signs,
            out,
        }
    }

    fn render(mut self, diff: &Diff, indent: usize, show_unchanged: bool) -> String {
        let options = PrintOptions {
            show_unchanged,
            ..PrintOptions::default()
        };
        self.print_diff(diff, indent, options);
        self.out
    }

    pub(super) fn push(&mut self, text: &str) {
        self.out.push_str(text);
    }

    /// Begins a line with its sign.
    pub(super) fn start_line(&mut self, indent: usize, sign: Sign) {
        self.out.extend(std::iter::repeat_n(' ', indent * INDENT_WIDTH));
        if !self.show_signs {
            return;
        }
        let sign = self.painter.sign(sign);
        self.push(&sign);
        self.out.push(' ');
    }

    fn print_arrow(&mut self) {
        let arrow = self.painter.yellow("->");
        let _ = write!(self.out, " {arrow} ");
    }

    pub(super) fn print_hidden_count(&mut self, indent: usize, description: &str, count: usize) {
        if count > 0 {
            self.start_line(indent, Sign::Same);
            let plural = if count == 1 { "" } else { "s" };
            let text = self
                .painter
                .dim(&format!("# ({count} unchanged {description}{plural} hidden)"));
            self.push(&text);
            self.out.push('\n');
        }
    }

    pub(super) fn print_sensitivity_warning(
        &mut self,
        sensitivity_change: Option<&SensitivityChange>,
        indent: usize,
    ) {
        let Some(sensitivity_change) = sensitivity_change else {
            return;
        };
        self.start_line(indent, Sign::Same);
        let warning = self.painter.yellow("Warning");
        let description = if sensitivity_change.becomes_sensitive {
            "this value will become sensitive and will be hidden after apply"
        } else {
            "this value will no longer be sensitive and will be visible after apply"
        };
        let rest = if sensitivity_change.unchanged {
            "; the value is unchanged"
        } else {
            ""
        };
        let _ = writeln!(self.out, "# {warning}: {description}{rest}");
    }

    pub(super) fn print_diff(&mut self, diff: &Diff, indent: usize, options: PrintOptions) {
        let mut frame = Frame::of(&diff.body);
        let mut child_options = options;
        if frame.delegates && diff.forces_replacement {
            child_options.replace_comment = ReplaceComment::All;
        }
        if matches!(&diff.body, Body::Json(inner) if (diff.sign, inner.sign) == (Sign::Change, Sign::Same)) {
            frame.annotate(" # whitespace changes");
            child_options.show_unchanged = true;
        }
        if frame.nullable && diff.sign == Sign::Remove && !options.omit_null {
            frame.close.push_str(&self.painter.dim(" -> null"));
        }
        let commented = match options.replace_comment {
            ReplaceComment::IfForcing => diff.forces_replacement && !frame.delegates,
            ReplaceComment::All => true,
            ReplaceComment::None => false,
        };
        if commented {
            let end = if frame.comment_first {
                &mut frame.open
            } else {
                &mut frame.close
            };
            end.push_str(&self.painter.red(" # forces replacement"));
        }
        self.push(&frame.open);
        if frame.multiline {
            self.push("\n");
        }
        self.print_content(diff, frame.multiline, indent, child_options);
        if frame.multiline {
            self.start_line(indent, Sign::Same);
        }
        self.push(&frame.close);
    }

    fn print_content(&mut self, diff: &Diff, multiline: bool, indent: usize, options: PrintOptions) {
        let bare = PrintOptions {
            omit_null: true,
            replace_comment: ReplaceComment::None,
            ..options
        };
        match &diff.body {
            Body::Sensitive | Body::WriteOnly { .. } | Body::TooDeep | Body::Unknown(None) => {}
            Body::Scalar { before, after } => {
                self.print_scalar(diff.sign, before.as_deref(), after.as_deref())
            }
            Body::Lines { before, after } => self.print_lines(diff, before.as_ref(), after.as_ref(), indent),
            Body::Json(inner) if multiline => {
                let changed = diff.sign == Sign::Change && inner.sign != Sign::Same;
                self.start_line(indent + 1, if changed { Sign::Change } else { Sign::Same });
                self.print_diff(inner, indent + 1, bare);
                self.push("\n");
            }
            Body::Json(inner) => self.print_diff(inner, indent, bare),
            Body::Unknown(Some(before)) => {
                let replace_comment = if diff.forces_replacement {
                    ReplaceComment::None
                } else {
                    options.replace_comment
                };
                self.print_diff(
                    before,
                    indent,
                    PrintOptions {
                        replace_comment,
                        ..bare
                    },
                );
                self.push(" -> ");
            }
            Body::TypeChange(before, after) => {
                self.print_diff(before, indent, bare);
                self.print_arrow();
                self.print_diff(after, indent, bare);
            }
            Body::SensitiveBlock => {
                self.start_line(indent, Sign::Same);
                self.push("  # (sensitive content hidden)\n");
            }
            Body::Mapping { entries, keys } => self.print_mapping(diff, entries, *keys, indent, options),
            Body::Sequence { items, kind } => self.print_items(
                items,
                *kind,
                indent,
                PrintOptions {
                    omit_null: true,
                    ..options
                },
            ),
            Body::Block { attributes, blocks } => self.print_block(attributes, blocks, indent, options),
        }
    }

    fn print_scalar(&mut self, sign: Sign, before: Option<&str>, after: Option<&str>) {
        let format_side = |painter: Painter, side: Option<&str>| match side {
            None | Some("null") => painter.dim("null"),
            Some(text) => text.to_owned(),
        };
        let (before, after) = (
            format_side(self.painter, before),
            format_side(self.painter, after),
        );
        match sign {
            Sign::Add => self.push(&after),
            Sign::Remove | Sign::Same => self.push(&before),
            Sign::Change => {
                self.push(&before);
                self.print_arrow();
                self.push(&after);
            }
        }
    }

    /// Prints the lines of a heredoc. A final newline is omitted if both sides have one.
    fn print_lines(
        &mut self,
        diff: &Diff,
        before: Option<&Arc<str>>,
        after: Option<&Arc<str>>,
        indent: usize,
    ) {
        let sides = [before, after];
        let all_end_with_newline = sides.iter().flatten().all(|text| text.ends_with('\n'));
        let split = |side: Option<&Arc<str>>| -> Vec<String> {
            let text = side.map_or("", |text| &**text);
            let text = if all_end_with_newline {
                text.strip_suffix('\n').unwrap_or(text)
            } else {
                text
            };
            side.map_or_else(Vec::new, |_| text.split('\n').map(str::to_owned).collect())
        };
        let (old, new) = (split(before), split(after));
        for (old_index, new_index) in align_by_lcs(&old, &new, |_, _| false) {
            let line = old_index
                .and_then(|index| old.get(index))
                .or_else(|| new_index.and_then(|index| new.get(index)));
            let sign = match (diff.sign, old_index, new_index) {
                // The heredoc as a whole has a sign already.
                (Sign::Add | Sign::Remove, _, _) | (_, Some(_), Some(_)) => Sign::Same,
                (_, None, _) => Sign::Add,
                (_, Some(_), None) => Sign::Remove,
            };
            self.start_line(indent + 1, sign);
            self.push(&line.map_or("", |line| line).replace('\r', "\\r"));
            self.out.push('\n');
        }
    }
}
