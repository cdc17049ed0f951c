//! Receives the webhooks of Git hosts. An event is only a hint: it causes a poll or a fetch, and nothing in it is trusted.
//!
//! Any replica can receive a webhook, but the Repository's task may run in another replica. The receiver therefore
//! wakes the task by writing the Repository's `status.lastEventAt`.

use std::{
    collections::{BTreeMap, BTreeSet, btree_map::Entry},
    sync::Arc,
    time::Duration,
};

use ashlar_api::{CHECK_SOURCE, GitRef, Reason, Repository, RepositoryWebhook, Workspace};
use ashlar_controller_model::{kubernetes::field_manager::patch_params, reporting::message::api_error};
use ashlar_controller_reconciler::{
    cluster::{dependencies::key_of, requests::custom, watches::trigger::Scope},
    policy::Problem,
    workspace::{annotate, has_push_request, push_request},
};
use ashlar_githost::{same_repository, webhook::Event};
use axum::{
    Router,
    body::Bytes,
    extract::{DefaultBodyLimit, Path, Request, State},
    http::{HeaderMap, StatusCode},
    middleware::{Next, from_fn_with_state},
    response::{IntoResponse, Response},
    routing::post,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::MicroTime;
use kube::{Api, ResourceExt, api::Patch};
use parking_lot::Mutex;
use serde_json::json;
use sha2::{Digest, Sha256};
use tokio::{sync::Semaphore, time::timeout};

use crate::task::Services;

/// The size limit of a webhook's body. A larger event is rejected, and the next poll detects its change.
pub const MAX_BODY_BYTES: usize = 2 << 20;
/// How many webhooks are processed concurrently. This limits the API requests that unauthenticated clients can cause. A
/// request counts only once its body has arrived.
const MAX_REQUESTS: usize = 32;
/// How long a request waits for one of the [`MAX_REQUESTS`] permits. A waiting request occupies one of the listener's
/// connections, so it must give up if the requests that hold the permits are stuck on the API server.
const MAX_WAIT: Duration = Duration::from_secs(2);
/// The events of a burst are merged into one update per interval.
const UPDATE_INTERVAL: Duration = Duration::from_millis(500);
/// With more pending pushes than this, a Repository's hint assumes that any reference was pushed.
const MAX_PUSHES: usize = 1000;
const MAX_NAME_BYTES: usize = 253;
const SECRET_KEY: &str = "token";

struct Receiver {
    services: Arc<Services>,
    scopes: Vec<Scope>,
    /// The namespace for checks, whose Repositories are ignored.
    checks_namespace: Option<String>,
    /// The pending events of each Repository, by its UID. An entry exists for as long as a task is
    /// running [`Self::deliver`].
    hints: Mutex<BTreeMap<String, Hint>>,
}

/// The events that have not been acted on.
#[derive(Default)]
struct Hint {
    needs_poll: bool,
    pushes: BTreeSet<Push>,
    /// A hash of the last push event. It is part of the request to fetch, so that a replay of the event
    /// causes no second fetch.
    token: String,
}

#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Push {
    /// The full name of the pushed reference, such as `refs/heads/main`. `None` if any reference may have been pushed.
    reference: Option<String>,
    default_branch: Option<String>,
}

pub(super) fn path(namespace: &str, name: &str) -> String {
    format!("/hooks/{namespace}/{name}")
}

/// The endpoint for the Repositories in `scopes`, except those in the namespace for checks.
pub fn router(services: Arc<Services>, scopes: Vec<Scope>, checks_namespace: Option<String>) -> Router {
    let receiver = Receiver {
        services,
        scopes,
        checks_namespace,
        hints: Mutex::default(),
    };
    let router = Router::new()
        .route(&path("{namespace}", "{name}"), post(receive))
        .layer(DefaultBodyLimit::max(MAX_BODY_BYTES))
        .with_state(Arc::new(receiver));
    limit_requests(router)
}

fn limit_requests(router: Router) -> Router {
    router.route_layer(from_fn_with_state(Arc::new(Semaphore::new(MAX_REQUESTS)), admit))
}

/// Waits briefly for one of the [`MAX_REQUESTS`] permits, and otherwise rejects the request.
async fn admit(State(requests): State<Arc<Semaphore>>, request: Request, next: Next) -> Response {
    let Ok(_permit) = timeout(MAX_WAIT, requests.acquire()).await else {
        let message = "too many webhooks are in progress; try again later\n";
        return (StatusCode::SERVICE_UNAVAILABLE, message).into_response();
    };
    next.run(request).await
}

