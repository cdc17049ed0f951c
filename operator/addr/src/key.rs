//! Instance keys and their quoting in addresses.

use std::{fmt, sync::Arc};

use ashlar_diag::is_printable;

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
            Self::None => Ok(()),
            Self::Wildcard => f.write_str("[*]"),
            Self::Int(index) => write!(f, "[{index}]"),
            Self::String(text) => {
                f.write_str("[\"")?;
                write_escaped(text, f)?;
                f.write_str("\"]")
            }
        }
    }
}

/// Writes the contents of a string literal that evaluates to `text`.
fn write_escaped(mut text: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let is_special = |c| matches!(c, '"' | '\\' | '{') || !is_printable(c);
    while let Some((offset, c)) = text.char_indices().find(|(_, c)| is_special(*c)) {
        let plain = &text[..offset];
        f.write_str(plain)?;
        match (plain.chars().next_back(), c) {
            // `${` and `%{` are escaped by doubling the sign, which was just written.
            (Some(sign @ ('$' | '%')), '{') => write!(f, "{sign}{{"),
            (_, '\t' | '\n' | '\r' | ' '..='~') => write!(f, "{}", c.escape_default()),
            (_, ..='\u{ffff}') => write!(f, "\\u{:04x}", u32::from(c)),
            _ => write!(f, "\\U{:08x}", u32::from(c)),
        }?;
        text = &text[offset + c.len_utf8()..];
    }
    f.write_str(text)
}
