//! What an approval binds of a provider's arguments, and how the apply treats each of them. Pure.
//!
//! Credentials are never bound, and the rest only as keyed hashes.

mod bind;
mod facts;
mod settings;
#[cfg(test)]
mod tests;

pub(super) use self::{
    bind::Binder,
    settings::{BoundDestinations, Unbound, list},
};
