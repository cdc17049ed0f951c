//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_store::ArchivedState as _;
use ashlar_store::CompletedOperation as _;
use ashlar_store::LockInfo as _;
use ashlar_store::Pulled as _;
use ashlar_store::PulledState as _;
use ashlar_store::Recovered as _;
use ashlar_store::StateOwner as _;
use ashlar_store::file as _;
use ashlar_store::file::DEFAULT as _;
use ashlar_store::file::FileStore as _;
use ashlar_store::file::OpenError as _;
use ashlar_store::file::OpenError::{Failed as _, Locked as _};
use ashlar_store::file::StateFile as _;
use ashlar_store::file::StateLock as _;
use ashlar_store::file::Workspaces as _;
use ashlar_store::file::create_ignored_directory as _;
use ashlar_store::file::is_workspace_name as _;
use ashlar_store::file::make_own_folder as _;
use ashlar_store::kube as _;
use ashlar_store::kube::Asked as _;
use ashlar_store::kube::Asked::{Busy as _, Held as _};
use ashlar_store::kube::Attempt as _;
use ashlar_store::kube::ClientError as _;
use ashlar_store::kube::ClientError::{Config as _, Proxy as _};
use ashlar_store::kube::History as _;
use ashlar_store::kube::Holder as _;
use ashlar_store::kube::KeyCopy as _;
use ashlar_store::kube::Keyring as _;
use ashlar_store::kube::KubeStore as _;
use ashlar_store::kube::Lock as _;
use ashlar_store::kube::LockAttempt as _;
use ashlar_store::kube::LockAttempt::{Busy as _, Held as _};
use ashlar_store::kube::MAX_STATE_BYTES as _;
use ashlar_store::kube::MergeRecords as _;
use ashlar_store::kube::OperatorKey as _;
use ashlar_store::kube::Payload as _;
use ashlar_store::kube::PlanStore as _;
use ashlar_store::kube::Presence as _;
use ashlar_store::kube::SecretStates as _;
use ashlar_store::kube::SecretStates::{OfNamespace as _, OfPerson as _};
use ashlar_store::kube::Slot as _;
use ashlar_store::kube::SpareKeys as _;
use ashlar_store::kube::StateCopy as _;
use ashlar_store::kube::StateEntry as _;
use ashlar_store::kube::UnlockOutcome as _;
use ashlar_store::kube::UnlockOutcome::{Active as _, AlreadyFree as _, OtherLock as _, Released as _};
use ashlar_store::kube::Unlocked as _;
use ashlar_store::kube::Unlocked::{Active as _, AlreadyFree as _, OtherLock as _, Released as _};
use ashlar_store::kube::WorkspaceKeys as _;
use ashlar_store::kube::acquire as _;
use ashlar_store::kube::acquire_by_hand as _;
use ashlar_store::kube::acquire_for_cli as _;
use ashlar_store::kube::adopt_state as _;
use ashlar_store::kube::delete_leftovers as _;
use ashlar_store::kube::delete_remains as _;
use ashlar_store::kube::delete_unused_leases as _;
use ashlar_store::kube::force_unlock as _;
use ashlar_store::kube::is_adopted_from as _;
use ashlar_store::kube::is_held as _;
use ashlar_store::kube::is_unlocked as _;
use ashlar_store::kube::lock_exists as _;
use ashlar_store::kube::lock_holder as _;
use ashlar_store::kube::move_state as _;
use ashlar_store::kube::move_state_with_keys as _;
use ashlar_store::kube::owned_states as _;
use ashlar_store::kube::owner_of as _;
use ashlar_store::kube::peek as _;
use ashlar_store::kube::pull as _;
use ashlar_store::kube::related_suffixes as _;
use ashlar_store::kube::request_client as _;
use ashlar_store::kube::watch_client as _;

