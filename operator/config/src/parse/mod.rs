//! Parses the parts of a configuration that are not evaluated: addresses, provider names, keywords and literal lists.

pub(crate) mod address;
pub(crate) mod provider_name;
pub(crate) mod reference_list;
pub(crate) mod static_expr;
