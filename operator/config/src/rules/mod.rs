//! Language rules that are shared between loading, validation and planning.
//!
//! - `reference`: checks that a reference names a declared object, and that a resource does not refer to itself
//! - `for_each`: the values that `for_each` accepts
//! - `import_target`: evaluates the `to` and `for_each` arguments of `import` blocks
//! - `cycle`: the error for a dependency cycle
//! - `dialect`: explains the errors for features that only the other dialect has

pub(crate) mod cycle;
pub(crate) mod dialect;
pub(crate) mod for_each;
pub(crate) mod import_target;
pub(crate) mod reference;
