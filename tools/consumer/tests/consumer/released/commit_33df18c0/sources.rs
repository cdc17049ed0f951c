//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_sources::ApiClient as _;
use ashlar_sources::ApiRequest as _;
use ashlar_sources::ApiResponse as _;
use ashlar_sources::BackendClient as _;
use ashlar_sources::BackendEnvironment as _;
use ashlar_sources::BackendLock as _;
use ashlar_sources::Client as _;
use ashlar_sources::Content as _;
use ashlar_sources::Credentials as _;
use ashlar_sources::DownloadCallback as _;
use ashlar_sources::EgressPolicy as _;
use ashlar_sources::Endpoint as _;
use ashlar_sources::ExchangeProgress as _;
use ashlar_sources::ExchangeProgress::{Continue as _, Done as _, Failed as _};
use ashlar_sources::Fault as _;
use ashlar_sources::FaultKind as _;
use ashlar_sources::FaultKind::{
    Absent as _, Asked as _, Changed as _, Denied as _, Local as _, Refused as _, Unreachable as _,
};
use ashlar_sources::FetchError as _;
use ashlar_sources::FetchErrorKind as _;
use ashlar_sources::FetchErrorKind::{
    Absent as _, Asked as _, Changed as _, Denied as _, Local as _, Refused as _, Unreachable as _,
};
use ashlar_sources::Fetcher as _;
use ashlar_sources::GitHubApp as _;
use ashlar_sources::GitPlace as _;
use ashlar_sources::GitSource as _;
use ashlar_sources::Keyring as _;
use ashlar_sources::Limits as _;
use ashlar_sources::Merged as _;
use ashlar_sources::ModuleError as _;
use ashlar_sources::ModuleErrorKind as _;
use ashlar_sources::ModuleErrorKind::{
    Failed as _, Inaccessible as _, InvalidLocation as _, InvalidResponse as _, NoFolder as _,
    NoVersions as _, NoneFits as _, NotFound as _,
};
use ashlar_sources::ModuleFault as _;
use ashlar_sources::Notice as _;
use ashlar_sources::ObjectVersion as _;
use ashlar_sources::OciPlace as _;
use ashlar_sources::OciReference as _;
use ashlar_sources::OciReference::{Digest as _, Semver as _, Tag as _};
use ashlar_sources::OciRepository as _;
use ashlar_sources::OciSource as _;
use ashlar_sources::Pin as _;
use ashlar_sources::PublicRegistry as _;
use ashlar_sources::PublicRegistry::{OpenTofu as _, Terraform as _};
use ashlar_sources::Reach as _;
use ashlar_sources::Reference as _;
use ashlar_sources::Reference::{Branch as _, Commit as _, Head as _, Name as _, Semver as _, Tag as _};
use ashlar_sources::Reply as _;
use ashlar_sources::StateObject as _;
use ashlar_sources::Summary as _;
use ashlar_sources::Summary::{
    Failed as _, Inaccessible as _, InvalidLocation as _, InvalidResponse as _, NoFolder as _,
    NoVersions as _, NoneFits as _, NotFound as _,
};
use ashlar_sources::TokenExchange as _;
use ashlar_sources::WriteOutcome as _;
use ashlar_sources::WriteOutcome::{Conflict as _, Written as _};
use ashlar_sources::check_unpacked as _;
use ashlar_sources::check_zip as _;
use ashlar_sources::content_store as _;
use ashlar_sources::content_store::ContentStore as _;
use ashlar_sources::content_store::StagingDir as _;
use ashlar_sources::content_store::disk_usage as _;
use ashlar_sources::content_store::read_marker as _;
use ashlar_sources::digest_of_files as _;
use ashlar_sources::kubernetes_proxy as _;
use ashlar_sources::missing_submodules as _;
use ashlar_sources::omitted_entries as _;
use ashlar_sources::package_name as _;
use ashlar_sources::redacted as _;
use ashlar_sources::rsa_key as _;
use ashlar_sources::rsa_key::host_key_algorithms as _;
use ashlar_sources::rsa_key::log_in as _;
use ashlar_sources::rsa_key::read as _;
use ashlar_sources::shelf as _;
use ashlar_sources::shelf::Half as _;
use ashlar_sources::shelf::Shelf as _;
use ashlar_sources::shelf::note_of as _;
use ashlar_sources::shelf::size_of as _;
use ashlar_sources::unpack_into as _;

