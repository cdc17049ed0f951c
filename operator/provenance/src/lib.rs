//! Determines which values can affect the apply of a plan, and where they come from.
//!
//! A [`Recorder`] receives the engine's hooks during a plan, and returns its [`Provenance`].
//!
//! | Module (imports only those below it) | Responsibility |
//! |---|---|
//! | `recorder` | Collects the evaluated arguments, and analyzes the finished walk |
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
mod trace;

pub use origin::{Block, BlockArguments, Origin, Origins};
pub use reads::{Attribute, Observed, Reads};
pub use recorder::{Provenance, Recorder};
