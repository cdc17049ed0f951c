//! Former names of exported items.

#[doc(hidden)]
pub use crate::{
    EmptyContext as NoCaps, FileError as CapsError, FuncErrorKind as Fault, FunctionContext as Caps,
    TypeRule as Rule,
};