// ashlar_sources::ApiClient
const _: () = {
    fn call_new(
        a0: ashlar_sources::EgressPolicy,
    ) -> Result<ashlar_sources::ApiClient, ashlar_sources::FetchError> {
        <ashlar_sources::ApiClient>::new(a0)
    }
    async fn call_send(
        a0: &ashlar_sources::ApiClient,
        a1: ashlar_sources::ApiRequest,
    ) -> Result<ashlar_sources::ApiResponse, ashlar_sources::FetchError> {
        <ashlar_sources::ApiClient>::send(a0, a1).await
    }
    fn traits_0(value: ashlar_sources::ApiClient) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_sources::ApiRequest
const _: () = {
    fn call_new(a0: http::method::Method, a1: &str) -> ashlar_sources::ApiRequest {
        <ashlar_sources::ApiRequest>::new(a0, a1)
    }
    fn call_header(a0: ashlar_sources::ApiRequest, a1: &'static str, a2: &str) -> ashlar_sources::ApiRequest {
        <ashlar_sources::ApiRequest>::header(a0, a1, a2)
    }
    fn call_json(a0: ashlar_sources::ApiRequest, a1: Vec<u8>) -> ashlar_sources::ApiRequest {
        <ashlar_sources::ApiRequest>::json(a0, a1)
    }
    fn call_authorities(a0: ashlar_sources::ApiRequest, a1: Option<Vec<u8>>) -> ashlar_sources::ApiRequest {
        <ashlar_sources::ApiRequest>::authorities(a0, a1)
    }
    fn call_response_limit(a0: ashlar_sources::ApiRequest, a1: usize) -> ashlar_sources::ApiRequest {
        <ashlar_sources::ApiRequest>::response_limit(a0, a1)
    }
    fn call_with_secret_url(a0: ashlar_sources::ApiRequest) -> ashlar_sources::ApiRequest {
        <ashlar_sources::ApiRequest>::with_secret_url(a0)
    }
    fn traits_0(value: ashlar_sources::ApiRequest) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::ApiResponse
const _: () = {
    fn fields(value: ashlar_sources::ApiResponse) {
        let _: *const u16 = &value.status;
        let _: *const http::header::HeaderMap = &value.headers;
        let _: *const Vec<u8> = &value.body;
    }
    fn call_new(a0: u16, a1: http::header::HeaderMap, a2: Vec<u8>) -> ashlar_sources::ApiResponse {
        <ashlar_sources::ApiResponse>::new(a0, a1, a2)
    }
    fn call_header<'this>(a0: &'this ashlar_sources::ApiResponse, a1: &str) -> Option<&'this str> {
        <ashlar_sources::ApiResponse>::header(a0, a1)
    }
    fn call_retry_after(a0: &ashlar_sources::ApiResponse) -> Option<std::time::Duration> {
        <ashlar_sources::ApiResponse>::retry_after(a0)
    }
    fn traits_0(value: ashlar_sources::ApiResponse) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::BackendClient
const _: () = {
    async fn call_read_s3(
        a0: &ashlar_sources::BackendClient,
        a1: &ashlar_port::S3Backend,
        a2: &str,
        a3: &dyn ashlar_sources::BackendEnvironment,
    ) -> Result<Option<Vec<u8>>, ashlar_sources::FetchError> {
        <ashlar_sources::BackendClient>::read_s3(a0, a1, a2, a3).await
    }
    async fn call_read_http(
        a0: &ashlar_sources::BackendClient,
        a1: &ashlar_port::HttpBackend,
        a2: &str,
        a3: &dyn ashlar_sources::BackendEnvironment,
    ) -> Result<Option<Vec<u8>>, ashlar_sources::FetchError> {
        <ashlar_sources::BackendClient>::read_http(a0, a1, a2, a3).await
    }
    async fn call_read_object(
        a0: &ashlar_sources::BackendClient,
        a1: &ashlar_port::ObjectBackend,
        a2: &str,
        a3: &dyn ashlar_sources::BackendEnvironment,
    ) -> Result<Option<ashlar_sources::StateObject>, ashlar_sources::FetchError> {
        <ashlar_sources::BackendClient>::read_object(a0, a1, a2, a3).await
    }
    async fn call_read_lock(
        a0: &ashlar_sources::BackendClient,
        a1: &ashlar_port::ObjectBackend,
        a2: &str,
        a3: &dyn ashlar_sources::BackendEnvironment,
    ) -> Result<Option<ashlar_sources::BackendLock>, ashlar_sources::FetchError> {
        <ashlar_sources::BackendClient>::read_lock(a0, a1, a2, a3).await
    }
    async fn call_write_object(
        a0: &ashlar_sources::BackendClient,
        a1: &ashlar_port::ObjectBackend,
        a2: &str,
        a3: &dyn ashlar_sources::BackendEnvironment,
        a4: &[u8],
        a5: Option<&ashlar_sources::ObjectVersion>,
    ) -> Result<ashlar_sources::WriteOutcome, ashlar_sources::FetchError> {
        <ashlar_sources::BackendClient>::write_object(a0, a1, a2, a3, a4, a5).await
    }
    fn call_new(
        a0: ashlar_sources::Limits,
        a1: ashlar_sources::EgressPolicy,
    ) -> Result<ashlar_sources::BackendClient, ashlar_sources::FetchError> {
        <ashlar_sources::BackendClient>::new(a0, a1)
    }
    fn traits_0(value: ashlar_sources::BackendClient) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::BackendEnvironment
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_sources::BackendEnvironment for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn variable(self: &Self, _: &str) -> Option<String> {
            unreachable!()
        }
        fn read_file(self: &Self, _: &str, _: Option<&str>) -> Result<Option<String>, String> {
            unreachable!()
        }
        fn has_home(self: &Self) -> bool {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_sources::BackendEnvironment) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_sources::BackendEnvironment) {}
};

