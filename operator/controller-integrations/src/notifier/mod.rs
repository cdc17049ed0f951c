//! Reports the changes of Workspaces to the receiver of one Notifier.
//!
//! `Workspace -> facts -> transitions -> outbox -> batch -> sender -> receiver`
//!
//! Each Notifier has one task, on the replica that owns it. The task reads Workspaces, and never writes to them.
//!
//! 1. `facts` extracts from each Workspace's status the *facts* that messages depend on.
//! 2. `transitions` compares the facts with the Workspace's `record`, which says what was last reported. Each
//!    difference is a *transition*. `tracker` runs this comparison for all Workspaces.
//! 3. Each transition adds a message to the `outbox`, which is the queue of unsent messages.
//! 4. Workspaces that become busy together, for example after one commit, form a *wave*. For Slack and Teams, `batch`
//!    combines the messages of a wave.
//! 5. `sender` *claims* a message: it notes in the Notifier's status that this task will send it, so that no other task
//!    does. `worker` then sends the message.
//!
//! The Notifier's status stores the records, the outbox and the claim. Waves are not stored.
//!
//! | Module | Purpose |
//! |---|---|
//! | `worker` | Reads the Notifier, writes its status, and sends the requests |
//! | `selection` | Reads the Workspaces that `spec.selector` matches |
//! | `gate`, `health`, `activity` | Parts of the facts: a denied or unapproved plan, a failure, and work in progress |
//! | `waves` | Divides the busy Workspaces into waves |
//!
//! Only this file, `worker` and `selection` perform I/O.
//!
//! # Invariants
//!
//! - One conditional write records a transition and queues its message.
//! - A message leaves the outbox only when it is delivered or has failed. The exception is a chat message that asks for
//!   approval, which is withdrawn when its plan no longer awaits approval.
//! - A message is sent twice only if the receiver's acknowledgement of the first request was not recorded.
//! - A message contains no values, errors or resource addresses.

mod activity;
mod batch;
mod facts;
mod gate;
mod health;
mod outbox;
mod record;
mod selection;
mod sender;
#[cfg(test)]
mod tests;
mod tracker;
mod transitions;
mod waves;
mod worker;

use std::time::Duration;

use ashlar_api::Notifier;
use ashlar_controller_model::reporting::message::api_error;
use futures::future::BoxFuture;

use self::worker::Worker;
use crate::task::Task;

const CONFLICT_DELAY: Duration = Duration::from_millis(100);
const ERROR_DELAY: Duration = Duration::from_secs(2);

/// Runs the task of one Notifier, until the task is stopped or the Notifier is edited or deleted.
pub fn serve(task: Task) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        match task.object::<Notifier>().await {
            Ok(Some(notifier)) => run(&task, notifier).await,
            Ok(None) => {}
            Err(error) => tracing::warn!(error = api_error(&error), "failed to read the Notifier; retrying"),
        }
    })
}

async fn run(task: &Task, notifier: Notifier) {
    let namespace = task.namespace.clone();
    let name = task.name.clone();
    let secret = notifier.spec.secret_ref.name.clone();
    let changes = task.context().changes.subscribe(move |key| {
        key.namespace == namespace
            && match &*key.kind {
                "Workspace" => true,
                "Secret" => key.name == secret,
                "Notifier" => key.name == name,
                _ => false,
            }
    });

    let mut worker = Worker::new(task, notifier).await;
    loop {
        let result = worker.update(changes.take()).await;
        task.report_attempt(result.is_err());

        let delay = match result {
            Ok(Some(delay)) => delay,
            Ok(None) => break,
            Err(kube::Error::Api(status)) if status.code == 409 => CONFLICT_DELAY,
            Err(error) => {
                tracing::warn!(
                    error = api_error(&error),
                    "failed to update the Notifier; retrying"
                );
                ERROR_DELAY
            }
        };

        tokio::select! {
            biased;
            () = task.stopped() => break,
            () = worker.attempt_ended() => {}
            () = changes.changed() => {}
            () = ashlar_clock::sleep(delay) => {}
        }
    }

    worker.stop().await;
}