// ashlar_store::ArchivedState
const _: () = {
    fn fields(value: ashlar_store::ArchivedState) {
        let _: *const String = &value.lineage;
        let _: *const u64 = &value.serial;
        let _: *const usize = &value.resource_count;
        let _: *const String = &value.archived_at;
        let _ = ashlar_store::ArchivedState {
            lineage: value.lineage,
            serial: value.serial,
            resource_count: value.resource_count,
            archived_at: value.archived_at,
        };
    }
    fn traits_0<'de>(
        value: ashlar_store::ArchivedState,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_store::CompletedOperation
const _: () = {
    fn fields(value: ashlar_store::CompletedOperation) {
        let _: *const String = &value.name;
        let _: *const String = &value.uid;
        let _ = ashlar_store::CompletedOperation {
            name: value.name,
            uid: value.uid,
        };
    }
    fn traits_0<'de>(
        value: ashlar_store::CompletedOperation,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_store::LockInfo
const _: () = {
    fn fields(value: ashlar_store::LockInfo) {
        let _: *const String = &value.id;
        let _: *const String = &value.operation;
        let _: *const String = &value.info;
        let _: *const String = &value.who;
        let _: *const String = &value.version;
        let _: *const String = &value.created;
        let _: *const String = &value.path;
        let _ = ashlar_store::LockInfo {
            id: value.id,
            operation: value.operation,
            info: value.info,
            who: value.who,
            version: value.version,
            created: value.created,
            path: value.path,
        };
    }
    fn call_new(a0: &str, a1: &str, a2: &str) -> ashlar_store::LockInfo {
        <ashlar_store::LockInfo>::new(a0, a1, a2)
    }
    fn call_here(a0: &str) -> ashlar_store::LockInfo {
        <ashlar_store::LockInfo>::here(a0)
    }
    fn call_expiring(a0: ashlar_store::LockInfo) -> ashlar_store::LockInfo {
        <ashlar_store::LockInfo>::expiring(a0)
    }
    fn traits_0(
        value: ashlar_store::LockInfo,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + serde::Serialize
    + std::fmt::Display {
        value
    }
    fn traits_1<'de>(value: ashlar_store::LockInfo) -> impl serde::de::Deserialize<'de>
    where
        ashlar_store::LockInfo: Default,
    {
        value
    }
};

// ashlar_store::Pulled
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_store::Pulled>) {
        let _: std::marker::PhantomData<ashlar_store::PulledState> = value;
    }
};

// ashlar_store::PulledState
const _: () = {
    fn fields(value: ashlar_store::PulledState) {
        let _: *const ashlar_store::Recovered = &value.recovered;
        let _: *const Option<Vec<u8>> = &value.bytes;
        let _ = ashlar_store::PulledState {
            recovered: value.recovered,
            bytes: value.bytes,
        };
    }
    fn traits_0(value: ashlar_store::PulledState) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::Recovered
const _: () = {
    fn fields(value: ashlar_store::Recovered) {
        let _: *const ashlar_state::State = &value.state;
        let _: *const bool = &value.changed;
        let _: *const Vec<ashlar_port::Intent> = &value.uncertain;
        let _: *const Option<String> = &value.begun;
        let _: *const Option<ashlar_store::StateOwner> = &value.owner;
        let _: *const Option<String> = &value.record;
        let _: *const Vec<ashlar_store::CompletedOperation> = &value.operations;
        let _: *const Vec<ashlar_store::ArchivedState> = &value.history;
        let _: *const Option<String> = &value.encryption_key;
        let _: *const bool = &value.needs_reencryption;
        let _: *const ashlar_diag::Diags = &value.warnings;
        let _ = ashlar_store::Recovered {
            state: value.state,
            changed: value.changed,
            uncertain: value.uncertain,
            begun: value.begun,
            owner: value.owner,
            record: value.record,
            operations: value.operations,
            history: value.history,
            encryption_key: value.encryption_key,
            needs_reencryption: value.needs_reencryption,
            warnings: value.warnings,
        };
    }
    fn traits_0(
        value: ashlar_store::Recovered,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_store::StateOwner
const _: () = {
    fn fields(value: ashlar_store::StateOwner) {
        let _: *const String = &value.name;
        let _: *const String = &value.uid;
        let _ = ashlar_store::StateOwner {
            name: value.name,
            uid: value.uid,
        };
    }
    fn traits_0<'de>(
        value: ashlar_store::StateOwner,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_store::file::DEFAULT
const _: () = {
    const _: &str = ashlar_store::file::DEFAULT;
};

// ashlar_store::file::FileStore
const _: () = {
    async fn call_keep_backup(a0: &ashlar_store::file::FileStore) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::keep_backup(a0).await
    }
    async fn call_settle(
        a0: &ashlar_store::file::FileStore,
        a1: Vec<ashlar_port::Record>,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::settle(a0, a1).await
    }
    async fn call_open(
        a0: impl Into<ashlar_store::file::StateFile>,
        a1: &str,
    ) -> Result<(ashlar_store::file::FileStore, ashlar_store::Recovered), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::open(a0, a1).await
    }
    async fn call_try_open(
        a0: impl Into<ashlar_store::file::StateFile>,
        a1: &str,
    ) -> Result<(ashlar_store::file::FileStore, ashlar_store::Recovered), ashlar_store::file::OpenError> {
        <ashlar_store::file::FileStore>::try_open(a0, a1).await
    }
    async fn call_peek(
        a0: impl Into<ashlar_store::file::StateFile>,
    ) -> Result<ashlar_store::Recovered, ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::peek(a0).await
    }
    async fn call_pull(
        a0: impl Into<ashlar_store::file::StateFile>,
    ) -> Result<ashlar_store::PulledState, ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::pull(a0).await
    }
    async fn call_begin(a0: &ashlar_store::file::FileStore, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::begin(a0, a1).await
    }
    async fn call_use_timestamped_backup(
        a0: &ashlar_store::file::FileStore,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::use_timestamped_backup(a0).await
    }
    async fn call_record_resolutions(
        a0: &ashlar_store::file::FileStore,
        a1: Vec<ashlar_port::Record>,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::record_resolutions(a0, a1).await
    }
    fn traits_0(
        value: ashlar_store::file::FileStore,
    ) -> impl Send + Sync + Unpin + Clone + ashlar_port::RunStore {
        value
    }
};

// ashlar_store::file::OpenError
const _: () = {
    fn variants(value: &ashlar_store::file::OpenError) {
        match value {
            ashlar_store::file::OpenError::Locked(f_0) => {
                let _: *const ashlar_diag::Diags = f_0;
            }
            ashlar_store::file::OpenError::Failed(f_0) => {
                let _: *const ashlar_diag::Diags = f_0;
            }
            _ => {}
        }
    }
    fn call_into_diags(a0: ashlar_store::file::OpenError) -> ashlar_diag::Diags {
        <ashlar_store::file::OpenError>::into_diags(a0)
    }
    fn traits_0(
        value: ashlar_store::file::OpenError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + From<ashlar_diag::Diags> {
        value
    }
};

// ashlar_store::file::StateFile
const _: () = {
    fn call_at(a0: &std::path::Path) -> ashlar_store::file::StateFile {
        <ashlar_store::file::StateFile>::at(a0)
    }
    fn call_path(a0: &ashlar_store::file::StateFile) -> std::path::PathBuf {
        <ashlar_store::file::StateFile>::path(a0)
    }
    fn traits_0(
        value: ashlar_store::file::StateFile,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
    fn traits_1<P>(value: ashlar_store::file::StateFile) -> impl From<&'static P>
    where
        P: AsRef<std::path::Path> + ?Sized,
    {
        value
    }
};

// ashlar_store::file::StateLock
const _: () = {
    async fn call_try_open(
        a0: impl Into<ashlar_store::file::StateFile>,
        a1: &str,
    ) -> Result<(ashlar_store::file::StateLock, ashlar_store::Recovered), ashlar_store::file::OpenError> {
        <ashlar_store::file::StateLock>::try_open(a0, a1).await
    }
    fn traits_0(value: ashlar_store::file::StateLock) -> impl Send + Unpin {
        value
    }
};

// ashlar_store::file::Workspaces
const _: () = {
    fn call_within(
        a0: ashlar_store::file::Workspaces,
        a1: Option<&std::path::Path>,
        a2: Option<&std::path::Path>,
    ) -> ashlar_store::file::Workspaces {
        <ashlar_store::file::Workspaces>::within(a0, a1, a2)
    }
    fn call_folder(a0: &ashlar_store::file::Workspaces, a1: &str) -> std::path::PathBuf {
        <ashlar_store::file::Workspaces>::folder(a0, a1)
    }
    fn call_make(a0: &ashlar_store::file::Workspaces, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::Workspaces>::make(a0, a1)
    }
    fn call_of(a0: &std::path::Path) -> ashlar_store::file::Workspaces {
        <ashlar_store::file::Workspaces>::of(a0)
    }
    fn call_with_data_dir(
        a0: ashlar_store::file::Workspaces,
        a1: &std::path::Path,
    ) -> ashlar_store::file::Workspaces {
        <ashlar_store::file::Workspaces>::with_data_dir(a0, a1)
    }
    fn call_with_backend_paths(
        a0: ashlar_store::file::Workspaces,
        a1: Option<&std::path::Path>,
        a2: Option<&std::path::Path>,
    ) -> ashlar_store::file::Workspaces {
        <ashlar_store::file::Workspaces>::with_backend_paths(a0, a1, a2)
    }
    fn call_state(a0: &ashlar_store::file::Workspaces, a1: &str) -> ashlar_store::file::StateFile {
        <ashlar_store::file::Workspaces>::state(a0, a1)
    }
    fn call_selected(a0: &ashlar_store::file::Workspaces) -> Result<String, ashlar_diag::Diags> {
        <ashlar_store::file::Workspaces>::selected(a0)
    }
    fn call_select(a0: &ashlar_store::file::Workspaces, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::Workspaces>::select(a0, a1)
    }
    fn call_all(a0: &ashlar_store::file::Workspaces) -> Result<Vec<String>, ashlar_diag::Diags> {
        <ashlar_store::file::Workspaces>::all(a0)
    }
    fn call_directory(a0: &ashlar_store::file::Workspaces, a1: &str) -> std::path::PathBuf {
        <ashlar_store::file::Workspaces>::directory(a0, a1)
    }
    fn call_create(a0: &ashlar_store::file::Workspaces, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::Workspaces>::create(a0, a1)
    }
    fn call_remove(a0: &ashlar_store::file::Workspaces, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::file::Workspaces>::remove(a0, a1)
    }
    fn traits_0(value: ashlar_store::file::Workspaces) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_store::file::create_ignored_directory
const _: () = {
    fn call_create_ignored_directory(a0: &std::path::Path) -> std::io::Result<()> {
        ashlar_store::file::create_ignored_directory(a0)
    }
};

// ashlar_store::file::is_workspace_name
const _: () = {
    fn call_is_workspace_name(a0: &str) -> bool {
        ashlar_store::file::is_workspace_name(a0)
    }
};

// ashlar_store::file::make_own_folder
const _: () = {
    fn call_make_own_folder(a0: &std::path::Path) -> std::io::Result<()> {
        ashlar_store::file::make_own_folder(a0)
    }
};

// ashlar_store::kube::Asked
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_store::kube::Asked>) {
        let _: std::marker::PhantomData<ashlar_store::kube::LockAttempt> = value;
    }
};

// ashlar_store::kube::Attempt
const _: () = {
    fn call_new(a0: String) -> ashlar_store::kube::Attempt {
        <ashlar_store::kube::Attempt>::new(a0)
    }
    fn call_after_failure(a0: ashlar_store::kube::Attempt) -> ashlar_store::kube::Attempt {
        <ashlar_store::kube::Attempt>::after_failure(a0)
    }
    fn traits_0(value: ashlar_store::kube::Attempt) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_store::kube::ClientError
const _: () = {
    fn variants(value: &ashlar_store::kube::ClientError) {
        match value {
            ashlar_store::kube::ClientError::Proxy(f_0) => {
                let _: *const ashlar_sources::FetchError = f_0;
            }
            ashlar_store::kube::ClientError::Config(f_0) => {
                let _: *const Box<kube::Error> = f_0;
            }
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_store::kube::ClientError,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
};

// ashlar_store::kube::History
const _: () = {
    fn call_new(a0: &kube::Client, a1: &ashlar_store::kube::Slot) -> ashlar_store::kube::History {
        <ashlar_store::kube::History>::new(a0, a1)
    }
    async fn call_list(
        a0: &ashlar_store::kube::History,
    ) -> Result<Vec<ashlar_store::ArchivedState>, ashlar_diag::Diags> {
        <ashlar_store::kube::History>::list(a0).await
    }
    async fn call_load(
        a0: &ashlar_store::kube::History,
        a1: &ashlar_store::ArchivedState,
    ) -> Result<Vec<u8>, ashlar_diag::Diags> {
        <ashlar_store::kube::History>::load(a0, a1).await
    }
    fn traits_0(value: ashlar_store::kube::History) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::kube::Holder
const _: () = {
    fn fields(value: ashlar_store::kube::Holder) {
        let _: *const ashlar_store::LockInfo = &value.info;
        let _: *const Option<String> = &value.replica;
        let _ = ashlar_store::kube::Holder {
            info: value.info,
            replica: value.replica,
        };
    }
    fn call_is_job(a0: &ashlar_store::kube::Holder) -> bool {
        <ashlar_store::kube::Holder>::is_job(a0)
    }
    fn call_can_expire(a0: &ashlar_store::kube::Holder) -> bool {
        <ashlar_store::kube::Holder>::can_expire(a0)
    }
    fn call_describe_for(a0: &ashlar_store::kube::Holder, a1: &str, a2: &str) -> String {
        <ashlar_store::kube::Holder>::describe_for(a0, a1, a2)
    }
    fn call_describe_state(a0: &ashlar_store::kube::Holder, a1: &ashlar_store::kube::Slot) -> String {
        <ashlar_store::kube::Holder>::describe_state(a0, a1)
    }
    fn traits_0(
        value: ashlar_store::kube::Holder,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
};

// ashlar_store::kube::KeyCopy
const _: () = {
    fn call_new(
        a0: &kube::Client,
        a1: &ashlar_store::kube::OperatorKey,
        a2: &ashlar_store::kube::Slot,
    ) -> ashlar_store::kube::KeyCopy {
        <ashlar_store::kube::KeyCopy>::new(a0, a1, a2)
    }
    fn call_moved_to(
        a0: ashlar_store::kube::KeyCopy,
        a1: ashlar_store::kube::Slot,
    ) -> ashlar_store::kube::KeyCopy {
        <ashlar_store::kube::KeyCopy>::moved_to(a0, a1)
    }
    async fn call_load(a0: &ashlar_store::kube::KeyCopy) -> Result<Option<Vec<u8>>, ashlar_diag::Diags> {
        <ashlar_store::kube::KeyCopy>::load(a0).await
    }
    async fn call_save(a0: &ashlar_store::kube::KeyCopy, a1: &[u8]) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KeyCopy>::save(a0, a1).await
    }
    async fn call_remove(a0: &ashlar_store::kube::KeyCopy) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KeyCopy>::remove(a0).await
    }
    fn traits_0(value: ashlar_store::kube::KeyCopy) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::kube::Keyring
const _: () = {
    fn call_new(
        a0: &str,
        a1: &std::collections::BTreeMap<String, Vec<u8>>,
        a2: Option<&str>,
    ) -> Result<ashlar_store::kube::Keyring, String> {
        <ashlar_store::kube::Keyring>::new(a0, a1, a2)
    }
    fn call_stored_in(a0: ashlar_store::kube::Keyring, a1: String) -> ashlar_store::kube::Keyring {
        <ashlar_store::kube::Keyring>::stored_in(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_store::kube::Keyring,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Default
    + PartialEq
    + serde::Serialize
    + serde::de::Deserialize<'de>
    + std::fmt::Debug {
        value
    }
};

// ashlar_store::kube::KubeStore
const _: () = {
    async fn call_leave(
        a0: ashlar_store::kube::KubeStore,
        a1: &[ashlar_port::Intent],
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::leave(a0, a1).await
    }
    async fn call_open(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Lock,
        a2: Option<ashlar_store::StateOwner>,
    ) -> Result<(ashlar_store::kube::KubeStore, ashlar_store::Recovered), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::open(a0, a1, a2).await
    }
    fn call_set_record(a0: &ashlar_store::kube::KubeStore, a1: String) {
        <ashlar_store::kube::KubeStore>::set_record(a0, a1)
    }
    async fn call_begin(a0: &ashlar_store::kube::KubeStore, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::begin(a0, a1).await
    }
    async fn call_archive(
        a0: &ashlar_store::kube::KubeStore,
        a1: &ashlar_state::State,
        a2: usize,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::archive(a0, a1, a2).await
    }
    async fn call_archive_before(
        a0: &ashlar_store::kube::KubeStore,
        a1: &ashlar_store::kube::Attempt,
        a2: &ashlar_state::State,
        a3: usize,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::archive_before(a0, a1, a2, a3).await
    }
    async fn call_save_operation(
        a0: &ashlar_store::kube::KubeStore,
        a1: &[u8],
        a2: usize,
        a3: ashlar_store::CompletedOperation,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::save_operation(a0, a1, a2, a3).await
    }
    async fn call_save_copy(
        a0: &ashlar_store::kube::KubeStore,
        a1: &[u8],
        a2: usize,
        a3: ashlar_store::CompletedOperation,
        a4: String,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::save_copy(a0, a1, a2, a3, a4).await
    }
    async fn call_state_file(
        a0: &ashlar_store::kube::KubeStore,
    ) -> Result<Option<Vec<u8>>, ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::state_file(a0).await
    }
    async fn call_replica_record(a0: &ashlar_store::kube::KubeStore) -> Option<String> {
        <ashlar_store::kube::KubeStore>::replica_record(a0).await
    }
    async fn call_save_replica_record(
        a0: &ashlar_store::kube::KubeStore,
        a1: String,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::save_replica_record(a0, a1).await
    }
    async fn call_save_with_record(
        a0: &ashlar_store::kube::KubeStore,
        a1: &[u8],
        a2: usize,
        a3: String,
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::save_with_record(a0, a1, a2, a3).await
    }
    async fn call_claim(a0: &ashlar_store::kube::KubeStore) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::claim(a0).await
    }
    async fn call_save_record(a0: &ashlar_store::kube::KubeStore) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::save_record(a0).await
    }
    async fn call_close(a0: ashlar_store::kube::KubeStore) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::close(a0).await
    }
    async fn call_close_retained(
        a0: ashlar_store::kube::KubeStore,
        a1: &[ashlar_port::Intent],
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::close_retained(a0, a1).await
    }
    async fn call_delete(a0: ashlar_store::kube::KubeStore) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::KubeStore>::delete(a0).await
    }
    fn traits_0(value: ashlar_store::kube::KubeStore) -> impl Send + Sync + Unpin + ashlar_port::RunStore {
        value
    }
};

// ashlar_store::kube::Lock
const _: () = {
    fn call_taken_from<'this>(
        a0: &'this ashlar_store::kube::Lock,
    ) -> Option<&'this ashlar_store::kube::Holder> {
        <ashlar_store::kube::Lock>::taken_from(a0)
    }
    fn call_slot<'this>(a0: &'this ashlar_store::kube::Lock) -> &'this ashlar_store::kube::Slot {
        <ashlar_store::kube::Lock>::slot(a0)
    }
    fn call_previous_holder<'this>(
        a0: &'this ashlar_store::kube::Lock,
    ) -> Option<&'this ashlar_store::kube::Holder> {
        <ashlar_store::kube::Lock>::previous_holder(a0)
    }
    fn call_id<'this>(a0: &'this ashlar_store::kube::Lock) -> &'this str {
        <ashlar_store::kube::Lock>::id(a0)
    }
    async fn call_release(a0: ashlar_store::kube::Lock) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::Lock>::release(a0).await
    }
    async fn call_delete(a0: ashlar_store::kube::Lock) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::Lock>::delete(a0).await
    }
    fn traits_0(value: ashlar_store::kube::Lock) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::kube::LockAttempt
