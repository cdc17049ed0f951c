//! The set `v1`, which the first 0.1.0 release wrote.

use anyhow::Result;

use super::run;
use crate::{cluster, interface, local};

// Guards: format v1/cluster
#[test]
fn upgrade_v1_cluster_objects_and_manifests_keep_working() -> Result<()> {
    run("v1", cluster::check)
}

// Guards: format v1/local
#[test]
fn upgrade_v1_local_states_plan_no_changes() -> Result<()> {
    run("v1/local", local::check_states)
}

// Guards: format v1/local
#[test]
fn upgrade_v1_local_plan_and_approval_apply() -> Result<()> {
    run("v1/local", local::check_plan)
}

// Guards: format v1/local
#[test]
fn upgrade_v1_local_module_stays_pinned() -> Result<()> {
    run("v1/local", local::check_module_pin)
}

// Guards: format v1/local
#[test]
fn upgrade_v1_local_uncertain_change_is_reported() -> Result<()> {
    run("v1/local", local::check_journal)
}

// Guards: format v1/interface
#[test]
fn upgrade_v1_crd_fields_still_exist() -> Result<()> {
    run("v1/interface", interface::check_crd)
}

// Guards: format v1/interface
#[test]
fn upgrade_v1_flags_and_variables_still_exist() -> Result<()> {
    run("v1/interface", interface::check_command_line)
}

// Guards: format v1/interface
#[test]
fn upgrade_v1_chart_values_keep_their_effect() -> Result<()> {
    run("v1/interface", interface::check_chart)
}
