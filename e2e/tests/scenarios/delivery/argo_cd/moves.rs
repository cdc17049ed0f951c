//! A Workspace that is pruned and then desired again, by the same Application or another one, keeps its resources.

use anyhow::Result;
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest, has_passed, manual_sync, sync_options};

/// Two Applications with one repository. The Workspace `net` starts in `old`.
struct Move<'a> {
    case: &'a Case,
    net: Manifest,
    old: Application<'a>,
    new: Application<'a>,
}

impl<'a> Move<'a> {
    /// `patch` applies to the new Application.
    fn prepare(case: &'a Case, net: Manifest, patch: Value) -> Result<Self> {
        let new = Application::create(case, "other", patch, &[])?;
        let old = Application::deploy(case, &[&net])?;
        Ok(Self { case, net, old, new })
    }

    fn plain(case: &'a Case, patch: Value) -> Result<Self> {
        Self::prepare(case, Manifest::workspace(case, "net"), patch)
    }

    /// Commits the move, and waits until the old Application has pruned the Workspace. The new one has not seen the commit.
    fn prune(&self) -> Result<()> {
        self.new.postpone_poll()?;
        self.new.write(&[&self.net]);
        self.old.push(&[])?;
        self.case.wait_terminating("net").map(drop)
    }

    /// Refreshes the new Application and runs the handover. Automation then creates the Workspace again.
    fn complete(&self) -> Result<()> {
        self.new.refresh()?;
        self.case.hand_over("net")?;
        self.new.wait_ready()?;
        self.old.wait_ready()
    }
}

pub(super) fn between_applications(case: &Case) -> Result<()> {
    let change = Move::plain(case, json!({}))?;
    let before = case.snapshot()?;
    change.prune()?;
    change.complete()?;
    case.expect_unchanged(&before)
}

/// The label hides the changed tracking annotation from the diff, so the new Application does not claim the Workspace.
pub(super) fn with_the_instance_label(case: &Case) -> Result<()> {
    let label = json!({"metadata": {"labels": {"app.kubernetes.io/instance": "network"}}});
    let change = Move::prepare(case, Manifest::workspace(case, "net").patched(label), json!({}))?;
    let before = case.snapshot()?;
    change.prune()?;
    change.new.refresh()?;
    case.hand_over("net")?;
    // Only its next poll shows the new Application that the Workspace is gone.
    change.new.refresh()?;
    change.new.wait_ready()?;
    case.expect_unchanged(&before)
}

/// Without a webhook, each Application polls the repository only every two to three minutes.
pub(super) fn to_a_late_application(case: &Case) -> Result<()> {
    let change = Move::plain(case, json!({}))?;
    let before = case.snapshot()?;
    change.prune()?;
    case.wait_delayed_by("net", &change.new.name)?;
    change.complete()?;
    case.expect_unchanged(&before)
}

/// The commit also breaks the manifests of the new Application, whose status then does not list the Workspace.
pub(super) fn to_a_broken_application(case: &Case) -> Result<()> {
    let change = Move::plain(case, json!({}))?;
    let before = case.snapshot()?;
    change.new.write(&[&change.net]);
    case.write(
        &format!("{}/kustomization.yaml", change.new.name),
        "resources: [typo.yaml]\n",
    );
    change.old.push(&[])?;
    change.new.refresh_until_failure()?;
    case.wait_still_desired("net")?;

    change.new.push(&[&change.net])?;
    change.complete()?;
    case.expect_unchanged(&before)
}

/// An ApplicationSet deletes the Application of a directory that is gone. That one has not compared the commit either.
pub(super) fn out_of_a_deleted_application(case: &Case) -> Result<()> {
    let change = Move::plain(case, json!({}))?;
    let before = case.snapshot()?;
    change.new.postpone_poll()?;
    change.new.write(&[&change.net]);
    change.old.write(&[]);
    case.commit()?;
    change.old.delete("")?;
    case.wait_delayed_by("net", &change.new.name)?;

    change.new.refresh()?;
    case.hand_over("net")?;
    change.old.wait_gone()?;
    change.new.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn to_a_manual_application(case: &Case) -> Result<()> {
    let change = Move::plain(case, manual_sync())?;
    let before = case.snapshot()?;
    change.prune()?;
    change.new.refresh()?;
    case.hand_over("net")?;
    change.new.sync("")?;
    change.new.wait_ready()?;
    case.expect_unchanged(&before)
}

/// The sync waits for the health of the terminating Workspace, even after that one is gone.
pub(super) fn into_a_sync_with_waves(case: &Case) -> Result<()> {
    let change = Move::plain(case, json!({}))?;
    let before = case.snapshot()?;
    change.prune()?;
    change.new.push(&[&change.net, &Manifest::later_wave()])?;
    change
        .new
        .wait_running("healthy state of ashlar.dev/Workspace/net")?;

    let advice = case.hand_over("net")?;
    change.new.terminate_as_advised(&advice)?;
    change.new.sync("")?;
    change.new.wait_ready()?;
    case.expect_unchanged(&before)
}

/// The replacement removes the finalizer, which ends the deletion.
pub(super) fn with_replace(case: &Case) -> Result<()> {
    let change = Move::plain(case, sync_options("Replace=true"))?;
    let before = case.snapshot()?;
    change.prune()?;
    change.new.refresh()?;
    change.new.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn and_then_a_prune(case: &Case) -> Result<()> {
    let change = Move::plain(case, json!({}))?;
    change.prune()?;
    change.new.refresh()?;
    case.wait_still_desired("net")?;

    change.new.push(&[])?;
    change.old.refresh()?;
    case.wait_gone("net")?;
    case.expect_pots(&[])
}

pub(super) fn renamed_application(case: &Case) -> Result<()> {
    let old = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;
    let before = case.snapshot()?;

    let mut patch = manual_sync();
    patch["spec"]["source"] = json!({"path": old.name});
    let new = Application::create(case, "renamed", patch, &[])?;
    old.delete("")?;
    case.hand_over("net")?;
    old.wait_gone()?;
    new.sync("")?;
    new.wait_ready()?;
    case.expect_unchanged(&before)
}

/// Prunes `net`, commits `restored`, and runs the handover.
fn revert(case: &Case, infra: &Application, restored: &Manifest) -> Result<()> {
    let before = case.snapshot()?;
    infra.push(&[])?;
    case.wait_deleted("net", "a write would be later than the deletion", |workspace| {
        has_passed(&workspace["metadata"]["deletionTimestamp"])
    })?;
    infra.push(&[restored])?;
    case.hand_over("net")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

/// The terminating Workspace equals its manifest, so no sync writes to it.
pub(super) fn reverted_prune(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    revert(case, &Application::deploy(case, &[&net])?, &net)
}

pub(super) fn reverted_prune_with_an_edit(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let edited = net.with_spec(json!({"interval": "1h"}));
    revert(case, &Application::deploy(case, &[&net])?, &edited)
}

/// The Workspace that is created again needs no approval.
pub(super) fn reverted_manual_prune(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").manual();
    revert(case, &Application::deploy_approved(case, "net", &net)?, &net)
}
