//! Watches Workspaces and the objects that they refer to, and reconciles the affected Workspaces.

use std::sync::{Arc, atomic::Ordering};

use ashlar_api::{InputKind, SourceKind, Workspace};
use futures::{FutureExt, StreamExt, channel::mpsc};
use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use kube::{
    Api, Client, Resource, ResourceExt,
    runtime::{
        Controller, WatchStreamExt, controller,
        reflector::{self, ObjectRef},
        watcher,
    },
};
use tokio::{sync::watch, task::JoinSet};

use crate::{
    context::Context,
    flux,
    http::Readiness,
    identity::Identity,
    index::Reference,
    pass::{on_error, pass},
};

/// Maximum number of concurrent reconciles. They are short, but each waits for the API server a few times.
const PASSES: u16 = 32;

/// Watches and reconciles until `stopping` is set. `watching` is a client without a read timeout.
pub(crate) async fn control(
    context: &Arc<Context>,
    watching: &Client,
    poked: Vec<(Option<String>, mpsc::UnboundedReceiver<ObjectRef<Workspace>>)>,
    stopping: watch::Receiver<bool>,
    readiness: &Arc<Readiness>,
) {
    let mut controllers = Vec::new();
    for (namespace, poked) in poked {
        let woken = futures::stream::select(
            wake::<Secret>(context, watching, namespace.as_deref(), InputKind::Secret),
            wake::<ConfigMap>(context, watching, namespace.as_deref(), InputKind::ConfigMap),
        );
        controllers.push((namespace, futures::stream::select(woken, poked)));
    }
    let runs = controllers.into_iter().map(|(namespace, own)| {
        let (mut stopping, flag) = (stopping.clone(), context.clone());
        let end = async move {
            // A dropped sender also means shutdown.
            let _ = stopping.wait_for(|stopping| *stopping).await;
            flag.draining.store(true, Ordering::SeqCst);
        }
        .shared();
        // A graceful shutdown waits for the first list, which may never succeed.
        let abandoned = {
            let (end, namespace) = (end.clone(), namespace.clone());
            async move {
                end.await;
                if readiness.is_listed(&namespace) {
                    std::future::pending::<()>().await;
                }
            }
        };
        let (reader, writer) = reflector::store();
        let readiness = readiness.clone();
        let workspaces = watcher(
            api::<Identity<Workspace>>(watching, namespace.as_deref()),
            watcher::Config::default(),
        )
        .inspect(move |event| {
            if matches!(event, Ok(watcher::Event::InitDone)) {
                readiness.listed(&namespace);
            }
        })
        .reflect(writer);
        Controller::for_stream(workspaces.applied_objects(), reader)
            .with_config(controller::Config::default().concurrency(PASSES))
            .reconcile_on(own.map(|target| target.into_kind_unchecked(())))
            .graceful_shutdown_on(end)
            .run(
                |object, context| pass(ObjectRef::from_obj(&*object).into_kind_unchecked(()), context),
                on_error,
                context.clone(),
            )
            .take_until(abandoned)
            .for_each(|result| async move {
                match result {
                    Ok(_)
                    | Err(controller::Error::ObjectNotFound(_) | controller::Error::ReconcilerFailed(..)) => {
                    }
                    Err(controller::Error::QueueError(error)) => {
                        tracing::warn!(%error, "failed to watch Workspaces; retrying")
                    }
                    Err(error) => tracing::warn!(%error, "failed to schedule a reconcile"),
                }
            })
    });
    futures::future::join_all(runs).await;
}

/// Watches Flux's sources until it is dropped.
pub(crate) fn watch_sources(
    context: &Arc<Context>,
    watching: &Client,
    namespaces: &[Option<String>],
) -> JoinSet<()> {
    let mut watches = JoinSet::new();
    for namespace in namespaces {
        for kind in SourceKind::ALL {
            watches.spawn(flux::watch(
                context.clone(),
                watching.clone(),
                namespace.clone(),
                kind,
            ));
        }
    }
    watches
}

/// The Workspaces that refer to a changed object of this kind.
fn wake<K>(
    context: &Arc<Context>,
    watching: &Client,
    namespace: Option<&str>,
    kind: InputKind,
) -> impl futures::Stream<Item = ObjectRef<Workspace>> + Send + 'static
where
    K: Resource<DynamicType = ()> + Clone + std::fmt::Debug + serde::de::DeserializeOwned + Send + 'static,
    K: Resource<Scope = k8s_openapi::NamespaceResourceScope>,
{
    let index = context.index.clone();
    // Contents are read during the reconcile.
    watcher(
        api::<Identity<K>>(watching, namespace),
        watcher::Config::default(),
    )
    .default_backoff()
    .touched_objects()
    .filter_map(move |event| {
        let woken = match event {
            Ok(object) => {
                let namespace = object.namespace().unwrap_or_default();
                let reference = Reference {
                    kind,
                    name: object.name_any(),
                };
                let readers = index.readers(&reference.object(&namespace)).into_iter();
                Some(
                    readers
                        .map(|(namespace, name)| ObjectRef::new(&name).within(&namespace))
                        .collect::<Vec<_>>(),
                )
            }
            Err(error) => {
                tracing::warn!(%error, kind = kind.as_str(), "a watch failed; retrying");
                None
            }
        };
        async move { woken }
    })
    .flat_map(futures::stream::iter)
}

fn api<K>(client: &Client, namespace: Option<&str>) -> Api<K>
where
    K: Resource<DynamicType = (), Scope = k8s_openapi::NamespaceResourceScope>,
{
    match namespace {
        Some(namespace) => Api::namespaced(client.clone(), namespace),
        None => Api::all(client.clone()),
    }
}
