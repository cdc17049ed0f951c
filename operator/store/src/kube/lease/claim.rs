//! Decides whether a client may acquire a Lease, and builds the acquired and released Leases. Pure.
//!
//! `try_acquire` in the parent module reads the Lease, calls `classify` and then `next_step`, and performs that step.
//!
//! A client is an operator replica, a Job or a CLI command. Each replica also renews a *liveness Lease* of its own,
//! which shows whether its process is alive. The *fencing number* increases with each acquisition, so that the state's
//! Secrets can reject the late writes of an earlier holder.

use std::collections::BTreeMap;

use jiff::Timestamp;
use k8s_openapi::{
    api::coordination::v1::{Lease, LeaseSpec},
    apimachinery::pkg::apis::meta::v1::ObjectMeta,
};
use serde::{Deserialize, Serialize};

use super::{
    holder::Holder,
    time::{duration_seconds, expires_at, now},
};
use crate::{
    LockInfo,
    kube::names::{LOCK_INFO, LOCKED_BY, Slot},
};

/// The annotation that names the replica which holds a lock. A stored format.
///
/// Another tool that unlocks the Lease can leave the annotation behind. It is therefore valid only while the Lease
/// holds the lock with the ID `id`.
#[derive(Serialize, Deserialize)]
struct LockedBy {
    id: String,
    replica: String,
}

/// The status of a Lease, as seen by a client that wants to acquire it.
#[derive(Debug, PartialEq)]
pub(super) enum LeaseStatus {
    Free,
    /// The Lease already has the ID of this client's lock.
    HeldBySelf,
    Held(Holder),
    /// Not renewed in time.
    Expired(Holder),
}

impl LeaseStatus {
    /// The replica whose lock has expired.
    pub(super) fn expired_replica(&self) -> Option<&str> {
        match self {
            Self::Expired(holder) => holder.replica.as_deref(),
            Self::Free | Self::HeldBySelf | Self::Held(_) => None,
        }
    }
}

/// What a client that wants the lock knows in addition to the Lease.
#[derive(Clone, Copy)]
pub(super) struct Contender<'a> {
    /// The client's replica ID, or `None` for a CLI command. A command takes over only the locks of other commands,
    /// because it cannot read a replica's liveness Lease.
    pub(super) replica: Option<&'a str>,
    /// Whether the liveness Lease of the holder's replica has expired.
    pub(super) is_holder_gone: bool,
    /// Whether the Lease remained unchanged during [`Step::Observe`]. `None` before that step.
    pub(super) is_unchanged: Option<bool>,
}

/// The next step of acquiring a lock.
pub(super) enum Step {
    /// Write the Lease. The value is the previous holder, if this is a takeover from another client.
    Take(Option<Holder>),
    /// The lock is already this client's: an earlier write succeeded, although its response was lost.
    Resume,
    /// Wait long enough for a live holder to renew the Lease, and read it again. Clock skew can make a Lease appear
    /// expired although it is still renewed.
    Observe(Holder),
    /// Leave the lock to its holder.
    Yield(Holder),
}

pub(super) fn next_step(status: LeaseStatus, contender: Contender<'_>) -> Step {
    match status {
        LeaseStatus::Free => Step::Take(None),
        LeaseStatus::HeldBySelf => Step::Resume,
        LeaseStatus::Held(holder) => Step::Yield(holder),
        // The holder is a CLI command, which has no liveness Lease. Only its renewals of the lock show whether it is
        // alive.
        LeaseStatus::Expired(holder) if holder.replica.is_none() => take_over(holder, contender.is_unchanged),
        LeaseStatus::Expired(holder) if contender.replica.is_none() => Step::Yield(holder),
        // The expired lock is this replica's own. A replica has at most one run per state, so the run that took the lock
        // has ended without releasing it.
        LeaseStatus::Expired(holder) if holder.replica.as_deref() == contender.replica => Step::Take(None),
        LeaseStatus::Expired(holder) if contender.is_holder_gone => take_over(holder, contender.is_unchanged),
        LeaseStatus::Expired(holder) => Step::Yield(holder),
    }
}

