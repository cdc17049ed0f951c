//! The commands that copy a state into the cluster. Each creates an Operation or continues an unfinished one, and
//! follows it through its approval.

pub(crate) mod cutover;
pub(crate) mod recover;

use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use ashlar_api::{
    ApprovalPolicy, Operation, OperationPhase, OperationSpec, OperationType, PlanStatus, WORKSPACE_LABEL,
    Workspace, escape_message,
};
use ashlar_client::operation;
use ashlar_status::StatusView;
use kube::{
    Api, Client, ResourceExt,
    api::{DeleteParams, ListParams},
};

use crate::{
    cluster::{self, POLL_INTERVAL, Scope, api_error, parse_timeout},
    printer::Printer,
    review::{
        decide::{self, Offer},
        prompt,
    },
};

#[derive(clap::Args)]
struct TransferArgs {
    /// Approve the copy without asking. Its plan changes only the state.
    #[arg(short, long)]
    yes: bool,
    /// Reason for the Operation, which is recorded with it.
    #[arg(short = 'm', long)]
    comment: Option<String>,
    /// How long to wait for each step, such as another user's approval.
    #[arg(long, default_value = "5m", value_parser = parse_timeout)]
    timeout: Duration,
}

struct Transfer<'a> {
    client: &'a Client,
    ty: OperationType,
    args: &'a TransferArgs,
    printer: &'a Printer,
}

/// Whether this command created the Operation that it follows.
#[derive(Clone, Copy, PartialEq)]
enum Origin {
    Created,
    /// An earlier command created it, and it has not finished.
    Continued,
}

