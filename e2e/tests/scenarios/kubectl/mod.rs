//! What users see and do with `kubectl` and its plugin.

mod explain;
mod generators;
mod other_servers;
mod plan_diff;
mod plugin;
mod plugin_groups;
pub(crate) mod plugin_state;
mod plugin_text;
mod standalone;
mod views;
