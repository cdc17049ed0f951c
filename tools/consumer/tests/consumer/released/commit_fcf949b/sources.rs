//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_sources::Client as _;
use ashlar_sources::Content as _;
use ashlar_sources::Credentials as _;
use ashlar_sources::Endpoint as _;
use ashlar_sources::Fault as _;
use ashlar_sources::FaultKind as _;
use ashlar_sources::FaultKind::{
    Absent as _, Asked as _, Changed as _, Denied as _, Local as _, Refused as _, Unreachable as _,
};
use ashlar_sources::Fetcher as _;
use ashlar_sources::GitPlace as _;
use ashlar_sources::Keyring as _;
use ashlar_sources::Limits as _;
use ashlar_sources::ModuleFault as _;
use ashlar_sources::Notice as _;
use ashlar_sources::OciPlace as _;
use ashlar_sources::OciReference as _;
use ashlar_sources::OciReference::{Digest as _, Semver as _, Tag as _};
use ashlar_sources::OciRepository as _;
use ashlar_sources::Pin as _;
use ashlar_sources::Reach as _;
use ashlar_sources::Reference as _;
use ashlar_sources::Reference::{Branch as _, Commit as _, Head as _, Name as _, Semver as _, Tag as _};
use ashlar_sources::Reply as _;
use ashlar_sources::Summary as _;
use ashlar_sources::Summary::{
    Failed as _, Inaccessible as _, InvalidLocation as _, InvalidResponse as _, NoFolder as _,
    NoVersions as _, NoneFits as _, NotFound as _,
};
use ashlar_sources::check_zip as _;
use ashlar_sources::digest_of_files as _;
use ashlar_sources::package_name as _;
use ashlar_sources::redacted as _;
use ashlar_sources::rsa_key as _;
use ashlar_sources::rsa_key::log_in as _;
use ashlar_sources::rsa_key::read as _;
use ashlar_sources::shelf as _;
use ashlar_sources::shelf::Half as _;
use ashlar_sources::shelf::Shelf as _;
use ashlar_sources::shelf::note_of as _;
use ashlar_sources::shelf::size_of as _;
use ashlar_sources::unpack_into as _;

// ashlar_sources::Client
const _: () = {
    fn name_repository() {
        let _ = <ashlar_sources::Client>::repository;
    }
    fn name_new() {
        let _ = <ashlar_sources::Client>::new;
    }
    fn name_with_retries() {
        let _ = <ashlar_sources::Client>::with_retries;
    }
    fn name_with_time() {
        let _ = <ashlar_sources::Client>::with_time;
    }
    fn name_deadline() {
        let _ = <ashlar_sources::Client>::deadline;
    }
    fn name_provider_registry() {
        let _ = <ashlar_sources::Client>::provider_registry;
    }
    fn name_endpoint() {
        let _ = <ashlar_sources::Client>::endpoint;
    }
    fn name_get() {
        let _ = <ashlar_sources::Client>::get;
    }
};

// ashlar_sources::Content
const _: () = {
    fn fields(value: ashlar_sources::Content) {
        let _ = &value.folder;
        let _ = &value.digest;
        let _ = &value.revision;
    }
};

// ashlar_sources::Credentials
const _: () = {
    fn fields(value: ashlar_sources::Credentials) {
        let _ = &value.username;
        let _ = &value.password;
        let _ = &value.bearer_token;
        let _ = &value.identity;
        let _ = &value.known_hosts;
        let _ = &value.registries;
        let _ = &value.authorities;
        let _ = &value.access_key;
        let _ = &value.service_account;
    }
    fn name_from_secret() {
        let _ = <ashlar_sources::Credentials>::from_secret;
    }
    fn call_bearer(a0: impl Into<String>) -> ashlar_sources::Credentials {
        <ashlar_sources::Credentials>::bearer(a0)
    }
    fn call_account(a0: impl Into<String>, a1: impl Into<String>) -> ashlar_sources::Credentials {
        <ashlar_sources::Credentials>::account(a0, a1)
    }
};

// ashlar_sources::Endpoint
const _: () = {
    fn name_join() {
        let _ = <ashlar_sources::Endpoint>::join;
    }
    fn name_is_encrypted() {
        let _ = <ashlar_sources::Endpoint>::is_encrypted;
    }
};

