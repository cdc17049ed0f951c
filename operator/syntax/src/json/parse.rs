//! Parses JSON tokens with an explicit stack of open containers.
//!
//! The parser alternates between reading a value and reading the delimiter that follows it. An invalid delimiter
//! turns the innermost container into a broken value, and parsing continues in its parent. One mistake can therefore
//! produce several diagnostics, as it does in Terraform.

use ashlar_diag::{Diag, Diags, FileId, Span, json::unquote};

use crate::{
    ast::{Expr, ExprKind, JsonItem, JsonObject, Literal},
    json::{
        errors::{self, Position, Recovery},
        scan::{self, Kind, Token},
    },
    parser::{DEPTH_LIMIT, broken, literal},
};

/// Parses a whole document. Invalid parts become [`ExprKind::Broken`]; the result is `None` if a limit was exceeded.
pub(super) fn value(text: &str, file: FileId) -> (Option<Expr>, Diags) {
    // Spans use 32-bit offsets.
    if u32::try_from(text.len()).is_err() {
        let diag = Diag::error("File too large", "A source file must be smaller than 4 GiB.");
        return (None, diag.into());
    }

    let tokens = scan::tokens(text);
    let mut parser = Parser {
        text,
        file,
        tokens: &tokens,
        diags: Diags::new(),
    };

    let root = parser.document();
    let (next, span) = parser.lookahead(0);
    if next != Kind::End && parser.diags.is_empty() {
        let detail = "A JSON file must contain a single value. Remove the data that follows it.";
        parser
            .diags
            .push(Diag::error("Extraneous data after value", detail).at(span));
    }
    (root, parser.diags)
}

/// An object or array whose closing bracket has not been read yet.
struct Container {
    open: Span,
    contents: Contents,
}

enum Contents {
    Array(Vec<Expr>),
    /// The complete properties, and the key and colon of a property that still needs its value.
    Object(Vec<JsonItem>, Option<(Expr, Span)>),
}

impl Container {
    fn start(kind: Kind, open: Span) -> Option<Self> {
        let contents = match kind {
            Kind::OpenBracket => Contents::Array(Vec::new()),
            Kind::OpenBrace => Contents::Object(Vec::new(), None),
            _ => return None,
        };
        Some(Self { open, contents })
    }

    fn opener(&self) -> Kind {
        match self.contents {
            Contents::Array(_) => Kind::OpenBracket,
            Contents::Object(..) => Kind::OpenBrace,
        }
    }

    fn closer(&self) -> Kind {
        match self.contents {
            Contents::Array(_) => Kind::CloseBracket,
            Contents::Object(..) => Kind::CloseBrace,
        }
    }

    /// Adds an element, key or property value that is followed by `delimiter`.
    fn add(&mut self, value: Expr, delimiter: Span) -> Result<Position, Diag> {
        match &mut self.contents {
            Contents::Array(items) => {
                items.push(value);
                Ok(Position::Element)
            }
            Contents::Object(items, pending) => match pending.take() {
                Some((key, colon)) => {
                    items.push(JsonItem { key, colon, value });
                    Ok(Position::Property)
                }
                None if matches!(value.kind, ExprKind::JsonString(_)) => {
                    *pending = Some((value, delimiter));
                    Ok(Position::Key)
                }
                None => {
                    let detail = "A property name must be a double-quoted string.";
                    Err(Diag::error("Invalid object property name", detail).at(value.start()))
                }
            },
        }
    }

    fn finish(self, close: Span) -> Expr {
        let open = self.open;
        let kind = match self.contents {
            Contents::Array(items) => ExprKind::Tuple { items, open },
            Contents::Object(items, _) => ExprKind::JsonObject(JsonObject { items, open, close }),
        };
        Expr::new(kind, open.to(close))
    }
}

enum State {
    ExpectValue,
    HaveValue(Expr),
    /// The next token closes the innermost container.
    Close,
    /// The innermost container is invalid.
    Abandon(Diag),
}

struct Parser<'t> {
    text: &'t str,
    file: FileId,
    /// The remaining tokens. The final [`Kind::End`] is never consumed.
    tokens: &'t [Token],
    diags: Diags,
}

