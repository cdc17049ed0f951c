//! Assigns each Workspace to one of the live replicas by rendezvous hashing: the replica with the highest hash owns it.
//!
//! Ownership only divides the work. While replicas disagree, the state's Lease prevents concurrent runs.

use std::collections::BTreeSet;

use futures::Stream;
use sha2::{Digest, Sha256};
use tokio::sync::watch;

/// The live replicas of the operator, as this replica last saw them. Until it knows of others, it owns every Workspace.
#[derive(Default)]
pub struct Ownership(watch::Sender<Members>);

#[derive(Default, PartialEq)]
struct Members {
    own: String,
    others: BTreeSet<String>,
}

impl Ownership {
    /// Records the ID of this replica and those of the other live ones. Returns whether any of them changed.
    pub fn set(&self, own: &str, mut others: BTreeSet<String>) -> bool {
        others.remove(own);
        let members = Members {
            own: own.to_owned(),
            others,
        };

        self.0.send_if_modified(|current| {
            let is_changed = *current != members;
            *current = members;
            is_changed
        })
    }

    pub fn owns(&self, namespace: &str, name: &str) -> bool {
        let weight = |member: &str| Sha256::digest(format!("{namespace}/{name}/{member}"));
        let members = self.0.borrow();
        let own = weight(&members.own);
        members.others.iter().all(|other| weight(other) < own)
    }

    /// Yields whenever the members change.
    pub fn changes(&self) -> impl Stream<Item = ()> + Send + Sync + use<> {
        futures::stream::unfold(self.0.subscribe(), |mut receiver| async {
            receiver.changed().await.ok()?;
            Some(((), receiver))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owned(own: &str, members: &[&str]) -> BTreeSet<usize> {
        let ownership = Ownership::default();
        ownership.set(own, members.iter().map(ToString::to_string).collect());
        (0..900)
            .filter(|index| ownership.owns("team", &format!("app-{index}")))
            .collect()
    }

    #[test]
    fn each_workspace_has_one_owner_and_only_a_lost_share_moves() {
        let members = ["a", "b", "c"];
        let shares = members.map(|member| owned(member, &members));
        assert!(shares.iter().all(|share| (250..350).contains(&share.len())));
        assert_eq!(shares.iter().map(BTreeSet::len).sum::<usize>(), 900);
        assert_eq!(BTreeSet::from_iter(shares.iter().flatten()).len(), 900);
        let after = owned("a", &["a", "b"]);
        assert!(after.is_superset(&shares[0]) && after.is_disjoint(&shares[1]));
    }
}
