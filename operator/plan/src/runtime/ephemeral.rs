//! Opens, renews and closes ephemeral resources.
//!
//! They are never stored, so planning and applying each open their own. Renewals run concurrently with the walk, so
//! that a slow one blocks no step. Each opened instance is closed exactly once. Unlike in Terraform, that includes
//! failed and canceled walks.
//!
//! Behavior reference: Terraform `internal/resources/ephemeral`, `transform_ephemeral_resource_close.go`.

use std::{
    convert::Infallible,
    hash::Hash,
    sync::{Arc, Mutex},
};

use ashlar_addr::{ConfigResource, Mode, ResourceInstance};
use ashlar_diag::{Diags, Severity};
use ashlar_graph::Graph;
use ashlar_port::{Activity, Opened, Outside, Provider, ProviderDiag};
use ashlar_syntax::Body;
use ashlar_value::{Marks, Value};
use futures::{
    StreamExt,
    channel::mpsc::{UnboundedReceiver, UnboundedSender, unbounded},
    future::{Either, join_all, select},
    select_biased,
    stream::FuturesUnordered,
};

use crate::{
    graph::node::Node,
    model::Check,
    runtime::{
        engine::{Engine, lock},
        expand::expand_resource,
        instance::Instance,
        provider_diags::place_all,
        values::{Expansion, ModuleValues, combine},
    },
};

/// Prevents a busy loop if a provider always requests immediate renewal.
const PAUSE: u64 = 100;

/// The open ephemeral resources of a walk.
pub(crate) struct Ephemerals<'a> {
    /// In the order they were opened.
    open: Mutex<Vec<Arc<Open<'a>>>>,
    /// Sends each instance and its first renewal time to the renewal loop.
    renewing: UnboundedSender<(Arc<Open<'a>>, u64)>,
    renewed: async_lock::Mutex<UnboundedReceiver<(Arc<Open<'a>>, u64)>>,
}

struct Open<'a> {
    address: ResourceInstance,
    provider: Arc<dyn Provider>,
    body: &'a Body,
    /// The private data from opening. The close call uses it even after renewals. Behavior reference: Terraform
    /// `node_resource_ephemeral.go`.
    opened: Vec<u8>,
    /// The private data for the next renewal, or `None` once closed. The lock makes closing wait for a running renewal.
    private: async_lock::Mutex<Option<Vec<u8>>>,
}

impl Default for Ephemerals<'_> {
    fn default() -> Self {
        let (renewing, renewed) = unbounded();
        Self {
            open: Mutex::default(),
            renewing,
            renewed: async_lock::Mutex::new(renewed),
        }
    }
}

impl<'a> Ephemerals<'a> {
    /// Registers an opened instance for renewal and closing.
    pub(crate) fn note(
        &self,
        address: &ResourceInstance,
        provider: Arc<dyn Provider>,
        body: &'a Body,
        opened: &Opened,
    ) {
        let open = Arc::new(Open {
            address: address.clone(),
            provider,
            body,
            opened: opened.private.clone(),
            private: async_lock::Mutex::new(Some(opened.private.clone())),
        });
        if let Some(at) = opened.renew_at {
            // Sending cannot fail, because `self` owns the receiver.
            let _ = self.renewing.unbounded_send((open.clone(), at));
        }
        lock(&self.open).push(open);
    }

    /// Removes the instances of one resource or, with `None`, all instances in reverse order of opening.
    fn take(&self, resource: Option<&ConfigResource>) -> Vec<Arc<Open<'a>>> {
        let mut open = lock(&self.open);
        let Some(resource) = resource else {
            let mut all = std::mem::take(&mut *open);
            all.reverse();
            return all;
        };
        let (of, others) = std::mem::take(&mut *open)
            .into_iter()
            .partition(|one| one.address.resource.config() == *resource);
        *open = others;
        of
    }
}

impl<'a> Engine<'a> {
    /// Runs `work` while renewing the open ephemeral resources.
    pub async fn with_renewals<T>(&self, work: impl Future<Output = T>) -> T {
        let work = std::pin::pin!(work);
        let renewals = std::pin::pin!(self.renew());
        match select(work, renewals).await {
            Either::Left((done, _)) => done,
            Either::Right((never, _)) => match never {},
        }
    }

    async fn renew(&self) -> Infallible {
        let mut renewed = self.ephemerals.renewed.lock().await;
        let mut going = FuturesUnordered::new();
        loop {
            select_biased! {
                (open, at) = renewed.select_next_some() => going.push(self.keep_renewed(open, at)),
                () = going.select_next_some() => {}
            }
        }
    }

    /// Renews an instance until it is closed or a renewal fails. As in Terraform, a failure is only a progress event,
    /// because the run may no longer need the instance.
    async fn keep_renewed(&self, open: Arc<Open<'a>>, mut at: u64) {
        loop {
            wait_until(self.outside, at).await;
            // A renewal takes no permit, so that it never waits for the calls that rely on it.
            let mut private = open.private.lock().await;
            let Some(held) = &*private else { return };
            let watch = self.watch(&open.address, None, Activity::Renew, None);
            let answer = open.provider.renew_ephemeral(open.kind(), held).await;
            if answer.has_errors() {
                return;
            }
            watch.completed(None);
            *private = Some(answer.value.private);
            drop(private);
            let Some(next) = answer.value.renew_at else {
                return;
            };
            at = next.max(self.outside.unix_ms().saturating_add(PAUSE));
        }
    }

    /// Closes the open instances of an ephemeral resource.
    pub async fn release(&self, resource: &ConfigResource) -> Result<Diags, Diags> {
        let diags = self.close_each(self.ephemerals.take(Some(resource))).await;
        if diags.has_errors() { Err(diags) } else { Ok(diags) }
    }

