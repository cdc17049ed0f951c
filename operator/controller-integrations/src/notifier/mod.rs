//! Reports the changes of Workspaces to the receiver of one Notifier.
//!
//! `Workspace -> facts -> transitions -> outbox -> batch -> sender -> receiver`
//!
//! The Notifier's status is the only record of messages. One conditional write records a transition and queues its message, and an attempt
//! is written before its request starts. Only this file, `worker` and `selection` perform I/O.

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
use ashlar_controller_model::message::api_error;
use futures::future::BoxFuture;

use self::worker::Worker;
use crate::task::Task;

const CONFLICT_DELAY: Duration = Duration::from_millis(100);
const ERROR_DELAY: Duration = Duration::from_secs(2);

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
    let (namespace, name) = (task.namespace.clone(), task.name.clone());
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
        let delay = match worker.update(changes.take()).await {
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