/// The secret with which the host signs a Repository's webhooks.
pub(super) async fn secret(
    services: &Services,
    namespace: &str,
    settings: &RepositoryWebhook,
) -> Result<Vec<u8>, Problem> {
    let name = &settings.secret_ref.name;
    let data = services.secret(namespace, name, "spec.webhook.secretRef").await?;

    match data.get(SECRET_KEY).map(|value| value.trim_ascii()) {
        Some(secret) if !secret.is_empty() => Ok(secret.to_vec()),
        _ => {
            let message =
                format!("Secret {name:?} has no key {SECRET_KEY:?}. Store the webhook's secret in that key.");
            Err(Problem::new(Reason::InputMissing, message))
        }
    }
}

async fn receive(
    State(receiver): State<Arc<Receiver>>,
    Path((namespace, name)): Path<(String, String)>,
    headers: HeaderMap,
    body: Bytes,
) -> (StatusCode, &'static str) {
    let repository = receiver.authenticate(&namespace, &name, &headers, &body).await;
    let metrics = receiver.services.context.metrics();
    metrics.integrations.record_webhook(repository.is_some());

    // The answer does not reveal which Repositories exist.
    let Some(repository) = repository else {
        return (
            StatusCode::UNAUTHORIZED,
            "unknown Repository or wrong signature\n",
        );
    };

    if !repository.spec.suspend {
        let event = ashlar_githost::webhook::parse(repository.spec.provider, &headers, &body);
        let token = hex::encode(&Sha256::digest(&body)[..8]);
        receiver.add(repository, &event, token);
    }
    (StatusCode::ACCEPTED, "accepted\n")
}

impl Receiver {
    /// The Repository, if this operator serves it and the request has its signature.
    async fn authenticate(
        &self,
        namespace: &str,
        name: &str,
        headers: &HeaderMap,
        body: &[u8],
    ) -> Option<Repository> {
        let covers = |scope: &Scope| scope.as_deref().is_none_or(|scope| scope == namespace);
        let is_served = self.scopes.iter().any(covers) && self.checks_namespace.as_deref() != Some(namespace);
        if !is_served || !is_name(namespace) || !is_name(name) {
            return None;
        }

        let client = &self.services.context.cached_client;
        let repository: Repository = custom::get(client, namespace, name).await.ok()??;
        let settings = repository.spec.webhook.as_ref()?;
        let secret = secret(&self.services, namespace, settings).await.ok()?;
        let is_authentic = ashlar_githost::webhook::verify(repository.spec.provider, headers, body, &secret);
        is_authentic.then_some(repository)
    }

    /// Adds an event to the Repository's hint, and starts a task that delivers it unless one is running.
    fn add(self: &Arc<Self>, repository: Repository, event: &Event, token: String) {
        let mut hints = self.hints.lock();
        let entry = hints.entry(repository.uid().unwrap_or_default());
        let is_idle = matches!(entry, Entry::Vacant(_));
        let hint = entry.or_default();

        // The first event sets `status.lastEventAt` whatever its type, so that a user can see that the webhook works.
        let status = repository.status.as_ref();
        let is_first_event = status.is_none_or(|status| status.last_event_at.is_none());
        hint.needs_poll |= event.needs_poll || is_first_event;
        if event.is_push {
            if event.pushed_refs.is_empty() || hint.pushes.len() > MAX_PUSHES {
                // The event names no reference, or too many are pending, so assume that any reference was pushed.
                hint.pushes.insert(Push::default());
            } else {
                hint.pushes.extend(event.pushed_refs.iter().map(|reference| Push {
                    reference: Some(reference.clone()),
                    default_branch: event.default_branch.clone(),
                }));
            }
            hint.token = token;
        }

        if is_idle {
            tokio::spawn(self.clone().deliver(repository));
        }
    }

    /// Acts on the Repository's hint once per interval, until no new event has arrived.
    async fn deliver(self: Arc<Self>, repository: Repository) {
        while let Some(hint) = self.take(&repository.uid().unwrap_or_default()) {
            if let Err(error) = self.act(&repository, &hint).await {
                tracing::warn!(
                    error,
                    namespace = repository.namespace(),
                    name = repository.name_any(),
                    "failed to act on a webhook"
                );
            }
            tokio::time::sleep(UPDATE_INTERVAL).await;
        }
    }

    /// Takes the Repository's hint. If it is empty, removes the entry, so that the next event starts a new task.
    fn take(&self, uid: &str) -> Option<Hint> {
        let mut hints = self.hints.lock();
        let hint = std::mem::take(hints.get_mut(uid)?);
        if !hint.needs_poll && hint.pushes.is_empty() {
            hints.remove(uid);
            return None;
        }
        Some(hint)
    }

