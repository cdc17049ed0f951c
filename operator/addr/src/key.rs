//! Instance keys and their quoting in addresses.

use std::{fmt, sync::Arc};

/// Identifies one instance of a resource or module call.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum InstanceKey {
    /// The single instance of a block without `count` or `for_each`.
    #[default]
    None,
    /// A `count` index.
    Int(i64),
    /// A `for_each` key.
    String(Arc<str>),
    /// `[*]`, a placeholder for instances whose keys are not yet known. No stored object has this key, and only
    /// [`crate::ResourceInstance::parse_with_wildcards`] accepts it.
    Wildcard,
}

impl fmt::Display for InstanceKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            InstanceKey::None => Ok(()),
            InstanceKey::Wildcard => f.write_str("[*]"),
            InstanceKey::Int(index) => write!(f, "[{index}]"),
            InstanceKey::String(key) => {
                f.write_str("[\"")?;
                let mut rest = &**key;
                while let Some(c) = rest.chars().next() {
                    match c {
                        '"' => f.write_str("\\\"")?,
                        '\\' => f.write_str("\\\\")?,
                        '\n' => f.write_str("\\n")?,
                        '\r' => f.write_str("\\r")?,
                        '\t' => f.write_str("\\t")?,
                        '$' | '%' if rest[1..].starts_with('{') => write!(f, "{c}{c}")?,
                        c if is_printable(c) => write!(f, "{c}")?,
                        '\0'..='\u{ffff}' => write!(f, "\\u{:04x}", u32::from(c))?,
                        _ => write!(f, "\\U{:08x}", u32::from(c))?,
                    }
                    rest = &rest[c.len_utf8()..];
                }
                f.write_str("\"]")
            }
        }
    }
}

/// Whether `c` is a letter, mark, number, punctuation, symbol or the ASCII space. Terraform escapes all other characters.
pub(crate) fn is_printable(c: char) -> bool {
    if c.is_ascii() {
        return !c.is_ascii_control();
    }
    // `escape_debug` applies the same rule, except that it escapes a combining mark at the start of a string.
    String::from_iter([' ', c]).escape_debug().count() == 2
}
