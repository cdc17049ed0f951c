//! Changes that are deferred to a later plan.
//!
//! Behavior reference: Terraform `internal/providers/provider.go`.

use std::fmt;

use ashlar_port::Deferred;

use super::{Action, Change};

/// A preview of a change that this plan does not apply. A later plan may choose a different change.
#[derive(Clone, Debug, PartialEq)]
pub struct DeferredChange {
    /// The reason for the deferral.
    pub reason: DeferredReason,
    /// The expected change. Its address has wildcards in place of unknown instance keys.
    pub change: Change,
}

/// Formats one line that contains no attribute values.
impl fmt::Display for DeferredChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let prefix = if self.change.action == Action::Delete {
            "the destruction of "
        } else {
            ""
        };
        write!(
            f,
            "{prefix}{} is deferred: {}",
            self.change.subject(),
            self.reason.explanation()
        )
    }
}

/// The reason why a change is deferred.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "`explanation` describes each variant")]
pub enum DeferredReason {
    Unknown,
    InstanceCountUnknown,
    ResourceConfigUnknown,
    ProviderConfigUnknown,
    AbsentPrereq,
    DeferredPrereq,
}

impl DeferredReason {
    /// All reasons. Stored plans encode a reason as its index, so the order must not change.
    pub(crate) const ALL: [Self; 6] = [
        Self::Unknown,
        Self::InstanceCountUnknown,
        Self::ResourceConfigUnknown,
        Self::ProviderConfigUnknown,
        Self::AbsentPrereq,
        Self::DeferredPrereq,
    ];

    /// The reason as written in a JSON plan.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::InstanceCountUnknown => "instance_count_unknown",
            Self::ResourceConfigUnknown => "resource_config_unknown",
            Self::ProviderConfigUnknown => "provider_config_unknown",
            Self::AbsentPrereq => "absent_prereq",
            Self::DeferredPrereq => "deferred_prereq",
        }
    }

    fn explanation(self) -> &'static str {
        match self {
            Self::Unknown => "its provider requested deferral without a reason",
            Self::InstanceCountUnknown => "its count or for_each value is not known yet",
            Self::ResourceConfigUnknown => "its configuration is not known yet",
            Self::ProviderConfigUnknown => "its provider's configuration is not known yet",
            Self::AbsentPrereq => "its provider reported a missing prerequisite",
            Self::DeferredPrereq => "it depends on another deferred change",
        }
    }
}

impl From<Deferred> for DeferredReason {
    fn from(reason: Deferred) -> Self {
        match reason {
            Deferred::Unknown => Self::Unknown,
            Deferred::ResourceConfigUnknown => Self::ResourceConfigUnknown,
            Deferred::ProviderConfigUnknown => Self::ProviderConfigUnknown,
            Deferred::AbsentPrereq => Self::AbsentPrereq,
        }
    }
}
