//! Decides whether a lock holder may claim or write a Secret, and what a failed write means. Pure.

use k8s_openapi::api::core::v1::Secret;
use sha2::{Digest, Sha256};

use super::{Claimant, annotate, fence_of};
use crate::kube::{call::Fault, names::FENCE};

/// Why a lock holder must stop writing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rejection {
    /// A later holder has claimed the Secret.
    Fenced,
    /// Another client has changed its data.
    Changed,
}

impl Rejection {
    pub(super) fn fault(self, what: &str) -> Fault {
        let what = what.to_owned();
        match self {
            Self::Fenced => Fault::Fenced { what },
            Self::Changed => Fault::Changed { what },
        }
    }
}

/// The fencing check.
fn is_superseded(fence: u64, found: &Secret) -> bool {
    fence_of(found) > fence
}

/// The write that claims `found`. `attempt` counts from 0.
pub(super) fn claim(mut found: Secret, claimant: Claimant, attempt: usize) -> Result<Secret, Rejection> {
    // Before the first write, an equal number belongs to the holder of a Lease that was deleted.
    let is_reused = claimant.is_new && attempt == 0 && fence_of(&found) == claimant.fence;
    if is_superseded(claimant.fence, &found) || is_reused {
        return Err(Rejection::Fenced);
    }
    annotate(&mut found, FENCE, claimant.fence);
    Ok(found)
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
        let mut wanted = self.last.clone();
        change(&mut wanted);
        annotate(&mut wanted, FENCE, self.fence);
        wanted
    }

    pub(super) fn record_success(&mut self, written: Secret) {
        self.last = written;
        self.unconfirmed.clear();
    }

    pub(super) fn record_failure(&mut self, wanted: &Secret) {
        let digest = data_digest(wanted);
        if !self.unconfirmed.contains(&digest) {
            self.unconfirmed.push(digest);
        }
    }

    /// Interprets what a read finds after a failed write. Returns whether the write is complete. If not, it can be repeated.
    pub(super) fn resolve(&mut self, found: Option<Secret>, wanted: &Secret) -> Result<bool, Rejection> {
        let Some(found) = found else {
            // The Secret was deleted, so this may be the only copy of its data.
            self.last.metadata.resource_version = None;
            self.last.metadata.uid = None;
            return Ok(false);
        };
        if is_superseded(self.fence, &found) {
            return Err(Rejection::Fenced);
        }
        let digest = data_digest(&found);
        // An earlier holder can still create a Secret that did not exist to be claimed. It may write the same intent as this
        // holder, and then only one of them may call the provider.
        let is_own = fence_of(&found) == self.fence && self.unconfirmed.contains(&digest);
        // Changes to only the labels or annotations are preserved.
        if !is_own && digest != data_digest(&self.last) {
            return Err(Rejection::Changed);
        }
        let is_complete = digest == data_digest(wanted) && has_same_metadata(&found, wanted);
        self.last = found;
        if is_complete {
            self.unconfirmed.clear();
        }
        Ok(is_complete)
    }
}

fn data_digest(secret: &Secret) -> [u8; 32] {
    let mut hash = Sha256::new();
    for (key, value) in secret.data.iter().flatten() {
        for part in [key.as_bytes(), &value.0] {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part);
        }
    }
    hash.finalize().into()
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
            (2, Ok(true)),
            (3, Err(Rejection::Fenced)),
        ] {
            let mut writer = Writer::new(2, Secret::default());
            let wanted = writer.prepare(intent);
            writer.record_failure(&wanted);
            let found = Writer::new(author, Secret::default()).prepare(intent);
            assert_eq!(writer.resolve(Some(found), &wanted), expected, "holder {author}");
        }
    }
}
