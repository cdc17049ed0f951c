//! Decides which drift checks share provider processes, and creates the directories that they share. In this module, a
//! *check* is always a drift check.
//!
//! Workspaces form a *group* only if their providers would receive the same identity and environment. Within a group,
//! the pool of provider processes also compares each provider's binary and configuration.
//!
//! A check first plans with the processes of its group. If that plan has changes, the check discards it and plans again
//! without sharing. "Nothing changed" is thus the only conclusion that is drawn from a process that other Workspaces
//! have used.

mod eligibility;

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
    sync::{
        Arc, Weak,
        atomic::{AtomicU64, Ordering},
    },
};

use ashlar_api::Dialect;
use ashlar_controller_model::settings::inputs::{CREDENTIALS_VERSION, RunInputs};
use ashlar_provider::Purpose;
use jiff::Timestamp;
use kube::Client;
use parking_lot::Mutex;
use serde_json::json;
use sha2::{Digest, Sha256};
use tokio::sync::OwnedMutexGuard;

use self::eligibility::Eligibility;
use crate::run::inputs::{
    credentials::{CredentialStore, Credentials, default_kubeconfig},
    workdir::{self, Snapshot, Workdir, Workdirs},
};

type GroupKey = [u8; 32];

#[derive(Default)]
pub struct Sharing {
    groups: Mutex<HashMap<GroupKey, Weak<Group>>>,
    /// The number in the name of the next group.
    next: AtomicU64,
    pub(in crate::run) eligibility: Eligibility,
}

/// The Workspaces with one identity. It exists while it has a check or a provider process.
pub(in crate::run) struct Group {
    /// The group's name in the pool of provider processes, as `NAMESPACE/DIRECTORY`. The pool's memory limits read the
    /// namespace from it.
    pub(in crate::run) name: String,
    created_at: Timestamp,
    directory: Arc<Workdir>,
    credential_directory: PathBuf,
    membership: tokio::sync::Mutex<Weak<Membership>>,
    /// Locked while the credential files exist, so that new ones are not written until the old ones are removed.
    files: Arc<tokio::sync::Mutex<()>>,
}

/// The credential files that the running checks of a group share. The files are removed when the last check ends.
pub(in crate::run) struct Membership {
    pub(in crate::run) credentials: Credentials,
    _files: OwnedMutexGuard<()>,
    pub(in crate::run) group: Arc<Group>,
}

/// The services that create a group's directories and credential files.
#[derive(Clone, Copy)]
pub(in crate::run) struct Resources<'a> {
    pub(in crate::run) client: &'a Client,
    pub(in crate::run) credentials: &'a CredentialStore,
    pub(in crate::run) workdirs: &'a Arc<Workdirs>,
}

/// Who a check's providers act as.
pub(in crate::run) struct Identity<'a> {
    pub(in crate::run) namespace: &'a str,
    pub(in crate::run) account: Option<&'a String>,
    pub(in crate::run) dialect: Dialect,
    pub(in crate::run) inputs: &'a RunInputs,
}

impl Identity<'_> {
    fn key(&self) -> GroupKey {
        let RunInputs {
            env,
            files,
            providers,
            ..
        } = self.inputs;
        // `CREDENTIALS_VERSION` is omitted. It is a hash of the other parts under each Workspace's own key, so it would
        // give every Workspace a group of its own.
        let env = env.iter().filter(|variable| variable.name != CREDENTIALS_VERSION);
        let env: Vec<_> = env.map(|variable| (&variable.name, &variable.value)).collect();

        let kubeconfig = default_kubeconfig(self.inputs);
        let parts = json!([
            self.namespace,
            self.account,
            self.dialect,
            env,
            files,
            providers,
            kubeconfig
        ]);
        Sha256::digest(parts.to_string()).into()
    }
}

impl Sharing {
    /// Joins the running checks with the same identity. Returns `None` if the group's files cannot be written.
    ///
    /// A group that was created before `earliest_start` is replaced, because the caches of its processes may be
    /// outdated. The old group's checks finish, and its processes then expire.
    pub(in crate::run) async fn join(
        &self,
        resources: Resources<'_>,
        identity: &Identity<'_>,
        earliest_start: Timestamp,
    ) -> Option<Arc<Membership>> {
        let group = self.group(resources, identity, earliest_start)?;
        let mut current = group.membership.lock().await;
        if let Some(membership) = current.upgrade() {
            return Some(membership);
        }

        let files = group.files.clone().lock_owned().await;
        let directory = &group.credential_directory;
        let written =
            resources
                .credentials
                .write_in(directory, resources.client, identity.namespace, identity.inputs);
        let membership = Arc::new(Membership {
            credentials: written.await.ok()?,
            _files: files,
            group: group.clone(),
        });
        *current = Arc::downgrade(&membership);
        Some(membership)
    }

