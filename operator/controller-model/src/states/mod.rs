//! Describes a stored state, and what is recorded or shared with it.

pub mod baseline;
pub mod kept_files;
pub mod origin;
pub mod replica;
pub mod sharing;
pub mod state;
pub mod state_conflict;
pub mod state_record;
pub mod withheld;
