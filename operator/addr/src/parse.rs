//! Parses the elements that all addresses share: names, quoted strings and instance keys.

use std::{fmt, sync::Arc};

use ashlar_diag::is_printable;

use crate::key::InstanceKey;

/// An invalid address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// The input.
    pub text: String,
    /// The byte offset of the error.
    pub at: usize,
    /// The reason, which usually describes the expected syntax.
    pub wanted: &'static str,
}

impl ParseError {
    pub(crate) fn new(text: &str, at: usize, wanted: &'static str) -> Self {
        Self {
            text: text.to_owned(),
            at,
            wanted,
        }
    }
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:?} is not a valid address (at byte {}): {}",
            self.text, self.at, self.wanted
        )
    }
}

impl std::error::Error for ParseError {}

/// Reads an address from left to right.
pub(crate) struct Reader<'a> {
    text: &'a str,
    offset: usize,
    wildcards: bool,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(text: &'a str) -> Self {
        Self {
            text,
            offset: 0,
            wildcards: false,
        }
    }

    /// Also accepts `[*]` as an instance key.
    pub(crate) fn with_wildcards(self) -> Self {
        Self {
            wildcards: true,
            ..self
        }
    }

    pub(crate) fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    fn fail<T>(&self, reason: &'static str) -> Result<T, ParseError> {
        Err(ParseError::new(self.text, self.offset, reason))
    }

    /// Returns `result`, or fails if any input remains.
    pub(crate) fn finish<T>(&self, result: T) -> Result<T, ParseError> {
        if self.rest().is_empty() {
            Ok(result)
        } else {
            self.fail("unexpected characters after the address")
        }
    }

    /// Consumes `prefix` if it is next, and returns whether it did.
    pub(crate) fn eat(&mut self, prefix: &str) -> bool {
        let matches = self.rest().starts_with(prefix);
        if matches {
            self.offset += prefix.len();
        }
        matches
    }

    pub(crate) fn require(&mut self, prefix: &str, reason: &'static str) -> Result<(), ParseError> {
        if self.eat(prefix) {
            Ok(())
        } else {
            self.fail(reason)
        }
    }

    pub(crate) fn name(&mut self) -> Result<Arc<str>, ParseError> {
        let rest = self.rest();
        // An identifier can also contain non-ASCII combining marks and connectors. This accepts a superset of them, and
        // only the configuration parser checks the exact sets.
        let is_extended = |c: char| !c.is_ascii() && !c.is_numeric() && is_printable(c);
        let is_start = |c: char| c.is_alphabetic() || c == '_' || is_extended(c);
        let is_part = |c: char| c.is_alphanumeric() || matches!(c, '_' | '-') || is_extended(c);

        let end = rest.find(|c| !is_part(c)).unwrap_or(rest.len());
        match rest[..end].chars().next() {
            Some(first) if is_start(first) => {
                self.offset += end;
                Ok(rest[..end].into())
            }
            _ => self.fail("expected a name"),
        }
    }

    pub(crate) fn dot(&mut self) -> Result<(), ParseError> {
        self.require(".", "expected a period")
    }

    /// Reads an instance key in brackets, or returns [`InstanceKey::None`] if no bracket follows.
    pub(crate) fn key(&mut self) -> Result<InstanceKey, ParseError> {
        if !self.eat("[") {
            return Ok(InstanceKey::None);
        }

        let key = if self.eat("\"") {
            InstanceKey::String(self.quoted()?.into())
        } else if self.wildcards && self.eat("*") {
            InstanceKey::Wildcard
        } else {
            InstanceKey::Int(self.int()?)
        };
        self.require("]", "expected a closing bracket")?;
        Ok(key)
    }

    fn int(&mut self) -> Result<i64, ParseError> {
        let rest = self.rest();
        let end = rest
            .find(|c: char| !c.is_ascii_digit() && c != '-')
            .unwrap_or(rest.len());
        match rest[..end].parse() {
            Ok(value) => {
                self.offset += end;
                Ok(value)
            }
            Err(_) => self.fail("an instance key must be a whole number or a quoted string"),
        }
    }

    /// Reads a string after its opening quote.
    pub(crate) fn quoted(&mut self) -> Result<String, ParseError> {
        let mut out = String::new();
        loop {
            let Some(c) = self.rest().chars().next() else {
                return self.fail("expected a closing quote");
            };
            self.offset += c.len_utf8();

            match c {
                '"' => return Ok(out),
                '\\' => out.push(self.escape()?),
                // `$${` and `%%{` stand for `${` and `%{`.
                '$' | '%' if self.rest().starts_with(c) && self.rest()[1..].starts_with('{') => {
                    self.offset += 1;
                    out.push(c);
                }
                '$' | '%' if self.rest().starts_with('{') => {
                    return self.fail("an instance key cannot contain template sequences");
                }
                c => out.push(c),
            }
        }
    }

    fn escape(&mut self) -> Result<char, ParseError> {
        let Some(c) = self.rest().chars().next() else {
            return self.fail("expected a closing quote");
        };

        let decoded = match c {
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            '"' | '\\' => c,
            'u' => return self.code_point(4),
            'U' => return self.code_point(8),
            _ => return self.fail("unknown escape sequence"),
        };
        self.offset += 1;
        Ok(decoded)
    }

    /// Reads `u` or `U`, and `length` hexadecimal digits.
    fn code_point(&mut self, length: usize) -> Result<char, ParseError> {
        self.offset += 1;
        let digits = self.rest().get(..length);
        let code = digits.and_then(|digits| u32::from_str_radix(digits, 16).ok());
        let Some(c) = code.and_then(char::from_u32) else {
            return self.fail("the escape sequence is not a valid Unicode character");
        };
        self.offset += length;
        Ok(c)
    }

    /// Reads `TYPE.NAME`.
    pub(crate) fn type_and_name(&mut self) -> Result<(Arc<str>, Arc<str>), ParseError> {
        let kind = self.name()?;
        self.dot()?;
        Ok((kind, self.name()?))
    }
}

