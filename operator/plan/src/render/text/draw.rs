//! A difference to text: signs, alignment, what is left out.
//!
//! Every part is drawn as content inside a [`Frame`]. Only the frame carries annotations.

mod frame;

use std::{fmt::Write as _, sync::Arc};

use self::frame::Frame;
use super::{
    align::along_common,
    diff::{Body, Diff, Turn},
    ink::{Ink, Sign},
};

/// Columns of one level.
const LEVEL: usize = 4;

/// How the surroundings want a part drawn.
#[derive(Clone, Copy, Default)]
pub(super) struct Manner {
    /// The surroundings say already that it goes: no `-> null`.
    pub(super) no_null: bool,
    /// Show what does not change, too.
    pub(super) everything: bool,
    pub(super) force: Force,
}

/// Whether parts carry `# forces replacement`.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Force {
    /// Those that do.
    #[default]
    Own,
    /// All.
    All,
    /// None, since the whole does.
    None,
}

/// The difference as it follows `name = ` or a block's head. Lines after the first are indented by `indent` levels.
pub(super) fn draw(diff: &Diff, indent: usize, ink: Ink) -> String {
    let mut pen = Pen {
        ink,
        signs: true,
        out: String::new(),
    };
    pen.part(diff, indent, Manner::default());
    pen.out
}

/// An object's difference with all that does not change, too.
pub(super) fn draw_with_unchanged(diff: &Diff, ink: Ink) -> String {
    let mut pen = Pen {
        ink,
        signs: true,
        out: String::new(),
    };
    let everything = true;
    pen.part(
        diff,
        0,
        Manner {
            everything,
            ..Manner::default()
        },
    );
    pen.out
}

/// All of something that is no change, without signs.
pub(super) fn draw_whole(diff: &Diff, indent: usize, ink: Ink) -> String {
    let mut pen = Pen {
        ink,
        signs: false,
        out: String::new(),
    };
    let everything = true;
    pen.part(
        diff,
        indent,
        Manner {
            everything,
            ..Manner::default()
        },
    );
    pen.out
}

pub(super) struct Pen {
    pub(super) ink: Ink,
    /// Do lines begin with a sign?
    pub(super) signs: bool,
    pub(super) out: String,
}

impl Pen {
    pub(super) fn put(&mut self, text: &str) {
        self.out.push_str(text);
    }

    /// Begins a line with its sign.
    pub(super) fn line(&mut self, indent: usize, sign: Sign) {
        self.out.extend(std::iter::repeat_n(' ', indent * LEVEL));
        if !self.signs {
            return;
        }
        let sign = self.ink.sign(sign);
        self.put(&sign);
        self.out.push(' ');
    }

    fn arrow(&mut self) {
        let arrow = self.ink.yellow("->");
        let _ = write!(self.out, " {arrow} ");
    }

    pub(super) fn unchanged(&mut self, indent: usize, what: &str, count: usize) {
        if count > 0 {
            self.line(indent, Sign::Same);
            let plural = if count == 1 { "" } else { "s" };
            let text = self
                .ink
                .dim(&format!("# ({count} unchanged {what}{plural} hidden)"));
            self.put(&text);
            self.out.push('\n');
        }
    }

    pub(super) fn turn(&mut self, turn: Option<&Turn>, indent: usize) {
        let Some(turn) = turn else { return };
        self.line(indent, Sign::Same);
        let warning = self.ink.yellow("Warning");
        let what = if turn.hides {
            "this value will become sensitive and will be hidden after apply"
        } else {
            "this value will no longer be sensitive and will be visible after apply"
        };
        let rest = if turn.unchanged {
            "; the value is unchanged"
        } else {
            ""
        };
        let _ = writeln!(self.out, "# {warning}: {what}{rest}");
    }

