//! The installation that the cases of a test share, and the objects with which a case acts as a user.

mod application;
mod case;
mod installation;
mod manifest;
mod report;
mod resources;
mod runner;
mod workspaces;

pub(super) use application::{Application, manual_sync, sync_options};
pub(super) use case::{Case, items};
pub(super) use installation::{OPERATOR_NAMESPACE, Variant};
pub(super) use manifest::Manifest;
pub(super) use runner::{CaseFunction, run};
pub(super) use workspaces::{command, has_passed, is_terminating, messages, ready_reason};
