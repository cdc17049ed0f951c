//! Describes a source, its authenticated revision, and the files that a run reads.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`source`] | The request to fetch a source |
//! | [`source_mac`] | Authenticates the result of a fetch in `status.source` |
//! | [`bundle`] | The files that a run can read, with their serialized `module_locations` |
//! | [`listed_files`] | The variable and backend files that the spec lists |
//! | [`branch`] | The branch that a Git source follows |
//! | [`path`](mod@path) | Paths inside a source |

pub mod branch;
pub mod bundle;
pub mod listed_files;
pub(crate) mod module_locations;
pub mod path;
pub mod source;
pub mod source_mac;
