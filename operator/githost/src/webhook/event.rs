//! Extracts the type of a *delivery*, which is one webhook request from a Git host, and the refs that a push changed.

use ashlar_api::GitProvider;
use http::HeaderMap;
use serde::Deserialize;

use super::delivery::{header, payload};

const MAX_REFS: usize = 100;
/// Longer names are ignored, so that an event remains small.
const MAX_NAME_BYTES: usize = 1024;

/// The facts in a delivery that the operator acts on.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Event {
    /// Whether branches or tags were pushed.
    pub is_push: bool,
    /// The full names of the first 100 pushed refs. It is empty if the payload is unreadable.
    pub pushed_refs: Vec<String>,
    /// The repository's default branch, if the payload of a push names it.
    pub default_branch: Option<String>,
    /// Whether pull requests may have changed: after a push, or an event about a pull request, review, comment or merge
    /// group.
    pub needs_poll: bool,
}

/// The fields of every host's push payload. A payload has only those of its own host.
#[derive(Default, Deserialize)]
struct Push {
    /// GitHub, GitLab and Gitea.
    #[serde(rename = "ref")]
    reference: Option<String>,
    /// GitHub and Gitea.
    repository: Option<Repository>,
    /// GitLab.
    project: Option<Repository>,
    /// Bitbucket Data Center.
    changes: Option<Vec<DataCenterChange>>,
    /// Bitbucket Cloud.
    push: Option<CloudPush>,
}

#[derive(Deserialize)]
struct Repository {
    default_branch: Option<String>,
}

#[derive(Deserialize)]
struct DataCenterChange {
    #[serde(rename = "refId")]
    reference: Option<String>,
}

#[derive(Deserialize)]
struct CloudPush {
    changes: Vec<CloudChange>,
}

/// A deleted ref has only `old`.
#[derive(Deserialize)]
struct CloudChange {
    new: Option<CloudRef>,
    old: Option<CloudRef>,
}

#[derive(Deserialize)]
struct CloudRef {
    #[serde(rename = "type")]
    kind: String,
    name: String,
}

impl CloudChange {
    fn reference(self) -> Option<String> {
        let CloudRef { kind, name } = self.new.or(self.old)?;
        let directory = if kind.ends_with("tag") { "tags" } else { "heads" };
        Some(format!("refs/{directory}/{name}"))
    }
}

/// Reads a delivery that has been verified. An unknown event needs no action, and an unreadable push has no refs.
pub fn parse(provider: GitProvider, headers: &HeaderMap, body: &[u8]) -> Event {
    let name = event_name(provider, headers).unwrap_or_default();
    if !is_push(name) {
        return Event {
            needs_poll: concerns_pull_requests(name),
            ..Event::default()
        };
    }

    let push: Push = serde_json::from_slice(&payload(body)).unwrap_or_default();
    let data_center = push
        .changes
        .into_iter()
        .flatten()
        .filter_map(|change| change.reference);
    let cloud = push
        .push
        .into_iter()
        .flat_map(|push| push.changes)
        .filter_map(CloudChange::reference);

    let is_usable = |name: &String| (1..=MAX_NAME_BYTES).contains(&name.len());
    let references = push.reference.into_iter().chain(data_center).chain(cloud);
    let repository = push.project.or(push.repository);
    Event {
        is_push: true,
        pushed_refs: references.filter(is_usable).take(MAX_REFS).collect(),
        default_branch: repository
            .and_then(|repository| repository.default_branch)
            .filter(is_usable),
        needs_poll: true,
    }
}

fn event_name(provider: GitProvider, headers: &HeaderMap) -> Option<&str> {
    match provider {
        GitProvider::GitHub => header(headers, "x-github-event"),
        GitProvider::GitLab => header(headers, "x-gitlab-event"),
        GitProvider::Gitea => header(headers, "x-gitea-event").or_else(|| header(headers, "x-forgejo-event")),
        GitProvider::Bitbucket => header(headers, "x-event-key"),
    }
}

