//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_githost::Comment as _;
use ashlar_githost::CommitStatus as _;
use ashlar_githost::Host as _;
use ashlar_githost::HostError as _;
use ashlar_githost::HostErrorKind as _;
use ashlar_githost::HostErrorKind::{Invalid as _, Rejected as _, Unavailable as _};
use ashlar_githost::Request as _;
use ashlar_githost::StatusState as _;
use ashlar_githost::StatusState::{Failure as _, Pending as _, Success as _};
use ashlar_githost::is_same_site as _;
use ashlar_githost::same_repository as _;
use ashlar_githost::webhook as _;
use ashlar_githost::webhook::Event as _;
use ashlar_githost::webhook::parse as _;
use ashlar_githost::webhook::verify as _;

// ashlar_githost::Comment
const _: () = {
    fn fields(value: ashlar_githost::Comment) {
        let _: *const i64 = &value.id;
        let _: *const String = &value.text;
        let _: *const jiff::Timestamp = &value.updated_at;
    }
    fn call_new(a0: i64, a1: impl Into<String>, a2: jiff::Timestamp) -> ashlar_githost::Comment {
        <ashlar_githost::Comment>::new(a0, a1, a2)
    }
    fn traits_0(value: ashlar_githost::Comment) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_githost::CommitStatus
const _: () = {
    fn fields(value: ashlar_githost::CommitStatus) {
        let _: *const String = &value.context;
        let _: *const ashlar_githost::StatusState = &value.state;
        let _: *const String = &value.description;
        let _: *const Option<String> = &value.target_url;
    }
    fn call_new(
        a0: impl Into<String>,
        a1: ashlar_githost::StatusState,
        a2: impl Into<String>,
    ) -> ashlar_githost::CommitStatus {
        <ashlar_githost::CommitStatus>::new(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_githost::CommitStatus,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_githost::Host
const _: () = {
    fn call_new(
        a0: ashlar_sources::ApiClient,
        a1: ashlar_api::GitProvider,
        a2: &str,
        a3: Option<&str>,
        a4: &std::collections::BTreeMap<String, Vec<u8>>,
    ) -> Result<ashlar_githost::Host, ashlar_githost::HostError> {
        <ashlar_githost::Host>::new(a0, a1, a2, a3, a4)
    }
    fn call_git_secret(a0: &ashlar_githost::Host) -> std::collections::BTreeMap<String, Vec<u8>> {
        <ashlar_githost::Host>::git_secret(a0)
    }
    async fn call_default_branch(a0: &ashlar_githost::Host) -> Result<String, ashlar_githost::HostError> {
        <ashlar_githost::Host>::default_branch(a0).await
    }
    async fn call_open_requests(
        a0: &ashlar_githost::Host,
    ) -> Result<Vec<ashlar_githost::Request>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::open_requests(a0).await
    }
    async fn call_request(
        a0: &ashlar_githost::Host,
        a1: i64,
    ) -> Result<Option<ashlar_githost::Request>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::request(a0, a1).await
    }
    async fn call_merge_base(
        a0: &ashlar_githost::Host,
        a1: &ashlar_githost::Request,
    ) -> Result<String, ashlar_githost::HostError> {
        <ashlar_githost::Host>::merge_base(a0, a1).await
    }
    async fn call_contains(
        a0: &ashlar_githost::Host,
        a1: &str,
        a2: &str,
    ) -> Result<bool, ashlar_githost::HostError> {
        <ashlar_githost::Host>::contains(a0, a1, a2).await
    }
    async fn call_reviews(
        a0: &ashlar_githost::Host,
        a1: i64,
    ) -> Result<Vec<ashlar_api::HostReview>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::reviews(a0, a1).await
    }
    async fn call_find_comment(
        a0: &ashlar_githost::Host,
        a1: i64,
        a2: &str,
    ) -> Result<Option<ashlar_githost::Comment>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::find_comment(a0, a1, a2).await
    }
    async fn call_comment(
        a0: &ashlar_githost::Host,
        a1: i64,
        a2: i64,
    ) -> Result<Option<ashlar_githost::Comment>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::comment(a0, a1, a2).await
    }
    async fn call_create_comment(
        a0: &ashlar_githost::Host,
        a1: i64,
        a2: &str,
    ) -> Result<ashlar_githost::Comment, ashlar_githost::HostError> {
        <ashlar_githost::Host>::create_comment(a0, a1, a2).await
    }
    async fn call_edit_comment(
        a0: &ashlar_githost::Host,
        a1: i64,
        a2: i64,
        a3: &str,
    ) -> Result<Option<ashlar_githost::Comment>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::edit_comment(a0, a1, a2, a3).await
    }
    async fn call_set_status(
        a0: &ashlar_githost::Host,
        a1: &str,
        a2: &ashlar_githost::CommitStatus,
    ) -> Result<jiff::Timestamp, ashlar_githost::HostError> {
        <ashlar_githost::Host>::set_status(a0, a1, a2).await
    }
    async fn call_status(
        a0: &ashlar_githost::Host,
        a1: &str,
        a2: &str,
    ) -> Result<Option<ashlar_githost::StatusState>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::status(a0, a1, a2).await
    }
    async fn call_queued_commits(
        a0: &ashlar_githost::Host,
    ) -> Result<Vec<(i64, String)>, ashlar_githost::HostError> {
        <ashlar_githost::Host>::queued_commits(a0).await
    }
    fn traits_0(value: ashlar_githost::Host) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_githost::HostError