const _: () = {
    fn variants(value: &ashlar_store::kube::LockAttempt) {
        match value {
            ashlar_store::kube::LockAttempt::Held(f_0) => {
                let _: *const ashlar_store::kube::Lock = f_0;
            }
            ashlar_store::kube::LockAttempt::Busy(f_0) => {
                let _: *const ashlar_store::kube::Holder = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_store::kube::LockAttempt) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::kube::MAX_STATE_BYTES
const _: () = {
    const _: u64 = ashlar_store::kube::MAX_STATE_BYTES;
};

// ashlar_store::kube::MergeRecords
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_store::kube::MergeRecords<'a>>) {
        let _: std::marker::PhantomData<&'a (dyn Fn(Option<&str>, Option<&str>) -> Option<String> + Sync)> =
            value;
    }
};

// ashlar_store::kube::OperatorKey
const _: () = {
    fn call_new(a0: [u8; 32]) -> ashlar_store::kube::OperatorKey {
        <ashlar_store::kube::OperatorKey>::new(a0)
    }
    async fn call_load_or_create(
        a0: &kube::Client,
        a1: &str,
        a2: &str,
    ) -> Result<ashlar_store::kube::OperatorKey, ashlar_diag::Diags> {
        <ashlar_store::kube::OperatorKey>::load_or_create(a0, a1, a2).await
    }
    fn call_workspace(a0: &ashlar_store::kube::OperatorKey, a1: &str) -> ashlar_store::kube::WorkspaceKeys {
        <ashlar_store::kube::OperatorKey>::workspace(a0, a1)
    }
    fn traits_0(
        value: ashlar_store::kube::OperatorKey,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_store::kube::Payload
const _: () = {
    async fn call_write(
        a0: &kube::Client,
        a1: &str,
        a2: k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference,
        a3: &[u8],
    ) -> Result<ashlar_store::kube::Payload, ashlar_diag::Diags> {
        <ashlar_store::kube::Payload>::write(a0, a1, a2, a3).await
    }
    async fn call_read(
        a0: ashlar_store::kube::Payload,
        a1: &kube::Client,
        a2: &str,
    ) -> Result<Vec<u8>, ashlar_diag::Diags> {
        <ashlar_store::kube::Payload>::read(a0, a1, a2).await
    }
    fn traits_0<'de>(
        value: ashlar_store::kube::Payload,
    ) -> impl Send + Sync + Unpin + serde::Serialize + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_store::kube::PlanStore
const _: () = {
    fn call_new(
        a0: &kube::Client,
        a1: &ashlar_store::kube::OperatorKey,
        a2: &str,
        a3: k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference,
    ) -> ashlar_store::kube::PlanStore {
        <ashlar_store::kube::PlanStore>::new(a0, a1, a2, a3)
    }
    fn call_with_keys(
        a0: &kube::Client,
        a1: ashlar_store::kube::WorkspaceKeys,
        a2: &str,
        a3: k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference,
    ) -> ashlar_store::kube::PlanStore {
        <ashlar_store::kube::PlanStore>::with_keys(a0, a1, a2, a3)
    }
    fn call_without_owner(a0: ashlar_store::kube::PlanStore) -> ashlar_store::kube::PlanStore {
        <ashlar_store::kube::PlanStore>::without_owner(a0)
    }
    async fn call_disown(a0: &ashlar_store::kube::PlanStore, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::PlanStore>::disown(a0, a1).await
    }
    async fn call_remove(a0: &ashlar_store::kube::PlanStore, a1: &str) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::PlanStore>::remove(a0, a1).await
    }
    fn call_keys<'this>(
        a0: &'this ashlar_store::kube::PlanStore,
    ) -> &'this ashlar_store::kube::WorkspaceKeys {
        <ashlar_store::kube::PlanStore>::keys(a0)
    }
    async fn call_save(
        a0: &ashlar_store::kube::PlanStore,
        a1: &str,
        a2: &[u8],
    ) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::PlanStore>::save(a0, a1, a2).await
    }
    async fn call_load(
        a0: &ashlar_store::kube::PlanStore,
        a1: &str,
    ) -> Result<Option<Vec<u8>>, ashlar_diag::Diags> {
        <ashlar_store::kube::PlanStore>::load(a0, a1).await
    }
    async fn call_load_if_intact(
        a0: &ashlar_store::kube::PlanStore,
        a1: &str,
    ) -> Result<Option<Vec<u8>>, ashlar_diag::Diags> {
        <ashlar_store::kube::PlanStore>::load_if_intact(a0, a1).await
    }
    async fn call_retain(a0: &ashlar_store::kube::PlanStore, a1: &[&str]) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::PlanStore>::retain(a0, a1).await
    }
    fn traits_0(value: ashlar_store::kube::PlanStore) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::kube::Presence
