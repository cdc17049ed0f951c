//! Finds the outputs that are not sensitive but contain a secret, because a provider copied it without its mark.

mod exposure;
mod guard;
pub(super) mod providers;
mod search;
mod store;

pub(super) use self::{
    exposure::Exposure,
    guard::{OutputGuard, after_restore},
    store::GuardedStore,
};
