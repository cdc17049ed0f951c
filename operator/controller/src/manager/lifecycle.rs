//! Runs the watches and background tasks of a started operator, and stops them in order.

use std::sync::{Arc, atomic::Ordering};

use ashlar_controller_integrations::task::Services;
use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;
use ashlar_controller_reconciler::{
    cluster::{
        inputs::service_accounts::ServiceAccountMode,
        membership::Membership,
        requests::cache::ApiCache,
        watches::trigger::{ReconcileTrigger, Requests, Scope},
    },
    workspace::{context::Context, reconcile},
};
use ashlar_controller_runs::{executor::in_process::InProcessExecutor, run::queue::FairQueue};
use ashlar_provider::WarmPool;
use ashlar_store::kube::{OperatorKey, Presence};
use kube::Client;
use tokio::{sync::watch, task::JoinSet};

use super::{
    access,
    args::OperatorArgs,
    http::Readiness,
    process::{self, store_error},
    rescue, retained_states,
    watches::Watches,
};

/// How many times the shutdown tries to record the result of a run, before it leaves that to the next replica.
const MAX_REPORT_ATTEMPTS: usize = 3;

pub(super) struct Operator {
    pub(super) args: OperatorArgs,
    /// The name of this replica.
    pub(super) name: String,
    pub(super) services: Arc<Services>,
    pub(super) watch_client: Client,
    pub(super) cache: ApiCache,
    pub(super) key: OperatorKey,
    /// This replica's Lease, which shows other replicas that its state locks are still in use.
    pub(super) presence: Presence,
    pub(super) readiness: Arc<Readiness>,
    pub(super) executor: Arc<InProcessExecutor>,
    pub(super) plans: Arc<FairQueue>,
    pub(super) pool: Option<Arc<WarmPool>>,
}

impl Operator {
    /// Returns after `shutdown` is set, once the results of all runs are recorded.
    pub(super) async fn serve(
        self,
        trigger: ReconcileTrigger,
        requests: Vec<(Scope, Requests)>,
        mut shutdown: watch::Receiver<bool>,
    ) -> anyhow::Result<()> {
        let args = &self.args;
        let context = &self.services.context;
        let client = &context.client;
        let scopes = &args.scopes();
        tracing::info!(replica = self.presence.id(), "starting the operator");

        let _maintenance = self.start_maintenance();
        let protection = &context.options.namespace_protection;
        let _protection_watches = protection
            .as_ref()
            .map(|protection| protection.watch(&self.watch_client));
        let annotating: JoinSet<_> = protection
            .iter()
            .map(|protection| protection.clone().maintain())
            .collect();

        let mut membership =
            Membership::new(client, &args.operator_namespace, &group(args, scopes), &self.name);
        // Find the other replicas first, or this replica would briefly claim every Workspace.
        membership.observe(&context.ownership).await;

        let (stop_watches, watches_stopped) = watch::channel(false);
        let watches = Watches {
            context: context.clone(),
            client: self.watch_client,
            cache: self.cache,
            trigger,
            readiness: self.readiness.clone(),
            service_accounts: args.service_accounts != ServiceAccountMode::Disabled,
            jobs: self.services.previews.jobs.clone(),
            rescue: args.protect_namespaces.then(|| {
                Arc::new(rescue::StateRescue {
                    client: client.clone(),
                    key: self.key,
                    presence: self.presence.clone(),
                    operator_namespace: args.operator_namespace.clone(),
                    binding: args.rescue_binding.clone(),
                    scopes: scopes.to_vec(),
                    pending: Default::default(),
                })
            }),
            label_selector: args.watch_label_selector.clone(),
            checks_namespace: args.checks.checks_namespace.clone(),
            shutdown: watches_stopped,
        };

        let grace = args.shutdown_period();
        let (stop_integrations, integrations_stopped) = watch::channel(false);
        let integrations = watches.serve_integrations(&self.services, scopes, &integrations_stopped);

        let lifecycle = async {
            let serve = async {
                // `follow` tracks the other replicas, and `maintain` also announces this replica to them. Announce it
                // only once it has listed the Workspaces: a replica that cannot list them must not take any from the
                // others.
                tokio::select! {
                    () = self.readiness.wait() => {}
                    () = membership.follow(&context.ownership) => {}
                }
                membership.maintain(&context.ownership).await
            };
            tokio::select! {
                () = serve => {}
                _ = shutdown.wait_for(|requested| *requested) => {}
            }

            tracing::info!("shutting down; waiting for active runs");
            // Stop updating the annotations that protect namespaces. A new replica may have other settings, and the two
            // would overwrite each other's annotations.
            drop(annotating);
            let hand_over = async {
                context.draining.store(true, Ordering::SeqCst);
                stop_integrations.send_replace(true);
                membership.leave().await;
                integrations.join_all().await;
            };
            // The reconciler keeps running meanwhile, and publishes each result when its run finishes.
            tokio::join!(biased; self.executor.drain(grace), hand_over);
            stop_watches.send_replace(true);
        };
        tokio::join!(watches.run(requests), lifecycle);

        // A reconcile that was in progress may have started another run.
        self.executor.drain(grace).await;
        if let Some(pool) = &self.pool {
            pool.close().await;
        }
        for workspace in self.executor.workspaces() {
            report_last_run(context, &workspace).await;
        }
        if let Some(protection) = protection {
            protection.flush().await;
        }
        self.presence.leave().await.map_err(store_error)
    }

    /// Starts the periodic tasks, which run until the result is dropped.
    fn start_maintenance(&self) -> JoinSet<()> {
        let mut tasks = JoinSet::new();
        if let Some(pool) = &self.pool {
            tasks.spawn(pool.clone().run_eviction());
        }
        tasks.spawn(self.plans.clone().adapt(self.pool.clone()));
        tasks.spawn(process::release_free_memory());
        if self.args.metrics_address.is_some() {
            tasks.spawn(retained_states::report(
                self.services.context.clone(),
                self.args.scopes(),
            ));
            for scope in self.args.scopes() {
                let context = self.services.context.clone();
                tasks.spawn(access::report(context, self.readiness.clone(), scope));
            }
        }
        tasks
    }
}

/// Identifies the group of replicas that watch the same Workspaces and divide them among themselves.
fn group(args: &OperatorArgs, scopes: &[Scope]) -> String {
    serde_json::json!([args.key_secret, scopes, args.watch_label_selector]).to_string()
}

/// Reconciles a Workspace once more at shutdown, so that its status records the result of its last run.
async fn report_last_run(context: &Context, WorkspaceRef { namespace, name, .. }: &WorkspaceRef) {
    for _ in 0..MAX_REPORT_ATTEMPTS {
        let Err(error) = reconcile(context, namespace, name).await else {
            return;
        };
        tracing::warn!(%error, namespace, name, "failed to record the result of a run");
    }
}
