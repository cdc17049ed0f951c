//! Opens the fixtures in `tests/upgrade`, which earlier builds recorded, with the current build.

mod cluster;
mod compare;
mod interface;
mod local;
mod operator;
mod owners;
mod releases;
mod restore;
mod support;
mod upgrade;
mod workspace_name;
