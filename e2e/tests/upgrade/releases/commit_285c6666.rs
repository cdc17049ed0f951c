//! The sets `v11` and `285c6666`, whose formats belong to the second 0.2.0 release.

use anyhow::Result;

use super::run;
use crate::{cluster, interface, local, operator, workspace_name};

// Guards: format v11/safeguards
#[test]
fn upgrade_v11_state_files_rejected_previews_and_ledgers_keep_their_effect() -> Result<()> {
    run("v11/safeguards", operator::safeguards::check)
}

// Guards: format v11/gitops
#[test]
fn upgrade_v11_suspensions_and_handovers_keep_their_effect() -> Result<()> {
    run("v11/gitops", operator::gitops::check)
}

// Guards: format v11/minimal-refresh
#[test]
fn upgrade_v11_minimal_plans_and_their_jobs_keep_their_effect() -> Result<()> {
    run("v11/minimal-refresh", operator::minimal_refresh::check)
}

// Guards: format v11/change-reviews
#[test]
fn upgrade_v11_authors_previews_of_dependents_and_held_messages_keep_their_effect() -> Result<()> {
    run("v11/change-reviews", operator::change_reviews::check)
}

// Guards: format v11/checks
#[test]
fn upgrade_v11_check_results_and_exported_plans_keep_their_effect() -> Result<()> {
    run("v11/checks", operator::checks::check)
}

// Guards: format v11/lifecycle-plan.json
#[test]
fn upgrade_v11_local_plan_with_destroy_actions_and_child_imports_applies() -> Result<()> {
    run("v11", local::check_lifecycle_plan)
}

// Guards: format v11/workspace-name.json
#[test]
fn upgrade_v11_state_with_a_derived_name_is_found() -> Result<()> {
    run("v11/workspace-name.json", workspace_name::check)
}

// Guards: format 285c6666/safeguards
#[test]
fn upgrade_285c6666_state_files_rejected_previews_and_ledgers_keep_their_effect() -> Result<()> {
    run("285c6666/safeguards", operator::safeguards::check)
}

// Guards: format 285c6666/gitops
#[test]
fn upgrade_285c6666_suspensions_and_handovers_keep_their_effect() -> Result<()> {
    run("285c6666/gitops", operator::gitops::check)
}

// Guards: format 285c6666/minimal-refresh
#[test]
fn upgrade_285c6666_minimal_plans_and_their_jobs_keep_their_effect() -> Result<()> {
    run("285c6666/minimal-refresh", operator::minimal_refresh::check)
}

// Guards: format 285c6666/change-reviews
#[test]
fn upgrade_285c6666_authors_previews_of_dependents_and_held_messages_keep_their_effect() -> Result<()> {
    run("285c6666/change-reviews", operator::change_reviews::check)
}

// Guards: format 285c6666/checks
#[test]
fn upgrade_285c6666_check_results_and_exported_plans_keep_their_effect() -> Result<()> {
    run("285c6666/checks", operator::checks::check)
}

// Guards: format 285c6666/lifecycle
#[test]
fn upgrade_285c6666_local_plan_with_destroy_actions_and_child_imports_applies() -> Result<()> {
    run("285c6666/lifecycle", local::check_lifecycle_plan)
}

// Guards: format 285c6666/workspace-name
#[test]
fn upgrade_285c6666_state_with_a_derived_name_is_found() -> Result<()> {
    run("285c6666/workspace-name/secret.json", workspace_name::check)
}

// Guards: format 285c6666/operator
#[test]
fn upgrade_285c6666_operator_objects_and_manifests_keep_working() -> Result<()> {
    run("285c6666", operator::check)
}

// Guards: format 285c6666/plan-files
#[test]
fn upgrade_285c6666_plan_files_exist_at_apply() -> Result<()> {
    run("285c6666/plan-files", cluster::check_plan_files)
}

// Guards: format 285c6666/holds
#[test]
fn upgrade_285c6666_holds_and_known_drift_keep_their_effect() -> Result<()> {
    run("285c6666/holds", operator::holds::check)
}

// Guards: format 285c6666/reviews
#[test]
fn upgrade_285c6666_bound_plans_and_recorded_inputs_keep_their_effect() -> Result<()> {
    run("285c6666/reviews", operator::reviews::check)
}

// Guards: format 285c6666/fleet
#[test]
fn upgrade_285c6666_dependencies_markers_and_key_copies_keep_their_effect() -> Result<()> {
    run("285c6666/fleet", operator::fleet::check)
}

// Guards: format 285c6666/replica
#[test]
fn upgrade_285c6666_replicas_recoveries_and_kept_files_keep_their_effect() -> Result<()> {
    run("285c6666/replica", operator::replica::check)
}

// Guards: format 285c6666/pull-request
#[test]
fn upgrade_285c6666_approved_pull_request_is_applied_after_its_merge() -> Result<()> {
    run("285c6666", operator::pull_request::check)
}

// Guards: format 285c6666/notifier
#[test]
fn upgrade_285c6666_notifier_delivers_its_outbox_and_repeats_nothing() -> Result<()> {
    run("285c6666/notifier", operator::notifier::check)
}

// Guards: format 285c6666/local
#[test]
fn upgrade_285c6666_local_states_plan_no_changes() -> Result<()> {
    run("285c6666/local", local::check_states)
}

// Guards: format 285c6666/local
#[test]
fn upgrade_285c6666_local_plan_and_approval_apply() -> Result<()> {
    run("285c6666/local", local::check_plan)
}

// Guards: format 285c6666/local
#[test]
fn upgrade_285c6666_local_module_stays_pinned() -> Result<()> {
    run("285c6666/local", local::check_module_pin)
}

// Guards: format 285c6666/local
#[test]
fn upgrade_285c6666_local_uncertain_change_is_reported() -> Result<()> {
    run("285c6666/local", local::check_journal)
}

// Guards: format 285c6666/interface
#[test]
fn upgrade_285c6666_crd_fields_still_exist() -> Result<()> {
    run("285c6666/interface", interface::check_crd)
}

// Guards: format 285c6666/interface
#[test]
fn upgrade_285c6666_flags_and_variables_still_exist() -> Result<()> {
    run("285c6666/interface", interface::check_command_line)
}

// Guards: format 285c6666/interface
#[test]
fn upgrade_285c6666_chart_values_keep_their_effect() -> Result<()> {
    run("285c6666/interface", interface::check_chart)
}

// Guards: format 285c6666/production
#[test]
fn upgrade_285c6666_production_approvals_and_a_running_job_outlast_the_upgrade() -> Result<()> {
    run("285c6666", operator::production::check)
}

// Guards: format 285c6666/destinations
#[test]
fn upgrade_285c6666_pending_plans_are_applied_and_new_destinations_replace_them() -> Result<()> {
    run("285c6666/destinations", operator::destinations::check_released)
}