fn is_push(name: &str) -> bool {
    matches!(
        name,
        "push" | "Push Hook" | "Tag Push Hook" | "repo:push" | "repo:refs_changed"
    )
}

fn concerns_pull_requests(name: &str) -> bool {
    // The names of review events have the same prefixes.
    let prefixes = ["pull_request", "pullrequest:", "pr:"];
    prefixes.into_iter().any(|prefix| name.starts_with(prefix))
        || matches!(
            name,
            "issue_comment" | "merge_group" | "Merge Request Hook" | "Note Hook"
        )
}

#[cfg(test)]
mod tests {
    use GitProvider::{Bitbucket, GitHub, GitLab, Gitea};
    use serde_json::json;

    use super::{super::delivery::headers, *};

    fn event(provider: GitProvider, name: &str, body: &str) -> Event {
        let header = match provider {
            GitHub => "x-github-event",
            GitLab => "x-gitlab-event",
            Gitea => "x-forgejo-event",
            Bitbucket => "x-event-key",
        };
        parse(provider, &headers(&[(header, name)]), body.as_bytes())
    }

    #[test]
    fn a_push_names_its_ref_and_the_default_branch() {
        let github = r#"{"ref": "refs/tags/v1", "repository": {"default_branch": "main"}}"#;
        let gitlab = r#"{"ref": "refs/tags/v1", "repository": {}, "project": {"default_branch": "main"}}"#;
        let form = url::form_urlencoded::Serializer::new(String::new())
            .append_pair("payload", github)
            .finish();
        for (provider, name, body) in [
            (GitHub, "push", github),
            (GitHub, "push", form.as_str()),
            (Gitea, "push", github),
            (GitLab, "Tag Push Hook", gitlab),
        ] {
            let event = event(provider, name, body);
            assert!(event.is_push && event.needs_poll, "{body}");
            assert_eq!(event.pushed_refs, ["refs/tags/v1"]);
            assert_eq!(event.default_branch.as_deref(), Some("main"));
        }
    }

    #[test]
    fn bitbucket_pushes_several_refs() {
        let cloud = json!({"push": {"changes": [
            {"new": {"type": "branch", "name": "main"}, "old": null},
            {"new": null, "old": {"type": "annotated_tag", "name": "v1"}},
        ]}});
        let references = event(Bitbucket, "repo:push", &cloud.to_string()).pushed_refs;
        assert_eq!(references, ["refs/heads/main", "refs/tags/v1"]);
        let changes = vec![json!({"refId": "refs/heads/a", "ref": {"id": "refs/heads/a"}}); 101];
        let data_center = json!({"changes": changes}).to_string();
        let references = event(Bitbucket, "repo:refs_changed", &data_center).pushed_refs;
        assert_eq!(references, ["refs/heads/a"; 100]);
    }

    #[test]
    fn an_unreadable_push_has_no_refs() {
        for body in ["", "payload=", "{", r#"{"ref": 1}"#] {
            let event = event(GitHub, "push", body);
            assert!(
                event.is_push && event.needs_poll && event.pushed_refs.is_empty(),
                "{body}"
            );
        }
    }

    #[test]
    fn only_events_about_pull_requests_need_a_poll() {
        for (provider, name, expected) in [
            (GitHub, "pull_request_review", true),
            (GitHub, "issue_comment", true),
            (GitHub, "merge_group", true),
            (GitHub, "ping", false),
            (GitHub, "status", false),
            (Gitea, "pull_request_approved", true),
            (GitLab, "Merge Request Hook", true),
            (GitLab, "Pipeline Hook", false),
            (Bitbucket, "diagnostics:ping", false),
        ] {
            let event = event(provider, name, r#"{"ref": "refs/heads/main"}"#);
            assert_eq!(event.needs_poll, expected, "{name}");
            assert!(!event.is_push && event.pushed_refs.is_empty(), "{name}");
        }
    }
}
