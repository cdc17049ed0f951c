//! The stages of an observation.
//!
//! | Stage | Adds to the status | Returns |
//! |---|---|---|
//! | `finished_run` | The result of a run | The draft status |
//! | `contents` | The state and the input digest | What was read, with the inputs resolved |
//! | `requests` | Cancellations and holds | The queue of Operations |
//! | `tracking` | The source check, drift, dependencies, authors and warnings | The findings of policies, and the annotations to handle |
//! | `facts` | The replica | The `Observation` |

pub(super) mod contents;
pub(super) mod facts;
pub(super) mod finished_run;
pub(super) mod requests;
pub(super) mod tracking;
