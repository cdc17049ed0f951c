//! The `Notifier` kind: messages about Workspaces for Slack, Teams and webhooks.

#![expect(
    clippy::duplicated_attributes,
    reason = "each printer column has its own type and path"
)]

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, LabelSelector, Time};
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{rules, settings::source::SecretRef};

/// The receiver, and the Workspaces and events that are reported to it.
#[derive(CustomResource, KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[kube(
    group = "ashlar.dev",
    version = "v1alpha1",
    kind = "Notifier",
    namespaced,
    shortname = "asnotifier",
    category = "ashlar",
    status = "NotifierStatus",
    doc = "A Notifier sends messages about the Workspaces of its namespace to Slack, Teams or a webhook.",
    printcolumn(name = "Type", type_ = "string", json_path = ".spec.type"),
    printcolumn(
        name = "Ready",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].status"
    ),
    printcolumn(name = "Delivered", type_ = "integer", json_path = ".status.delivered"),
    printcolumn(name = "Failed", type_ = "integer", json_path = ".status.failed"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message"
    )
)]
#[serde(rename_all = "camelCase")]
pub struct NotifierSpec {
    /// Type of the receiver: `Slack` (an incoming webhook), `Teams` (a Workflows webhook) or `Webhook` (JSON with
    /// Standard Webhooks headers).
    #[serde(rename = "type")]
    pub ty: NotifierType,
    /// Secret with the receiver's address in the key `url`. An optional `signingKey` signs the messages of a `Webhook`,
    /// and an optional `ca.crt` adds CA certificates.
    pub secret_ref: SecretRef,
    /// Labels of the Workspaces to report, in the Notifier's namespace. If omitted, all of them are reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[x_kube(validation = rules::label_selector())]
    pub selector: Option<LabelSelector>,
    /// Events to report: `AwaitingApproval`, `Drifted`, `Failed`, `Recovered` (after a failure), `Applied`, `Denied` (by a
    /// PlanPolicy or an approver) and `UncertainChanges`. Defaults to all except `Applied`.
    #[serde(default = "default_events")]
    #[schemars(length(min = 1, max = 7))]
    #[x_kube(merge_strategy = ListMerge::Set)]
    pub events: Vec<NotifierEvent>,
    /// Time between reminders of a plan that still awaits approval. The units are `ms`, `s`, `m` and `h`, and the range is
    /// `1s` to `8760h`. If omitted, there are no reminders. For Slack and Teams, a reminder also lists the other plans
    /// that have waited for half of this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 32))]
    #[x_kube(validation = rules::duration("1s"))]
    pub remind_after: Option<String>,
    /// If true, no message is queued or sent. A resumed Notifier reports how the Workspaces have changed since its
    /// suspension. Defaults to false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspend: bool,
}

fn default_events() -> Vec<NotifierEvent> {
    use NotifierEvent::{AwaitingApproval, Denied, Drifted, Failed, Recovered, UncertainChanges};
    vec![
        AwaitingApproval,
        Drifted,
        Failed,
        Recovered,
        Denied,
        UncertainChanges,
    ]
}

/// The type of a Notifier's receiver.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, JsonSchema)]
pub enum NotifierType {
    /// An incoming webhook of Slack.
    Slack,
    /// A Workflows webhook of Microsoft Teams.
    Teams,
    /// An HTTP endpoint that accepts JSON with Standard Webhooks headers.
    Webhook,
}

/// A change of a Workspace that a Notifier can report.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, JsonSchema)]
pub enum NotifierEvent {
    /// A plan is waiting for approval.
    AwaitingApproval,
    /// Resources changed outside Ashlar.
    Drifted,
    /// A run failed, or the Workspace cannot continue.
    Failed,
    /// The Workspace succeeded after a failure.
    Recovered,
    /// A plan was applied.
    Applied,
    /// A PlanPolicy denied a plan, or an approver rejected it.
    Denied,
    /// An interrupted run started changes whose outcome is unknown.
    UncertainChanges,
}

/// Most recently observed status of the Notifier. It never contains the receiver's URL.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct NotifierStatus {
    /// The `metadata.generation` that this status describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,
    /// Current conditions. `Ready` is false if the Notifier is suspended, its Secret is unusable, or its last attempt to
    /// send failed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    #[x_kube(merge_strategy = ListMerge::Map(vec!["type".into()]))]
    pub conditions: Vec<Condition>,
    /// Number of messages that the receiver has acknowledged. A summary counts as the messages that it combines.
    #[serde(default)]
    pub delivered: i64,
    /// Number of messages that could not be delivered, and are not retried.
    #[serde(default)]
    pub failed: i64,
    /// Error of the last attempt to send. Cleared by a delivery, and by a change to the spec or the Secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// Last 20 messages that could not be delivered, newest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub failures: Vec<FailedNotification>,
    /// Up to 500 messages that are waiting to be sent, or to be combined into a summary.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 500))]
    pub outbox: Vec<Notification>,
    /// One line for each of up to 5,000 selected Workspaces: the first 40 characters of its name, its UID, and hashes of
    /// what was last reported. For internal use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 5000))]
    pub workspaces: Vec<String>,
}

/// A message that is waiting to be sent. It contains no values, error messages or resource addresses.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub struct Notification {
    /// Identifier of the message, which is the same in every attempt. A `Webhook` receives it as `webhook-id`.
    pub id: String,
    /// Name of the Workspace.
    pub workspace: String,
    /// Event to report: `AwaitingApproval`, `Drifted`, `Failed`, `Recovered`, `Applied`, `Denied` or `UncertainChanges`.
    pub event: NotifierEvent,
    /// Reason of the event, as in the Workspace's conditions.
    pub reason: String,
    /// Time at which the message was queued.
    pub time: Time,
    /// True if an earlier message reported that the same plan awaits approval.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reminder: bool,
    /// Digest of the plan. Absent if the event concerns no plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
    /// Number of changes in the plan. Absent if the event concerns no plan, or another plan has replaced it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<NotifiedChanges>,
    /// Number of resource instances that have drifted or are uncertain. Absent for other events.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resources: Option<i64>,
    /// First 160 bytes of the source's revision. Absent if it is unknown, or the source has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Number of attempts to send the message that have started.
    #[serde(default)]
    pub attempts: i32,
    /// Operator replica that is sending the message. Absent between attempts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sender: Option<String>,
    /// Earliest time of the next attempt. Absent unless an attempt is in progress or has failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_attempt_at: Option<Time>,
}

/// Number of changes in the plan of a message.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq)]
pub struct NotifiedChanges {
    /// Number of resource instances to create, excluding replacements.
    pub creates: i64,
    /// Number of resource instances to update in place.
    pub updates: i64,
    /// Number of resource instances to replace.
    pub replaces: i64,
    /// Number of resource instances to destroy, excluding replacements.
    pub deletes: i64,
    /// One-line summary, as in the Workspace's `status.plan.summary.text`.
    pub text: String,
}

/// A message that could not be delivered.
#[derive(KubeSchema, Clone, Debug, Deserialize, Serialize, PartialEq)]
pub struct FailedNotification {
    /// Identifier of the message.
    pub id: String,
    /// Name of the Workspace.
    pub workspace: String,
    /// Event of the message: `AwaitingApproval`, `Drifted`, `Failed`, `Recovered`, `Applied`, `Denied` or
    /// `UncertainChanges`.
    pub event: NotifierEvent,
    /// Why the message could not be delivered.
    pub error: String,
    /// Time at which the operator gave up.
    pub time: Time,
}
