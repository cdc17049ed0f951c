//! Describes a stored state, and what is recorded or shared with it.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`state`] | Summarizes a state for the status |
//! | [`state_conflict`] | Detects a state that is missing, replaced or rolled back |
//! | [`state_record`] | The operator's own data that is stored with a state |
//! | [`baseline`] | The part of that record with which a plan explains its changes |
//! | [`recent_changes`] | The part of the baseline that shows which changes always return |
//! | [`origin`] | Recognizes a Workspace under another name or UID |
//! | [`withheld`] | The outputs that contain a secret without being sensitive |
//! | [`sharing`] | Which Workspaces may read a state's outputs, and what they receive |
//! | [`kept_files`] | Locates the files that applies wrote |
//! | [`replica`] | Reports on the copy of a state in an outside backend |

pub mod baseline;
pub mod kept_files;
pub mod origin;
pub mod recent_changes;
pub mod replica;
pub mod sharing;
pub mod state;
pub mod state_conflict;
pub mod state_record;
pub mod withheld;
