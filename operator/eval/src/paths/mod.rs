//! Finds the file paths that expressions can use, without providers or a state.
//!
//! The operator's fetch run uses the result to select the files of a source that the configuration can use.
//!
//! An [`Analysis`] visits expressions and bodies, follows references through a [`Resolver`], and returns the [`Uses`]. A string
//! that depends on a resource keeps its known parts. The analysis can miss a path that a provider computes.
//!
//! A string *can leave* its directory if it contains `..` or the absolute path of the source: see [`Text::can_leave`].
//! Only such a string can name a file elsewhere in the source, so the analysis retains these when a limit forces it to
//! approximate the others.
//!
//! - `values`: the set of strings that an expression can produce
//! - `analysis`: computes that set for each expression, and records the paths of filesystem functions
//! - `strings`: applies templates and other functions to such sets
//! - `body`: visits the arguments and nested blocks of a body
//! - `context`: the limits, file access and results of one analysis

mod analysis;
mod body;
mod context;
mod strings;
mod values;

pub use self::{
    analysis::{Analysis, Resolver, Scope},
    body::{MAX_DIRECTORIES, arguments, visit_body},
    context::{Argument, Uses},
    values::{TOP, Text, UNKNOWN, Values},
};