// ashlar_sources::Fault
const _: () = {
    fn fields(value: ashlar_sources::Fault) {
        let _ = &value.kind;
        let _ = &value.text;
    }
    fn name_is_passing() {
        let _ = <ashlar_sources::Fault>::is_passing;
    }
};

// ashlar_sources::FaultKind
const _: () = {
    fn variants(value: &ashlar_sources::FaultKind) {
        match value {
            ashlar_sources::FaultKind::Asked => {}
            ashlar_sources::FaultKind::Absent => {}
            ashlar_sources::FaultKind::Denied => {}
            ashlar_sources::FaultKind::Unreachable => {}
            ashlar_sources::FaultKind::Refused => {}
            ashlar_sources::FaultKind::Changed => {}
            ashlar_sources::FaultKind::Local => {}
            _ => {}
        }
    }
};

// ashlar_sources::Fetcher
const _: () = {
    fn name_new() {
        let _ = <ashlar_sources::Fetcher>::new;
    }
    fn name_with_git_program() {
        let _ = <ashlar_sources::Fetcher>::with_git_program;
    }
    fn name_limits() {
        let _ = <ashlar_sources::Fetcher>::limits;
    }
    fn name_git() {
        let _ = <ashlar_sources::Fetcher>::git;
    }
    fn name_git_revision() {
        let _ = <ashlar_sources::Fetcher>::git_revision;
    }
    fn name_kept() {
        let _ = <ashlar_sources::Fetcher>::kept;
    }
    fn name_artifact() {
        let _ = <ashlar_sources::Fetcher>::artifact;
    }
    fn name_module() {
        let _ = <ashlar_sources::Fetcher>::module;
    }
    fn name_oci() {
        let _ = <ashlar_sources::Fetcher>::oci;
    }
    fn name_oci_revision() {
        let _ = <ashlar_sources::Fetcher>::oci_revision;
    }
};

// ashlar_sources::GitPlace
const _: () = {
    fn fields(value: ashlar_sources::GitPlace) {
        let _ = &value.url;
        let _ = &value.reference;
        let _ = &value.submodules;
    }
    fn call_new(a0: impl Into<String>, a1: ashlar_sources::Reference) -> ashlar_sources::GitPlace {
        <ashlar_sources::GitPlace>::new(a0, a1)
    }
};

// ashlar_sources::Keyring
const _: () = {
    fn name_add() {
        let _ = <ashlar_sources::Keyring>::add;
    }
    fn call_with_fallback(
        a0: ashlar_sources::Keyring,
        a1: impl Fn(&str) -> Option<ashlar_sources::Credentials> + Send + Sync + 'static,
    ) -> ashlar_sources::Keyring {
        <ashlar_sources::Keyring>::with_fallback(a0, a1)
    }
    fn call_with_tokens(
        a0: ashlar_sources::Keyring,
        a1: impl Fn(&str) -> Option<String> + Send + Sync + 'static,
    ) -> ashlar_sources::Keyring {
        <ashlar_sources::Keyring>::with_tokens(a0, a1)
    }
    fn name_with_services() {
        let _ = <ashlar_sources::Keyring>::with_services;
    }
    fn name_for_host() {
        let _ = <ashlar_sources::Keyring>::for_host;
    }
};

// ashlar_sources::Limits
const _: () = {
    fn fields(value: ashlar_sources::Limits) {
        let _ = &value.package_bytes;
        let _ = &value.unpacked_bytes;
        let _ = &value.files;
        let _ = &value.file_bytes;
        let _ = &value.path_depth;
        let _ = &value.git_bytes;
        let _ = &value.git_objects;
        let _ = &value.time;
        let _ = &value.redirects;
        let _ = &value.cache_bytes;
    }
};

// ashlar_sources::ModuleFault
const _: () = {
    fn fields(value: ashlar_sources::ModuleFault) {
        let _ = &value.summary;
        let _ = &value.fault;
    }
};

// ashlar_sources::OciPlace
const _: () = {
    fn fields(value: ashlar_sources::OciPlace) {
        let _ = &value.url;
        let _ = &value.reference;
    }
};

