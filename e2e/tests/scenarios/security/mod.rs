//! The identities and permissions of the operator and its runs, and the protection of secrets.

mod identity;
mod isolation;
mod rights;
mod secrets;
mod states;
