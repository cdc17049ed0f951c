//! Measures memory use, and delays provider starts while the container lacks memory.
//!
//! - `gate`: makes starts wait, and tracks the memory that they reserve
//! - `rules`: decides whether a start proceeds, waits or fails
//! - `usage`: measures processes, the container and the host

mod gate;
mod rules;
mod usage;

pub use gate::MemoryGate;
pub(crate) use gate::{Admission, RunGate};
pub use usage::{container_memory_limit, container_memory_percent, has_spare_memory};
pub(crate) use usage::{is_under_pressure, private_memory};
