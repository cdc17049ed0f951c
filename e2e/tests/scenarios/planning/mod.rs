//! The kinds of plans and their limits: drift, deferral, partial plans and Operations.

mod causes;
mod deferral;
mod drift;
mod evaluation_limits;
mod limited;
mod minimal_refresh;
mod operations;
mod recurring;
mod required_version;
