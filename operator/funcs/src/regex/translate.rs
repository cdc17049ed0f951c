//! Translates Go's RE2 syntax to that of the `regex` crate, and rejects the patterns that Go rejects.
//!
//! Punctuation is escaped and classes are written as explicit ranges, so the output cannot accidentally use syntax that
//! only the `regex` crate has. Group names are returned separately, because that crate restricts them differently.

/// The maximum count in `{n,m}`.
const MAX_REPEATS: u32 = 1000;

/// A pattern in the syntax of the `regex` crate.
pub(super) struct Translated {
    pub(super) pattern: String,
    /// The names of the capture groups, in order.
    pub(super) groups: Vec<Option<String>>,
}

pub(super) fn translate(source: &str) -> Result<Translated, String> {
    let mut translator = Translator {
        rest: source,
        out: String::with_capacity(source.len() * 2),
        groups: Vec::new(),
        open_groups: 0,
        previous: Previous::Nothing,
    };
    while let Some(c) = translator.next() {
        let consumed = &source[..source.len() - translator.rest.len()];
        translator
            .item(c)
            .map_err(|reason| format!("at character {}: {reason}", consumed.chars().count()))?;
    }
    if translator.open_groups > 0 {
        return Err("missing closing parenthesis".to_owned());
    }
    Ok(Translated {
        pattern: translator.out,
        groups: translator.groups,
    })
}

/// The kind of the previous element, which determines whether a repetition operator is valid.
#[derive(Clone, Copy, PartialEq)]
enum Previous {
    Nothing,
    Item,
    Repetition,
}

/// The most recent input in a bracketed class, which determines the meaning of `]` and `-`.
#[derive(Clone, Copy)]
enum ClassState {
    Start,
    /// A character that can start a range.
    Char(char),
    /// The first character of a range and its hyphen.
    OpenRange(char),
    /// A range or a named class.
    Set,
}

struct Translator<'a> {
    rest: &'a str,
    out: String,
    groups: Vec<Option<String>>,
    open_groups: usize,
    previous: Previous,
}

