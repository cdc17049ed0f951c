//! Holds a run's variables, environment and credentials, and what an approval binds of them.

pub mod binding;
pub mod credentials;
pub mod destinations;
pub mod inputs;
pub mod variables;
