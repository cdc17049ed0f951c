//! The colors and change signs of a rendered plan.
//!
//! Only this module emits terminal escape sequences, and it emits none with [`Style::Plain`].

use ashlar_diag::Style;

use crate::Action;

// The parameters of the ANSI escape sequence that selects a color or a weight.
const BOLD: &str = "1";
const RED: &str = "31";
const GREEN: &str = "32";
const YELLOW: &str = "33";
const CYAN: &str = "36";
const GRAY: &str = "90";
const BOLD_RED: &str = "1;31";
const BOLD_GREEN: &str = "1;32";
const BOLD_CYAN: &str = "1;36";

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
        const DELIMITERS: [char; 2] = ['*', '!'];

        // Each span ends with a delimiter, so every second one lies between a pair of them.
        let paint = |(index, span): (usize, &str)| {
            let text = span.trim_end_matches(DELIMITERS);
            if index % 2 == 0 {
                text.to_owned()
            } else if span.ends_with('!') {
                self.bold_red(text)
            } else {
                self.bold(text)
            }
        };
        text.split_inclusive(DELIMITERS).enumerate().map(paint).collect()
    }

    pub(super) fn bold(self, text: &str) -> String {
        self.paint(BOLD, text)
    }

    pub(super) fn red(self, text: &str) -> String {
        self.paint(RED, text)
    }

    pub(super) fn bold_red(self, text: &str) -> String {
        self.paint(BOLD_RED, text)
    }

    pub(super) fn bold_green(self, text: &str) -> String {
        self.paint(BOLD_GREEN, text)
    }

    pub(super) fn bold_cyan(self, text: &str) -> String {
        self.paint(BOLD_CYAN, text)
    }

    pub(super) fn yellow(self, text: &str) -> String {
        self.paint(YELLOW, text)
    }

    pub(super) fn dim(self, text: &str) -> String {
        self.paint(GRAY, text)
    }

    /// The symbol for a sign, three columns wide.
    pub(super) fn sign(self, sign: Sign) -> String {
        match sign {
            Sign::Same => "   ".to_owned(),
            Sign::Add => ["  ", &self.paint(GREEN, "+")].concat(),
            Sign::Change => ["  ", &self.paint(YELLOW, "~")].concat(),
            Sign::Remove => ["  ", &self.paint(RED, "-")].concat(),
        }
    }

    /// The symbol for an action, three columns wide.
    pub(super) fn action(self, action: Action) -> String {
        let add = self.paint(GREEN, "+");
        let remove = self.paint(RED, "-");
        match action {
            Action::NoOp => self.sign(Sign::Same),
            Action::Create => self.sign(Sign::Add),
            Action::Update => self.sign(Sign::Change),
            Action::Delete => self.sign(Sign::Remove),
            Action::Forget => ["  ", &self.paint(RED, ".")].concat(),
            Action::Read => format!(" {}", self.paint(CYAN, "<=")),
            Action::DeleteThenCreate => format!("{remove}/{add}"),
            Action::CreateThenDelete => format!("{add}/{remove}"),
            Action::ForgetThenCreate => format!("{}/{add}", self.paint(RED, ".")),
        }
    }
}
