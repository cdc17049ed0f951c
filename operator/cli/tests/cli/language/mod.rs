//! Features and limits of the configuration language that the recorded cases in `tests/oracle` do not cover.

mod actions;
mod checks;
mod child_imports;
mod data_store;
mod evaluation_limits;
mod provider_for_each;
mod replace_triggers;
mod requirements;
mod retained_objects;
mod skip_destroy;
mod unusual_inputs;
