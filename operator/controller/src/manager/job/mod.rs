//! The process in a Job's Pod: executes runs, and exchanges their state and commands with the operator through Secrets.
//!
//! | Module | Runs in | Purpose |
//! |---|---|---|
//! | `worker` | the Job | Executes one run, in either kind of Job |
//! | `mailbox` | the Job | Reads the commands from a run's Secret, and writes the reports to it |
//! | `reusable`, `lifetime` | the Job | Take the runs that are assigned to a reusable Job, and decide when it ends |
//! | `apply_identity` | the Job | Verifies the Secret of an apply that has its own ServiceAccount |
//! | `provider_cache` | the Job | Connects to the operator's provider cache |
//! | `storage` | the Job | Reads the Pod's limits for ephemeral storage |
//! | `settings` | the operator | The settings that a Job inherits |
//! | `orphans` | the operator | Cleans up the Jobs that no Workspace uses |

mod apply_identity;
mod lifetime;
mod mailbox;
pub(super) mod orphans;
mod provider_cache;
mod reusable;
pub(super) mod settings;
mod storage;
mod worker;

use anyhow::{Context as _, bail};
use ashlar_controller_model::run::job::{JobStop, REUSABLE_SECRET_TYPE, variable};
use ashlar_controller_runs::run::queue::FairQueue;

use self::{
    mailbox::{Mailbox, required},
    worker::Worker,
};
use super::{args::OperatorArgs, export::Exporter, process::shutdown_signal, settings::WorkRoot};

/// Executes the runs that the operator has prepared for this Pod. The exit status does not depend on their results,
/// but a Pod that is terminated during its only run fails.
pub async fn run_job(mut args: OperatorArgs) -> anyhow::Result<()> {
    let shutdown = shutdown_signal().context("failed to install signal handlers")?;
    // Providers run as the same user. Without Landlock, they could otherwise read this process's token and memory.
    #[cfg(target_os = "linux")]
    rustix::process::set_dumpable_behavior(rustix::process::DumpableBehavior::NotDumpable)?;

    let pin = args
        .jobs
        .job_pin
        .as_deref()
        .map(apply_identity::verify_settings)
        .transpose()?;
    let (name, uid) = (required(variable::SECRET)?, required(variable::SECRET_UID)?);
    let mailbox = Mailbox::open(&required(variable::KUBECONFIG)?, &name, &uid).await?;
    if let Some(pin) = &pin {
        apply_identity::verify_request(pin, &mailbox).await?;
    }

    // The operator's volumes exist here only if the administrator has mounted them in Jobs too.
    args.writable.retain(|directory| directory.exists());
    let work = WorkRoot::claim(&args.work_dir)?;
    let traces = args.otlp_endpoint.as_deref().map(Exporter::traces).transpose()?;
    let spans = traces.as_ref().map(|traces| traces.queue.clone());
    let worker = Worker::new(args, &work, &mailbox, spans, shutdown).await?;

    let result = if mailbox.secret.type_.as_deref() == Some(REUSABLE_SECRET_TYPE) {
        reusable::serve(worker, &mailbox).await
    } else {
        let (request, keys) = mailbox.read_request().await?;
        let result = worker
            .execute(&mailbox, request, keys, FairQueue::new(1), None)
            .await;
        // The worker can send spans, so the exporter would wait for it.
        drop(worker);
        result.and_then(fail_if_terminated)
    };

    if let Some(traces) = traces {
        traces.close().await;
    }
    result
}

/// If an evicted Pod's container exits with 0, the kubelet can report the Pod as `Succeeded`, without the eviction.
fn fail_if_terminated(stopped: Option<JobStop>) -> anyhow::Result<()> {
    if stopped == Some(JobStop::Terminated) {
        bail!("the Pod was terminated during its run");
    }
    Ok(())
}
