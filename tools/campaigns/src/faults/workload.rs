//! The workloads that a trial can run, and the requests of each at which faults are injected. Pure.

use std::fmt;

use super::request::{Client, RequestId};
use super::spec::{KEYS, MOVE, Spec};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Workload {
    /// An apply with two creates, an update, a replacement in each order, and a delete.
    Mixed,
    /// An apply with two creates, on an encrypted state in chunks.
    Encrypted,
    /// A rotation of the key of that state, its journal and its history.
    Rotation,
    /// An Operation that moves a resource, from its creation to its result.
    Operation,
    /// An apply with two creates, in a Job.
    Job,
}

/// The state from which a workload starts.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    Mixed,
    Small,
    Encrypted,
}

impl Origin {
    /// The specs that are applied in turn to create the state.
    pub(super) fn specs(self) -> Vec<Spec> {
        let spec = Spec {
            is_auto_approved: true,
            is_initial: matches!(self, Self::Mixed),
            key: matches!(self, Self::Encrypted).then_some(KEYS[0]),
            ..Spec::default()
        };
        match self {
            Self::Mixed => vec![spec.with_pots(&["swapped", "updated", "replaced", "deleted"])],
            Self::Small => vec![spec.with_pots(&[MOVE.0])],
            // The second apply adds the result of the first to the history.
            Self::Encrypted => vec![spec.clone(), spec.with_pots(&[MOVE.0])],
        }
    }
}

impl Workload {
    pub(super) const ALL: [Self; 5] = [
        Self::Mixed,
        Self::Encrypted,
        Self::Rotation,
        Self::Operation,
        Self::Job,
    ];

    pub(super) fn origin(self) -> Origin {
        match self {
            Self::Mixed => Origin::Mixed,
            Self::Encrypted | Self::Rotation => Origin::Encrypted,
            Self::Operation | Self::Job => Origin::Small,
        }
    }

    /// The spec with which the Workspace is created.
    pub(super) fn spec(self) -> Spec {
        let spec = Spec {
            key: self.is_encrypted().then_some(KEYS[0]),
            uses_jobs: self == Self::Job,
            ..Spec::default()
        };
        match self {
            Self::Mixed => spec.with_pots(&["swapped", "updated", "slow", "created", "replaced"]),
            Self::Encrypted | Self::Job => spec.with_pots(&[MOVE.0, "created", "next"]),
            Self::Rotation | Self::Operation => spec.with_pots(&[MOVE.0]),
        }
    }

    pub(super) fn is_encrypted(self) -> bool {
        matches!(self.origin(), Origin::Encrypted)
    }

    /// Whether the workload begins with the approval of the first plan.
    pub(super) fn is_apply(self) -> bool {
        matches!(self, Self::Mixed | Self::Encrypted | Self::Job)
    }

    /// Whether the request gets faults. `Mixed` covers those that every apply makes, so the others omit them.
    pub(super) fn covers(self, request: &RequestId) -> bool {
        let is_for = |resources: &[&str]| resources.iter().any(|resource| request.is_for(resource));
        let is_write_to = |resources: &[&str]| !request.is_read() && is_for(resources);
        let is_large = is_for(&["secrets/chunk", "secrets/history", "secrets/keys"]);
        match self {
            Self::Mixed => !request.is_for("secrets/job"),
            Self::Encrypted => is_large || is_write_to(&["secrets/state", "secrets/plan"]),
            Self::Rotation => is_large || is_write_to(&["secrets", "leases", "workspaces"]),
            Self::Operation => {
                is_for(&["operations", "validatingadmission"])
                    || is_write_to(&["secrets", "leases", "workspaces"])
            }
            Self::Job => {
                request.client == Client::Job
                    || is_for(&[
                        "secrets/job",
                        "jobs",
                        "pods",
                        "serviceaccounts",
                        "role",
                        "limitranges",
                    ])
                    || is_write_to(&["workspaces"])
            }
        }
    }

    /// A request without which a run has not exercised the workload.
    pub(super) fn required_request(self) -> &'static str {
        match self {
            Self::Mixed => "PUT secrets/journal #1",
            Self::Encrypted => "POST secrets/chunk #1",
            Self::Rotation => "PUT secrets/history #1",
            Self::Operation => "PATCH operations/status #1",
            Self::Job => "job PUT secrets/journal #1",
        }
    }

    /// The number of points that the default campaign runs. A trial with a large state costs the most.
    pub(super) fn max_points(self) -> usize {
        match self {
            Self::Mixed => usize::MAX,
            Self::Encrypted => 26,
            Self::Rotation => 30,
            Self::Operation | Self::Job => 44,
        }
    }

    /// A campaign without a filter fails if it injects fewer faults.
    pub(super) fn min_points(self) -> usize {
        match self {
            Self::Mixed => 300,
            Self::Encrypted | Self::Rotation | Self::Operation | Self::Job => self.max_points() * 2 / 3,
        }
    }
}

impl fmt::Display for Workload {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = clap::ValueEnum::to_possible_value(self).ok_or(fmt::Error)?;
        f.pad(value.get_name())
    }
}
