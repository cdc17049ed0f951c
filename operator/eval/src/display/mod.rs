//! Formats values and types as text.

pub(crate) mod source_text;
pub(crate) mod type_value;
pub(crate) mod value;