// ashlar_sources::BackendLock
const _: () = {
    fn fields(value: ashlar_sources::BackendLock) {
        let _: *const String = &value.id;
        let _: *const String = &value.who;
        let _: *const String = &value.operation;
        let _: *const String = &value.created;
        let _ = ashlar_sources::BackendLock {
            id: value.id,
            who: value.who,
            operation: value.operation,
            created: value.created,
        };
    }
    fn call_parse(a0: &[u8]) -> ashlar_sources::BackendLock {
        <ashlar_sources::BackendLock>::parse(a0)
    }
    fn traits_0(
        value: ashlar_sources::BackendLock,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq + std::fmt::Display
    {
        value
    }
};

// ashlar_sources::Client
const _: () = {
    fn call_repository<'this>(
        a0: &'this ashlar_sources::Client,
        a1: &str,
    ) -> Result<ashlar_sources::OciRepository<'this>, ashlar_sources::FetchError> {
        <ashlar_sources::Client>::repository(a0, a1)
    }
    fn call_new(
        a0: ashlar_sources::Limits,
        a1: ashlar_sources::EgressPolicy,
        a2: ashlar_sources::Keyring,
    ) -> Result<ashlar_sources::Client, ashlar_sources::FetchError> {
        <ashlar_sources::Client>::new(a0, a1, a2)
    }
    fn call_with_retries(a0: ashlar_sources::Client, a1: u32) -> ashlar_sources::Client {
        <ashlar_sources::Client>::with_retries(a0, a1)
    }
    fn call_with_timeout(a0: &ashlar_sources::Client, a1: std::time::Duration) -> ashlar_sources::Client {
        <ashlar_sources::Client>::with_timeout(a0, a1)
    }
    fn call_deadline(a0: &ashlar_sources::Client) -> std::time::Instant {
        <ashlar_sources::Client>::deadline(a0)
    }
    fn call_registry_host<'a>(
        a0: &ashlar_sources::Client,
        a1: &'a str,
        a2: ashlar_sources::PublicRegistry,
    ) -> &'a str {
        <ashlar_sources::Client>::registry_host(a0, a1, a2)
    }
    async fn call_provider_registry(
        a0: &ashlar_sources::Client,
        a1: &str,
        a2: std::time::Instant,
    ) -> Result<ashlar_sources::Endpoint, ashlar_sources::FetchError> {
        <ashlar_sources::Client>::provider_registry(a0, a1, a2).await
    }
    fn call_endpoint(
        a0: &ashlar_sources::Client,
        a1: &str,
    ) -> Result<ashlar_sources::Endpoint, ashlar_sources::FetchError> {
        <ashlar_sources::Client>::endpoint(a0, a1)
    }
    async fn call_get(
        a0: &ashlar_sources::Client,
        a1: &ashlar_sources::Endpoint,
        a2: &'static str,
        a3: std::time::Instant,
    ) -> Result<ashlar_sources::Reply, ashlar_sources::FetchError> {
        <ashlar_sources::Client>::get(a0, a1, a2, a3).await
    }
    fn call_with_time(a0: &ashlar_sources::Client, a1: std::time::Duration) -> ashlar_sources::Client {
        <ashlar_sources::Client>::with_time(a0, a1)
    }
    fn traits_0(value: ashlar_sources::Client) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_sources::Content
const _: () = {
    fn fields(value: ashlar_sources::Content) {
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const String = &value.digest;
        let _: *const String = &value.revision;
    }
    fn traits_0(value: ashlar_sources::Content) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_sources::Credentials
const _: () = {
    fn fields(value: ashlar_sources::Credentials) {
        let _: *const Option<String> = &value.username;
        let _: *const Option<String> = &value.password;
        let _: *const Option<String> = &value.bearer_token;
        let _: *const Option<String> = &value.identity;
        let _: *const Option<String> = &value.known_hosts;
        let _: *const std::collections::BTreeMap<String, (String, String)> = &value.registries;
        let _: *const Option<Vec<u8>> = &value.authorities;
        let _: *const Option<(String, String, Option<String>)> = &value.access_key;
        let _: *const Option<String> = &value.service_account;
        let _: *const Option<ashlar_sources::GitHubApp> = &value.github_app;
        let _ = ashlar_sources::Credentials {
            username: value.username,
            password: value.password,
            bearer_token: value.bearer_token,
            identity: value.identity,
            known_hosts: value.known_hosts,
            registries: value.registries,
            authorities: value.authorities,
            access_key: value.access_key,
            service_account: value.service_account,
            github_app: value.github_app,
        };
    }
    fn call_from_secret(
        a0: &std::collections::BTreeMap<String, Vec<u8>>,
    ) -> Result<ashlar_sources::Credentials, ashlar_sources::FetchError> {
        <ashlar_sources::Credentials>::from_secret(a0)
    }
    fn call_bearer(a0: impl Into<String>) -> ashlar_sources::Credentials {
        <ashlar_sources::Credentials>::bearer(a0)
    }
    fn call_basic(a0: impl Into<String>, a1: impl Into<String>) -> ashlar_sources::Credentials {
        <ashlar_sources::Credentials>::basic(a0, a1)
    }
    fn call_account(a0: impl Into<String>, a1: impl Into<String>) -> ashlar_sources::Credentials {
        <ashlar_sources::Credentials>::account(a0, a1)
    }
    fn traits_0(
        value: ashlar_sources::Credentials,
    ) -> impl Send + Sync + Unpin + Clone + Default + PartialEq + Eq + std::fmt::Debug {
        value
    }
};

// ashlar_sources::DownloadCallback
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_sources::DownloadCallback<'a>>) {
        let _: std::marker::PhantomData<&'a (dyn Fn(&str, Option<&ashlar_addr::Version>) + Send + Sync)> =
            value;
    }
};

// ashlar_sources::EgressPolicy
const _: () = {
    fn call_everything() -> ashlar_sources::EgressPolicy {
        <ashlar_sources::EgressPolicy>::everything()
    }
    fn call_guarded(a0: Vec<ipnet::IpNet>) -> ashlar_sources::EgressPolicy {
        <ashlar_sources::EgressPolicy>::guarded(a0)
    }
    fn call_unrestricted() -> ashlar_sources::EgressPolicy {
        <ashlar_sources::EgressPolicy>::unrestricted()
    }
    fn call_restricted(a0: Vec<ipnet::IpNet>) -> ashlar_sources::EgressPolicy {
        <ashlar_sources::EgressPolicy>::restricted(a0)
    }
    async fn call_connect(
        a0: &ashlar_sources::EgressPolicy,
        a1: &str,
        a2: u16,
    ) -> std::io::Result<tokio::net::TcpStream> {
        <ashlar_sources::EgressPolicy>::connect(a0, a1, a2).await
    }
    fn traits_0(
        value: ashlar_sources::EgressPolicy,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::Endpoint
const _: () = {
    fn call_join(
        a0: &ashlar_sources::Endpoint,
        a1: &str,
    ) -> Result<ashlar_sources::Endpoint, ashlar_sources::FetchError> {
        <ashlar_sources::Endpoint>::join(a0, a1)
    }
    fn call_is_encrypted(a0: &ashlar_sources::Endpoint) -> bool {
        <ashlar_sources::Endpoint>::is_encrypted(a0)
    }
    fn traits_0(
        value: ashlar_sources::Endpoint,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Display + std::fmt::Debug {
        value
    }
};

// ashlar_sources::ExchangeProgress
const _: () = {
    fn variants(value: &ashlar_sources::ExchangeProgress) {
        match value {
            ashlar_sources::ExchangeProgress::Continue => {}
            ashlar_sources::ExchangeProgress::Done {
                token: f_token,
                expires_at: f_expires_at,
            } => {
                let _: *const String = f_token;
                let _: *const Option<jiff::Timestamp> = f_expires_at;
            }
            ashlar_sources::ExchangeProgress::Failed => {}
            _ => {}
        }
    }
    fn traits_0(value: ashlar_sources::ExchangeProgress) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::Fault
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::Fault>) {
        let _: std::marker::PhantomData<ashlar_sources::FetchError> = value;
    }
};

// ashlar_sources::FaultKind
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::FaultKind>) {
        let _: std::marker::PhantomData<ashlar_sources::FetchErrorKind> = value;
    }
};