/// Takes an expired lock only after the Lease has been observed, and has not changed.
fn take_over(holder: Holder, is_unchanged: Option<bool>) -> Step {
    match is_unchanged {
        None => Step::Observe(holder),
        Some(true) => Step::Take(Some(holder)),
        Some(false) => Step::Yield(holder),
    }
}

/// The status of `lease` at `time`, for the client whose lock has the ID `own_id`. A client that only reads the status
/// passes an empty ID.
pub(super) fn classify(lease: Option<&Lease>, own_id: &str, time: Timestamp) -> LeaseStatus {
    let Some(lease) = lease else {
        return LeaseStatus::Free;
    };
    let spec = lease.spec.clone().unwrap_or_default();
    let Some(id) = spec.holder_identity.as_deref().filter(|id| !id.is_empty()) else {
        return LeaseStatus::Free;
    };
    if id == own_id {
        return LeaseStatus::HeldBySelf;
    }

    let annotation = |key: &str| lease.metadata.annotations.as_ref()?.get(key).map(String::as_str);
    let mut info = annotation(LOCK_INFO)
        .and_then(LockInfo::from_json)
        .unwrap_or_default();
    if info.id != id {
        // The annotation describes an earlier lock. Its `info` field may mark that lock as one that can expire (see
        // `LockInfo::expiring`). The mark must not apply to the current lock.
        info.info.clear();
        id.clone_into(&mut info.id);
    }
    let replica = annotation(LOCKED_BY)
        .and_then(|text| serde_json::from_str::<LockedBy>(text).ok())
        .filter(|locked_by| locked_by.id == id)
        .map(|locked_by| locked_by.replica);
    let holder = Holder { info, replica };

    if holder.can_expire() && expires_at(&spec).is_some_and(|end| end <= time) {
        LeaseStatus::Expired(holder)
    } else {
        LeaseStatus::Held(holder)
    }
}

/// The Lease that acquires the lock. `recorded` is the highest fencing number on the state and journal.
pub(super) fn acquired(
    current: Option<Lease>,
    slot: &Slot,
    replica: Option<&str>,
    info: &LockInfo,
    recorded: u64,
) -> Lease {
    let mut lease = current.unwrap_or_else(|| Lease {
        metadata: ObjectMeta {
            name: Some(slot.lease()),
            labels: Some(slot.labels()),
            ..ObjectMeta::default()
        },
        spec: None,
    });

    let annotations = lease.metadata.annotations.get_or_insert_with(BTreeMap::new);
    annotations.insert(LOCK_INFO.to_owned(), info.to_json());
    annotations.remove(LOCKED_BY);
    if let Some(replica) = replica {
        let locked_by = LockedBy {
            id: info.id.clone(),
            replica: replica.to_owned(),
        };
        let locked_by = serde_json::to_string(&locked_by).unwrap_or_default();
        annotations.insert(LOCKED_BY.to_owned(), locked_by);
    }

    let spec = lease.spec.get_or_insert_with(LeaseSpec::default);
    let previous = u64::try_from(spec.lease_transitions.unwrap_or(0)).unwrap_or(0);
    let time = now();
    spec.holder_identity = Some(info.id.clone());
    let can_expire = replica.is_some() || info.is_expiring();
    spec.lease_duration_seconds = if can_expire { duration_seconds() } else { None };
    spec.acquire_time = Some(time.clone());
    spec.renew_time = Some(time);
    // The fencing number must increase even if the Lease was deleted and its count was lost.
    spec.lease_transitions = Some(i32::try_from(previous.max(recorded) + 1).unwrap_or(i32::MAX));
    lease
}

