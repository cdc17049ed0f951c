//! Reads the artifacts of Flux sources. Flux is optional and can be installed after the operator has started.

use std::{collections::BTreeMap, time::Duration};

use ashlar_api::{Commit, SourceKind, SourceRef};
use ashlar_clock::Instant;
use ashlar_controller_model::{settings::inputs::InputError, sources::source::Artifact};
use kube::{
    Api, Client,
    core::{ApiResource, DynamicObject},
    discovery,
    error::DiscoveryError,
};
use parking_lot::Mutex;

const GROUP: &str = "source.toolkit.fluxcd.io";
/// How often discovery is repeated while a kind is not installed.
pub const DISCOVERY_INTERVAL: Duration = Duration::from_secs(30);

/// Caches which Flux source kinds the cluster serves.
#[derive(Default)]
pub struct FluxSources(Mutex<Discovery>);

#[derive(Default)]
struct Discovery {
    kinds: BTreeMap<SourceKind, ApiResource>,
    refreshed: Option<Instant>,
}

impl FluxSources {
    /// The most stable version of a kind, or `None` if it is not installed.
    pub async fn discover(&self, client: &Client, kind: SourceKind) -> kube::Result<Option<ApiResource>> {
        {
            let cache = self.0.lock();
            let is_recent = cache
                .refreshed
                .is_some_and(|time| time.elapsed() < DISCOVERY_INTERVAL);
            if cache.kinds.contains_key(&kind) || is_recent {
                return Ok(cache.kinds.get(&kind).cloned());
            }
        }

        let group = match discovery::group(client, GROUP).await {
            Ok(group) => Some(group),
            Err(kube::Error::Discovery(DiscoveryError::MissingApiGroup(_))) => None,
            Err(error) => return Err(error),
        };

        let mut cache = self.0.lock();
        cache.refreshed = Some(Instant::now());
        // The kinds reached v1 in different Flux releases, so the group's preferred version can lack some.
        let resources = group.iter().flat_map(|group| group.resources_by_stability());
        cache.kinds = resources
            .filter_map(|(resource, _)| {
                let kind = SourceKind::ALL
                    .into_iter()
                    .find(|kind| kind.as_str() == resource.kind)?;
                Some((kind, resource))
            })
            .collect();
        Ok(cache.kinds.get(&kind).cloned())
    }

    /// Removes a kind that the API server no longer serves.
    pub fn invalidate(&self, kind: SourceKind) {
        self.0.lock().kinds.remove(&kind);
    }

    /// Reads the latest artifact of a source. The inner error explains why it has none.
    pub(crate) async fn artifact(
        &self,
        client: &Client,
        source: &SourceRef,
        namespace: &str,
    ) -> kube::Result<Result<Artifact, InputError>> {
        let kind = source.kind.as_str();
        let not_installed = || {
            InputError::SourceNotReady(format!(
                "The {kind} kind ({GROUP}) is not installed. Install Flux's source-controller, or use \
     spec.source.git or spec.source.oci."
            ))
        };

        let Some(resource) = self.discover(client, source.kind).await? else {
            return Ok(Err(not_installed()));
        };

        let api: Api<DynamicObject> = Api::namespaced_with(client.clone(), namespace, &resource);
        let artifact = match api.get_opt(&source.name).await {
            Ok(Some(object)) => parse_artifact(&object.data, object.metadata.generation),
            Ok(None) => Err("does not exist. Reconciliation resumes when it is created".to_owned()),
            // `get_opt` returns `None` for a missing object, so this 404 means that the kind itself is gone.
            Err(kube::Error::Api(status)) if status.code == 404 => {
                self.invalidate(source.kind);
                return Ok(Err(not_installed()));
            }
            Err(error) => return Err(error),
        };

        let describe = |problem: String| format!("{kind} \"{namespace}/{}\" {problem}.", source.name);
        Ok(match artifact {
            Ok(artifact) => Ok(Artifact {
                source_error: artifact.source_error.map(describe),
                ..artifact
            }),
            Err(problem) => Err(InputError::SourceNotReady(describe(problem))),
        })
    }
}

/// Extracts the artifact from a Flux source. The error completes a sentence that starts with the object's name.
fn parse_artifact(object: &serde_json::Value, generation: Option<i64>) -> Result<Artifact, String> {
    let status = &object["status"];
    let artifact = &status["artifact"];
    let mut conditions = status["conditions"].as_array().into_iter().flatten();
    let ready = conditions.find(|condition| condition["type"] == "Ready");
    let message = ready.and_then(|ready| ready["message"].as_str());
    let cause = message.map(|message| format!(": {message}")).unwrap_or_default();
    if !artifact.is_object() {
        return Err(format!("has no artifact yet{cause}"));
    }

    let field = |name: &str| {
        let text = artifact[name].as_str().filter(|text| !text.is_empty());
        text.map(str::to_owned)
            .ok_or_else(|| format!("has no status.artifact.{name}"))
    };

    // The artifact is outdated if Flux has not observed the source's latest spec. There are two exceptions: an
    // ExternalArtifact has no `status.observedGeneration`, and a suspended source is meant to retain its artifact.
    let generations = status["observedGeneration"].as_i64().zip(generation);
    let is_behind = generations.is_some_and(|(observed, current)| observed < current);
    let is_for_earlier_spec = is_behind && object["spec"]["suspend"] != true;
    let is_failing = ready.is_some_and(|ready| ready["status"] == "False");

    Ok(Artifact {
        url: field("url")?,
        revision: field("revision")?,
        digest: field("digest")?,
        commit: commit(object).map(Box::new),
        source_error: is_failing.then(|| format!("is not ready, so its last artifact is used{cause}")),
        is_for_earlier_spec,
    })
}

