//! The colors and change signs of a rendered plan.
//!
//! Only this module emits terminal escape sequences, and it emits none with [`Style::Plain`].

use ashlar_diag::Style;

use crate::Action;

/// The kind of change to a value, printed as a blank, `+`, `~` or `-`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    Same,
    Add,
    /// The value or one of its children changes.
    Change,
    Remove,
}

impl Sign {
    /// The sign for an old and a new side, either of which can be absent.
    pub(super) fn of<T: Copy>(sides: [Option<T>; 2], equal: impl Fn(T, T) -> bool) -> Self {
        match sides {
            [None, Some(_)] => Self::Add,
            [Some(_), None] => Self::Remove,
            [Some(old), Some(new)] if !equal(old, new) => Self::Change,
            _ => Self::Same,
        }
    }
}

/// Colors text if the style allows it.
#[derive(Clone, Copy)]
pub(super) struct Painter(pub(super) Style);

impl Painter {
    fn paint(self, code: &str, text: &str) -> String {
        match self.0 {
            Style::Plain => text.to_owned(),
            Style::Colour => format!("\u{1b}[{code}m{text}\u{1b}[0m"),
        }
    }

    /// Makes `*text*` bold and `!text!` bold red.
    pub(super) fn markup(self, text: &'static str) -> String {
        let paint = |(index, span): (usize, &str)| match (index % 2, span.trim_end_matches(['*', '!'])) {
            (0, text) => text.to_owned(),
            (_, text) if span.ends_with('!') => self.bold_red(text),
            (_, text) => self.bold(text),
        };
        text.split_inclusive(['*', '!']).enumerate().map(paint).collect()
    }

    pub(super) fn bold(self, text: &str) -> String {
        self.paint("1", text)
    }

    pub(super) fn red(self, text: &str) -> String {
        self.paint("31", text)
    }

    pub(super) fn bold_red(self, text: &str) -> String {
        self.paint("1;31", text)
    }

    pub(super) fn bold_green(self, text: &str) -> String {
        self.paint("1;32", text)
    }

    pub(super) fn bold_cyan(self, text: &str) -> String {
        self.paint("1;36", text)
    }

    pub(super) fn yellow(self, text: &str) -> String {
        self.paint("33", text)
    }

    pub(super) fn dim(self, text: &str) -> String {
        self.paint("90", text)
    }

    /// The symbol for a sign, three columns wide.
    pub(super) fn sign(self, sign: Sign) -> String {
        match sign {
            Sign::Same => "   ".to_owned(),
            Sign::Add => ["  ", &self.paint("32", "+")].concat(),
            Sign::Change => ["  ", &self.paint("33", "~")].concat(),
            Sign::Remove => ["  ", &self.paint("31", "-")].concat(),
        }
    }

    /// The symbol for an action, three columns wide.
    pub(super) fn action(self, action: Action) -> String {
        let (add, remove) = (self.paint("32", "+"), self.paint("31", "-"));
        match action {
            Action::NoOp => self.sign(Sign::Same),
            Action::Create => self.sign(Sign::Add),
            Action::Update => self.sign(Sign::Change),
            Action::Delete => self.sign(Sign::Remove),
            Action::Forget => ["  ", &self.paint("31", ".")].concat(),
            Action::Read => format!(" {}", self.paint("36", "<=")),
            Action::DeleteThenCreate => format!("{remove}/{add}"),
            Action::CreateThenDelete => format!("{add}/{remove}"),
            Action::ForgetThenCreate => format!("{}/{add}", self.paint("31", ".")),
        }
    }
}
