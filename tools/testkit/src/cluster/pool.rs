//! Control planes that tests use one after another, for tests that need a whole cluster but not a new one.
//!
//! Starting a control plane and installing the CRDs takes more CPU time than most of those tests. `cargo xtask` starts the
//! pool, and each test process borrows a control plane from it.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, thread};

use anyhow::{Context, Result, bail};

use super::Cluster;
use crate::testbed::Scratch;
use crate::tools::Tools;

/// The environment variable that names the pool's directory.
pub const VARIABLE: &str = "ASHLAR_CLUSTER_POOL";

/// The keys that a control plane had before its first test, as JSON.
const INITIAL_KEYS: &str = "initial-keys.json";
/// The borrower locks this file.
const LOCK: &str = "borrower.lock";
/// Controllers can recreate an object until they notice the deletion of its namespace.
const MAX_RESET_ROUNDS: usize = 100;
const PAUSE: Duration = Duration::from_millis(100);

/// Running control planes, which stop when this is dropped.
pub struct Pool {
    _clusters: Vec<Cluster>,
    scratch: Scratch,
}

impl Pool {
    /// Starts `count` plain control planes.
    pub fn start(count: usize, tools: &Tools) -> Result<Self> {
        let scratch = Scratch::with_cluster_in_memory()?;
        let mut clusters = Vec::new();
        for index in 0..count {
            let cluster = Cluster::up(&scratch.cluster().join(index.to_string()), tools)?;
            let keys = serde_json::to_vec(&cluster.storage().keys()?)?;
            fs::write(cluster.directory().join(INITIAL_KEYS), keys)?;
            clusters.push(cluster);
        }

        Ok(Self {
            _clusters: clusters,
            scratch,
        })
    }

    /// The value for [`VARIABLE`].
    pub fn directory(&self) -> PathBuf {
        self.scratch.cluster()
    }
}

/// The exclusive use of a control plane, until this is dropped or the process ends.
pub struct Borrowed {
    /// It has the CRDs that earlier tests installed, and none of their other objects.
    pub cluster: Cluster,
    _lock: File,
    _own_pool: Option<Pool>,
}

impl Borrowed {
    /// Waits for a free control plane of the pool. Without a pool, it starts a new one.
    pub fn take(tools: &Tools) -> Result<Self> {
        let mut own_pool = None;
        let directory = match env::var_os(VARIABLE) {
            Some(directory) => PathBuf::from(directory),
            None => own_pool.insert(Pool::start(1, tools)?).directory(),
        };

        let (cluster, lock) = loop {
            match lock_any(&directory)? {
                Some(free) => break free,
                None => thread::sleep(PAUSE),
            }
        };
        reset(&cluster)?;
        Ok(Self {
            cluster,
            _lock: lock,
            _own_pool: own_pool,
        })
    }
}

fn lock_any(pool: &Path) -> Result<Option<(Cluster, File)>> {
    let entries = fs::read_dir(pool).with_context(|| format!("cannot list {VARIABLE}={}", pool.display()))?;
    for entry in entries {
        let directory = entry?.path();
        let lock = File::create(directory.join(LOCK))?;
        if lock.try_lock().is_ok() {
            return Ok(Some((Cluster::read(&directory)?, lock)));
        }
    }
    Ok(None)
}

/// Deletes the objects of earlier tests, even if they have finalizers.
fn reset(cluster: &Cluster) -> Result<()> {
    let etcd = cluster.storage();
    let initial: BTreeSet<String> =
        serde_json::from_slice(&fs::read(cluster.directory().join(INITIAL_KEYS))?)?;

    let mut remaining = Vec::new();
    for _ in 0..MAX_RESET_ROUNDS {
        remaining = Vec::from_iter(etcd.keys()?.difference(&initial).cloned());
        remaining.retain(|key| !is_shared(key));
        if remaining.is_empty() {
            return Ok(());
        }

        // Without their namespace, the other objects cannot be recreated.
        remaining.sort_by_key(|key| !key.starts_with("/registry/namespaces/"));
        remaining.iter().try_for_each(|key| etcd.delete(key))?;
        thread::sleep(PAUSE);
    }
    bail!("these objects of an earlier test keep returning: {remaining:?}")
}

/// Whether a key belongs to a CRD, or to an object that Kubernetes may create after its start.
fn is_shared(key: &str) -> bool {
    let segments = Vec::from_iter(key.split('/').skip(2));
    match segments[..] {
        ["apiextensions.k8s.io" | "apiregistration.k8s.io", ..] => true,
        [_, namespace, _] if namespace.starts_with("kube-") => true,
        ["serviceaccounts", "default", "default"] | ["configmaps", "default", "kube-root-ca.crt"] => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reset_keeps_only_crds_and_the_objects_of_kubernetes() {
        for (key, expected) in [
            (
                "apiextensions.k8s.io/customresourcedefinitions/plans.ashlar.dev",
                true,
            ),
            ("serviceaccounts/kube-system/job-controller", true),
            ("ashlar.dev/workspaces/upgrade/app", false),
            ("ashlar.dev/planpolicies/review", false),
            ("secrets/default/state", false),
            ("validatingadmissionpolicies/ashlar-identity", false),
        ] {
            assert_eq!(is_shared(&format!("/registry/{key}")), expected, "{key}");
        }
    }
}