    /// Finds the group of `identity`, or creates one if there is none from `earliest_start` or later.
    fn group(
        &self,
        resources: Resources<'_>,
        identity: &Identity<'_>,
        earliest_start: Timestamp,
    ) -> Option<Arc<Group>> {
        let key = identity.key();
        let mut groups = self.groups.lock();
        if let Some(group) = groups.get(&key).and_then(Weak::upgrade)
            && group.created_at >= earliest_start
        {
            return Some(group);
        }

        // The name cannot clash with the directories of Workspaces, because no namespace or UID starts with a dot.
        let name = format!(".shared-{}", self.next.fetch_add(1, Ordering::Relaxed));
        let directory = resources
            .workdirs
            .prepare(Path::new(&name), &name, &Snapshot::default());
        let group = Arc::new(Group {
            created_at: ashlar_clock::now(),
            directory: directory.ok()?,
            credential_directory: resources.credentials.path(&name),
            name: format!("{}/{name}", identity.namespace),
            membership: Default::default(),
            files: Default::default(),
        });

        groups.retain(|_, group| group.strong_count() > 0);
        groups.insert(key, Arc::downgrade(&group));
        Some(group)
    }
}

impl Group {
    pub(in crate::run) fn purpose(&self) -> Purpose {
        Purpose::SharedCheck {
            directory: self.directory.path().into(),
        }
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        workdir::remove(&self.credential_directory);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ashlar_controller_model::settings::{
        credentials::{FileContent, FileRequest},
        inputs::{EnvVar, ProviderInputs, Setting},
    };

    fn variable(name: &str, value: &str) -> EnvVar {
        EnvVar {
            name: name.to_owned(),
            value: value.to_owned(),
            sensitive: false,
        }
    }

    fn key(namespace: &str, account: Option<&str>, edit: impl FnOnce(&mut RunInputs)) -> GroupKey {
        let mut inputs = RunInputs {
            env: vec![variable("TOKEN", "a"), variable(CREDENTIALS_VERSION, "1")],
            ..RunInputs::default()
        };
        edit(&mut inputs);
        let account = account.map(str::to_owned);
        let identity = Identity {
            namespace,
            account: account.as_ref(),
            dialect: Dialect::default(),
            inputs: &inputs,
        };
        identity.key()
    }

    #[tokio::test]
    async fn a_group_counts_against_the_memory_of_its_namespace() {
        let base = tempfile::tempdir().unwrap();
        let config = kube::Config::new(http::Uri::default());
        let resources = Resources {
            client: &Client::new(axum::Router::new().fallback(|| async { "" }), "team"),
            credentials: &CredentialStore::new(
                base.path().join("credentials"),
                &config,
                crate::run::inputs::credentials::TokenSource::Requested,
            ),
            workdirs: &Workdirs::new(base.path().to_owned(), None),
        };
        let identity = Identity {
            namespace: "team",
            account: None,
            dialect: Dialect::default(),
            inputs: &RunInputs::default(),
        };
        let group = Sharing::default()
            .group(resources, &identity, Timestamp::MIN)
            .unwrap();
        assert_eq!(group.name, "team/.shared-0");
        assert_eq!(group.directory.path(), base.path().join(".shared-0"));
    }

    #[test]
    fn any_difference_in_identity_separates_groups() {
        let file = |text: &str| FileRequest {
            name: "key".to_owned(),
            env: None,
            content: FileContent::Secret(text.to_owned()),
        };
        let private = |value: &str| ProviderInputs {
            provider: "example.com/a/b".to_owned(),
            env: vec![variable("TOKEN", value)],
            files: Vec::new(),
        };
        let kubeconfig = |inputs: &mut RunInputs| {
            let content = FileContent::Kubeconfig {
                token_file: "token".to_owned(),
            };
            inputs.files.push(FileRequest { content, ..file("") });
        };
        let mut keys = vec![
            key("a", None, kubeconfig),
            // A provider that selects another cluster receives this kubeconfig only if it is requested explicitly.
            key("a", None, |inputs| {
                kubeconfig(inputs);
                let setting = Setting::Value("true".to_owned());
                inputs.settings.insert("providers.kubeconfig".to_owned(), setting);
            }),
            key("a", None, |_| {}),
            key("b", None, |_| {}),
            key("a", Some("one"), |_| {}),
            key("a", Some("two"), |_| {}),
            key("a", None, |inputs| inputs.env[0].value = "b".to_owned()),
            key("a", None, |inputs| inputs.files.push(file("one"))),
            key("a", None, |inputs| inputs.files.push(file("two"))),
            key("a", None, |inputs| inputs.providers.push(private("one"))),
            key("a", None, |inputs| inputs.providers.push(private("two"))),
        ];
        assert_eq!(
            key("a", None, |_| {}),
            key("a", None, |inputs| inputs.env[1].value = "2".to_owned())
        );
        keys.sort();
        keys.dedup();
        assert_eq!(keys.len(), 11);
    }
}