/// The Lease that releases the lock. It retains only the fencing number in its spec.
pub(super) fn released(mut lease: Lease) -> Lease {
    if let Some(annotations) = &mut lease.metadata.annotations {
        annotations.remove(LOCK_INFO);
        annotations.remove(LOCKED_BY);
    }

    let transitions = lease.spec.take().and_then(|spec| spec.lease_transitions);
    lease.spec = Some(LeaseSpec {
        lease_transitions: transitions,
        ..LeaseSpec::default()
    });
    lease
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;

    use super::*;

    fn slot() -> Slot {
        Slot::new("ns", "default", "sample", BTreeMap::new()).unwrap()
    }

    fn replica_lease() -> Lease {
        let info = LockInfo {
            id: "ours".to_owned(),
            who: "ashlar@pod".to_owned(),
            ..LockInfo::default()
        };
        acquired(None, &slot(), Some("replica-1"), &info, 0)
    }

    fn after(lease: &Lease, seconds: i64) -> Timestamp {
        lease.spec.as_ref().unwrap().renew_time.as_ref().unwrap().0 + SignedDuration::from_secs(seconds)
    }

    /// Checks how another client classifies a Lease, this many seconds after its renewal.
    fn check(lease: &Lease, seconds: i64, expected: &str) {
        let actual = match classify(Some(lease), "mine", after(&replica_lease(), seconds)) {
            LeaseStatus::Free => "free".to_owned(),
            LeaseStatus::HeldBySelf => "mine".to_owned(),
            LeaseStatus::Held(holder) => format!("held {}", holder.replica.as_deref().unwrap_or("cli")),
            LeaseStatus::Expired(holder) => format!("expired {}", holder.replica.as_deref().unwrap_or("cli")),
        };
        assert_eq!(actual, expected);
    }

    #[test]
    fn a_replicas_lock_expires_and_terraforms_does_not() {
        check(&replica_lease(), 0, "held replica-1");
        check(&replica_lease(), 55, "held replica-1");
        check(&replica_lease(), 65, "expired replica-1");
        let mut cli = Lease {
            metadata: ObjectMeta::default(),
            spec: Some(LeaseSpec::default()),
        };
        check(&cli, 0, "free");
        cli.spec.as_mut().unwrap().holder_identity = Some("cli".to_owned());
        check(&cli, 10_000, "held cli");
        // The lock of an earlier `ashlar` release is like Terraform's.
        let info = LockInfo {
            id: "hand".to_owned(),
            ..LockInfo::default()
        };
        let cli_lease = acquired(Some(released(replica_lease())), &slot(), None, &info, 0);
        check(&cli_lease, 10_000, "held cli");
        assert!(!cli_lease.metadata.annotations.unwrap().contains_key(LOCKED_BY));
        // After a crash and a forced unlock, Terraform acquires the Lease and leaves the other fields unchanged.
        let mut forced = replica_lease();
        forced.spec.as_mut().unwrap().holder_identity = Some("cli".to_owned());
        check(&forced, 10_000, "held cli");
        forced.spec.as_mut().unwrap().holder_identity = None;
        check(&forced, 0, "free");
    }

    #[test]
    fn a_commands_lock_expires_only_if_it_says_so() {
        let info = LockInfo {
            id: "command".to_owned(),
            ..LockInfo::default()
        };
        let mut lease = acquired(None, &slot(), None, &info.clone().expiring(), 0);
        check(&lease, 55, "held cli");
        check(&lease, 65, "expired cli");
        // Terraform changes only the holder and the lock information, so the duration and the renewal time remain.
        lease.spec.as_mut().unwrap().holder_identity = Some("terraform".to_owned());
        check(&lease, 10_000, "held cli");
        let terraform = LockInfo {
            id: "terraform".to_owned(),
            ..info
        };
        let annotations = lease.metadata.annotations.as_mut().unwrap();
        annotations.insert(LOCK_INFO.to_owned(), terraform.to_json());
        check(&lease, 10_000, "held cli");
    }

    #[test]
    fn the_fencing_number_only_rises() {
        let transitions = |lease: &Lease| lease.spec.as_ref().unwrap().lease_transitions.unwrap();
        let first = replica_lease();
        assert_eq!(transitions(&first), 1);
        let wait_or_fail = acquired(Some(released(first)), &slot(), Some("r"), &LockInfo::default(), 0);
        assert_eq!(transitions(&wait_or_fail), 2);
        assert_eq!(
            transitions(&acquired(None, &slot(), Some("r"), &LockInfo::default(), 7)),
            8
        );
    }

    #[test]
    fn a_released_lease_retains_only_its_fencing_number() {
        let lease = released(replica_lease());
        assert_eq!(lease.metadata.annotations, Some(BTreeMap::new()));
        let rest = LeaseSpec {
            lease_transitions: Some(1),
            ..LeaseSpec::default()
        };
        assert_eq!(lease.spec, Some(rest));
        check(&lease, 0, "free");
    }
}