const _: () = {
    fn fields(value: ashlar_githost::HostError) {
        let _: *const ashlar_githost::HostErrorKind = &value.kind;
        let _: *const String = &value.message;
        let _: *const Option<std::time::Duration> = &value.retry_after;
    }
    fn call_new(a0: ashlar_githost::HostErrorKind, a1: impl Into<String>) -> ashlar_githost::HostError {
        <ashlar_githost::HostError>::new(a0, a1)
    }
    fn traits_0(
        value: ashlar_githost::HostError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
};

// ashlar_githost::HostErrorKind
const _: () = {
    fn variants(value: &ashlar_githost::HostErrorKind) {
        match value {
            ashlar_githost::HostErrorKind::Invalid => {}
            ashlar_githost::HostErrorKind::Rejected => {}
            ashlar_githost::HostErrorKind::Unavailable => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_githost::HostErrorKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_githost::Request
const _: () = {
    fn fields(value: ashlar_githost::Request) {
        let _: *const i64 = &value.number;
        let _: *const ashlar_api::PullRequestState = &value.state;
        let _: *const String = &value.title;
        let _: *const String = &value.url;
        let _: *const ashlar_api::HostUser = &value.author;
        let _: *const String = &value.target_branch;
        let _: *const String = &value.head_commit;
        let _: *const Option<String> = &value.merge_base;
        let _: *const Option<String> = &value.merge_commit;
        let _: *const bool = &value.draft;
        let _: *const bool = &value.fork;
    }
    fn traits_0(
        value: ashlar_githost::Request,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq {
        value
    }
};

// ashlar_githost::StatusState
const _: () = {
    fn variants(value: &ashlar_githost::StatusState) {
        match value {
            ashlar_githost::StatusState::Pending => {}
            ashlar_githost::StatusState::Success => {}
            ashlar_githost::StatusState::Failure => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_githost::StatusState,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_githost::is_same_site
const _: () = {
    fn call_is_same_site(a0: &str, a1: Option<&str>) -> bool {
        ashlar_githost::is_same_site(a0, a1)
    }
};

// ashlar_githost::same_repository
const _: () = {
    fn call_same_repository(a0: &str, a1: &str) -> bool {
        ashlar_githost::same_repository(a0, a1)
    }
};

// ashlar_githost::webhook::Event
const _: () = {
    fn fields(value: ashlar_githost::webhook::Event) {
        let _: *const bool = &value.is_push;
        let _: *const Vec<String> = &value.pushed_refs;
        let _: *const Option<String> = &value.default_branch;
        let _: *const bool = &value.needs_poll;
    }
    fn traits_0(
        value: ashlar_githost::webhook::Event,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_githost::webhook::parse
const _: () = {
    fn call_parse(
        a0: ashlar_api::GitProvider,
        a1: &http::header::HeaderMap,
        a2: &[u8],
    ) -> ashlar_githost::webhook::Event {
        ashlar_githost::webhook::parse(a0, a1, a2)
    }
};

// ashlar_githost::webhook::verify
const _: () = {
    fn call_verify(a0: ashlar_api::GitProvider, a1: &http::header::HeaderMap, a2: &[u8], a3: &[u8]) -> bool {
        ashlar_githost::webhook::verify(a0, a1, a2, a3)
    }
};
