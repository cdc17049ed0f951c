//! Parses the parts of a configuration that are not evaluated.
//!
//! - `static_expr`: literal lists and objects, references and keywords
//! - `address`: the addresses in `moved`, `removed` and `import` blocks
//! - `provider_name`: the local names and source addresses of providers
//! - `reference_list`: lists in which each entry refers to one object, such as `replace_triggered_by`

pub(crate) mod address;
pub(crate) mod provider_name;
pub(crate) mod reference_list;
pub(crate) mod static_expr;
