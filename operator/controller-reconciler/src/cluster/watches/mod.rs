//! Turns the events of watches into reconciles and wake-ups.
//!
//! | Module | Purpose |
//! |---|---|
//! | `index` | Finds the Workspaces that reference a changed object |
//! | `trigger` | Requests the reconcile of a Workspace |
//! | `changes` | Notifies long-running tasks of changed objects |
//! | `validation_queue` | Schedules the validation of objects other than Workspaces |

pub(crate) mod changes;
pub mod index;
pub mod trigger;
pub mod validation_queue;