    pub(super) fn part(&mut self, diff: &Diff, indent: usize, manner: Manner) {
        let mut frame = Frame::of(&diff.body);
        let mut inside = manner;
        if frame.delegates && diff.forces {
            inside.force = Force::All;
        }
        if matches!(&diff.body, Body::Json(inner) if (diff.sign, inner.sign) == (Sign::Change, Sign::Same)) {
            frame.annotate(" # whitespace changes");
            inside.everything = true;
        }
        if frame.nullable && diff.sign == Sign::Remove && !manner.no_null {
            frame.close.push_str(&self.ink.dim(" -> null"));
        }
        let commented = match manner.force {
            Force::Own => diff.forces && !frame.delegates,
            Force::All => true,
            Force::None => false,
        };
        if commented {
            let end = if frame.comment_first {
                &mut frame.open
            } else {
                &mut frame.close
            };
            end.push_str(&self.ink.red(" # forces replacement"));
        }
        self.put(&frame.open);
        if frame.multiline {
            self.put("\n");
        }
        self.content(diff, frame.multiline, indent, inside);
        if frame.multiline {
            self.line(indent, Sign::Same);
        }
        self.put(&frame.close);
    }

    fn content(&mut self, diff: &Diff, multiline: bool, indent: usize, manner: Manner) {
        let bare = Manner {
            no_null: true,
            force: Force::None,
            ..manner
        };
        match &diff.body {
            Body::Hidden | Body::WriteOnly { .. } | Body::TooDeep | Body::Unknown(None) => {}
            Body::Scalar { before, after } => self.scalar(diff.sign, before.as_deref(), after.as_deref()),
            Body::Lines { before, after } => self.lines(diff, before.as_ref(), after.as_ref(), indent),
            Body::Json(inner) if multiline => {
                let changed = diff.sign == Sign::Change && inner.sign != Sign::Same;
                self.line(indent + 1, if changed { Sign::Change } else { Sign::Same });
                self.part(inner, indent + 1, bare);
                self.put("\n");
            }
            Body::Json(inner) => self.part(inner, indent, bare),
            Body::Unknown(Some(before)) => {
                let force = if diff.forces { Force::None } else { manner.force };
                self.part(before, indent, Manner { force, ..bare });
                self.put(" -> ");
            }
            Body::Retyped(before, after) => {
                self.part(before, indent, bare);
                self.arrow();
                self.part(after, indent, bare);
            }
            Body::HiddenBlock => {
                self.line(indent, Sign::Same);
                self.put("  # (sensitive content hidden)\n");
            }
            Body::Mapping { entries, keys } => self.mapping(diff, entries, *keys, indent, manner),
            Body::Sequence { items, items_are } => self.items(
                items,
                *items_are,
                indent,
                Manner {
                    no_null: true,
                    ..manner
                },
            ),
            Body::Block { attributes, blocks } => self.block(attributes, blocks, indent, manner),
        }
    }

    fn scalar(&mut self, sign: Sign, before: Option<&str>, after: Option<&str>) {
        let shown = |ink: Ink, side: Option<&str>| match side {
            None | Some("null") => ink.dim("null"),
            Some(text) => text.to_owned(),
        };
        let (before, after) = (shown(self.ink, before), shown(self.ink, after));
        match sign {
            Sign::Add => self.put(&after),
            Sign::Remove | Sign::Same => self.put(&before),
            Sign::Change => {
                self.put(&before);
                self.arrow();
                self.put(&after);
            }
        }
    }

    /// A heredoc. Of a line feed that ends both sides nothing is shown.
    fn lines(&mut self, diff: &Diff, before: Option<&Arc<str>>, after: Option<&Arc<str>>, indent: usize) {
        let sides = [before, after];
        let all_end = sides.iter().flatten().all(|text| text.ends_with('\n'));
        let split = |side: Option<&Arc<str>>| -> Vec<String> {
            let text = side.map_or("", |text| &**text);
            let text = if all_end {
                text.strip_suffix('\n').unwrap_or(text)
            } else {
                text
            };
            side.map_or_else(Vec::new, |_| text.split('\n').map(str::to_owned).collect())
        };
        let (old, new) = (split(before), split(after));
        for (at_old, at_new) in along_common(&old, &new, |_, _| false) {
            let line = at_old
                .and_then(|at| old.get(at))
                .or_else(|| at_new.and_then(|at| new.get(at)));
            let sign = match (diff.sign, at_old, at_new) {
                // The heredoc as a whole has a sign already.
                (Sign::Add | Sign::Remove, _, _) | (_, Some(_), Some(_)) => Sign::Same,
                (_, None, _) => Sign::Add,
                (_, Some(_), None) => Sign::Remove,
            };
            self.line(indent + 1, sign);
            self.put(&line.map_or("", |line| line).replace('\r', "\\r"));
            self.out.push('\n');
        }
    }
}