impl Transfer<'_> {
    /// Waits until the status describes the current spec.
    async fn workspace(&self, name: &str) -> anyhow::Result<Workspace> {
        let is_observed = |workspace: &Workspace| cluster::current_ready(workspace).is_some();
        let workspace =
            cluster::wait_until(self.client, name, self.args.timeout, self.printer, is_observed).await?;
        ensure!(
            is_observed(&workspace),
            "The operator has not processed Workspace {name:?}. Check that it is running and watches \
             this namespace."
        );
        Ok(workspace)
    }

    /// Finds an Operation of this type that the plugin created for the Workspace.
    async fn find(
        &self,
        workspace: &Workspace,
        has_phase: fn(OperationPhase) -> bool,
    ) -> anyhow::Result<Option<String>> {
        let params = ListParams::default().labels(&format!(
            "{WORKSPACE_LABEL}={}",
            workspace.uid().unwrap_or_default()
        ));
        let operations = cluster::list_decoded::<Operation>(self.client, Scope::Namespace, &params).await?;

        let found = operations.iter().find(|Operation { spec, status, .. }| {
            let phase = status
                .as_ref()
                .map_or(OperationPhase::Pending, |status| status.phase);
            spec.ty == self.ty && spec.workspace == workspace.name_any() && has_phase(phase)
        });
        Ok(found.map(ResourceExt::name_any))
    }

    /// Prints a warning, and asks for confirmation. Under the `Manual` policy it does not ask, because an approval follows anyway.
    fn warn(&self, workspace: &Workspace, warning: &str) -> anyhow::Result<()> {
        self.printer
            .note(&format!("Warning: {}", escape_message(warning)));

        let is_confirmed = self.args.yes
            || workspace.spec.approval.policy == ApprovalPolicy::Manual
            || prompt::ask("Do you want to continue?", self.printer)? == Some(true);
        ensure!(is_confirmed, "Nothing was changed. In a script, use --yes.");
        Ok(())
    }

    /// Creates the Operation or continues an unfinished one, and returns once the state is in the Secret.
    async fn copy(&self, workspace: &Workspace) -> anyhow::Result<()> {
        if let Some(name) = self.find(workspace, |phase| !phase.is_final()).await? {
            self.printer
                .result(&format!("operation.ashlar.dev/{name} continued\n"));
            return self.follow(&name, Origin::Continued).await;
        }

        let spec = OperationSpec {
            ty: self.ty,
            comment: self.args.comment.clone(),
            ..OperationSpec::default()
        };
        let created = operation::create(self.client, workspace, spec).await?;
        let created = created.context("The namespace is being deleted, so no Operation can be created.")?;

        let name = created.name_any();
        self.printer
            .result(&format!("operation.ashlar.dev/{name} created\n"));
        self.follow(&name, Origin::Created).await
    }

    /// Prints the Operation's progress until it has succeeded. Each of its plans is *offered*: the user is asked to
    /// approve it.
    async fn follow(&self, name: &str, origin: Origin) -> anyhow::Result<()> {
        let api = Api::<Operation>::default_namespaced(self.client.clone());
        let advice = self.advice(name);
        // The timeout starts again after each offer.
        let mut start = Instant::now();
        let mut offered_digest = None;
        let mut shown_message = String::new();
        let mut needs_another_user = false;

        loop {
            let operation = api
                .get(name)
                .await
                .map_err(api_error)
                .context("Failed to read the Operation")?;
            let status = operation.status.unwrap_or_default();

            match status.phase {
                OperationPhase::Failed | OperationPhase::Skipped => {
                    bail!("The state was not copied. {}", status.message)
                }
                OperationPhase::AwaitingApproval if offered_digest != status.digest => {
                    let offer = self
                        .offer(&operation.spec.workspace, name, status.digest.as_deref())
                        .await?;
                    if let Some(offer) = offer {
                        self.act_on_answer(offer, name, origin).await?;
                        start = Instant::now();
                        offered_digest = status.digest;
                        needs_another_user = offer == Offer::NeedsAnotherUser;
                    }
                }
                // The Operation's message is not printed. It asks for an approval, which this user has given or cannot give.
                OperationPhase::AwaitingApproval => {}
                _ if status.message != shown_message => {
                    self.printer.note(&escape_message(&status.message));
                    shown_message = status.message;
                }
                _ => {}
            }
            if status.phase == OperationPhase::Succeeded {
                return Ok(());
            }

            let state = match status.phase {
                OperationPhase::AwaitingApproval if needs_another_user => {
                    "still needs another user's approval"
                }
                _ => "has not finished",
            };
            ensure!(
                start.elapsed() < self.args.timeout,
                "The Operation {state}. {advice}"
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Fails if the user has declined the plan of the Operation `name`.
    async fn act_on_answer(&self, offer: Offer, name: &str, origin: Origin) -> anyhow::Result<()> {
        match offer {
            Offer::Approved => Ok(()),
            Offer::NeedsAnotherUser => {
                let seconds = self.args.timeout.as_secs();
                self.printer.note(&format!(
"Waiting up to {seconds}s for that approval. If you stop waiting, the Operation remains. {}",
self.advice(name)
));
                Ok(())
            }
            // Delete the Operation, because it would block the Workspace's other plans while it waits.
            Offer::Declined if origin == Origin::Created => {
                let api = Api::<Operation>::default_namespaced(self.client.clone());
                let deleted = api.delete(name, &DeleteParams::default()).await;
                deleted
                    .map_err(api_error)
                    .context("Failed to withdraw the Operation")?;
                bail!("The plan was not approved, so the Operation was withdrawn. In a script, use --yes.")
            }
            Offer::Declined => bail!("The plan was not approved. {}", self.advice(name)),
        }
    }

    /// What the user can do if this command ends while the Operation `name` is unfinished.
    fn advice(&self, name: &str) -> String {
        let object = format!("operation -n {} {name}", self.client.default_namespace());
        let next = match self.ty {
            OperationType::Cutover => "Repeat this command to continue".to_owned(),
            // Repeating a recovery that has finished in the meantime would start another one.
            _ => format!("It continues without this command. Follow it with `kubectl get {object}`"),
        };
        format!("{next}, or withdraw the Operation with: kubectl delete {object}")
    }

    /// Offers the Operation's plan with this digest for approval. Returns `None` until the Workspace's status shows exactly that
    /// plan, so that no other plan is ever approved.
    async fn offer(
        &self,
        workspace: &str,
        operation: &str,
        digest: Option<&str>,
    ) -> anyhow::Result<Option<Offer>> {
        let workspace = cluster::workspace(self.client, workspace).await?;
        let is_awaited = |plan: &&PlanStatus| {
            let is_of_operation = plan
                .operation
                .as_ref()
                .is_some_and(|planned| planned.name == operation);
            is_of_operation && Some(plan.digest.as_str()) == digest
        };
        let Some(plan) = StatusView::of(&workspace).pending_plan().filter(is_awaited) else {
            return Ok(None);
        };

        let offer = decide::offer(self.client, &workspace, plan, self.args.yes, self.printer).await?;
        Ok(Some(offer))
    }
}

fn has_state(workspace: &Workspace) -> bool {
    workspace
        .status
        .as_ref()
        .is_some_and(|status| status.state.is_some())
}
