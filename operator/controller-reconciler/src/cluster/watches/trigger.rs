//! Requests a reconcile without a change to the Workspace.

use std::collections::BTreeMap;

use ashlar_api::Workspace;
use futures::channel::mpsc::{self, UnboundedReceiver, UnboundedSender};
use kube::{Api, Client, Resource, core::NamespaceResourceScope, runtime::reflector::ObjectRef};

/// A watched namespace, or `None` for the whole cluster.
pub type Scope = Option<String>;
pub type Requests = UnboundedReceiver<ObjectRef<Workspace>>;

pub fn scoped_api<K>(client: &Client, scope: &Scope) -> Api<K>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>,
{
    match scope {
        Some(namespace) => Api::namespaced(client.clone(), namespace),
        None => Api::all(client.clone()),
    }
}

/// Sends requests to the controller of each scope. The queues are unbounded because a controller drains them
/// continuously and removes duplicates.
#[derive(Clone)]
pub struct ReconcileTrigger(BTreeMap<Scope, UnboundedSender<ObjectRef<Workspace>>>);

impl ReconcileTrigger {
    /// Returns the trigger and the stream of requests for each scope.
    pub fn new(scopes: &[Scope]) -> (Self, Vec<(Scope, Requests)>) {
        let mut senders = BTreeMap::new();
        let mut receivers = Vec::new();
        for scope in scopes {
            let (sender, receiver) = mpsc::unbounded();
            senders.insert(scope.clone(), sender);
            receivers.push((scope.clone(), receiver));
        }
        (Self(senders), receivers)
    }

    pub fn send(&self, namespace: &str, name: &str) {
        let target = ObjectRef::new(name).within(namespace);
        if let Some(queue) = self.0.get(&target.namespace).or_else(|| self.0.get(&None)) {
            // The receiver is closed during shutdown.
            let _ = queue.unbounded_send(target);
        }
    }
}
