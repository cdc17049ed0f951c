//! Determines which values can affect the apply of a plan, and where they come from.
//!
//! A plan can wait for longer than its credentials last, so its apply reads them again. This crate supplies the facts
//! that make that safe: the sources of each provider argument, and a hash of the other values that the apply
//! evaluates again. Version 2 of the plan digest covers that hash instead of whole objects.
//!
//! A [`Recorder`] receives the evaluated arguments through the engine's hooks during a plan, and returns its
//! [`Provenance`]. The analysis follows the references of those arguments without evaluating their expressions.
//!
//! A *read* is a data source or an ephemeral resource. It *supplies* a provider whose arguments refer to it. A
//! *selector* is the path to the part of a value that is used, such as `["data", "token"]` for
//! `data.vault_secret.a.data["token"]`.
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `recorder` | Collects the evaluated arguments, and analyzes the finished walk |
//! | `shared` | Finds the ephemeral values that several write-only arguments use |
//! | `reads` | Lists the attributes that the changes and providers refer to, and looks them up in a state |
//! | `fingerprint` | Hashes the values that the apply uses again |
//! | `origin` | Finds the sources of a provider's arguments |
//! | `trace` | Follows references through the configuration |
//! | `selector` | Selects parts of a value |

mod fingerprint;
mod origin;
mod reads;
mod recorder;
mod selector;
mod shared;
mod trace;

pub use origin::{Block, BlockArguments, Origin, Origins};
pub use reads::{Attribute, Observed, Reads};
pub use recorder::{Provenance, Recorder};
pub use shared::{Delivery, Recipient, SharedValues};
