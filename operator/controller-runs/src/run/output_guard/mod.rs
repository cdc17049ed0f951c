//! Finds the outputs that are not sensitive but contain a secret, because a provider copied it without its mark.
//!
//! Such an output is *withheld*: it appears neither in the status nor in a ConfigMap. A plan determines which secrets can
//! reach each output (`exposure`, `providers`). Each saved state is then searched for them (`guard`, `search`), and the
//! result is stored in the same write (`store`).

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
