//! The sets `v2` and `v5`, whose formats belong to the second 0.1.0 release.

use anyhow::Result;

use super::run;
use crate::{cluster, interface, local, operator};

// Guards: format v2/plan-files
#[test]
fn upgrade_v2_plan_files_exist_at_apply() -> Result<()> {
    run("v2/plan-files", cluster::check_plan_files)
}

// Guards: format v5/operator
#[test]
fn upgrade_v5_operator_objects_and_manifests_keep_working() -> Result<()> {
    run("v5", operator::check)
}

// Guards: format v5/local
#[test]
fn upgrade_v5_local_states_plan_no_changes() -> Result<()> {
    run("v5/local", local::check_states)
}

// Guards: format v5/local
#[test]
fn upgrade_v5_local_plan_and_approval_apply() -> Result<()> {
    run("v5/local", local::check_plan)
}

// Guards: format v5/local
#[test]
fn upgrade_v5_local_module_stays_pinned() -> Result<()> {
    run("v5/local", local::check_module_pin)
}

// Guards: format v5/local
#[test]
fn upgrade_v5_local_uncertain_change_is_reported() -> Result<()> {
    run("v5/local", local::check_journal)
}

// Guards: format v5/interface
#[test]
fn upgrade_v5_crd_fields_still_exist() -> Result<()> {
    run("v5/interface", interface::check_crd)
}

// Guards: format v5/interface
#[test]
fn upgrade_v5_flags_and_variables_still_exist() -> Result<()> {
    run("v5/interface", interface::check_command_line)
}

// Guards: format v5/interface
#[test]
fn upgrade_v5_chart_values_keep_their_effect() -> Result<()> {
    run("v5/interface", interface::check_chart)
}
