//! The built-in functions, with one module for each section of the manual.
//!
//! Each module has a `TABLE` of [`Builtin`](crate::Builtin) entries that is sorted by name, followed by the
//! implementations. The registry lists the tables.

pub(crate) mod assume;
pub(crate) mod collection;
pub(crate) mod convert;
pub(crate) mod digest;
pub(crate) mod encoding;
pub(crate) mod files;
pub(crate) mod format;
pub(crate) mod mapping;
pub(crate) mod marks;
pub(crate) mod net;
pub(crate) mod numeric;
pub(crate) mod regex;
pub(crate) mod sequence;
pub(crate) mod sets;
pub(crate) mod text;
pub(crate) mod time;
pub(crate) mod yaml;
