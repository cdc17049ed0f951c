//! Finds the file paths that expressions can use, without providers or a state.
//!
//! An [`Analysis`] visits expressions and bodies, follows references through a [`Resolver`], and returns the [`Uses`]. A string
//! that depends on a resource keeps its known parts. The analysis can miss a path that a provider computes.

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