// ashlar_sources::FetchError
const _: () = {
    fn fields(value: ashlar_sources::FetchError) {
        let _: *const ashlar_sources::FetchErrorKind = &value.kind;
        let _: *const String = &value.text;
        let _ = ashlar_sources::FetchError {
            kind: value.kind,
            text: value.text,
        };
    }
    fn call_is_passing(a0: &ashlar_sources::FetchError) -> bool {
        <ashlar_sources::FetchError>::is_passing(a0)
    }
    fn call_is_transient(a0: &ashlar_sources::FetchError) -> bool {
        <ashlar_sources::FetchError>::is_transient(a0)
    }
    fn traits_0(
        value: ashlar_sources::FetchError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::error::Error + std::fmt::Display
    {
        value
    }
    fn traits_1(value: ashlar_sources::ModuleError) -> impl From<ashlar_sources::FetchError> {
        value
    }
};

// ashlar_sources::FetchErrorKind
const _: () = {
    fn variants(value: &ashlar_sources::FetchErrorKind) {
        match value {
            ashlar_sources::FetchErrorKind::Asked => {}
            ashlar_sources::FetchErrorKind::Absent => {}
            ashlar_sources::FetchErrorKind::Denied => {}
            ashlar_sources::FetchErrorKind::Unreachable => {}
            ashlar_sources::FetchErrorKind::Refused => {}
            ashlar_sources::FetchErrorKind::Changed => {}
            ashlar_sources::FetchErrorKind::Local => {}
        }
    }
    fn traits_0(
        value: ashlar_sources::FetchErrorKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::Fetcher
const _: () = {
    async fn call_kept(
        a0: &ashlar_sources::Fetcher,
        a1: &str,
        a2: &str,
    ) -> Result<Option<ashlar_sources::Content>, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::kept(a0, a1, a2).await
    }
    async fn call_module(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_config::source::ModuleSource,
        a2: &ashlar_addr::Constraints,
        a3: &ashlar_sources::Keyring,
        a4: Option<&ashlar_sources::Pin>,
        a5: ashlar_sources::DownloadCallback<'_>,
    ) -> Result<(ashlar_sources::Content, ashlar_sources::Pin), ashlar_sources::ModuleError> {
        <ashlar_sources::Fetcher>::module(a0, a1, a2, a3, a4, a5).await
    }
    async fn call_download_module(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_config::source::ModuleSource,
        a2: &ashlar_addr::Constraints,
        a3: &ashlar_sources::Keyring,
        a4: Option<&ashlar_sources::Pin>,
        a5: ashlar_sources::DownloadCallback<'_>,
    ) -> Result<(ashlar_sources::Content, ashlar_sources::Pin), ashlar_sources::ModuleError> {
        <ashlar_sources::Fetcher>::download_module(a0, a1, a2, a3, a4, a5).await
    }
    fn call_new(
        a0: std::path::PathBuf,
        a1: ashlar_sources::Limits,
        a2: ashlar_sources::EgressPolicy,
    ) -> Result<ashlar_sources::Fetcher, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::new(a0, a1, a2)
    }
    fn call_with_git_program(a0: ashlar_sources::Fetcher) -> ashlar_sources::Fetcher {
        <ashlar_sources::Fetcher>::with_git_program(a0)
    }
    fn call_with_public_registry(
        a0: ashlar_sources::Fetcher,
        a1: ashlar_sources::PublicRegistry,
    ) -> ashlar_sources::Fetcher {
        <ashlar_sources::Fetcher>::with_public_registry(a0, a1)
    }
    fn call_limits<'this>(a0: &'this ashlar_sources::Fetcher) -> &'this ashlar_sources::Limits {
        <ashlar_sources::Fetcher>::limits(a0)
    }
    async fn call_git(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_sources::GitSource,
        a2: &ashlar_sources::Credentials,
    ) -> Result<ashlar_sources::Content, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::git(a0, a1, a2).await
    }
    async fn call_git_revision(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_sources::GitSource,
        a2: &ashlar_sources::Credentials,
    ) -> Result<String, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::git_revision(a0, a1, a2).await
    }
    async fn call_oci(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_sources::OciSource,
        a2: &ashlar_sources::Credentials,
    ) -> Result<ashlar_sources::Content, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::oci(a0, a1, a2).await
    }
    async fn call_oci_revision(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_sources::OciSource,
        a2: &ashlar_sources::Credentials,
    ) -> Result<String, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::oci_revision(a0, a1, a2).await
    }
    async fn call_artifact(
        a0: &ashlar_sources::Fetcher,
        a1: &str,
        a2: &str,
        a3: &str,
    ) -> Result<ashlar_sources::Content, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::artifact(a0, a1, a2, a3).await
    }
    async fn call_merge(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_sources::Content,
        a2: &ashlar_sources::Content,
        a3: &ashlar_sources::Content,
    ) -> Result<ashlar_sources::Merged, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::merge(a0, a1, a2, a3).await
    }
    async fn call_as_flux_artifact(
        a0: &ashlar_sources::Fetcher,
        a1: &ashlar_sources::Content,
        a2: Option<&str>,
        a3: &[String],
    ) -> Result<ashlar_sources::Content, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::as_flux_artifact(a0, a1, a2, a3).await
    }
    async fn call_cached(
        a0: &ashlar_sources::Fetcher,
        a1: &str,
        a2: &str,
    ) -> Result<Option<ashlar_sources::Content>, ashlar_sources::FetchError> {
        <ashlar_sources::Fetcher>::cached(a0, a1, a2).await
    }
    fn traits_0(value: ashlar_sources::Fetcher) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_sources::GitHubApp
