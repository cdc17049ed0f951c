//! The sources and variable files that a run receives, and the states that it reads from elsewhere.

mod remote_state;
mod shared_state;
mod source_files;
mod sources;
pub(crate) mod variable_files;
