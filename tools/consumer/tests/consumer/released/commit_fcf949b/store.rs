//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_store::LockInfo as _;
use ashlar_store::Pulled as _;
use ashlar_store::Recovered as _;
use ashlar_store::StateOwner as _;
use ashlar_store::file as _;
use ashlar_store::file::DEFAULT as _;
use ashlar_store::file::FileStore as _;
use ashlar_store::file::StateFile as _;
use ashlar_store::file::Workspaces as _;
use ashlar_store::file::is_workspace_name as _;
use ashlar_store::file::make_own_folder as _;
use ashlar_store::kube as _;
use ashlar_store::kube::Asked as _;
use ashlar_store::kube::Asked::{Busy as _, Held as _};
use ashlar_store::kube::Holder as _;
use ashlar_store::kube::KubeStore as _;
use ashlar_store::kube::Lock as _;
use ashlar_store::kube::OperatorKey as _;
use ashlar_store::kube::PlanStore as _;
use ashlar_store::kube::Presence as _;
use ashlar_store::kube::SecretStates as _;
use ashlar_store::kube::SecretStates::{OfNamespace as _, OfPerson as _};
use ashlar_store::kube::Slot as _;
use ashlar_store::kube::WorkspaceKeys as _;
use ashlar_store::kube::acquire as _;
use ashlar_store::kube::acquire_by_hand as _;
use ashlar_store::kube::lock_exists as _;
use ashlar_store::kube::peek as _;
use ashlar_store::kube::pull as _;

// ashlar_store::LockInfo
const _: () = {
    fn fields(value: ashlar_store::LockInfo) {
        let _ = &value.id;
        let _ = &value.operation;
        let _ = &value.info;
        let _ = &value.who;
        let _ = &value.version;
        let _ = &value.created;
        let _ = &value.path;
    }
    fn name_new() {
        let _ = <ashlar_store::LockInfo>::new;
    }
    fn name_here() {
        let _ = <ashlar_store::LockInfo>::here;
    }
};

// ashlar_store::Pulled
const _: () = {
    fn fields(value: ashlar_store::Pulled) {
        let _ = &value.recovered;
        let _ = &value.bytes;
    }
};

// ashlar_store::Recovered
const _: () = {
    fn fields(value: ashlar_store::Recovered) {
        let _ = &value.state;
        let _ = &value.changed;
        let _ = &value.uncertain;
        let _ = &value.begun;
        let _ = &value.owner;
        let _ = &value.warnings;
    }
};

// ashlar_store::StateOwner
const _: () = {
    fn fields(value: ashlar_store::StateOwner) {
        let _ = &value.name;
        let _ = &value.uid;
    }
};

// ashlar_store::file::FileStore
const _: () = {
    async fn call_open(
        a0: impl Into<ashlar_store::file::StateFile>,
        a1: &str,
    ) -> Result<(ashlar_store::file::FileStore, ashlar_store::Recovered), ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::open(a0, a1).await
    }
    async fn call_peek(
        a0: impl Into<ashlar_store::file::StateFile>,
    ) -> Result<ashlar_store::Recovered, ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::peek(a0).await
    }
    async fn call_pull(
        a0: impl Into<ashlar_store::file::StateFile>,
    ) -> Result<ashlar_store::Pulled, ashlar_diag::Diags> {
        <ashlar_store::file::FileStore>::pull(a0).await
    }
    fn name_begin() {
        let _ = <ashlar_store::file::FileStore>::begin;
    }
    fn name_keep_backup() {
        let _ = <ashlar_store::file::FileStore>::keep_backup;
    }
    fn name_settle() {
        let _ = <ashlar_store::file::FileStore>::settle;
    }
};

// ashlar_store::file::StateFile
const _: () = {
    fn name_at() {
        let _ = <ashlar_store::file::StateFile>::at;
    }
    fn name_path() {
        let _ = <ashlar_store::file::StateFile>::path;
    }
};

// ashlar_store::file::Workspaces
const _: () = {
    fn name_of() {
        let _ = <ashlar_store::file::Workspaces>::of;
    }
    fn name_within() {
        let _ = <ashlar_store::file::Workspaces>::within;
    }
    fn name_state() {
        let _ = <ashlar_store::file::Workspaces>::state;
    }
    fn name_selected() {
        let _ = <ashlar_store::file::Workspaces>::selected;
    }
    fn name_select() {
        let _ = <ashlar_store::file::Workspaces>::select;
    }
    fn name_all() {
        let _ = <ashlar_store::file::Workspaces>::all;
    }
    fn name_folder() {
        let _ = <ashlar_store::file::Workspaces>::folder;
    }
    fn name_make() {
        let _ = <ashlar_store::file::Workspaces>::make;
    }
    fn name_remove() {
        let _ = <ashlar_store::file::Workspaces>::remove;
    }
};