const _: () = {
    async fn call_announce(
        a0: &kube::Client,
        a1: &str,
        a2: &str,
    ) -> Result<ashlar_store::kube::Presence, ashlar_diag::Diags> {
        <ashlar_store::kube::Presence>::announce(a0, a1, a2).await
    }
    fn call_of_job(a0: &str) -> ashlar_store::kube::Presence {
        <ashlar_store::kube::Presence>::of_job(a0)
    }
    fn call_id<'this>(a0: &'this ashlar_store::kube::Presence) -> &'this str {
        <ashlar_store::kube::Presence>::id(a0)
    }
    async fn call_leave(a0: ashlar_store::kube::Presence) -> Result<(), ashlar_diag::Diags> {
        <ashlar_store::kube::Presence>::leave(a0).await
    }
    fn traits_0(value: ashlar_store::kube::Presence) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_store::kube::SecretStates
const _: () = {
    fn variants(value: &ashlar_store::kube::SecretStates) {
        match value {
            ashlar_store::kube::SecretStates::OfPerson => {}
            ashlar_store::kube::SecretStates::OfNamespace(f_0, f_1) => {
                let _: *const kube::Client = f_0;
                let _: *const String = f_1;
            }
        }
    }
    async fn call_read(
        a0: &ashlar_store::kube::SecretStates,
        a1: &ashlar_port::RemoteStateLocation,
        a2: &str,
    ) -> Result<Option<ashlar_store::Recovered>, String> {
        <ashlar_store::kube::SecretStates>::read(a0, a1, a2).await
    }
    fn traits_0(
        value: ashlar_store::kube::SecretStates,
    ) -> impl Send + Sync + Unpin + ashlar_port::RemoteStateReader {
        value
    }
};

