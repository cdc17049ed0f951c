//! Typed addresses for the objects in a configuration, plan or state.
//!
//! - [`Module`], [`ConfigResource`] and [`ConfigAction`] identify blocks before `count` and `for_each` are expanded.
//! - [`ModuleInstance`], [`ResourceInstance`] and [`ActionInstance`] identify the instances, by [`InstanceKey`].
//! - [`Provider`] is a source address, and [`ProviderConfig`] identifies one configuration of a provider.
//! - [`Target`] selects modules or resources for a partial run.
//! - [`Version`] and [`Constraints`] select provider and module releases.
//!
//! | Module | Contents |
//! |---|---|
//! | `target` | The addresses of `-target`, and what they include |
//! | `action`, `provider`, `resource` | The addresses of those objects |
//! | `module` | The addresses of modules and their instances |
//! | `parse` | The reader that all address parsers share |
//! | `key` | Instance keys |
//! | `version` | Versions and constraints, which are independent of the addresses |
//!
//! A module imports only modules below it in this table.
//!
//! # Invariants
//!
//! - `Display` and `FromStr` are exact inverses for addresses. Only serialized formats store them as strings.
//! - Syntax and sort order match Terraform's `internal/addrs`.
//! - The crate does not check whether an addressed object exists.

mod action;
mod compat;
mod key;
mod module;
mod parse;
mod provider;
mod resource;
mod target;
mod version;

pub use action::{ActionInstance, ConfigAction};
pub use key::InstanceKey;
pub use module::{Module, ModuleInstance};
pub use parse::ParseError;
pub use provider::{LocalProvider, Provider, ProviderConfig};
pub use resource::{AbsResource, ConfigResource, DeposedKey, Mode, Resource, ResourceInstance};
pub use target::Target;
pub use version::{Constraints, Version, VersionError};
