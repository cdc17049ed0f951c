//! Opens, renews and closes ephemeral resources.
//!
//! Ephemeral resources are never stored, so a plan and its apply each open them. Renewals run concurrently with the
//! walk, so that a slow renewal blocks no step. Each opened instance is closed exactly once. Unlike in Terraform, that
//! includes failed and canceled walks.
//!
//! Behavior reference: Terraform `internal/resources/ephemeral`, `transform_ephemeral_resource_close.go`.

use std::{collections::BTreeMap, convert::Infallible, sync::Arc};

use ashlar_addr::{ConfigResource, ResourceInstance};
use ashlar_diag::{Diags, Severity};
use ashlar_port::{Activity, HostServices, OpenedResource, Provider, ProviderDiag};
use ashlar_syntax::Body;
use ashlar_value::{Marks, Value};
use futures::{
    StreamExt,
    channel::mpsc::{UnboundedReceiver, UnboundedSender, unbounded},
    future::{Either, join_all, select},
    select_biased,
    stream::FuturesUnordered,
};
use parking_lot::Mutex;

use super::Engine;
use crate::{
    graph::Node,
    model::Check,
    runtime::{
        Expansion, Instance, ModuleValues, combine, expand_resource, fail_on_errors, into_result, locate_all,
        merge_results,
    },
};

/// Prevents a busy loop if a provider always requests immediate renewal.
const MIN_RENEWAL_INTERVAL_MS: u64 = 100;

/// The open ephemeral resources of a walk.
pub(crate) struct Ephemerals<'a> {
    /// The open instances, in the order in which they were opened.
    open: Mutex<Vec<Arc<OpenInstance<'a>>>>,
    /// Sends each instance that needs renewal to the renewal loop.
    renewal_sender: UnboundedSender<FirstRenewal<'a>>,
    renewal_receiver: async_lock::Mutex<UnboundedReceiver<FirstRenewal<'a>>>,
}

/// An instance that needs renewal, and when to renew it for the first time.
struct FirstRenewal<'a> {
    open: Arc<OpenInstance<'a>>,
    /// A Unix time in milliseconds.
    renew_at: u64,
}

struct OpenInstance<'a> {
    address: ResourceInstance,
    provider: Arc<dyn Provider>,
    body: &'a Body,
    /// The private data that the provider returned when it opened the instance. The close call sends this data, even if
    /// renewals have returned newer data. Behavior reference: Terraform `node_resource_ephemeral.go`.
    opened: Vec<u8>,
    /// The private data for the next renewal, or `None` once closed. The lock makes closing wait for a running renewal.
    private: async_lock::Mutex<Option<Vec<u8>>>,
}

impl Default for Ephemerals<'_> {
    fn default() -> Self {
        let (renewal_sender, renewal_receiver) = unbounded();
        Self {
            open: Mutex::default(),
            renewal_sender,
            renewal_receiver: async_lock::Mutex::new(renewal_receiver),
        }
    }
}

impl<'a> Ephemerals<'a> {
    /// Registers an opened instance for renewal and closing.
    pub(crate) fn register(
        &self,
        address: &ResourceInstance,
        provider: Arc<dyn Provider>,
        body: &'a Body,
        opened: &OpenedResource,
    ) {
        let open = Arc::new(OpenInstance {
            address: address.clone(),
            provider,
            body,
            opened: opened.private.clone(),
            private: async_lock::Mutex::new(Some(opened.private.clone())),
        });

        if let Some(renew_at) = opened.renew_at {
            // Sending cannot fail, because `self` owns the receiver.
            let _ = self.renewal_sender.unbounded_send(FirstRenewal {
                open: open.clone(),
                renew_at,
            });
        }
        self.open.lock().push(open);
    }

    /// Removes and returns the instances of `resource`. With `None`, takes all instances, in reverse order of opening.
    fn take(&self, resource: Option<&ConfigResource>) -> Vec<Arc<OpenInstance<'a>>> {
        let mut open = self.open.lock();
        let Some(resource) = resource else {
            return open.drain(..).rev().collect();
        };
        let matching = open.extract_if(.., |instance| instance.address.resource.config() == *resource);
        matching.collect()
    }
}

impl<'a> Engine<'a> {
    /// Runs `work` while renewing the open ephemeral resources.
    pub async fn with_renewals<T>(&self, work: impl Future<Output = T>) -> T {
        let work = std::pin::pin!(work);
        let renewals = std::pin::pin!(self.renew());
        match select(work, renewals).await {
            Either::Left((output, _)) => output,
            Either::Right((never, _)) => match never {},
        }
    }

    /// Renews each instance that is registered, concurrently and without ever returning.
    async fn renew(&self) -> Infallible {
        let mut renewal_receiver = self.ephemerals.renewal_receiver.lock().await;
        let mut renewals = FuturesUnordered::new();
        loop {
            select_biased! {
                first = renewal_receiver.select_next_some() => {
                    renewals.push(self.keep_renewed(first.open, first.renew_at));
                }
                () = renewals.select_next_some() => {}
            }
        }
    }