// ashlar_store::kube::Slot
const _: () = {
    fn call_no_larger(a0: ashlar_store::kube::Slot, a1: u64) -> ashlar_store::kube::Slot {
        <ashlar_store::kube::Slot>::no_larger(a0, a1)
    }
    fn call_new(
        a0: &str,
        a1: &str,
        a2: &str,
        a3: std::collections::BTreeMap<String, String>,
    ) -> Result<ashlar_store::kube::Slot, ashlar_diag::Diags> {
        <ashlar_store::kube::Slot>::new(a0, a1, a2, a3)
    }
    fn call_namespace<'this>(a0: &'this ashlar_store::kube::Slot) -> &'this str {
        <ashlar_store::kube::Slot>::namespace(a0)
    }
    fn call_workspace<'this>(a0: &'this ashlar_store::kube::Slot) -> &'this str {
        <ashlar_store::kube::Slot>::workspace(a0)
    }
    fn call_suffix<'this>(a0: &'this ashlar_store::kube::Slot) -> &'this str {
        <ashlar_store::kube::Slot>::suffix(a0)
    }
    fn call_secret(a0: &ashlar_store::kube::Slot) -> String {
        <ashlar_store::kube::Slot>::secret(a0)
    }
    fn call_lease(a0: &ashlar_store::kube::Slot) -> String {
        <ashlar_store::kube::Slot>::lease(a0)
    }
    fn call_journal(a0: &ashlar_store::kube::Slot) -> String {
        <ashlar_store::kube::Slot>::journal(a0)
    }
    fn call_with_max_bytes(a0: ashlar_store::kube::Slot, a1: u64) -> ashlar_store::kube::Slot {
        <ashlar_store::kube::Slot>::with_max_bytes(a0, a1)
    }
    fn call_with_keyring(
        a0: ashlar_store::kube::Slot,
        a1: ashlar_store::kube::Keyring,
    ) -> ashlar_store::kube::Slot {
        <ashlar_store::kube::Slot>::with_keyring(a0, a1)
    }
    fn call_moved_keys(a0: &ashlar_store::kube::Slot) -> String {
        <ashlar_store::kube::Slot>::moved_keys(a0)
    }
    fn traits_0(
        value: ashlar_store::kube::Slot,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_store::kube::SpareKeys
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_store::kube::SpareKeys>) {
        let _: std::marker::PhantomData<std::collections::BTreeMap<String, Vec<u8>>> = value;
    }
};

