//! The sets `v6` to `v10` and `33df18c0`, whose formats belong to the first 0.2.0 release.

use anyhow::Result;

use super::run;
use crate::{cluster, interface, local, operator};

// Guards: format v6/holds
#[test]
fn upgrade_v6_holds_and_known_drift_keep_their_effect() -> Result<()> {
    run("v6/holds", operator::holds::check)
}

// Guards: format v7/reviews
#[test]
fn upgrade_v7_bound_plans_and_recorded_inputs_keep_their_effect() -> Result<()> {
    run("v7/reviews", operator::reviews::check)
}

// Guards: format v8/fleet
#[test]
fn upgrade_v8_dependencies_markers_and_key_copies_keep_their_effect() -> Result<()> {
    run("v8/fleet", operator::fleet::check)
}

// Guards: format v9/replica
#[test]
fn upgrade_v9_replicas_recoveries_and_kept_files_keep_their_effect() -> Result<()> {
    run("v9/replica", operator::replica::check)
}

// Guards: format v10/pull-request
#[test]
fn upgrade_v10_approved_pull_request_is_applied_after_its_merge() -> Result<()> {
    run("v10", operator::pull_request::check)
}

// Guards: format v10/notifier
#[test]
fn upgrade_v10_notifier_delivers_its_outbox_and_repeats_nothing() -> Result<()> {
    run("v10/notifier", operator::notifier::check)
}

// Guards: format v10/interface
#[test]
fn upgrade_v10_crd_fields_still_exist() -> Result<()> {
    run("v10/interface", interface::check_crd)
}

// Guards: format v10/interface
#[test]
fn upgrade_v10_flags_and_variables_still_exist() -> Result<()> {
    run("v10/interface", interface::check_command_line)
}

// Guards: format v10/interface
#[test]
fn upgrade_v10_chart_values_keep_their_effect() -> Result<()> {
    run("v10/interface", interface::check_chart)
}

// Guards: format 33df18c0/operator
#[test]
fn upgrade_33df18c0_operator_objects_and_manifests_keep_working() -> Result<()> {
    run("33df18c0", operator::check)
}

// Guards: format 33df18c0/plan-files
#[test]
fn upgrade_33df18c0_plan_files_exist_at_apply() -> Result<()> {
    run("33df18c0/plan-files", cluster::check_plan_files)
}

// Guards: format 33df18c0/holds
#[test]
fn upgrade_33df18c0_holds_and_known_drift_keep_their_effect() -> Result<()> {
    run("33df18c0/holds", operator::holds::check)
}

// Guards: format 33df18c0/reviews
#[test]
fn upgrade_33df18c0_bound_plans_and_recorded_inputs_keep_their_effect() -> Result<()> {
    run("33df18c0/reviews", operator::reviews::check)
}

// Guards: format 33df18c0/fleet
#[test]
fn upgrade_33df18c0_dependencies_markers_and_key_copies_keep_their_effect() -> Result<()> {
    run("33df18c0/fleet", operator::fleet::check)
}

// Guards: format 33df18c0/replica
#[test]
fn upgrade_33df18c0_replicas_recoveries_and_kept_files_keep_their_effect() -> Result<()> {
    run("33df18c0/replica", operator::replica::check)
}

// Guards: format 33df18c0/pull-request
#[test]
fn upgrade_33df18c0_approved_pull_request_is_applied_after_its_merge() -> Result<()> {
    run("33df18c0", operator::pull_request::check)
}

// Guards: format 33df18c0/notifier
#[test]
fn upgrade_33df18c0_notifier_delivers_its_outbox_and_repeats_nothing() -> Result<()> {
    run("33df18c0/notifier", operator::notifier::check)
}

// Guards: format 33df18c0/local
#[test]
fn upgrade_33df18c0_local_states_plan_no_changes() -> Result<()> {
    run("33df18c0/local", local::check_states)
}

// Guards: format 33df18c0/local
#[test]
fn upgrade_33df18c0_local_plan_and_approval_apply() -> Result<()> {
    run("33df18c0/local", local::check_plan)
}

// Guards: format 33df18c0/local
#[test]
fn upgrade_33df18c0_local_module_stays_pinned() -> Result<()> {
    run("33df18c0/local", local::check_module_pin)
}

// Guards: format 33df18c0/local
#[test]
fn upgrade_33df18c0_local_uncertain_change_is_reported() -> Result<()> {
    run("33df18c0/local", local::check_journal)
}

// Guards: format 33df18c0/interface
#[test]
fn upgrade_33df18c0_crd_fields_still_exist() -> Result<()> {
    run("33df18c0/interface", interface::check_crd)
}

// Guards: format 33df18c0/interface
#[test]
fn upgrade_33df18c0_flags_and_variables_still_exist() -> Result<()> {
    run("33df18c0/interface", interface::check_command_line)
}

// Guards: format 33df18c0/interface
#[test]
fn upgrade_33df18c0_chart_values_keep_their_effect() -> Result<()> {
    run("33df18c0/interface", interface::check_chart)
}