    /// Renews an instance until it is closed or a renewal fails. As in Terraform, a failure is only a progress event,
    /// because the run may no longer need the instance.
    async fn keep_renewed(&self, open: Arc<OpenInstance<'a>>, mut renew_at: u64) {
        loop {
            wait_until(self.outside, renew_at).await;

            // Other provider calls take a permit, which limits their concurrency. A renewal takes none, because the
            // calls that hold the permits may need this instance to stay valid.
            let mut private = open.private.lock().await;
            let Some(data) = &*private else { return };
            let reporter = self.start_progress(&open.address, None, Activity::Renew, None);
            let response = open.provider.renew_ephemeral(open.kind(), data).await;
            if response.has_errors() {
                return;
            }

            reporter.completed(None);
            *private = Some(response.value.private);
            drop(private);

            let Some(next) = response.value.renew_at else {
                return;
            };
            renew_at = next.max(self.outside.unix_ms().saturating_add(MIN_RENEWAL_INTERVAL_MS));
        }
    }

    /// Closes the open instances of an ephemeral resource.
    pub async fn release(&self, resource: &ConfigResource) -> Result<Diags, Diags> {
        let diags = self.close_each(self.ephemerals.take(Some(resource))).await;
        into_result(diags)
    }

    /// Closes all remaining ephemeral resources.
    pub async fn release_all(&self) -> Diags {
        self.close_each(self.ephemerals.take(None)).await
    }

    /// Closes instances sequentially, because one may have been opened with the result of another.
    async fn close_each(&self, all: Vec<Arc<OpenInstance<'a>>>) -> Diags {
        let mut diags = Diags::new();
        for open in all {
            let _permit = self.permit().await;
            let was_open = open.private.lock().await.take().is_some();
            if !was_open {
                continue;
            }

            let reporter = self.start_progress(&open.address, None, Activity::Close, None);
            let new_diags = open.provider.close_ephemeral(open.kind(), &open.opened).await;
            let is_error = |diag: &ProviderDiag| diag.severity == Severity::Error;
            if !new_diags.iter().any(is_error) {
                reporter.completed(None);
            }
            diags.extend(locate_all(new_diags, open.body, &open.address));
        }
        diags
    }

    /// Opens an ephemeral resource in all instances of its module. `on_check` receives the results of its conditions.
    pub async fn open(
        &self,
        resource: &ConfigResource,
        on_check: &(impl Fn(&ResourceInstance, Check) + Sync),
    ) -> Result<Diags, Diags> {
        let modules = self.values.instances(&resource.module);
        let visits = modules
            .iter()
            .map(|module| self.open_in_module(module, resource, on_check));
        merge_results(join_all(visits).await)
    }

    async fn open_in_module(
        &self,
        module: &Arc<ModuleValues<'a>>,
        resource: &ConfigResource,
        on_check: &(impl Fn(&ResourceInstance, Check) + Sync),
    ) -> Result<Diags, Diags> {
        let Some(config) = self.tree.resource(resource) else {
            return Ok(Diags::new());
        };
        let schema = self.block_schema(&resource.resource, config)?;
        let address = resource.resource.within(module.address.clone());
        let expansion = expand_resource(config, module, self.may_defer)?;

        let node = Node::Resource(resource.clone());
        if matches!(expansion, Expansion::Unknown) || self.deferrals.lock().covers(&node) {
            self.deferrals.lock().defer_node(&node);
            module.set_resource(&resource.resource, Value::dynamic().with_marks(Marks::EPHEMERAL));
            return Ok(Diags::new());
        }

        let keys = expansion.keys();
        let opened = join_all(keys.iter().map(|key| async {
            let address = address.instance(key.clone());
            let repetition = expansion.repetition(key);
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
                on_check(&instance.address, check);
            }
            result
        }))
        .await;

        let mut diags = Diags::new();
        let mut values = BTreeMap::new();
        for (key, result) in keys.into_iter().zip(opened) {
            if let Some((value, warnings)) = diags.take(result) {
                values.insert(key, value);
                diags.extend(warnings);
            }
        }
        fail_on_errors(&mut diags)?;

        let value = match expansion {
            Expansion::Switched(false) => Value::null(schema.block.ty()),
            expansion => combine(&expansion, values),
        };
        module.set_resource(&resource.resource, value);
        Ok(diags)
    }
}

impl OpenInstance<'_> {
    fn kind(&self) -> &str {
        &self.address.resource.resource.kind
    }
}

/// Waits until a Unix time in milliseconds, even if a pause ends early.
async fn wait_until(outside: &dyn HostServices, renew_at: u64) {
    loop {
        let remaining = renew_at.saturating_sub(outside.unix_ms());
        if remaining == 0 {
            return;
        }
        outside.pause(remaining).await;
    }
}