// ashlar_store::kube::Asked
const _: () = {
    fn variants(value: &ashlar_store::kube::Asked) {
        match value {
            ashlar_store::kube::Asked::Held { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_store::kube::Asked::Busy { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_store::kube::Holder
const _: () = {
    fn fields(value: ashlar_store::kube::Holder) {
        let _ = &value.info;
        let _ = &value.replica;
    }
};

// ashlar_store::kube::KubeStore
const _: () = {
    fn name_open() {
        let _ = <ashlar_store::kube::KubeStore>::open;
    }
    fn name_begin() {
        let _ = <ashlar_store::kube::KubeStore>::begin;
    }
    fn name_claim() {
        let _ = <ashlar_store::kube::KubeStore>::claim;
    }
    fn name_close() {
        let _ = <ashlar_store::kube::KubeStore>::close;
    }
    fn name_leave() {
        let _ = <ashlar_store::kube::KubeStore>::leave;
    }
    fn name_delete() {
        let _ = <ashlar_store::kube::KubeStore>::delete;
    }
};

// ashlar_store::kube::Lock
const _: () = {
    fn name_slot() {
        let _ = <ashlar_store::kube::Lock>::slot;
    }
    fn name_id() {
        let _ = <ashlar_store::kube::Lock>::id;
    }
    fn name_release() {
        let _ = <ashlar_store::kube::Lock>::release;
    }
    fn name_delete() {
        let _ = <ashlar_store::kube::Lock>::delete;
    }
};

// ashlar_store::kube::OperatorKey
const _: () = {
    fn name_new() {
        let _ = <ashlar_store::kube::OperatorKey>::new;
    }
    fn name_load_or_create() {
        let _ = <ashlar_store::kube::OperatorKey>::load_or_create;
    }
    fn name_workspace() {
        let _ = <ashlar_store::kube::OperatorKey>::workspace;
    }
};

// ashlar_store::kube::PlanStore
const _: () = {
    fn name_new() {
        let _ = <ashlar_store::kube::PlanStore>::new;
    }
    fn name_keys() {
        let _ = <ashlar_store::kube::PlanStore>::keys;
    }
    fn name_save() {
        let _ = <ashlar_store::kube::PlanStore>::save;
    }
    fn name_load() {
        let _ = <ashlar_store::kube::PlanStore>::load;
    }
    fn name_retain() {
        let _ = <ashlar_store::kube::PlanStore>::retain;
    }
};

// ashlar_store::kube::Presence
const _: () = {
    fn name_announce() {
        let _ = <ashlar_store::kube::Presence>::announce;
    }
    fn name_id() {
        let _ = <ashlar_store::kube::Presence>::id;
    }
    fn name_leave() {
        let _ = <ashlar_store::kube::Presence>::leave;
    }
};

// ashlar_store::kube::SecretStates
const _: () = {
    fn variants(value: &ashlar_store::kube::SecretStates) {
        match value {
            ashlar_store::kube::SecretStates::OfPerson => {}
            ashlar_store::kube::SecretStates::OfNamespace { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};

// ashlar_store::kube::Slot
const _: () = {
    fn name_new() {
        let _ = <ashlar_store::kube::Slot>::new;
    }
    fn name_namespace() {
        let _ = <ashlar_store::kube::Slot>::namespace;
    }
    fn name_secret() {
        let _ = <ashlar_store::kube::Slot>::secret;
    }
    fn name_lease() {
        let _ = <ashlar_store::kube::Slot>::lease;
    }
    fn name_journal() {
        let _ = <ashlar_store::kube::Slot>::journal;
    }
    fn name_no_larger() {
        let _ = <ashlar_store::kube::Slot>::no_larger;
    }
};

// ashlar_store::kube::WorkspaceKeys
const _: () = {
    fn name_hash_key() {
        let _ = <ashlar_store::kube::WorkspaceKeys>::hash_key;
    }
    fn name_keyed_hash() {
        let _ = <ashlar_store::kube::WorkspaceKeys>::keyed_hash;
    }
};
