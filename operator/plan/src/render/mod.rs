//! Renders plans and states as text ([`text`]) and as JSON ([`show`]).

pub mod show;
pub mod text;
