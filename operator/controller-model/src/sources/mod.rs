//! Describes a source, its authenticated revision, and the files that a run reads.

pub mod branch;
pub mod bundle;
pub mod listed_files;
pub(crate) mod module_locations;
pub mod path;
pub mod source;
pub mod source_mac;
