//! Providers that fail as real ones do. Each scenario compares the status with the provider's real objects.

mod generated_values;
mod missing_objects;
mod real;
mod updates;