    /// Wakes the Repository's task through its status, and asks Workspaces of its own namespace to fetch.
    async fn act(&self, repository: &Repository, hint: &Hint) -> Result<(), String> {
        let context = &self.services.context;
        let namespace = repository.namespace().unwrap_or_default();

        let patch = Patch::Merge(json!({"status": {"lastEventAt": MicroTime(ashlar_clock::now())}}));
        let api = Api::<Repository>::namespaced(context.client.clone(), &namespace);
        api.patch_status(&repository.name_any(), &patch_params(), &patch)
            .await
            .map_err(|error| api_error(&error))?;
        if hint.pushes.is_empty() {
            return Ok(());
        }

        let select = |workspace: Workspace| {
            let is_new = !has_push_request(&workspace, &hint.token);
            (is_new && is_pushed(&workspace, repository, &hint.pushes)).then(|| key_of(&workspace))
        };
        let pushed = custom::scan(&context.client, &namespace, None, select)
            .await
            .map_err(|error| api_error(&error))?;

        let request = push_request(&hint.token, ashlar_clock::now());
        for key in pushed {
            annotate(context, &key, CHECK_SOURCE, Some(&request))
                .await
                .map_err(|error| error.to_string())?;
        }
        Ok(())
    }
}

/// Whether the text can be a Kubernetes name. Other characters would change the path of the API request.
fn is_name(text: &str) -> bool {
    let is_valid =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || matches!(byte, b'-' | b'.');
    text.len() <= MAX_NAME_BYTES && !text.starts_with('.') && text.bytes().all(is_valid)
}

/// Whether a push can have changed a Workspace's source. Always false for a Flux source, whose webhooks
/// go to Flux's Receiver.
fn is_pushed(workspace: &Workspace, repository: &Repository, pushes: &BTreeSet<Push>) -> bool {
    let Some(git) = &workspace.spec.source.git else {
        return false;
    };

    let settings = workspace.spec.pull_requests.as_ref();
    let named = settings.map(|settings| &settings.repository_ref.name);
    let uses_repository =
        same_repository(&git.url, &repository.spec.url) || named == repository.metadata.name.as_ref();

    let reference = git.reference.clone().unwrap_or_default();
    uses_repository && pushes.iter().any(|push| push.moves(&reference))
}

impl Push {
    /// Whether the push can change the commit that `followed` selects.
    fn moves(&self, followed: &GitRef) -> bool {
        let Some(reference) = &self.reference else {
            return followed.commit.is_none();
        };

        let branch = reference.strip_prefix("refs/heads/");
        let tag = reference.strip_prefix("refs/tags/");
        match followed {
            GitRef { commit: Some(_), .. } => false,
            GitRef { semver: Some(_), .. } => tag.is_some(),
            GitRef { tag: Some(name), .. } => tag == Some(name),
            GitRef { branch: name, .. } => {
                let name = name.as_deref().or(self.default_branch.as_deref());
                branch.is_some() && name.is_none_or(|name| branch == Some(name))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn excess_requests_wait_for_a_burst_but_not_for_a_hanging_api_server() {
        for (delay, rejected) in [(MAX_WAIT / 20, 0), (MAX_WAIT * 100, 300 - MAX_REQUESTS)] {
            let router = Router::new().route("/", post(move || tokio::time::sleep(delay)));
            let client = kube::Client::new(limit_requests(router), "team");
            let send = |_| client.send(http::Request::post("/").body(Vec::<u8>::new().into()).unwrap());
            let responses = futures::future::try_join_all((0..300).map(send)).await.unwrap();
            let count = |status: u16| {
                responses
                    .iter()
                    .filter(|response| response.status() == status)
                    .count()
            };
            assert_eq!((count(200), count(503)), (300 - rejected, rejected));
        }
    }

    #[test]
    fn a_push_moves_only_the_sources_that_follow_its_reference() {
        for (followed, pushed, default_branch, expected) in [
            (json!({"branch": "main"}), Some("refs/heads/main"), None, true),
            (
                json!({"branch": "main"}),
                Some("refs/heads/fix"),
                Some("fix"),
                false,
            ),
            (json!({"branch": "main"}), Some("refs/tags/main"), None, false),
            (json!({}), Some("refs/heads/fix"), Some("main"), false),
            (json!({}), Some("refs/heads/fix"), None, true),
            (json!({"tag": "v1"}), Some("refs/tags/v1"), None, true),
            (json!({"semver": "1.x"}), Some("refs/tags/v1.2.0"), None, true),
            (json!({"semver": "1.x"}), Some("refs/heads/main"), None, false),
            (json!({"tag": "v1"}), None, None, true),
            (json!({"commit": "abc", "branch": "main"}), None, None, false),
        ] {
            let push = Push {
                reference: pushed.map(str::to_owned),
                default_branch: default_branch.map(str::to_owned),
            };
            assert_eq!(
                push.moves(&serde_json::from_value(followed.clone()).unwrap()),
                expected,
                "{followed} {push:?}"
            );
        }
    }
}