impl<'a> Translator<'a> {
    fn next(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    fn eat(&mut self, prefix: &str) -> bool {
        match self.rest.strip_prefix(prefix) {
            Some(rest) => {
                self.rest = rest;
                true
            }
            None => false,
        }
    }

    fn item(&mut self, c: char) -> Result<(), String> {
        let mut previous = Previous::Item;
        match c {
            '(' => {
                self.group()?;
                previous = Previous::Nothing;
            }
            ')' => {
                self.open_groups = self
                    .open_groups
                    .checked_sub(1)
                    .ok_or("unmatched closing parenthesis")?;
                self.out.push(c);
            }
            '|' => {
                self.out.push(c);
                previous = Previous::Nothing;
            }
            '.' | '^' | '$' => self.out.push(c),
            '*' | '+' | '?' => {
                self.repetition(&c.to_string())?;
                previous = Previous::Repetition;
            }
            '{' => match self.counts()? {
                Some(counts) => {
                    self.repetition(&counts)?;
                    previous = Previous::Repetition;
                }
                None => self.literal(c),
            },
            '[' => self.class()?,
            '\\' => {
                if !self.escape()? {
                    previous = self.previous;
                }
            }
            _ => self.literal(c),
        }
        self.previous = previous;
        Ok(())
    }

    fn literal(&mut self, c: char) {
        if c.is_ascii_alphanumeric() || !c.is_ascii() {
            self.out.push(c);
        } else {
            self.code_point(c);
        }
    }

    fn code_point(&mut self, c: char) {
        self.out.push_str(&format!("\\x{{{:X}}}", u32::from(c)));
    }

    fn repetition(&mut self, operator: &str) -> Result<(), String> {
        match self.previous {
            Previous::Nothing => {
                return Err(format!(
                    "missing expression before the repetition operator {operator}"
                ));
            }
            Previous::Repetition => {
                return Err(format!(
                    "the repetition operator {operator} directly follows another repetition"
                ));
            }
            Previous::Item => {}
        }
        self.out.push_str(operator);
        if self.eat("?") {
            self.out.push('?');
        }
        Ok(())
    }

    /// Parses `{n}`, `{n,}` or `{n,m}` after the opening brace. Returns `None` if the brace is a literal.
    fn counts(&mut self) -> Result<Option<String>, String> {
        let Some((inner, after)) = self.rest.split_once('}') else {
            return Ok(None);
        };
        let (min, max) = match inner.split_once(',') {
            Some((min, "")) => (min, None),
            Some((min, max)) => (min, Some(max)),
            None => (inner, Some(inner)),
        };
        let is_decimal = |text: &str| {
            !text.is_empty()
                && text.bytes().all(|b| b.is_ascii_digit())
                && (text.len() == 1 || !text.starts_with('0'))
        };
        if !is_decimal(min) || !max.is_none_or(is_decimal) {
            return Ok(None);
        }
        let count = |text: &str| text.parse().ok().filter(|count: &u32| *count <= MAX_REPEATS);
        let is_valid = match (count(min), max.map(count)) {
            (Some(_), None) => true,
            (Some(min), Some(Some(max))) => min <= max,
            _ => false,
        };
        if !is_valid {
            return Err(format!(
                "the counts in {{{inner}}} must be in ascending order and at most {MAX_REPEATS}"
            ));
        }
        self.rest = after;
        Ok(Some(format!("{{{inner}}}")))
    }

    fn group(&mut self) -> Result<(), String> {
        if !self.eat("?") {
            self.open_groups += 1;
            self.groups.push(None);
            self.out.push('(');
            return Ok(());
        }
        if self.rest.starts_with("<=") || self.rest.starts_with("<!") {
            return Err("lookbehind is not supported".to_owned());
        }
        if self.eat("P<") || self.eat("<") {
            let (name, after) = self
                .rest
                .split_once('>')
                .ok_or("missing > after the group name")?;
            if name.is_empty() || !name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_') {
                return Err("a group name can contain only letters, digits and underscores".to_owned());
            }
            self.rest = after;
            self.groups.push(Some(name.to_owned()));
            self.open_groups += 1;
            self.out.push('(');
            return Ok(());
        }
        let end = self.rest.find([':', ')']).ok_or("missing closing parenthesis")?;
        let (flags, after) = self.rest.split_at(end);
        if !flags.bytes().all(|b| b"imsU-".contains(&b)) {
            return Err("lookahead and flags other than i, m, s and U are not supported".to_owned());
        }
        self.rest = &after[1..];
        if after.starts_with(':') {
            self.open_groups += 1;
            self.out.push_str(&format!("(?{flags}:"));
        } else if !flags.is_empty() {
            self.out.push_str(&format!("(?{flags})"));
        }
        Ok(())
    }

    /// Translates an escape outside a class. Returns false if it produces no output.
    fn escape(&mut self) -> Result<bool, String> {
        if self.eat("Q") {
            let (quoted, after) = self.rest.split_once("\\E").unwrap_or((self.rest, ""));
            self.rest = after;
            quoted.chars().for_each(|c| self.literal(c));
            return Ok(!quoted.is_empty());
        }
        match self.rest.chars().next() {
            Some('A') => self.out.push_str(r"\A"),
            Some('z') => self.out.push_str(r"\z"),
            Some('b') => self.out.push_str(r"(?-u:\b)"),
            Some('B') => self.out.push_str(r"(?-u:\B)"),
            _ => {
                if let Some(class) = self.named_class()? {
                    self.out.push_str(&format!("[{class}]"));
                } else {
                    let c = self.escaped_char()?;
                    self.code_point(c);
                }
                return Ok(true);
            }
        }
        self.next();
        Ok(true)
    }

    /// Translates an escape such as `\d` or `\P{Greek}` to the contents of a bracketed class.
    fn named_class(&mut self) -> Result<Option<String>, String> {
        let ranges = match self.rest.chars().next() {
            Some('d') => "0-9",
            Some('D') => "[^0-9]",
            Some('s') => r"\t\n\x0C\r\x20",
            Some('S') => r"[^\t\n\x0C\r\x20]",
            Some('w') => "0-9A-Za-z_",
            Some('W') => "[^0-9A-Za-z_]",
            Some(c @ ('p' | 'P')) => {
                self.next();
                return self.unicode_class(c == 'P').map(Some);
            }
            _ => return Ok(None),
        };
        self.next();
        Ok(Some(ranges.to_owned()))
    }

