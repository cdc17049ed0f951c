//! The identities and permissions of the operator and its runs, and the protection of secrets.

pub(crate) mod apply_identity;
mod identity;
mod isolation;
mod rights;
mod secrets;
mod states;