const _: () = {
    fn call_serves_url(a0: &ashlar_sources::GitHubApp, a1: &str) -> bool {
        <ashlar_sources::GitHubApp>::serves_url(a0, a1)
    }
    fn call_api_url(a0: &ashlar_sources::GitHubApp) -> String {
        <ashlar_sources::GitHubApp>::api_url(a0)
    }
    fn call_jwt(a0: &ashlar_sources::GitHubApp, a1: i64) -> Result<String, ashlar_sources::FetchError> {
        <ashlar_sources::GitHubApp>::jwt(a0, a1)
    }
    fn traits_0(value: ashlar_sources::GitHubApp) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq {
        value
    }
};

// ashlar_sources::GitPlace
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::GitPlace>) {
        let _: std::marker::PhantomData<ashlar_sources::GitSource> = value;
    }
};

// ashlar_sources::GitSource
const _: () = {
    fn fields(value: ashlar_sources::GitSource) {
        let _: *const String = &value.url;
        let _: *const ashlar_sources::Reference = &value.reference;
        let _: *const bool = &value.submodules;
        let _ = ashlar_sources::GitSource {
            url: value.url,
            reference: value.reference,
            submodules: value.submodules,
        };
    }
    fn call_new(a0: impl Into<String>, a1: ashlar_sources::Reference) -> ashlar_sources::GitSource {
        <ashlar_sources::GitSource>::new(a0, a1)
    }
    fn traits_0(
        value: ashlar_sources::GitSource,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::fmt::Debug {
        value
    }
};

// ashlar_sources::Keyring
const _: () = {
    fn call_add(a0: &mut ashlar_sources::Keyring, a1: &str, a2: ashlar_sources::Credentials) {
        <ashlar_sources::Keyring>::add(a0, a1, a2)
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
    fn call_with_services(
        a0: ashlar_sources::Keyring,
        a1: std::collections::BTreeMap<String, std::collections::BTreeMap<String, String>>,
    ) -> ashlar_sources::Keyring {
        <ashlar_sources::Keyring>::with_services(a0, a1)
    }
    fn call_for_host(a0: &ashlar_sources::Keyring, a1: &str) -> ashlar_sources::Credentials {
        <ashlar_sources::Keyring>::for_host(a0, a1)
    }
    fn traits_0(
        value: ashlar_sources::Keyring,
    ) -> impl Send + Sync + Unpin + Clone + Default + std::fmt::Debug {
        value
    }
};

// ashlar_sources::Limits
const _: () = {
    fn fields(value: ashlar_sources::Limits) {
        let _: *const u64 = &value.package_bytes;
        let _: *const u64 = &value.unpacked_bytes;
        let _: *const usize = &value.files;
        let _: *const u64 = &value.file_bytes;
        let _: *const usize = &value.path_depth;
        let _: *const u64 = &value.git_bytes;
        let _: *const u64 = &value.git_objects;
        let _: *const std::time::Duration = &value.time;
        let _: *const usize = &value.redirects;
        let _: *const u64 = &value.cache_bytes;
        let _ = ashlar_sources::Limits {
            package_bytes: value.package_bytes,
            unpacked_bytes: value.unpacked_bytes,
            files: value.files,
            file_bytes: value.file_bytes,
            path_depth: value.path_depth,
            git_bytes: value.git_bytes,
            git_objects: value.git_objects,
            time: value.time,
            redirects: value.redirects,
            cache_bytes: value.cache_bytes,
        };
    }
    fn traits_0(
        value: ashlar_sources::Limits,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + Default {
        value
    }
};

// ashlar_sources::Merged
const _: () = {
    fn fields(value: ashlar_sources::Merged) {
        let _: *const ashlar_sources::Content = &value.content;
        let _: *const Vec<String> = &value.conflicts;
    }
    fn traits_0(value: ashlar_sources::Merged) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_sources::ModuleError
const _: () = {
    fn fields(value: ashlar_sources::ModuleError) {
        let _: *const ashlar_sources::ModuleErrorKind = &value.summary;
        let _: *const ashlar_sources::FetchError = &value.fault;
        let _ = ashlar_sources::ModuleError {
            summary: value.summary,
            fault: value.fault,
        };
    }
    fn traits_0(
        value: ashlar_sources::ModuleError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + From<ashlar_sources::FetchError>
    {
        value
    }
};

// ashlar_sources::ModuleErrorKind
const _: () = {
    fn variants(value: &ashlar_sources::ModuleErrorKind) {
        match value {
            ashlar_sources::ModuleErrorKind::Failed => {}
            ashlar_sources::ModuleErrorKind::NotFound => {}
            ashlar_sources::ModuleErrorKind::Inaccessible => {}
            ashlar_sources::ModuleErrorKind::InvalidResponse => {}
            ashlar_sources::ModuleErrorKind::InvalidLocation => {}
            ashlar_sources::ModuleErrorKind::NoVersions => {}
            ashlar_sources::ModuleErrorKind::NoneFits => {}
            ashlar_sources::ModuleErrorKind::NoFolder => {}
        }
    }
    fn call_text(a0: ashlar_sources::ModuleErrorKind) -> &'static str {
        <ashlar_sources::ModuleErrorKind>::text(a0)
    }
    fn traits_0(
        value: ashlar_sources::ModuleErrorKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::ModuleFault
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::ModuleFault>) {
        let _: std::marker::PhantomData<ashlar_sources::ModuleError> = value;
    }
};

// ashlar_sources::Notice
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_sources::Notice<'a>>) {
        let _: std::marker::PhantomData<&'a (dyn Fn(&str, Option<&ashlar_addr::Version>) + Send + Sync)> =
            value;
    }
};

// ashlar_sources::ObjectVersion
const _: () = {
    fn traits_0(
        value: ashlar_sources::ObjectVersion,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::OciPlace
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::OciPlace>) {
        let _: std::marker::PhantomData<ashlar_sources::OciSource> = value;
    }
};

// ashlar_sources::OciReference
const _: () = {
    fn variants(value: &ashlar_sources::OciReference) {
        match value {
            ashlar_sources::OciReference::Tag(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_sources::OciReference::Digest(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_sources::OciReference::Semver(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_sources::OciReference,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::OciRepository
const _: () = {
    async fn call_tags<'outer>(
        a0: &mut ashlar_sources::OciRepository<'outer>,
    ) -> Result<Vec<String>, ashlar_sources::FetchError> {
        <ashlar_sources::OciRepository<'outer>>::tags(a0).await
    }
    async fn call_manifest<'outer>(
        a0: &mut ashlar_sources::OciRepository<'outer>,
        a1: &str,
        a2: &'static str,
    ) -> Result<Vec<u8>, ashlar_sources::FetchError> {
        <ashlar_sources::OciRepository<'outer>>::manifest(a0, a1, a2).await
    }
    async fn call_blob<'outer>(
        a0: &mut ashlar_sources::OciRepository<'outer>,
        a1: &str,
        a2: &mut std::fs::File,
    ) -> Result<(), ashlar_sources::FetchError> {
        <ashlar_sources::OciRepository<'outer>>::blob(a0, a1, a2).await
    }
    fn traits_0<'a>(value: ashlar_sources::OciRepository<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::OciSource
const _: () = {
    fn fields(value: ashlar_sources::OciSource) {
        let _: *const String = &value.url;
        let _: *const ashlar_sources::OciReference = &value.reference;
        let _ = ashlar_sources::OciSource {
            url: value.url,
            reference: value.reference,
        };
    }
    fn traits_0(
        value: ashlar_sources::OciSource,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::fmt::Debug {
        value
    }
};

// ashlar_sources::Pin
const _: () = {
    fn fields(value: ashlar_sources::Pin) {
        let _: *const String = &value.source;
        let _: *const Option<String> = &value.version;
        let _: *const String = &value.revision;
        let _: *const String = &value.digest;
        let _: *const String = &value.folder;
        let _: *const String = &value.package_folder;
        let _ = ashlar_sources::Pin {
            source: value.source,
            version: value.version,
            revision: value.revision,
            digest: value.digest,
            folder: value.folder,
            package_folder: value.package_folder,
        };
    }
    fn traits_0<'de>(
        value: ashlar_sources::Pin,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_sources::PublicRegistry
const _: () = {
    fn variants(value: &ashlar_sources::PublicRegistry) {
        match value {
            ashlar_sources::PublicRegistry::Terraform => {}
            ashlar_sources::PublicRegistry::OpenTofu => {}
        }
    }
    fn call_host(a0: ashlar_sources::PublicRegistry) -> &'static str {
        <ashlar_sources::PublicRegistry>::host(a0)
    }
    fn traits_0(
        value: ashlar_sources::PublicRegistry,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + std::str::FromStr<Err = String>
    + std::fmt::Display {
        value
    }
};

// ashlar_sources::Reach
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::Reach>) {
        let _: std::marker::PhantomData<ashlar_sources::EgressPolicy> = value;
    }
};

// ashlar_sources::Reference
const _: () = {
    fn variants(value: &ashlar_sources::Reference) {
        match value {
            ashlar_sources::Reference::Head => {}
            ashlar_sources::Reference::Branch(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_sources::Reference::Tag(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_sources::Reference::Commit(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_sources::Reference::Semver(f_0) => {
                let _: *const String = f_0;
            }
            ashlar_sources::Reference::Name(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_sources::Reference,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::Reply
const _: () = {
    fn call_status(a0: &ashlar_sources::Reply) -> u16 {
        <ashlar_sources::Reply>::status(a0)
    }
    fn call_is_success(a0: &ashlar_sources::Reply) -> bool {
        <ashlar_sources::Reply>::is_success(a0)
    }
    fn call_address(a0: &ashlar_sources::Reply) -> String {
        <ashlar_sources::Reply>::address(a0)
    }
    fn call_content_type<'this>(a0: &'this ashlar_sources::Reply) -> Option<&'this str> {
        <ashlar_sources::Reply>::content_type(a0)
    }
    fn call_resolve_url(
        a0: &ashlar_sources::Reply,
        a1: &str,
    ) -> Result<ashlar_sources::Endpoint, ashlar_sources::FetchError> {
        <ashlar_sources::Reply>::resolve_url(a0, a1)
    }
    async fn call_read_limited(
        a0: &mut ashlar_sources::Reply,
        a1: usize,
    ) -> Result<Vec<u8>, ashlar_sources::FetchError> {
        <ashlar_sources::Reply>::read_limited(a0, a1).await
    }
    async fn call_save(
        a0: &mut ashlar_sources::Reply,
        a1: &mut std::fs::File,
    ) -> Result<(), ashlar_sources::FetchError> {
        <ashlar_sources::Reply>::save(a0, a1).await
    }
    fn call_failure(a0: &ashlar_sources::Reply) -> ashlar_sources::FetchError {
        <ashlar_sources::Reply>::failure(a0)
    }
    fn call_names(
        a0: &ashlar_sources::Reply,
        a1: &str,
    ) -> Result<ashlar_sources::Endpoint, ashlar_sources::FetchError> {
        <ashlar_sources::Reply>::names(a0, a1)
    }
    async fn call_small(
        a0: &mut ashlar_sources::Reply,
        a1: usize,
    ) -> Result<Vec<u8>, ashlar_sources::FetchError> {
        <ashlar_sources::Reply>::small(a0, a1).await
    }
    fn traits_0(value: ashlar_sources::Reply) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::StateObject
const _: () = {
    fn fields(value: ashlar_sources::StateObject) {
        let _: *const Vec<u8> = &value.bytes;
        let _: *const ashlar_sources::ObjectVersion = &value.version;
        let _ = ashlar_sources::StateObject {
            bytes: value.bytes,
            version: value.version,
        };
    }
    fn traits_0(
        value: ashlar_sources::StateObject,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::fmt::Debug {
        value
    }
};

// ashlar_sources::Summary
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::Summary>) {
        let _: std::marker::PhantomData<ashlar_sources::ModuleErrorKind> = value;
    }
};

// ashlar_sources::TokenExchange
const _: () = {
    fn call_new(
        a0: &ashlar_sources::GitHubApp,
        a1: &[(&str, &str)],
        a2: Option<&str>,
    ) -> ashlar_sources::TokenExchange {
        <ashlar_sources::TokenExchange>::new(a0, a1, a2)
    }
    fn call_request(a0: &ashlar_sources::TokenExchange) -> (String, Option<Vec<u8>>) {
        <ashlar_sources::TokenExchange>::request(a0)
    }
    fn call_receive(
        a0: &mut ashlar_sources::TokenExchange,
        a1: u16,
        a2: &[u8],
    ) -> ashlar_sources::ExchangeProgress {
        <ashlar_sources::TokenExchange>::receive(a0, a1, a2)
    }
    fn traits_0(value: ashlar_sources::TokenExchange) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_sources::WriteOutcome
const _: () = {
    fn variants(value: &ashlar_sources::WriteOutcome) {
        match value {
            ashlar_sources::WriteOutcome::Written => {}
            ashlar_sources::WriteOutcome::Conflict => {}
        }
    }
    fn traits_0(
        value: ashlar_sources::WriteOutcome,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_sources::check_unpacked
const _: () = {
    fn call_check_unpacked(a0: &std::path::Path) -> Result<(), ashlar_sources::FetchError> {
        ashlar_sources::check_unpacked(a0)
    }
};

// ashlar_sources::check_zip
const _: () = {
    fn call_check_zip(
        a0: &mut (impl std::io::Read + std::io::Seek),
        a1: &ashlar_sources::Limits,
    ) -> Result<(), ashlar_sources::FetchError> {
        ashlar_sources::check_zip(a0, a1)
    }
};

// ashlar_sources::content_store::ContentStore
const _: () = {
    fn call_new(a0: std::path::PathBuf, a1: u64) -> ashlar_sources::content_store::ContentStore {
        <ashlar_sources::content_store::ContentStore>::new(a0, a1)
    }
    fn call_root<'this>(a0: &'this ashlar_sources::content_store::ContentStore) -> &'this std::path::Path {
        <ashlar_sources::content_store::ContentStore>::root(a0)
    }
    fn call_entry_path(a0: &ashlar_sources::content_store::ContentStore, a1: &str) -> std::path::PathBuf {
        <ashlar_sources::content_store::ContentStore>::entry_path(a0, a1)
    }
    fn call_staging_dir(
        a0: &ashlar_sources::content_store::ContentStore,
    ) -> std::io::Result<ashlar_sources::content_store::StagingDir> {
        <ashlar_sources::content_store::ContentStore>::staging_dir(a0)
    }
    fn call_lock(
        a0: &ashlar_sources::content_store::ContentStore,
        a1: &std::path::Path,
    ) -> std::io::Result<std::fs::File> {
        <ashlar_sources::content_store::ContentStore>::lock(a0, a1)
    }
    fn call_write_index(
        a0: &ashlar_sources::content_store::ContentStore,
        a1: &[&str],
        a2: &impl serde::Serialize,
    ) -> std::io::Result<()> {
        <ashlar_sources::content_store::ContentStore>::write_index(a0, a1, a2)
    }
    fn call_read_index<T>(a0: &ashlar_sources::content_store::ContentStore, a1: &[&str]) -> Option<T>
    where
        T: serde::de::DeserializeOwned,
    {
        <ashlar_sources::content_store::ContentStore>::read_index::<T>(a0, a1)
    }
    fn call_clean<T>(
        a0: &ashlar_sources::content_store::ContentStore,
        a1: u64,
        a2: impl Fn(T) -> Option<std::path::PathBuf>,
    ) -> std::io::Result<()>
    where
        T: serde::de::DeserializeOwned,
    {
        <ashlar_sources::content_store::ContentStore>::clean::<T>(a0, a1, a2)
    }
    fn call_evict_for(
        a0: &ashlar_sources::content_store::ContentStore,
        a1: u64,
        a2: u64,
    ) -> std::io::Result<u64> {
        <ashlar_sources::content_store::ContentStore>::evict_for(a0, a1, a2)
    }
    fn call_patient(a0: std::path::PathBuf, a1: u64) -> ashlar_sources::content_store::ContentStore {
        <ashlar_sources::content_store::ContentStore>::patient(a0, a1)
    }
    fn call_folder<'this>(a0: &'this ashlar_sources::content_store::ContentStore) -> &'this std::path::Path {
        <ashlar_sources::content_store::ContentStore>::folder(a0)
    }
    fn call_place_of(a0: &ashlar_sources::content_store::ContentStore, a1: &str) -> std::path::PathBuf {
        <ashlar_sources::content_store::ContentStore>::place_of(a0, a1)
    }
    fn call_half(
        a0: &ashlar_sources::content_store::ContentStore,
    ) -> std::io::Result<ashlar_sources::content_store::StagingDir> {
        <ashlar_sources::content_store::ContentStore>::half(a0)
    }
    fn call_remember(
        a0: &ashlar_sources::content_store::ContentStore,
        a1: &[&str],
        a2: &impl serde::Serialize,
    ) -> std::io::Result<()> {
        <ashlar_sources::content_store::ContentStore>::remember(a0, a1, a2)
    }
    fn call_recall<T>(a0: &ashlar_sources::content_store::ContentStore, a1: &[&str]) -> Option<T>
    where
        T: serde::de::DeserializeOwned,
    {
        <ashlar_sources::content_store::ContentStore>::recall::<T>(a0, a1)
    }
    fn call_make_room(
        a0: &ashlar_sources::content_store::ContentStore,
        a1: u64,
        a2: u64,
    ) -> std::io::Result<u64> {
        <ashlar_sources::content_store::ContentStore>::make_room(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_sources::content_store::ContentStore,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_sources::content_store::StagingDir
const _: () = {
    fn call_path<'this>(a0: &'this ashlar_sources::content_store::StagingDir) -> &'this std::path::Path {
        <ashlar_sources::content_store::StagingDir>::path(a0)
    }
    fn traits_0(
        value: ashlar_sources::content_store::StagingDir,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug {
        value
    }
};

// ashlar_sources::content_store::disk_usage
const _: () = {
    fn call_disk_usage(a0: &std::path::Path) -> std::io::Result<u64> {
        ashlar_sources::content_store::disk_usage(a0)
    }
};

// ashlar_sources::content_store::read_marker
const _: () = {
    fn call_read_marker(a0: &std::path::Path) -> String {
        ashlar_sources::content_store::read_marker(a0)
    }
};

// ashlar_sources::digest_of_files
const _: () = {
    fn call_digest_of_files(a0: &std::path::Path) -> std::io::Result<String> {
        ashlar_sources::digest_of_files(a0)
    }
};

// ashlar_sources::kubernetes_proxy
const _: () = {
    fn call_kubernetes_proxy(
        a0: &http::uri::Uri,
        a1: Option<http::uri::Uri>,
    ) -> Result<Option<http::uri::Uri>, ashlar_sources::FetchError> {
        ashlar_sources::kubernetes_proxy(a0, a1)
    }
};

// ashlar_sources::missing_submodules
const _: () = {
    fn call_missing_submodules(a0: &std::path::Path) -> std::io::Result<Vec<String>> {
        ashlar_sources::missing_submodules(a0)
    }
};

// ashlar_sources::omitted_entries
const _: () = {
    fn call_omitted_entries(a0: &std::path::Path) -> std::io::Result<Vec<String>> {
        ashlar_sources::omitted_entries(a0)
    }
};

// ashlar_sources::package_name
const _: () = {
    fn call_package_name(a0: &ashlar_config::source::ModuleSource) -> String {
        ashlar_sources::package_name(a0)
    }
};

// ashlar_sources::redacted
const _: () = {
    fn call_redacted(a0: &str) -> String {
        ashlar_sources::redacted(a0)
    }
};

// ashlar_sources::rsa_key::host_key_algorithms
const _: () = {
    fn call_host_key_algorithms(
        a0: &russh::keys::ssh_key::PublicKey,
    ) -> Vec<russh::keys::ssh_key::Algorithm> {
        ashlar_sources::rsa_key::host_key_algorithms(a0)
    }
};

// ashlar_sources::rsa_key::log_in
const _: () = {
    async fn call_log_in<H>(
        a0: &mut russh::client::Handle<H>,
        a1: &str,
        a2: rsa::PrivateKey,
    ) -> Result<bool, russh::Error>
    where
        H: russh::client::Handler,
    {
        ashlar_sources::rsa_key::log_in::<H>(a0, a1, a2).await
    }
};

// ashlar_sources::rsa_key::read
const _: () = {
    fn call_read(a0: &str) -> Result<Option<rsa::PrivateKey>, ashlar_sources::FetchError> {
        ashlar_sources::rsa_key::read(a0)
    }
};

// ashlar_sources::shelf::Half
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::shelf::Half>) {
        let _: std::marker::PhantomData<ashlar_sources::content_store::StagingDir> = value;
    }
};

// ashlar_sources::shelf::Shelf
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_sources::shelf::Shelf>) {
        let _: std::marker::PhantomData<ashlar_sources::content_store::ContentStore> = value;
    }
};

// ashlar_sources::shelf::note_of
const _: () = {
    fn call_note_of(a0: &std::path::Path) -> String {
        ashlar_sources::shelf::note_of(a0)
    }
};

// ashlar_sources::shelf::size_of
const _: () = {
    fn call_size_of(a0: &std::path::Path) -> std::io::Result<u64> {
        ashlar_sources::shelf::size_of(a0)
    }
};

// ashlar_sources::unpack_into
const _: () = {
    fn call_unpack_into(
        a0: &std::path::Path,
        a1: &str,
        a2: std::fs::File,
        a3: &ashlar_sources::Limits,
    ) -> Result<String, ashlar_sources::FetchError> {
        ashlar_sources::unpack_into(a0, a1, a2, a3)
    }
};
