//! Workspaces under the real Argo CD. See "GitOps tools" in `tests/README.md`.
//!
//! Each test starts one installation, and runs its cases concurrently. Unless a case says otherwise, Workspaces have `Auto`
//! and `Destroy`, and Applications sync automatically, prune and self-heal.

mod accounts;
mod actions;
mod approvals;
mod chart;
mod confirmed;
mod environments;
mod forced;
mod hydrated;
mod moves;
mod removals;
mod renames;
mod support;
mod suspensions;
mod syncs;
mod waits;
mod warnings;

use anyhow::Result;

use self::support::{CaseFunction, Variant, run};

/// Pairs each function with its name.
macro_rules! cases {
    ($($module:ident :: $case:ident),+ $(,)?) => {
        &[$((concat!(stringify!($module), "::", stringify!($case)), $module::$case as CaseFunction)),+]
    };
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn everyday_use() -> Result<()> {
    run(
        Variant::Plain,
        cases![
            approvals::destroy_by_committed_approval,
            approvals::by_action_plugin_and_commit,
            environments::documented_application_set,
            syncs::health_follows_the_workspace,
            syncs::waves_pass_outputs,
            syncs::created_objects_are_not_tracked,
            syncs::self_heal_reverts_an_edit,
            syncs::server_side_apply_and_diff,
            syncs::rollback,
            actions::suspend_resume_and_reconcile,
            actions::lossy_variables_are_rejected,
            actions::other_variables_are_unchanged,
            suspensions::replace_after_the_plugin,
            suspensions::replace_after_the_action,
            suspensions::self_heal,
            suspensions::server_side_self_heal,
            suspensions::set_and_removed_by_git,
            suspensions::rename,
            warnings::none_if_applications_are_readable,
        ],
    )
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn renames_and_moves() -> Result<()> {
    run(
        Variant::Plain,
        cases![
            renames::across_waves,
            renames::across_three_waves,
            renames::encrypted_across_waves,
            renames::with_a_removal,
            renames::evidence_outlasts_the_application,
            renames::with_a_rejected_manifest,
            moves::between_applications,
            moves::into_a_sync_with_waves,
            moves::to_a_manual_application,
            moves::with_the_instance_label,
            moves::to_a_late_application,
            moves::to_a_broken_application,
            moves::out_of_a_deleted_application,
            moves::and_then_a_prune,
            moves::renamed_application,
            moves::reverted_prune,
            moves::reverted_manual_prune,
            moves::with_replace,
            hydrated::move_to_a_late_application,
            hydrated::removal_with_a_late_application,
            renames::in_one_wave,
            renames::with_prune_last,
            renames::of_a_dependency_with_prune_last,
            renames::in_two_commits,
            renames::into_another_application,
            renames::with_a_new_output_name,
            renames::with_the_wrong_key,
            renames::to_a_plan_only_successor,
            renames::copied_suffix_is_not_healthy,
        ],
    )
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn deletions() -> Result<()> {
    run(
        Variant::Plain,
        cases![
            removals::prune,
            removals::foreground_cascade,
            removals::background_cascade,
            waits::cascade_with_inverted_waves,
            waits::prune_with_inverted_waves,
            waits::replaced_dependency,
            waits::replaced_dependency_with_prune_last,
            waits::approval,
            accounts::cascade,
            accounts::prune,
            accounts::prune_last,
            accounts::rename_that_removes_a_binding,
            forced::with_replace,
            forced::with_an_invalid_field,
            removals::outputs_outlast_a_manual_prune,
            removals::handover_without_a_successor,
            removals::with_an_addition_in_a_later_wave,
            removals::with_a_late_application,
            removals::by_kubectl,
            removals::by_a_rollback,
            removals::without_a_source,
            waits::input_in_a_later_wave,
            waits::dependency_in_a_later_wave,
            removals::with_retain,
            forced::with_retain,
            forced::with_deletion_protection,
        ],
    )
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn unreadable_applications() -> Result<()> {
    run(
        Variant::UnreadableApplications,
        cases![
            removals::prune,
            removals::foreground_cascade,
            renames::across_waves,
            moves::between_applications,
            moves::reverted_prune_with_an_edit,
            waits::replaced_dependency,
            renames::with_prune_last,
            warnings::exposed_workspace,
        ],
    )
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn confirmed_destroys() -> Result<()> {
    run(
        Variant::ConfirmedDestroys,
        cases![
            confirmed::later_commit,
            confirmed::new_owner,
            confirmed::failing_owner,
            confirmed::other_cluster_name,
            confirmed::other_namespace_and_name,
            confirmed::other_namespace_first,
            confirmed::forced_sync,
            confirmed::approved_prune,
            confirmed::declared_destroy,
        ],
    )
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn label_tracking() -> Result<()> {
    run(
        Variant::LabelTracking,
        cases![
            removals::prune,
            renames::across_waves,
            moves::between_applications,
            renames::in_one_wave,
            renames::with_prune_last,
            syncs::created_objects_are_not_tracked,
            suspensions::replace_after_the_plugin,
        ],
    )
}

#[test]
#[ignore = "needs a build of Argo CD"]
fn chart_as_an_application() -> Result<()> {
    run(Variant::WithoutChart, cases![chart::install_upgrade_and_delete])
}