    fn unicode_class(&mut self, mut negated: bool) -> Result<String, String> {
        let name = if self.eat("{") {
            let (name, after) = self.rest.split_once('}').ok_or("unclosed character class")?;
            self.rest = after;
            name.to_owned()
        } else {
            self.next().ok_or("unclosed character class")?.to_string()
        };
        let name = match name.strip_prefix('^') {
            Some(rest) => {
                negated = !negated;
                rest.to_owned()
            }
            None => name,
        };
        if !name
            .bytes()
            .all(|b| b.is_ascii_alphanumeric() || b"_- ".contains(&b))
        {
            return Err(format!("unknown character class {name:?}"));
        }
        let p = if negated { 'P' } else { 'p' };
        ["gc", "sc"]
            .iter()
            .map(|property| format!("\\{p}{{{property}={name}}}"))
            .find(|class| ::regex::Regex::new(class).is_ok())
            .ok_or_else(|| format!("unknown character class {name:?}"))
    }

    /// Decodes an escape for a single character.
    fn escaped_char(&mut self) -> Result<char, String> {
        let c = self.next().ok_or("trailing backslash")?;
        let octal = |c: char| c.is_digit(8);
        Ok(match c {
            'a' => '\x07',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\x0b',
            'x' => {
                let (digits, after) = if self.eat("{") {
                    self.rest.split_once('}').unwrap_or(("", ""))
                } else {
                    self.rest.split_at_checked(2).unwrap_or(("", ""))
                };
                self.rest = after;
                // `from_str_radix` would accept a plus sign.
                let code = if digits.starts_with('+') {
                    None
                } else {
                    u32::from_str_radix(digits, 16).ok()
                };
                code.and_then(char::from_u32)
                    .ok_or("invalid hexadecimal escape")?
            }
            '0'..='7' if c == '0' || self.rest.starts_with(octal) => {
                let mut code = u32::from(c) - u32::from('0');
                for _ in 0..2 {
                    let Some(digit) = self.rest.chars().next().and_then(|c| c.to_digit(8)) else {
                        break;
                    };
                    code = code * 8 + digit;
                    self.next();
                }
                char::from_u32(code).ok_or("invalid octal escape")?
            }
            _ if c.is_ascii() && !c.is_ascii_alphanumeric() => c,
            _ => return Err(format!("unknown escape character {c:?}")),
        })
    }

    /// Translates a bracketed class after its opening bracket, with one state transition per character or escape.
    fn class(&mut self) -> Result<(), String> {
        use ClassState::{Char, OpenRange, Set, Start};
        let opening = if self.eat("^") { "[^" } else { "[" };
        self.out.push_str(opening);
        let mut state = Start;
        loop {
            let c = self.next().ok_or("unclosed character class")?;
            state = match (state, c) {
                (Char(_) | Set, ']') => {
                    self.out.push(c);
                    return Ok(());
                }
                (Char(low), '-') if !self.rest.starts_with(']') => {
                    self.out.push(c);
                    OpenRange(low)
                }
                (Start | Char(_) | Set, '[') if self.posix_class()? => Set,
                (Start | Char(_) | Set, '\\') if let Some(class) = self.named_class()? => {
                    self.out.push_str(&class);
                    Set
                }
                _ => {
                    let c = if c == '\\' { self.escaped_char()? } else { c };
                    self.code_point(c);
                    match state {
                        OpenRange(low) if c < low => {
                            return Err("a character range ends before it starts".to_owned());
                        }
                        OpenRange(_) => Set,
                        Start | Char(_) | Set => Char(c),
                    }
                }
            };
        }
    }

    /// Translates a class such as `[:alpha:]` after its opening bracket. Returns false if the bracket is a literal.
    fn posix_class(&mut self) -> Result<bool, String> {
        let Some((inner, after)) = self.rest.strip_prefix(':').and_then(|rest| rest.split_once(":]")) else {
            return Ok(false);
        };
        let name = inner.strip_prefix('^').unwrap_or(inner);
        let names = [
            "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
            "space", "upper", "word", "xdigit",
        ];
        if !names.contains(&name) {
            return Err(format!("unknown character class {inner:?}"));
        }
        self.out.push_str(&format!("[:{inner}:]"));
        self.rest = after;
        Ok(true)
    }
}
