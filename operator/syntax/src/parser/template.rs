//! Parses quoted templates, heredocs and template files.
//!
//! A template consists of text and *sequences*: interpolations (`${…}`) and directives (`%{…}`). They are collected as
//! a flat list in a [`Content`]. The `directive` module then builds the nested `if` and `for` expressions from that
//! list.
//!
//! A `~` strips whitespace from the adjacent text token only, so the result depends on where the lexer splits text.

use ashlar_diag::Span;

use super::{
    Newlines, Parser, between, broken,
    directive::{self, Block, Delimiter, Event},
    expect::{Abort, Message, Parsed},
    literal,
    template_text::{Content, Indentation, narrow},
};
use crate::{Expr, ExprKind, token::Kind};

const UNTERMINATED: Message = (
    "Unterminated template string",
    "The string is not closed. Add the closing quote or heredoc delimiter.",
);
const MISSING_KEYWORD: Message = (
    "Invalid template directive",
    "A template directive must start with if, else, endif, for or endfor.",
);
const EXTRA_INPUT: Message = (
    "Extra characters after interpolation expression",
    "An interpolation holds one expression. End it with }, or write $${ if the text is meant literally.",
);

impl Parser<'_> {
    /// Parses a quoted template or a heredoc.
    pub(super) fn template(&mut self) -> Expr {
        let open = self.read();
        if !self.enter(1) {
            return broken(self.span(open));
        }

        let closer = open.kind.closer().unwrap_or(Kind::CloseQuote);
        let indentation = if self.token_text(open).starts_with("<<-") {
            Indentation::Remove
        } else {
            Indentation::Keep
        };
        let mut expr = TemplateParser::new(self, closer, indentation).parse();
        self.leave(1);
        expr.span = between(self.span(open), self.last_span());
        expr
    }

    /// Parses the whole input as a template.
    pub(crate) fn bare_template(&mut self) -> Expr {
        TemplateParser::new(self, Kind::End, Indentation::Keep).parse()
    }
}

/// The treatment of the whitespace at the start of a text. It is stripped after `~}`.
#[derive(Clone, Copy, PartialEq)]
enum LeadingSpace {
    Keep,
    Strip,
}

struct TemplateParser<'p, 't> {
    parser: &'p mut Parser<'t>,
    /// The first token inside the template.
    start: Span,
    closer: Kind,
    content: Content<'t>,
}

impl<'p, 't> TemplateParser<'p, 't> {
    fn new(parser: &'p mut Parser<'t>, closer: Kind, indentation: Indentation) -> Self {
        Self {
            start: parser.next_span(),
            parser,
            closer,
            content: Content::new(indentation),
        }
    }

    /// Parses `text (sequence text)*` and the closer.
    fn parse(mut self) -> Expr {
        self.text(LeadingSpace::Keep);
        while self.at_sequence() {
            let leading_space = self.sequence();
            self.text(leading_space);
        }
        self.finish()
    }

    fn finish(self) -> Expr {
        let Self {
            parser,
            start,
            closer,
            mut content,
        } = self;
        let result = parser.eat(closer).ok_or_else(|| {
            let at = parser.bump();
            parser.reject(at, Some(start), UNTERMINATED)
        });
        let end = parser.close(closer, result);

        let kind = match content.take_sole_interpolation() {
            Some(value) => ExprKind::Wrap(Box::new(value)),
            None => directive::nest(parser, content.into_events(), start, end),
        };
        parser.node(kind, start, end)
    }

    fn at_sequence(&self) -> bool {
        matches!(self.parser.peek().kind, Kind::Interpolation | Kind::Directive)
    }

    fn next_text(&self) -> &'t str {
        self.parser.token_text(self.parser.peek())
    }

    /// Consumes any text tokens. `leading_space` applies only to the first.
    fn text(&mut self, mut leading_space: LeadingSpace) {
        while matches!(self.parser.peek().kind, Kind::PlainText | Kind::QuotedText) {
            let token = self.parser.read();
            let mut text = literal::text(self.parser, token);
            if leading_space == LeadingSpace::Strip {
                narrow(&mut text, str::trim_start);
                leading_space = LeadingSpace::Keep;
            }
            if self.at_sequence() && self.next_text().ends_with('~') {
                narrow(&mut text, str::trim_end);
            }
            self.content.push_text(text, self.parser.span(token));
        }
    }

    /// Parses either kind of sequence, and returns its effect on the following text.
    fn sequence(&mut self) -> LeadingSpace {
        let is_directive = self.parser.at(Kind::Directive);
        let open = self.parser.bump();
        let outer = self.parser.cursor.set_newlines(Newlines::Ignored);

        // The keyword of a directive, such as `if`. An interpolation has none.
        let keyword = is_directive.then(|| self.next_text());
        let event = match keyword {
            None => Ok(Event::Output(self.parser.expr())),
            // A directive uses more stack than an interpolation, so it counts as another level toward the nesting
            // limit.
            Some(keyword) if self.parser.enter(1) => {
                let event = self.directive(keyword, open);
                self.parser.leave(1);
                event
            }
            Some(_) => Err(Abort),
        };

        let has_tilde = self.next_text().starts_with('~');
        let result = event.and_then(|event| {
            self.content.push_sequence(event);
            self.parser
                .eat(Kind::SequenceEnd)
                .ok_or_else(|| self.missing_brace(keyword))
        });
        let leading_space = if has_tilde && result.is_ok() {
            LeadingSpace::Strip
        } else {
            LeadingSpace::Keep
        };

        self.parser.close(Kind::SequenceEnd, result);
        self.parser.cursor.set_newlines(outer);
        leading_space
    }

    /// Parses a directive up to its closing brace.
    fn directive(&mut self, keyword: &str, open: Span) -> Parsed<Event> {
        let parser = &mut *self.parser;
        let at = parser.require(Kind::Ident, Some(open), MISSING_KEYWORD)?;
        if let Some(delimiter) = Delimiter::from_keyword(keyword) {
            return Ok(Event::Delimiter(delimiter, between(open, parser.next_span())));
        }

        let block = match keyword {
            "if" => Block::If(Box::new(parser.expr())),
            "for" => Block::For(parser.for_header(open, None, "Invalid 'for' directive")?),
            _ => {
                let detail =
                    format!("Unknown template directive {keyword:?}. Use if, else, endif, for or endfor.");
                return Err(parser.reject(at, Some(open), ("Invalid template control keyword", &detail)));
            }
        };
        Ok(Event::Open(block, between(open, parser.next_span())))
    }

    /// Reports an unclosed directive, or an unclosed interpolation if there is no `keyword`.
    fn missing_brace(&mut self, keyword: Option<&str>) -> Abort {
        let parser = &mut *self.parser;
        let container = match (keyword, parser.peek().kind, self.closer) {
            _ if parser.recovering => return Abort,
            (None, Kind::End, _) => "file",
            (None, Kind::OpenQuote | Kind::CloseQuote, Kind::CloseQuote) => "string",
            (None, ..) => return parser.unexpected(Some(self.start), EXTRA_INPUT),
            (Some(keyword), ..) => {
                let at = parser.next_span();
                let summary = format!("Extra characters in {keyword} marker");
                let detail = "The directive is complete before this point. Remove the extra text, or add the missing }.";
                parser.error(at, Some(between(self.start, at)), summary, detail);
                return Abort;
            }
        };

        let detail = format!("The {container} ends inside this interpolation. Add a closing brace.");
        parser.reject(
            self.start,
            None,
            ("Unclosed template interpolation sequence", &detail),
        )
    }
}