impl Parser<'_> {
    fn lookahead(&self, distance: usize) -> (Kind, Span) {
        match self.tokens.get(distance) {
            Some(token) => (token.kind, Span::new(self.file, token.start, token.end)),
            None => (Kind::End, Span::new(self.file, self.text.len(), self.text.len())),
        }
    }

    fn advance(&mut self, count: usize) {
        let before_end = self.tokens.len().saturating_sub(1);
        self.tokens = &self.tokens[count.min(before_end)..];
    }

    fn document(&mut self) -> Option<Expr> {
        let mut stack: Vec<Container> = Vec::new();
        let mut state = State::ExpectValue;

        loop {
            let (kind, span) = self.lookahead(0);
            state = match state {
                State::ExpectValue => match Container::start(kind, span) {
                    None => State::HaveValue(self.scalar(kind, span)),
                    Some(_) if stack.len() >= DEPTH_LIMIT as usize => {
                        let detail =
                            format!("Objects and arrays can be nested at most {DEPTH_LIMIT} levels deep.");
                        self.diags.push(Diag::error("Excessive nesting", detail).at(span));
                        return None;
                    }
                    Some(container) => {
                        self.advance(1);
                        let is_empty = self.lookahead(0).0 == container.closer();
                        stack.push(container);
                        if is_empty {
                            State::Close
                        } else {
                            State::ExpectValue
                        }
                    }
                },
                State::HaveValue(value) => match stack.last_mut() {
                    None => return Some(value),
                    Some(parent) => match parent.add(value, span) {
                        Ok(position) => self.delimiter(position, parent),
                        Err(error) => State::Abandon(error),
                    },
                },
                State::Close => {
                    self.advance(1);
                    State::HaveValue(stack.pop()?.finish(span))
                }
                State::Abandon(error) => {
                    self.diags.push(error);
                    State::HaveValue(broken(stack.pop()?.open))
                }
            };
        }
    }

    /// Reads the colon, comma or closing bracket that must follow a key, property or element, and returns the next
    /// state.
    fn delimiter(&mut self, position: Position, container: &Container) -> State {
        let (found, span) = self.lookahead(0);
        let closer = container.closer();
        let continues = match position {
            Position::Key => found == Kind::Colon,
            _ if found == closer => return State::Close,
            _ => found == Kind::Comma && self.lookahead(1).0 != closer,
        };
        if continues {
            self.advance(1);
            return State::ExpectValue;
        }

        let (error, recovery) = errors::invalid_delimiter(position, found);
        self.advance(match recovery {
            Recovery::SkipToken => 1,
            Recovery::SkipContainer => self.tokens_through_closer(container),
        });

        // Terraform reports most of these errors at the token where parsing resumes.
        let at = match (position, found) {
            (Position::Key, _) | (_, Kind::Comma) => span,
            (_, Kind::End) => container.open,
            _ => self.lookahead(0).1,
        };
        State::Abandon(error.at(at))
    }

    /// Counts the tokens to skip after an error, up to and including a closing bracket of the container's kind. The
    /// count ends at the first such bracket that leaves none of the skipped opening brackets unclosed.
    fn tokens_through_closer(&self, container: &Container) -> usize {
        let mut balance = 0;
        for (index, token) in self.tokens.iter().enumerate() {
            if token.kind == container.opener() {
                balance += 1;
            } else if token.kind == container.closer() {
                balance -= 1;
                if balance <= 0 {
                    return index + 1;
                }
            }
        }
        self.tokens.len()
    }

    /// Reads a scalar. Punctuation is reported and left in place, where it serves as the next delimiter.
    fn scalar(&mut self, kind: Kind, span: Span) -> Expr {
        if matches!(kind, Kind::String | Kind::Number | Kind::Word) {
            self.advance(1);
        }

        let text = self
            .text
            .get(span.start as usize..span.end as usize)
            .unwrap_or("");
        let kind = decode(kind, text, span).unwrap_or_else(|error| {
            self.diags.push(error);
            ExprKind::Broken
        });
        Expr { kind, span }
    }
}

fn decode(kind: Kind, text: &str, span: Span) -> Result<ExprKind, Diag> {
    Ok(match (kind, text) {
        (Kind::Word, "null") => ExprKind::JsonScalar(Literal::Null),
        (Kind::Word, "true" | "false") => ExprKind::JsonScalar(Literal::Bool(text == "true")),
        (Kind::Number, _) if is_json_number(text) && literal::is_number(text.trim_start_matches('-')) => {
            ExprKind::JsonScalar(Literal::Number(text.into()))
        }
        (Kind::String, _) => {
            let string = unquote(text).map_err(|offset| errors::invalid_string(span, offset))?;
            ExprKind::JsonString(Box::new(super::string::parse(string, span)))
        }
        _ => return Err(errors::invalid_value(kind, text).at(span)),
    })
}

/// Whether the text matches JSON's number grammar.
fn is_json_number(text: &str) -> bool {
    let digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let text = text.strip_prefix('-').unwrap_or(text);
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));

    let has_leading_zero = whole != "0" && whole.starts_with('0');
    let exponent = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
    digits(whole) && !has_leading_zero && digits(fraction) && digits(exponent)
}