// ashlar_store::kube::StateCopy
const _: () = {
    async fn call_list(
        a0: &kube::Client,
        a1: &str,
    ) -> Result<Vec<ashlar_store::kube::StateCopy>, ashlar_diag::Diags> {
        <ashlar_store::kube::StateCopy>::list(a0, a1).await
    }
    fn call_alias<'this>(a0: &'this ashlar_store::kube::StateCopy) -> &'this ashlar_store::kube::Slot {
        <ashlar_store::kube::StateCopy>::alias(a0)
    }
    fn call_source<'this>(a0: &'this ashlar_store::kube::StateCopy) -> &'this ashlar_store::kube::Slot {
        <ashlar_store::kube::StateCopy>::source(a0)
    }
    async fn call_move_to(
        a0: &ashlar_store::kube::StateCopy,
        a1: &kube::Client,
        a2: &ashlar_store::kube::Presence,
        a3: &ashlar_store::kube::Slot,
        a4: &ashlar_store::kube::SpareKeys,
    ) -> Result<bool, ashlar_diag::Diags> {
        <ashlar_store::kube::StateCopy>::move_to(a0, a1, a2, a3, a4).await
    }
    fn traits_0(value: ashlar_store::kube::StateCopy) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_store::kube::StateEntry
const _: () = {
    fn fields(value: ashlar_store::kube::StateEntry) {
        let _: *const ashlar_store::kube::Slot = &value.slot;
        let _: *const Option<ashlar_store::StateOwner> = &value.owner;
        let _: *const Option<String> = &value.record;
        let _: *const Option<(String, String)> = &value.moved_from;
        let _: *const bool = &value.is_encrypted;
    }
    fn call_from_metadata(
        a0: &k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta,
    ) -> Option<ashlar_store::kube::StateEntry> {
        <ashlar_store::kube::StateEntry>::from_metadata(a0)
    }
    async fn call_list(
        a0: &kube::Client,
        a1: Option<&str>,
        a2: kube::core::params::ListParams,
    ) -> Result<Vec<ashlar_store::kube::StateEntry>, kube::Error> {
        <ashlar_store::kube::StateEntry>::list(a0, a1, a2).await
    }
    fn call_is_from_workspace(a0: &ashlar_store::kube::StateEntry) -> bool {
        <ashlar_store::kube::StateEntry>::is_from_workspace(a0)
    }
    fn call_is_related(a0: &ashlar_store::kube::StateEntry, a1: &ashlar_store::kube::Slot, a2: &str) -> bool {
        <ashlar_store::kube::StateEntry>::is_related(a0, a1, a2)
    }
    fn call_origin<'this>(a0: &'this ashlar_store::kube::StateEntry) -> &'this str {
        <ashlar_store::kube::StateEntry>::origin(a0)
    }
    fn traits_0(
        value: ashlar_store::kube::StateEntry,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_store::kube::UnlockOutcome
const _: () = {
    fn variants(value: &ashlar_store::kube::UnlockOutcome) {
        match value {
            ashlar_store::kube::UnlockOutcome::Released(f_0) => {
                let _: *const ashlar_store::kube::Holder = f_0;
            }
            ashlar_store::kube::UnlockOutcome::AlreadyFree => {}
            ashlar_store::kube::UnlockOutcome::OtherLock(f_0) => {
                let _: *const ashlar_store::kube::Holder = f_0;
            }
            ashlar_store::kube::UnlockOutcome::Active(f_0) => {
                let _: *const ashlar_store::kube::Holder = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_store::kube::UnlockOutcome,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_store::kube::Unlocked
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_store::kube::Unlocked>) {
        let _: std::marker::PhantomData<ashlar_store::kube::UnlockOutcome> = value;
    }
};

// ashlar_store::kube::WorkspaceKeys
const _: () = {
    fn call_hash_key<'this>(a0: &'this ashlar_store::kube::WorkspaceKeys) -> &'this [u8; 32] {
        <ashlar_store::kube::WorkspaceKeys>::hash_key(a0)
    }
    fn call_keyed_hash(a0: &ashlar_store::kube::WorkspaceKeys, a1: &[u8]) -> String {
        <ashlar_store::kube::WorkspaceKeys>::keyed_hash(a0, a1)
    }
    fn traits_0<'de>(
        value: ashlar_store::kube::WorkspaceKeys,
    ) -> impl Send + Sync + Unpin + Clone + serde::Serialize + serde::de::Deserialize<'de> + std::fmt::Debug
    {
        value
    }
};

