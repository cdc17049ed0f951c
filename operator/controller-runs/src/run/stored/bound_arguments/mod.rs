//! What an approval binds of a provider's arguments, and how the apply treats each of them. Pure.
//!
//! A plan can wait for longer than its credentials last, so the apply evaluates the providers' arguments again. New
//! credentials are accepted, but a new *destination*, such as a host, an account or a role, is not. A setting is *bound*
//! if the approval fixes its value. Credentials are never bound, and the rest only as keyed hashes.
//!
//! A *read* is a data source or an ephemeral resource that supplies a provider's arguments, and a *block* is a provider
//! configuration or a read. Three parts implement the rules in `docs/reference/provider-settings.md`:
//!
//! 1. **The plan binds.** Hooks pass the evaluated arguments to [`ashlar_provenance`], which follows their references
//!    without evaluating anything. This module gives each setting a rule and a keyed hash, for every provider of the apply
//!    and every read that supplies one. The plan's notes store them. They are separate from the baseline's hashes, which
//!    must stay comparable with those of earlier releases.
//! 2. **The digest covers what the apply uses.** See [`super::stored_plan`].
//! 3. **The apply renews and compares.** The engine reads data sources into separate tables, so that new values reach only
//!    providers. `apply::preflight` compares each block before its provider is configured.
//!
//! `facts` divides a block's arguments into hashed settings, `bind` chooses the rule for each, and `settings` has the
//! stored result and its comparisons.

mod bind;
mod facts;
mod settings;
#[cfg(test)]
mod tests;

pub(in crate::run) use self::{
    bind::Binder,
    settings::{BoundDestinations, Unbound, list},
};