/// The Git commit of the artifact, without a subject or author, because Flux reports neither. An OCI artifact can name
/// its commit in annotations, as `flux push artifact` does.
fn commit(object: &serde_json::Value) -> Option<Commit> {
    let artifact = &object["status"]["artifact"];
    let annotation = |name: &str| artifact["metadata"][format!("org.opencontainers.image.{name}")].as_str();
    let (repository, revision) = match annotation("revision") {
        Some(revision) => (annotation("source"), revision),
        None => (object["spec"]["url"].as_str(), artifact["revision"].as_str()?),
    };

    let (_, hash) = revision.rsplit_once("sha1:")?;
    Commit::new(repository.unwrap_or_default(), hash)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn a_kind_is_found_in_any_served_version() {
        let version = |name: &str| json!({"groupVersion": format!("{GROUP}/{name}"), "version": name});
        let resources = |name: &str, kinds: &[&str]| {
            let resources = Vec::from_iter(kinds.iter().map(|kind| {
                json!({"name": kind.to_lowercase(), "singularName": "", "namespaced": true, "kind": kind, "verbs": ["get"]})
            }));
            json!({"groupVersion": format!("{GROUP}/{name}"), "resources": resources})
        };
        let group = json!({"name": GROUP, "versions": [version("v1"), version("v1beta2")], "preferredVersion": version("v1")});
        let responses = [
            ("/apis".to_owned(), json!({"groups": [group]})),
            (format!("/apis/{GROUP}/v1"), resources("v1", &["GitRepository"])),
            (
                format!("/apis/{GROUP}/v1beta2"),
                resources("v1beta2", &["GitRepository", "OCIRepository"]),
            ),
        ];
        let router = responses
            .into_iter()
            .fold(axum::Router::new(), |router, (path, body)| {
                router.route(
                    &path,
                    axum::routing::get(move || std::future::ready(body.to_string())),
                )
            });
        let (client, sources) = (Client::new(router, "team"), FluxSources::default());
        for (kind, expected) in [
            (SourceKind::GitRepository, Some("v1")),
            (SourceKind::OCIRepository, Some("v1beta2")),
            (SourceKind::Bucket, None),
        ] {
            let found = sources.discover(&client, kind).await.unwrap();
            assert_eq!(found.map(|resource| resource.version).as_deref(), expected);
        }
    }

    #[test]
    fn a_failing_source_is_reported_with_its_last_artifact() {
        for (status, expected) in [
            ("True", None),
            ("Unknown", None),
            (
                "False",
                Some("is not ready, so its last artifact is used: cannot clone"),
            ),
        ] {
            let object = json!({"status": {
                "artifact": {"url": "u", "revision": "r", "digest": "d"},
                "conditions": [{"type": "Ready", "status": status, "message": "cannot clone"}],
            }});
            assert_eq!(
                parse_artifact(&object, Some(1)).unwrap().source_error.as_deref(),
                expected
            );
        }
    }

    #[test]
    fn an_artifact_is_outdated_until_flux_has_processed_the_spec() {
        for (observed, suspend, expected) in [
            (Some(1), false, true),
            (Some(2), false, false),
            (Some(1), true, false),
            (None, false, false),
        ] {
            let object = json!({"spec": {"suspend": suspend}, "status": {
                "artifact": {"url": "u", "revision": "r", "digest": "d"},
                "conditions": [{"type": "Ready", "status": "True"}],
                "observedGeneration": observed,
            }});
            let artifact = parse_artifact(&object, Some(2)).unwrap();
            assert_eq!(artifact.is_for_earlier_spec, expected, "{object}");
        }
    }

    #[test]
    fn only_a_git_revision_is_linked() {
        let id = "a".repeat(40);
        let (git, digest) = (format!("main@sha1:{id}"), format!("v1@sha256:{:064}", 0));
        let origin = json!({"org.opencontainers.image.source": "git@git.test:a.git", "org.opencontainers.image.revision": git});
        for (url, artifact, is_linked) in [
            ("https://git.test/a", json!({"revision": git}), true),
            (
                "oci://registry.test/b",
                json!({"revision": digest, "metadata": origin}),
                true,
            ),
            ("oci://registry.test/b", json!({"revision": digest}), false),
        ] {
            let found = commit(&json!({"spec": {"url": url}, "status": {"artifact": artifact}}));
            let expected = is_linked.then(|| format!("https://git.test/a/commit/{id}"));
            assert_eq!(found.map(|commit| commit.url.unwrap()), expected);
        }
    }

    #[test]
    fn a_missing_artifact_is_explained() {
        let ready = json!({"status": {"artifact": {"url": "http://s/a.tar.gz", "revision": "main@sha1:1", "digest": "sha256:2"}}});
        let artifact = parse_artifact(&ready, Some(1)).unwrap();
        assert_eq!(
            (&*artifact.url, &*artifact.revision),
            ("http://s/a.tar.gz", "main@sha1:1")
        );
        for (object, want) in [
            (json!({}), "has no artifact yet"),
            (
                json!({"status": {"conditions": [{"type": "Ready", "message": "cannot clone"}]}}),
                "has no artifact yet: cannot clone",
            ),
            (
                json!({"status": {"artifact": {"url": "u", "revision": "r", "digest": ""}}}),
                "has no status.artifact.digest",
            ),
        ] {
            assert_eq!(parse_artifact(&object, Some(1)), Err(want.to_owned()), "{object}");
        }
    }
}