// ashlar_sources::OciReference
const _: () = {
    fn variants(value: &ashlar_sources::OciReference) {
        match value {
            ashlar_sources::OciReference::Tag { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_sources::OciReference::Digest { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_sources::OciReference::Semver { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_sources::OciRepository
const _: () = {
    fn name_tags<'outer>() {
        let _ = <ashlar_sources::OciRepository<'outer>>::tags;
    }
    fn name_manifest<'outer>() {
        let _ = <ashlar_sources::OciRepository<'outer>>::manifest;
    }
    fn name_blob<'outer>() {
        let _ = <ashlar_sources::OciRepository<'outer>>::blob;
    }
};

// ashlar_sources::Pin
const _: () = {
    fn fields(value: ashlar_sources::Pin) {
        let _ = &value.source;
        let _ = &value.version;
        let _ = &value.revision;
        let _ = &value.digest;
        let _ = &value.folder;
        let _ = &value.package_folder;
    }
};

// ashlar_sources::Reach
const _: () = {
    fn name_connect() {
        let _ = <ashlar_sources::Reach>::connect;
    }
    fn name_everything() {
        let _ = <ashlar_sources::Reach>::everything;
    }
    fn name_guarded() {
        let _ = <ashlar_sources::Reach>::guarded;
    }
};

// ashlar_sources::Reference
const _: () = {
    fn variants(value: &ashlar_sources::Reference) {
        match value {
            ashlar_sources::Reference::Head => {}
            ashlar_sources::Reference::Branch { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_sources::Reference::Tag { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_sources::Reference::Commit { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_sources::Reference::Semver { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_sources::Reference::Name { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_sources::Reply
const _: () = {
    fn name_status() {
        let _ = <ashlar_sources::Reply>::status;
    }
    fn name_is_success() {
        let _ = <ashlar_sources::Reply>::is_success;
    }
    fn name_address() {
        let _ = <ashlar_sources::Reply>::address;
    }
    fn name_content_type() {
        let _ = <ashlar_sources::Reply>::content_type;
    }
    fn name_names() {
        let _ = <ashlar_sources::Reply>::names;
    }
    fn name_small() {
        let _ = <ashlar_sources::Reply>::small;
    }
    fn name_save() {
        let _ = <ashlar_sources::Reply>::save;
    }
    fn name_failure() {
        let _ = <ashlar_sources::Reply>::failure;
    }
};

// ashlar_sources::Summary
const _: () = {
    fn variants(value: &ashlar_sources::Summary) {
        match value {
            ashlar_sources::Summary::Failed => {}
            ashlar_sources::Summary::NotFound => {}
            ashlar_sources::Summary::Inaccessible => {}
            ashlar_sources::Summary::InvalidResponse => {}
            ashlar_sources::Summary::InvalidLocation => {}
            ashlar_sources::Summary::NoVersions => {}
            ashlar_sources::Summary::NoneFits => {}
            ashlar_sources::Summary::NoFolder => {}
            _ => {}
        }
    }
    fn name_text() {
        let _ = <ashlar_sources::Summary>::text;
    }
};

// ashlar_sources::shelf::Half
const _: () = {
    fn name_path() {
        let _ = <ashlar_sources::shelf::Half>::path;
    }
};

// ashlar_sources::shelf::Shelf
const _: () = {
    fn name_patient() {
        let _ = <ashlar_sources::shelf::Shelf>::patient;
    }
    fn name_folder() {
        let _ = <ashlar_sources::shelf::Shelf>::folder;
    }
    fn name_place_of() {
        let _ = <ashlar_sources::shelf::Shelf>::place_of;
    }
    fn name_half() {
        let _ = <ashlar_sources::shelf::Shelf>::half;
    }
    fn name_lock() {
        let _ = <ashlar_sources::shelf::Shelf>::lock;
    }
    fn call_remember(
        a0: &ashlar_sources::shelf::Shelf,
        a1: &[&str],
        a2: &impl serde::Serialize,
    ) -> std::io::Result<()> {
        <ashlar_sources::shelf::Shelf>::remember(a0, a1, a2)
    }
    fn call_recall<T>(a0: &ashlar_sources::shelf::Shelf, a1: &[&str]) -> Option<T>
    where
        T: serde::de::DeserializeOwned,
    {
        <ashlar_sources::shelf::Shelf>::recall::<T>(a0, a1)
    }
    fn call_clean<T>(
        a0: &ashlar_sources::shelf::Shelf,
        a1: u64,
        a2: impl Fn(T) -> Option<std::path::PathBuf>,
    ) -> std::io::Result<()>
    where
        T: serde::de::DeserializeOwned,
    {
        <ashlar_sources::shelf::Shelf>::clean::<T>(a0, a1, a2)
    }
    fn name_make_room() {
        let _ = <ashlar_sources::shelf::Shelf>::make_room;
    }
};
