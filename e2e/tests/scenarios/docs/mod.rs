//! The commands and manifests in the documentation work as shown.

pub(crate) mod manual;
mod tutorial;
