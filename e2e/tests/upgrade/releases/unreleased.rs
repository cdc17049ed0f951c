//! The sets `v12` to `v18`, whose formats belong to no release yet.

use anyhow::Result;

use super::run;
use crate::operator;

// Guards: format v12/destinations
#[test]
fn upgrade_v12_bound_destinations_keep_their_effect() -> Result<()> {
    run("v12/destinations", operator::destinations::check)
}

// Guards: format v13/bookkeeping
#[test]
fn upgrade_v13_internal_facts_and_recorded_checks_keep_their_effect() -> Result<()> {
    run("v13/bookkeeping", operator::bookkeeping::check)
}

// Guards: format v14/failures
#[test]
fn upgrade_v14_failed_and_recurring_changes_are_remembered() -> Result<()> {
    run("v14/failures", operator::failures::check)
}

// Guards: format v15/comparison
#[test]
fn upgrade_v15_the_comparison_with_a_replica_is_remembered() -> Result<()> {
    run("v15/comparison", operator::comparison::check)
}

// Guards: format v15/reusable-job
#[test]
fn upgrade_v15_a_reusable_job_takes_its_assigned_runs() -> Result<()> {
    run("v15/reusable-job", operator::reusable_job::check_assigned)
}

// Guards: format v15/reusable-job
#[test]
fn upgrade_v15_the_reports_of_a_reusable_job_are_read() -> Result<()> {
    run("v15/reusable-job", operator::reusable_job::check_ended)
}

// Guards: format v16/apply-identity
#[test]
fn upgrade_v16_plans_with_an_apply_identity_keep_their_effect() -> Result<()> {
    run("v16/apply-identity", operator::apply_identity::check)
}

// Guards: format v17/plan-requests
#[test]
fn upgrade_v17_submitted_files_and_manifests_are_planned() -> Result<()> {
    run("v17/plan-requests", operator::plan_requests::check)
}

// Guards: format v18/retained-objects
#[test]
fn upgrade_v18_the_deletion_of_a_retained_object_needs_approval() -> Result<()> {
    run("v18/retained-objects", operator::retained_objects::check)
}