// ashlar_store::kube::acquire
const _: () = {
    async fn call_acquire(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
        a2: &ashlar_store::kube::Presence,
        a3: ashlar_store::LockInfo,
        a4: ashlar_port::StopFlag,
    ) -> Result<ashlar_store::kube::LockAttempt, ashlar_diag::Diags> {
        ashlar_store::kube::acquire(a0, a1, a2, a3, a4).await
    }
};

// ashlar_store::kube::acquire_by_hand
const _: () = {
    async fn call_acquire_by_hand(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
        a2: ashlar_store::LockInfo,
        a3: ashlar_port::StopFlag,
    ) -> Result<ashlar_store::kube::LockAttempt, ashlar_diag::Diags> {
        ashlar_store::kube::acquire_by_hand(a0, a1, a2, a3).await
    }
};

// ashlar_store::kube::acquire_for_cli
const _: () = {
    async fn call_acquire_for_cli(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
        a2: ashlar_store::LockInfo,
        a3: ashlar_port::StopFlag,
    ) -> Result<ashlar_store::kube::LockAttempt, ashlar_diag::Diags> {
        ashlar_store::kube::acquire_for_cli(a0, a1, a2, a3).await
    }
};

// ashlar_store::kube::adopt_state
const _: () = {
    async fn call_adopt_state(
        a0: &kube::Client,
        a1: &ashlar_store::kube::StateEntry,
        a2: &ashlar_store::kube::Slot,
        a3: &str,
        a4: std::time::Duration,
        a5: &ashlar_port::StopFlag,
        a6: ashlar_store::kube::MergeRecords<'_>,
    ) -> Result<(), ashlar_diag::Diags> {
        ashlar_store::kube::adopt_state(a0, a1, a2, a3, a4, a5, a6).await
    }
};

