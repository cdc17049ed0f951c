//! Runs the watches that update the `View`, from which the protective annotations of namespaces are derived.
//!
//! The reconciler's own watches cannot be reused. They deliver only names and versions, so each change would cost a
//! request.

use std::{fmt::Debug, future::ready, sync::Arc, time::Duration};

use ashlar_api::{ClusterProviderConfig, PlanPolicy, ProviderConfig, Workspace};
use ashlar_clock::Instant;
use ashlar_controller_model::states::state_record::StateRecord;
use ashlar_store::kube::StateEntry;
use futures::StreamExt;
use k8s_openapi::api::core::v1::{Namespace, Secret};
use kube::{
    Api, Client, Resource,
    runtime::{WatchStreamExt, watcher},
};
use parking_lot::Mutex;
use serde::de::DeserializeOwned;
use tokio::task::JoinSet;

use super::{
    destroy::{Destroy, foreign_dependencies, has_token},
    mirror::{Changed, Mirror},
    object::Lenient,
    view::{Member, ProtectionSettings, StateFacts, View},
};
use crate::cluster::{
    requests::identity::Identity,
    watches::trigger::{Scope, scoped_api},
};

/// Changes are collected for this long before a namespace is updated.
///
/// The delay also helps with several replicas. A replica first removes the annotations for a deleted Workspace, and
/// then removes its finalizer. Another replica that updated the namespace in between would restore the annotations.
pub(super) const DELAY: Duration = Duration::from_millis(300);
/// Limits the memory that a list of whole Workspaces takes.
const PAGE_SIZE: u32 = 100;
/// The label selector for state Secrets.
const STATES: &str = "tfstate=true";

/// Where the objects of one watch are stored, and in what form.
struct Feed<K, T> {
    mirror: for<'a> fn(&'a mut View, &Scope) -> &'a mut Mirror<T>,
    summarize: fn(Lenient<K>) -> Option<T>,
    /// Whether a missing CRD or permission means that there are no objects.
    is_optional: bool,
}

struct Watches {
    view: Arc<Mutex<View>>,
    tasks: JoinSet<()>,
}

/// Starts the watches, which run until the result is dropped.
pub(super) fn start(view: &Arc<Mutex<View>>, client: &Client, settings: &ProtectionSettings) -> JoinSet<()> {
    let mut watches = Watches {
        view: view.clone(),
        tasks: JoinSet::new(),
    };

    let namespaces = Feed::<Identity<Namespace>, _> {
        mirror: |view, _| &mut view.namespaces,
        summarize: |namespace| Some(namespace.metadata),
        is_optional: false,
    };
    watches.follow(Api::all(client.clone()), &None, None, namespaces);

    let policies = Feed::<PlanPolicy, _> {
        mirror: |view, _| &mut view.policies,
        summarize: |policy| Some(policy.decoded?.spec),
        is_optional: true,
    };
    watches.follow(Api::all(client.clone()), &None, None, policies);

    let cluster_configs = Feed::<ClusterProviderConfig, _> {
        mirror: |view, _| &mut view.token_configs,
        summarize: |config| has_token(&config.decoded?.spec.config.credential_files).then_some(()),
        is_optional: true,
    };
    watches.follow(Api::all(client.clone()), &None, None, cluster_configs);

    for scope in &settings.scopes {
        let workspaces = Feed::<Workspace, _> {
            mirror: |view, scope| &mut view.scopes.entry(scope.clone()).or_default().workspaces,
            summarize: member,
            is_optional: false,
        };
        let selector = settings.label_selector.clone();
        watches.follow(scoped_api(client, scope), scope, selector, workspaces);

        let configs = Feed::<ProviderConfig, _> {
            mirror: |view, scope| &mut view.scopes.entry(scope.clone()).or_default().token_configs,
            summarize: |config| has_token(&config.decoded?.spec.credential_files).then_some(()),
            is_optional: true,
        };
        watches.follow(scoped_api(client, scope), scope, None, configs);

        let states = Feed::<Identity<Secret>, _> {
            mirror: |view, scope| &mut view.scopes.entry(scope.clone()).or_default().states,
            summarize: state_facts,
            is_optional: false,
        };
        watches.follow(scoped_api(client, scope), scope, Some(STATES.to_owned()), states);
    }
    watches.tasks
}

/// Summarizes a Workspace. Returns `None` if it is being deleted and no longer has Ashlar's finalizer.
pub(super) fn member(workspace: Lenient<Workspace>) -> Option<Member> {
    if workspace.is_finalized() {
        return None;
    }

    let decoded = workspace.decoded.as_ref();
    Some(Member {
        uid: workspace.metadata.uid.clone().unwrap_or_default(),
        destroy: decoded.and_then(Destroy::of),
        uses: decoded.map(foreign_dependencies).unwrap_or_default(),
    })
}

/// Summarizes a state Secret from the record in its metadata. Returns `None` if nothing in the record affects a
/// destroy.
pub(super) fn state_facts(secret: Lenient<Identity<Secret>>) -> Option<StateFacts> {
    let record = StateEntry::from_metadata(&secret.metadata)?.record;
    let baseline = StateRecord::parse(record.as_deref()).baseline;

    let facts = StateFacts {
        protected: baseline.protected,
        former_owners: baseline.former_owners,
        // The record has only a hash for each `destroy = false` and for each destroy event that triggers an action. The
        // two kinds cannot be distinguished, so any hash may stand for an action.
        may_invoke: !baseline.destroy_settings.is_empty(),
    };
    (facts != StateFacts::default()).then_some(facts)
}

impl Watches {
    fn follow<K, T>(
        &mut self,
        api: Api<Lenient<K>>,
        scope: &Scope,
        selector: Option<String>,
        feed: Feed<K, T>,
    ) where
        K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned + Send + 'static,
        T: PartialEq + 'static,
    {
        let config = watcher::Config {
            label_selector: selector,
            ..watcher::Config::default().page_size(PAGE_SIZE)
        };
        let events = watcher(api, config).default_backoff().boxed();

        let view = self.view.clone();
        let scope = scope.clone();
        self.tasks.spawn(events.for_each(move |event| {
            feed.observe(&mut view.lock(), &scope, event);
            ready(())
        }));
    }
}

impl<K: Resource<DynamicType = ()>, T: PartialEq> Feed<K, T> {
    fn observe(&self, view: &mut View, scope: &Scope, event: watcher::Result<watcher::Event<Lenient<K>>>) {
        let event = match event {
            Ok(event) => event,
            Err(watcher::Error::InitialListFailed(kube::Error::Api(status)))
                if self.is_optional && matches!(status.code, 403 | 404) =>
            {
                watcher::Event::InitDone
            }
            // The reconciler watches the same kinds, and logs their errors.
            Err(_) => return,
        };

        let due = Instant::now() + DELAY;
        let changed = (self.mirror)(view, scope).apply(event, self.summarize);
        match changed {
            Changed::Nothing => {}
            Changed::Object((namespace, _)) if !namespace.is_empty() => {
                view.schedule_with_dependencies(&namespace, due)
            }
            Changed::Object((_, name)) if K::kind(&()) == "Namespace" => view.schedule(&name, due),
            Changed::Object(_) | Changed::Everything => view.schedule_all(due),
        }
    }
}