#[cfg(test)]
mod tests {
    use crate::{
        ActionInstance, ConfigAction, ConfigResource, DeposedKey, ModuleInstance, Provider, ProviderConfig,
        ResourceInstance,
    };

    fn check<T>(texts: &[&str])
    where
        T: std::str::FromStr<Err = super::ParseError> + std::fmt::Display,
    {
        for text in texts {
            assert_eq!(text.parse::<T>().unwrap().to_string(), *text);
        }
    }

    #[test]
    fn addresses_round_trip() {
        check::<ResourceInstance>(&[
            "a_b.c",
            "data.a.b[0]",
            "module.x[\"a\\\"b\"].module.y.ephemeral.t.n[\"$${x} $ %%{ \\n\\\\\"]",
            "a.b[\"\u{e4}\"]",
            "a.ชื่อ[\"\\u00a0\\U000e0001x\u{301}\"]",
        ]);
        check::<ModuleInstance>(&["", "module.a", "module.a[1].module.b[\"k\"]"]);
        check::<ProviderConfig>(&[
            "provider[\"h.example/n/t\"]",
            "module.a.module.b.provider[\"h.example/n/t\"].west",
            "provider[\"h.example/n/t\"].by[\"eu \\\"1\\\"\"]",
        ]);
        check::<ConfigResource>(&["module.a.data.t.n"]);
        check::<DeposedKey>(&["00ff12ab"]);
        check::<ActionInstance>(&["action.a_b.c", "module.x[0].action.a.b[\"k\"]"]);
        check::<ConfigAction>(&["module.x.action.a.b"]);
    }

    #[test]
    fn invalid_addresses_are_rejected() {
        for text in [
            "",
            "a",
            "a.b.c",
            "a.b[",
            "a.b[x]",
            "a.b[\"x]",
            "module.a",
            "a.b[\"${x}\"]",
            "a.b[\"\\u12\u{e4}\"]",
        ] {
            assert!(text.parse::<ResourceInstance>().is_err(), "{text}");
        }
        for text in ["a.b", "action.a", "action.a.b.c", "module.x"] {
            assert!(text.parse::<ActionInstance>().is_err(), "{text}");
        }
        assert!("action.a.b[0]".parse::<ConfigAction>().is_err());
        assert!("a.b[0]".parse::<ConfigResource>().is_err());
        for text in [
            "provider[\"h/n/t\"][\"k\"]",
            "provider[\"h/n/t\"].a[]",
            "provider[\"h/n/t\"].a[\"k\"].b",
        ] {
            assert!(text.parse::<ProviderConfig>().is_err(), "{text}");
        }
        assert!("../x".parse::<Provider>().is_err());
        assert!("a/b/c/d".parse::<Provider>().is_err());
    }

    #[test]
    fn a_short_source_uses_the_default_host() {
        let provider: Provider = "random".parse().unwrap();
        assert_eq!(provider.to_string(), "registry.terraform.io/hashicorp/random");
    }
}
