//! Decides whether a lock holder may claim or write a Secret, and what a failed write means. Pure.
//!
//! Each acquisition of the state lock has a higher *fencing number*, which every write records on the Secret. A new
//! holder *claims* the Secret by writing its number, after which an earlier holder must stop. `GuardedSecret` sends the
//! requests, and calls this module for each decision.

use k8s_openapi::api::core::v1::Secret;

use super::{Claimant, annotate, fence_of};
use crate::kube::{
    api::request::StoreError,
    names::{FENCE, hash_parts},
};

/// Why a lock holder must stop writing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rejection {
    /// A later holder has claimed the Secret.
    Fenced,
    /// Another client has changed its data.
    Changed,
}

impl Rejection {
    pub(super) fn into_error(self, object: &str) -> StoreError {
        let object = object.to_owned();
        match self {
            Self::Fenced => StoreError::Fenced { object },
            Self::Changed => StoreError::Changed { object },
        }
    }
}

/// What became of a write that reported an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailedWrite {
    /// The Secret has the content of the write.
    Stored,
    /// The write has not taken effect, and can be sent again.
    Repeatable,
}

/// Whether a holder with a higher fencing number than `fence` has claimed the Secret.
fn is_superseded(fence: u64, current: &Secret) -> bool {
    fence_of(current) > fence
}

/// Returns `current` with the claimant's fencing number, unless another holder has the right to it. `attempt` counts from 0.
pub(super) fn claim(mut current: Secret, claimant: Claimant, attempt: usize) -> Result<Secret, Rejection> {
    // A deleted Lease loses its count, so two holders can get the same number. If this holder has not tried to write yet,
    // an equal number on the Secret must be the other holder's.
    let is_reused = claimant.is_new && attempt == 0 && fence_of(&current) == claimant.fence;
    if is_superseded(claimant.fence, &current) || is_reused {
        return Err(Rejection::Fenced);
    }
    annotate(&mut current, FENCE, claimant.fence);
    Ok(current)
}

/// What a lock holder knows about a Secret that it has claimed.
#[cfg_attr(test, derive(Clone, Debug, PartialEq))]
pub(super) struct Writer {
    pub(super) fence: u64,
    /// The Secret as last seen. If none exists, this is a template without a resource version.
    pub(super) last: Secret,
    /// Digests of the data of failed writes, which may have succeeded or may still succeed.
    pub(super) unconfirmed: Vec<[u8; 32]>,
}

impl Writer {
    pub(super) fn new(fence: u64, last: Secret) -> Self {
        Self {
            fence,
            last,
            unconfirmed: Vec::new(),
        }
    }

    /// The next write. It is conditional on the version that was last seen.
    pub(super) fn prepare(&self, change: impl FnOnce(&mut Secret)) -> Secret {
        let mut desired = self.last.clone();
        change(&mut desired);
        annotate(&mut desired, FENCE, self.fence);
        desired
    }

    pub(super) fn record_success(&mut self, written: Secret) {
        self.last = written;
        self.unconfirmed.clear();
    }

    pub(super) fn record_failure(&mut self, desired: &Secret) {
        let digest = data_digest(desired);
        if !self.unconfirmed.contains(&digest) {
            self.unconfirmed.push(digest);
        }
    }

    /// Makes the next write create the Secret.
    pub(super) fn record_deletion(&mut self) {
        self.last.metadata.resource_version = None;
        self.last.metadata.uid = None;
    }

    /// Determines the outcome of the failed write of `desired`. `current` is the Secret as it was read afterwards.
    pub(super) fn resolve(
        &mut self,
        current: Option<Secret>,
        desired: &Secret,
    ) -> Result<FailedWrite, Rejection> {
        let Some(current) = current else {
            // The Secret was deleted, so this writer may have the only copy of its data. The next attempt creates it again.
            self.record_deletion();
            return Ok(FailedWrite::Repeatable);
        };
        if is_superseded(self.fence, &current) {
            return Err(Rejection::Fenced);
        }

        let digest = data_digest(&current);
        // Equal data does not prove that the write was this holder's. A missing Secret cannot be claimed, so an earlier
        // holder can still create it, possibly with the same record of an intended change. If both holders took that
        // write for their own, both would call the provider. The fencing number must therefore match as well.
        let is_own = fence_of(&current) == self.fence && self.unconfirmed.contains(&digest);
        // Only the data is compared. Another client may change labels or annotations, and the next write preserves them.
        if !is_own && digest != data_digest(&self.last) {
            return Err(Rejection::Changed);
        }

        let is_stored = digest == data_digest(desired) && has_same_metadata(&current, desired);
        self.last = current;
        if !is_stored {
            return Ok(FailedWrite::Repeatable);
        }
        self.unconfirmed.clear();
        Ok(FailedWrite::Stored)
    }
}

fn data_digest(secret: &Secret) -> [u8; 32] {
    let entries = secret.data.iter().flatten();
    hash_parts(entries.flat_map(|(key, value)| [key.as_bytes(), &value.0]))
}

/// Compares Ashlar's annotations and the owner references.
fn has_same_metadata(a: &Secret, b: &Secret) -> bool {
    fn own(secret: &Secret) -> impl Iterator<Item = (&String, &String)> {
        let all = secret.metadata.annotations.iter().flatten();
        all.filter(|(key, _)| key.starts_with("ashlar.dev/"))
    }

    own(a).eq(own(b)) && a.metadata.owner_references == b.metadata.owner_references
}

#[cfg(test)]
mod tests {
    use k8s_openapi::ByteString;

    use super::*;

    #[test]
    fn an_identical_write_of_an_earlier_holder_is_not_a_lost_response() {
        let intent = |secret: &mut Secret| {
            secret.data = Some([("journal".to_owned(), ByteString(b"intent".to_vec()))].into())
        };
        for (author, expected) in [
            (1, Err(Rejection::Changed)),
            (2, Ok(FailedWrite::Stored)),
            (3, Err(Rejection::Fenced)),
        ] {
            let mut writer = Writer::new(2, Secret::default());
            let desired = writer.prepare(intent);
            writer.record_failure(&desired);
            let current = Writer::new(author, Secret::default()).prepare(intent);
            assert_eq!(
                writer.resolve(Some(current), &desired),
                expected,
                "holder {author}"
            );
        }
    }
}