    /// Closes all remaining ephemeral resources.
    pub async fn release_all(&self) -> Diags {
        self.close_each(self.ephemerals.take(None)).await
    }

    /// Closes instances sequentially, because one may have been opened with the result of another.
    async fn close_each(&self, all: Vec<Arc<Open<'a>>>) -> Diags {
        let mut diags = Diags::new();
        for open in all {
            let _permit = self.permit().await;
            if open.private.lock().await.take().is_none() {
                continue;
            }
            let watch = self.watch(&open.address, None, Activity::Close, None);
            let told = open.provider.close_ephemeral(open.kind(), &open.opened).await;
            let is_error = |diag: &ProviderDiag| diag.severity == Severity::Error;
            if !told.iter().any(is_error) {
                watch.completed(None);
            }
            diags.extend(place_all(told, open.body, &open.address));
        }
        diags
    }

    /// Opens an ephemeral resource in all instances of its module. `on_check` receives the results of its conditions.
    pub async fn open(
        &self,
        resource: &ConfigResource,
        note: &(impl Fn(&ResourceInstance, Check) + Sync),
    ) -> Result<Diags, Diags> {
        let modules = self.values.instances(&resource.module);
        let opened = join_all(modules.iter().map(|module| self.open_in(module, resource, note))).await;
        let mut diags = Diags::new();
        let mut failed = false;
        for result in opened {
            failed |= result.is_err();
            let (Ok(told) | Err(told)) = result;
            diags.extend(told);
        }
        if failed { Err(diags) } else { Ok(diags) }
    }

    async fn open_in(
        &self,
        module: &Arc<ModuleValues<'a>>,
        resource: &ConfigResource,
        note: &(impl Fn(&ResourceInstance, Check) + Sync),
    ) -> Result<Diags, Diags> {
        let Some(config) = self.tree.resource(resource) else {
            return Ok(Diags::new());
        };
        let schema = self
            .resource_schema(&config.provider_config.provider, &resource.resource)
            .map_err(|diags| diags.map(|diag| diag.or_at(config.header)))?;
        let address = resource.resource.within(module.address.clone());
        let expansion = expand_resource(config, module, self.defers)?;
        let node = Node::Resource(resource.clone());
        if matches!(expansion, Expansion::Unknown) || lock(&self.deferrals).covers(&node) {
            lock(&self.deferrals).defer_node(&node);
            module.set_resource(&resource.resource, Value::dynamic().with_marks(Marks::EPHEMERAL));
            return Ok(Diags::new());
        }
        let keys = expansion.keys();
        let opened = join_all(keys.iter().map(|key| async {
            let (address, repetition) = (address.instance(key.clone()), expansion.repetition(key));
            let provider = self.provider_of(config, module, &address, &repetition)?;
            let instance = Instance {
                engine: self,
                address,
                module: module.clone(),
                config,
                provider,
                schema,
                repetition,
                dependencies: Arc::default(),
                create_before_destroy: false,
            };
            let (check, result) = instance.open(&config.body).await;
            if config.has_conditions() {
                note(&instance.address, check);
            }
            result
        }))
        .await;
        let mut diags = Diags::new();
        let mut values = std::collections::BTreeMap::new();
        for (key, result) in keys.into_iter().zip(opened) {
            match result {
                Ok((value, told)) => {
                    values.insert(key, value);
                    diags.extend(told);
                }
                Err(told) => diags.extend(told),
            }
        }
        if diags.has_errors() {
            return Err(diags);
        }
        let value = match expansion {
            Expansion::Switched(false) => Value::null(schema.block.ty()),
            expansion => combine(&expansion, values),
        };
        module.set_resource(&resource.resource, value);
        Ok(diags)
    }
}

impl Open<'_> {
    fn kind(&self) -> &str {
        &self.address.resource.resource.kind
    }
}

pub(crate) fn is_ephemeral(resource: &ConfigResource) -> bool {
    resource.resource.mode == Mode::Ephemeral
}

/// Waits until a Unix time in milliseconds, even if a pause ends early.
async fn wait_until(outside: &dyn Outside, at: u64) {
    loop {
        let left = at.saturating_sub(outside.unix_ms());
        if left == 0 {
            return;
        }
        outside.pause(left).await;
    }
}

/// Adds the node that `release` returns for each ephemeral resource. It runs after all dependents of the resource, and
/// after the release of the ephemeral ones. `is_barrier` identifies nodes that do no work and need not be awaited.
pub(crate) fn add_releases<N: Clone + Eq + Hash + Ord>(
    graph: &mut Graph<N>,
    release: impl Fn(&N) -> Option<N>,
    idle: impl Fn(&N) -> bool,
) {
    let opened: Vec<(N, N)> = graph
        .nodes()
        .filter_map(|node| Some((node.clone(), release(node)?)))
        .collect();
    let mut edges = Vec::new();
    for (node, closing) in &opened {
        let needing = graph.needing([node]);
        // Waiting for the last dependents implies waiting for all of them.
        let last = needing
            .iter()
            .filter(|needing| !idle(needing) && graph.dependents(needing).all(&idle));
        let mut before: Vec<&N> = last.copied().collect();
        before.extend(
            opened
                .iter()
                .filter(|(other, _)| other != node && needing.contains(other))
                .map(|(_, closing)| closing),
        );
        before.push(node);
        before.sort();
        edges.extend(before.into_iter().map(|before| (closing.clone(), before.clone())));
    }
    for (closing, before) in edges {
        graph.depend(closing, before);
    }
}
