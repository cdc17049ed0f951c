//! Counters of notifications, previews and the traffic with Git hosts.

use ashlar_api::PreviewPhase;
use prometheus_client::{
    metrics::{counter::Counter, family::Family},
    registry::Registry,
};

use crate::runs::{Label, result_counters};

pub struct IntegrationMetrics {
    notifications: Family<[Label; 1], Counter>,
    previews: Family<[Label; 1], Counter>,
    polls: Family<[Label; 1], Counter>,
    webhooks: Family<[Label; 1], Counter>,
}

impl IntegrationMetrics {
    pub fn register(registry: &mut Registry) -> Self {
        Self {
            notifications: result_counters(
                registry,
                "ashlar_notification",
                "Messages of Notifiers that were delivered, or that failed and are not retried",
                &["delivered", "failed"],
            ),
            previews: result_counters(
                registry,
                "ashlar_preview",
                "Finished previews of pull requests and PlanRequests, by result. A preview with checks is counted once they have decided",
                &[
                    "unaffected",
                    "skipped",
                    "no_changes",
                    "not_previewed",
                    "planned",
                    "denied",
                    "failed",
                ],
            ),
            polls: result_counters(
                registry,
                "ashlar_git_host_poll",
                "Polls of Git hosts for pull requests, by result",
                &["succeeded", "failed"],
            ),
            webhooks: result_counters(
                registry,
                "ashlar_git_host_webhook",
                "Webhook requests from Git hosts, by result",
                &["accepted", "rejected"],
            ),
        }
    }

    pub fn record_notifications(&self, delivered: u64, failed: u64) {
        add(&self.notifications, "delivered", delivered);
        add(&self.notifications, "failed", failed);
    }

    /// Ignores a preview that has not finished, and a removal, which needs no plan.
    pub fn record_preview(&self, phase: PreviewPhase) {
        let result = match phase {
            PreviewPhase::Pending | PreviewPhase::Waiting | PreviewPhase::Removed => return,
            PreviewPhase::Unaffected => "unaffected",
            PreviewPhase::Skipped => "skipped",
            PreviewPhase::NoChanges => "no_changes",
            PreviewPhase::Planned => "planned",
            PreviewPhase::Denied => "denied",
            PreviewPhase::Failed => "failed",
            PreviewPhase::NotPreviewed => "not_previewed",
        };
        add(&self.previews, result, 1);
    }

    pub fn record_poll(&self, succeeded: bool) {
        add(&self.polls, if succeeded { "succeeded" } else { "failed" }, 1);
    }

    pub fn record_webhook(&self, is_accepted: bool) {
        let result = if is_accepted { "accepted" } else { "rejected" };
        add(&self.webhooks, result, 1);
    }
}

fn add(counters: &Family<[Label; 1], Counter>, result: &'static str, count: u64) {
    counters.get_or_create(&[("result", result)]).inc_by(count);
}