// ashlar_store::kube::delete_leftovers
const _: () = {
    async fn call_delete_leftovers(a0: &kube::Client, a1: &str) -> Result<(), ashlar_diag::Diags> {
        ashlar_store::kube::delete_leftovers(a0, a1).await
    }
};

// ashlar_store::kube::delete_remains
const _: () = {
    async fn call_delete_remains(a0: &kube::Client, a1: &str) -> Result<(), ashlar_diag::Diags> {
        ashlar_store::kube::delete_remains(a0, a1).await
    }
};

// ashlar_store::kube::delete_unused_leases
const _: () = {
    async fn call_delete_unused_leases(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Presence,
        a2: &str,
        a3: &str,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_store::kube::delete_unused_leases(a0, a1, a2, a3).await
    }
};

// ashlar_store::kube::force_unlock
const _: () = {
    async fn call_force_unlock(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
        a2: &str,
    ) -> Result<ashlar_store::kube::UnlockOutcome, ashlar_diag::Diags> {
        ashlar_store::kube::force_unlock(a0, a1, a2).await
    }
};

// ashlar_store::kube::is_adopted_from
const _: () = {
    async fn call_is_adopted_from(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
        a2: &str,
        a3: &str,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_store::kube::is_adopted_from(a0, a1, a2, a3).await
    }
};

// ashlar_store::kube::is_held
const _: () = {
    fn call_is_held(a0: &k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta) -> bool {
        ashlar_store::kube::is_held(a0)
    }
};

// ashlar_store::kube::is_unlocked
const _: () = {
    async fn call_is_unlocked(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_store::kube::is_unlocked(a0, a1).await
    }
};

// ashlar_store::kube::lock_exists
const _: () = {
    async fn call_lock_exists(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_store::kube::lock_exists(a0, a1).await
    }
};

// ashlar_store::kube::lock_holder
const _: () = {
    async fn call_lock_holder(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
    ) -> Result<Option<ashlar_store::kube::Holder>, ashlar_diag::Diags> {
        ashlar_store::kube::lock_holder(a0, a1).await
    }
};

// ashlar_store::kube::move_state
const _: () = {
    async fn call_move_state(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Presence,
        a2: &ashlar_store::kube::Slot,
        a3: &ashlar_store::kube::Slot,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_store::kube::move_state(a0, a1, a2, a3).await
    }
};

// ashlar_store::kube::move_state_with_keys
const _: () = {
    async fn call_move_state_with_keys(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Presence,
        a2: &ashlar_store::kube::Slot,
        a3: &ashlar_store::kube::Slot,
        a4: &ashlar_store::kube::SpareKeys,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_store::kube::move_state_with_keys(a0, a1, a2, a3, a4).await
    }
};

// ashlar_store::kube::owned_states
const _: () = {
    async fn call_owned_states(
        a0: &kube::Client,
        a1: &str,
    ) -> Result<Vec<ashlar_store::kube::Slot>, ashlar_diag::Diags> {
        ashlar_store::kube::owned_states(a0, a1).await
    }
};

// ashlar_store::kube::owner_of
const _: () = {
    async fn call_owner_of(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
    ) -> Result<Option<ashlar_store::StateOwner>, ashlar_diag::Diags> {
        ashlar_store::kube::owner_of(a0, a1).await
    }
};

// ashlar_store::kube::peek
const _: () = {
    async fn call_peek(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
    ) -> Result<ashlar_store::Recovered, ashlar_diag::Diags> {
        ashlar_store::kube::peek(a0, a1).await
    }
};

// ashlar_store::kube::pull
const _: () = {
    async fn call_pull(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
    ) -> Result<ashlar_store::PulledState, ashlar_diag::Diags> {
        ashlar_store::kube::pull(a0, a1).await
    }
};

// ashlar_store::kube::related_suffixes
const _: () = {
    async fn call_related_suffixes(
        a0: &kube::Client,
        a1: &ashlar_store::kube::Slot,
        a2: &str,
    ) -> Result<Vec<String>, ashlar_diag::Diags> {
        ashlar_store::kube::related_suffixes(a0, a1, a2).await
    }
};

// ashlar_store::kube::request_client
const _: () = {
    fn call_request_client(a0: kube::Config) -> Result<kube::Client, ashlar_store::kube::ClientError> {
        ashlar_store::kube::request_client(a0)
    }
};

// ashlar_store::kube::watch_client
const _: () = {
    fn call_watch_client(a0: kube::Config) -> Result<kube::Client, ashlar_store::kube::ClientError> {
        ashlar_store::kube::watch_client(a0)
    }
};
