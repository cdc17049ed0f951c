//! Parses HCL 1, the syntax of Terraform's CLI configuration.
//!
//! Unlike in HCL 2, items can share a line (`a { b { c = "d" } }`), names can be quoted, and `${…}` is literal text.
//! Errors never quote the input, which may contain a token.
//!
//! Behavior reference: HCL 1.0.0 `hcl/scanner`, `hcl/parser`, `hcl/strconv` and `hcl/token`.

mod text;

use super::node::Node;

/// Bounds the parser's recursion.
const MAX_DEPTH: usize = 64;

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct SyntaxError {
    pub(crate) line: usize,
    pub(crate) message: &'static str,
}

pub(crate) fn parse(text: &str) -> Result<Node, SyntaxError> {
    // HCL 1 normalizes line endings everywhere, including in heredocs.
    let text = text.replace("\r\n", "\n");
    let mut parser = Parser {
        text: &text,
        offset: 0,
    };
    let items = parser.items(None, 0)?;
    Ok(Node::Object(items))
}

struct Parser<'a> {
    text: &'a str,
    /// The byte offset of the next character.
    offset: usize,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        self.text.get(self.offset..).unwrap_or_default()
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    fn next(&mut self) -> Option<char> {
        let next = self.peek()?;
        self.offset += next.len_utf8();
        Some(next)
    }

    /// Consumes `word` if it is next, and returns whether it did.
    fn eat(&mut self, word: &str) -> bool {
        let is_next = self.rest().starts_with(word);
        if is_next {
            self.offset += word.len();
        }
        is_next
    }

    fn error(&self, message: &'static str) -> SyntaxError {
        let before = self.text.get(..self.offset).unwrap_or(self.text);
        SyntaxError {
            line: 1 + before.matches('\n').count(),
            message,
        }
    }

    /// Skips whitespace and comments.
    fn skip_trivia(&mut self) -> Result<(), SyntaxError> {
        loop {
            let rest = self.rest();
            let spaces = rest.len() - rest.trim_start().len();
            self.offset += spaces;

            let rest = self.rest();
            if rest.starts_with('#') || rest.starts_with("//") {
                self.offset += rest.find('\n').unwrap_or(rest.len());
            } else if rest.starts_with("/*") {
                let end = rest
                    .find("*/")
                    .ok_or_else(|| self.error("unterminated comment"))?;
                self.offset += end + 2;
            } else if spaces == 0 {
                return Ok(());
            }
        }
    }

    /// Parses items up to `close`, or up to the end of the input.
    fn items(&mut self, close: Option<char>, depth: usize) -> Result<Vec<(String, Node)>, SyntaxError> {
        if depth > MAX_DEPTH {
            return Err(self.error("blocks are nested too deeply"));
        }

        let mut items = Vec::new();
        loop {
            self.skip_trivia()?;
            match self.peek() {
                None if close.is_none() => return Ok(items),
                None => return Err(self.error("a block is missing its closing brace")),
                next if next == close => {
                    self.next();
                    return Ok(items);
                }
                _ => items.push(self.item(depth)?),
            }
            self.skip_trivia()?;
            self.eat(",");
        }
    }

    /// Parses `name = value` or `name label… { … }`.
    fn item(&mut self, depth: usize) -> Result<(String, Node), SyntaxError> {
        let mut names = vec![self.name()?];
        loop {
            self.skip_trivia()?;
            match self.peek() {
                Some('=') => {
                    self.next();
                    self.skip_trivia()?;
                    let value = self.value(depth + 1)?;
                    if names.len() > 1 {
                        return Err(self.error("expected a block after the labels, but found a value"));
                    }
                    return Ok((names.remove(0), value));
                }
                Some('{') => {
                    self.next();
                    // Each label becomes a nested object.
                    let mut node = Node::Object(self.items(Some('}'), depth + names.len())?);
                    let first = names.remove(0);
                    for name in names.into_iter().rev() {
                        node = Node::Object(vec![(name, node)]);
                    }
                    return Ok((first, node));
                }
                Some(_) if depth + names.len() > MAX_DEPTH => {
                    return Err(self.error("blocks are nested too deeply"));
                }
                Some(_) => names.push(self.name()?),
                None => return Err(self.error("expected a value or a block after the name")),
            }
        }
    }

    fn name(&mut self) -> Result<String, SyntaxError> {
        match self.peek() {
            Some('"') => self.quoted(),
            Some(first) if first.is_alphabetic() || first == '_' => Ok(self.word().to_owned()),
            _ => Err(self.error("expected an argument or block name")),
        }
    }

    /// Consumes an identifier, which may contain dashes and dots.
    fn word(&mut self) -> &'a str {
        self.take_while(|c| c.is_alphanumeric() || matches!(c, '_' | '-' | '.'))
    }

    fn take_while(&mut self, is_part: impl Fn(char) -> bool) -> &'a str {
        let rest = self.rest();
        let end = rest.find(|c| !is_part(c)).unwrap_or(rest.len());
        self.offset += end;
        rest.get(..end).unwrap_or_default()
    }

    fn value(&mut self, depth: usize) -> Result<Node, SyntaxError> {
        match self.peek() {
            Some('"') => Ok(Node::Text(self.quoted()?)),
            Some('{') => {
                self.next();
                Ok(Node::Object(self.items(Some('}'), depth)?))
            }
            Some('[') => {
                self.next();
                self.list(depth)
            }
            Some('<') if self.eat("<<") => Ok(Node::Text(self.heredoc()?)),
            Some(first) if first.is_ascii_digit() || matches!(first, '-' | '.') => {
                // Include `+` for the sign of an exponent.
                let word = self.take_while(|c| c.is_alphanumeric() || matches!(c, '_' | '-' | '.' | '+'));
                if !is_number(word) {
                    return Err(self.error("invalid number"));
                }
                Ok(Node::Text(word.to_owned()))
            }
            _ => match self.word() {
                "true" => Ok(Node::Bool(true)),
                "false" => Ok(Node::Bool(false)),
                _ => Err(self.error("expected a string, number, boolean, list or object")),
            },
        }
    }

    fn list(&mut self, depth: usize) -> Result<Node, SyntaxError> {
        if depth > MAX_DEPTH {
            return Err(self.error("lists are nested too deeply"));
        }

        let mut values = Vec::new();
        loop {
            self.skip_trivia()?;
            if self.eat("]") {
                return Ok(Node::List(values));
            }
            values.push(self.value(depth + 1)?);
            self.skip_trivia()?;
            if !self.eat(",") && self.peek() != Some(']') {
                return Err(self.error("expected a comma or a closing bracket"));
            }
        }
    }
}

fn is_number(word: &str) -> bool {
    let word = word.strip_prefix('-').unwrap_or(word);
    match word.strip_prefix("0x").or_else(|| word.strip_prefix("0X")) {
        Some(hex) => !hex.is_empty() && hex.chars().all(|digit| digit.is_ascii_hexdigit()),
        // The first check excludes `inf` and `nan`, which `f64` accepts.
        None => word.starts_with(|c: char| c.is_ascii_digit() || c == '.') && word.parse::<f64>().is_ok(),
    }
}

#[cfg(test)]
mod tests;
