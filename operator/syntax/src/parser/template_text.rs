//! Accumulates the content of a template and removes the indentation of `<<-` heredocs.
//!
//! Adjacent text is joined as it arrives. The common margin is measured at the same time, and is omitted when each
//! run of text becomes a literal. Interpolated values are never unindented.

use std::ops::Range;

use ashlar_diag::Span;
use unicode_segmentation::UnicodeSegmentation;

use super::{directive::Event, literal};
use crate::{Expr, ExprKind};

/// The text between two template sequences.
#[derive(Default)]
struct Run {
    text: String,
    /// `None` if the run has no text token.
    span: Option<Span>,
    /// The byte ranges of the tokens that start a line with a margin to remove.
    indented: Vec<Range<usize>>,
}

impl Run {
    fn into_event(self, margin: usize) -> Option<Event> {
        let mut span = self.span?;
        let mut text = self.text;
        if margin > 0 {
            let mut unindented = String::with_capacity(text.len());
            let mut copied = 0;
            for line in self.indented {
                unindented.push_str(&text[copied..line.start]);
                let width: usize = text[line.clone()]
                    .graphemes(true)
                    .take(margin)
                    .map(str::len)
                    .sum();
                copied = line.start + width;
                if line.start == 0 {
                    let width = u32::try_from(width).unwrap_or(u32::MAX);
                    span.start = span.start.saturating_add(width).min(span.end);
                }
            }
            text = unindented + &text[copied..];
        }
        let kind = ExprKind::Literal(literal::string(&text));
        Some(Event::Output(Expr { kind, span }))
    }
}

/// The content of a template in source order.
pub(super) struct Content {
    /// Each sequence with the text before it.
    sequences: Vec<(Run, Event)>,
    tail: Run,
    /// The smallest indentation so far, in grapheme clusters.
    margin: usize,
    at_line_start: bool,
}

impl Content {
    /// Creates empty content. `unindent` is true for a `<<-` heredoc.
    pub(crate) fn new(unindent: bool) -> Self {
        Self {
            sequences: Vec::new(),
            tail: Run::default(),
            margin: if unindent { usize::MAX } else { 0 },
            at_line_start: true,
        }
    }

    /// Appends the text of one token. Blank lines do not affect the margin and keep their whitespace.
    pub(super) fn push_text(&mut self, text: &str, span: Span) {
        let ends_line = text.ends_with('\n');
        let run = &mut self.tail;
        if self.at_line_start && self.margin > 0 {
            let (indent, rest) = text.split_at(text.len() - text.trim_start().len());
            if !(rest.is_empty() && ends_line) {
                self.margin = self.margin.min(indent.graphemes(true).count());
                run.indented.push(run.text.len()..run.text.len() + text.len());
            }
        }
        run.text.push_str(text);
        run.span.get_or_insert(span).end = span.end;
        self.at_line_start = ends_line;
    }

    /// Appends an interpolation or directive.
    pub(super) fn push_sequence(&mut self, event: Event) {
        if std::mem::take(&mut self.at_line_start) {
            self.margin = 0;
        }
        self.sequences.push((std::mem::take(&mut self.tail), event));
    }

    /// Removes and returns the interpolated expression if the template contains nothing else.
    pub(super) fn take_sole_interpolation(&mut self) -> Option<Expr> {
        let ([(Run { span: None, .. }, Event::Output(_))], None) =
            (self.sequences.as_slice(), self.tail.span)
        else {
            return None;
        };
        match self.sequences.pop()? {
            (_, Event::Output(expr)) => Some(expr),
            _ => None,
        }
    }

    /// Returns the literals, interpolations and directives in source order.
    pub(super) fn into_events(self) -> impl Iterator<Item = Event> {
        let margin = self.margin;
        self.sequences
            .into_iter()
            .flat_map(move |(run, event)| run.into_event(margin).into_iter().chain([event]))
            .chain(self.tail.into_event(margin))
    }
}
