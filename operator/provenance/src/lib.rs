//! Determines which values can affect the apply of a plan, and where they come from.
//!
//! A [`Recorder`] receives the engine's hooks during a plan, and returns its [`Provenance`].
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `recorder` | Collects the evaluated arguments, and analyzes the finished walk |
//! | `fingerprint` | Hashes the values that the apply uses again |
//! | `reads` | Lists the attributes that the changes refer to, and looks them up in a state |
//! | `origin` | Finds the sources of a provider's arguments |
//! | `trace` | Follows references through the configuration |
//! | `selector` | Selects parts of a value |

mod fingerprint;
mod origin;
mod reads;
mod recorder;
mod selector;
mod trace;

pub use origin::{Origin, Origins};
pub use reads::{Attribute, Observed, Reads};
pub use recorder::{Provenance, Recorder};
