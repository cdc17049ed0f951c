//! The `Repository` kind: the connection to a Git host, for previews of pull requests and for push webhooks.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, MicroTime};
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{integrations::preview::PreviewIdentity, rules, settings::source::SecretRef};

/// Location and credentials of the repository, and how its pull requests are handled.
#[derive(CustomResource, KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "Repository",
    plural = "repositories",
    namespaced,
    shortname = "asrepo",
    category = "ashlar",
    status = "RepositoryStatus",
    doc = "A Repository connects the Workspaces of its namespace to a Git host, for previews of pull requests and for push webhooks.",
    printcolumn(name = "URL", type_ = "string", json_path = ".spec.url"),
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].status"
    ),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message"
    )
)]
#[x_kube(
    validation = rules::immutable_host(),
    validation = rules::repository_has_a_purpose(),
    validation = rules::bitbucket_has_only_a_webhook()
)]
#[serde(rename_all = "camelCase")]
pub struct RepositorySpec {
    /// Type of the Git host: `GitHub` (including Enterprise), `GitLab`, `Gitea` or `Bitbucket` (push webhooks only).
    /// Immutable.
    pub provider: GitProvider,
    /// HTTP or HTTPS URL of the repository, such as `https://github.com/example/infrastructure`. Immutable.
    #[schemars(length(min = 1, max = 512))]
    #[x_kube(validation = rules::http_url(), validation = rules::no_credentials_in_url())]
    pub url: String,
    /// Base URL of the host's REST API, such as `https://git.example.com/gitlab/api/v4`. Set it only if the host is served
    /// below a path, or its API has another address. Immutable.
    #[serde(rename = "apiURL", skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    #[x_kube(validation = rules::http_url(), validation = rules::no_credentials_in_url())]
    pub api_url: Option<String>,
    /// Secret with an access token in the key `token`, or with the `githubApp` keys of a GitHub App. An optional `ca.crt`
    /// adds CA certificates. If omitted, pull requests are ignored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret_ref: Option<SecretRef>,
    /// Accepts the host's webhooks at `status.webhookPath`. If omitted, changes are found only by polling.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook: Option<RepositoryWebhook>,
    /// Selects the pull requests to preview, and what is reported on them.
    #[serde(default)]
    pub pull_requests: PullRequestSettings,
    /// If true, the operator does not contact the host, starts no preview and ignores webhooks. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspend: bool,
}

/// The type of a Git host.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum GitProvider {
    /// GitHub.com, GitHub Enterprise Cloud or GitHub Enterprise Server.
    GitHub,
    /// GitLab.com or a self-managed GitLab.
    GitLab,
    /// Gitea.
    Gitea,
    /// Bitbucket Cloud or Data Center. Only push webhooks are supported.
    Bitbucket,
}

/// Webhook settings of a Repository.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RepositoryWebhook {
    /// Secret whose key `token` holds the webhook's secret.
    pub secret_ref: SecretRef,
}

/// How a Repository's pull requests are handled.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct PullRequestSettings {
    /// Time between polls of the open pull requests. The units are `ms`, `s`, `m` and `h`, and the range is `1s` to `8760h`.
    /// Defaults to `1m`.
    #[serde(default = "default_interval")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("1s"))]
    pub interval: String,
    /// `Never` (the default) ignores pull requests from forks. `Approved` previews a fork's commit after a user has allowed
    /// it with `kubectl ashlar preview`, in a Job and with the Workspace's preview identity.
    #[serde(default)]
    pub forks: ForkPolicy,
    /// If true, draft pull requests are previewed too. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub drafts: bool,
    /// Content of the comment. `Summary` (the default) has counts, changed addresses and rule results. `Diff` adds the
    /// masked diffs and error messages, which everyone who can read the pull request then sees. `None` posts no comment.
    #[serde(default)]
    pub comment: CommentMode,
    /// Maximum number of open pull requests that are previewed, from 1 to 100. Those that affect no Workspace do not
    /// count, unless they are from a fork. Pull requests from forks can use at most half of this limit. Defaults to 20.
    #[serde(default = "default_max_open")]
    #[schemars(range(min = 1, max = 100))]
    pub max_open: i32,
    /// Name of the commit status. Defaults to `ashlar/NAMESPACE`. A second status appends `/` and the target branch.
    /// Set this field if several Repositories with the same URL would get the same name, in one cluster or in several.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 100), regex(pattern = r"^[A-Za-z0-9][-A-Za-z0-9_./]*$"))]
    pub status_context: Option<String>,
    /// Directories and files with the manifests of this namespace's Workspaces, such as `deploy`. If a pull request changes
    /// one, its commit status is pending until CI submits the rendered manifests. If empty, manifests are not previewed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 512)))]
    #[x_kube(merge_strategy = ListMerge::Atomic)]
    pub manifest_paths: Vec<String>,
    /// Identity with which a submitted manifest is planned, if its Workspace is new or has no identity for previews.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manifest_identity: Option<PreviewIdentity>,
}

impl Default for PullRequestSettings {
    fn default() -> Self {
        Self {
            interval: default_interval(),
            forks: ForkPolicy::default(),
            drafts: false,
            comment: CommentMode::default(),
            max_open: default_max_open(),
            status_context: None,
            manifest_paths: Vec::new(),
            manifest_identity: None,
        }
    }
}

fn default_interval() -> String {
    "1m".to_owned()
}

fn default_max_open() -> i32 {
    20
}

/// Whether pull requests from forks are previewed.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum ForkPolicy {
    /// They are ignored.
    #[default]
    Never,
    /// Each commit needs a user's permission.
    Approved,
}

/// The content of a pull request's comment.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum CommentMode {
    /// No comment is posted.
    None,
    /// Counts, changed addresses and rule results.
    #[default]
    Summary,
    /// The summary, the masked diffs and error messages.
    Diff,
}

/// Most recently observed status of the Repository.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct RepositoryStatus {
    /// The `metadata.generation` that this status describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// Current conditions. `Ready` is false if a Secret is unusable, or the last request to the host failed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
    /// First 16 probable mistakes, such as a Workspace that cannot be previewed. They do not affect `Ready`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub warnings: Vec<String>,
    /// Path at which the operator's webhook port accepts this Repository's events. Absent without `spec.webhook`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub webhook_path: Option<String>,
    /// Time of the last webhook that had a valid signature.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_event_at: Option<MicroTime>,
}

/// A user of the Git host.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq)]
pub struct HostUser {
    /// Numeric ID of the user, which a rename does not change.
    pub id: i64,
    /// Username.
    pub name: String,
}
