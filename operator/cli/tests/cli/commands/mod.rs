//! The commands other than `init`, `plan` and `apply`, and the options that commands share.

mod console;
mod import;
mod options;
mod policy_test;
mod query;
mod state;
