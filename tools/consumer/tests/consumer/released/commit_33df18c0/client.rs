//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_client::approval as _;
use ashlar_client::approval::create as _;
use ashlar_client::approval::new as _;
use ashlar_client::diff as _;
use ashlar_client::diff::empty as _;
use ashlar_client::diff::find as _;
use ashlar_client::diff::read as _;
use ashlar_client::drift as _;
use ashlar_client::drift::Group as _;
use ashlar_client::drift::group as _;
use ashlar_client::drift::pending as _;
use ashlar_client::error as _;
use ashlar_client::error::Rejection as _;
use ashlar_client::error::api_error as _;
use ashlar_client::error::needs_role as _;
use ashlar_client::operation as _;
use ashlar_client::operation::create as _;
use ashlar_client::plan as _;
use ashlar_client::plan::current as _;
use ashlar_client::plan::earlier as _;
use ashlar_client::plan::ensure_approvable as _;
use ashlar_client::plan::pending as _;
use ashlar_client::user as _;
use ashlar_client::user::current_user as _;
use ashlar_client::workspace as _;
use ashlar_client::workspace::FIELD_MANAGER as _;
use ashlar_client::workspace::current_ready as _;
use ashlar_client::workspace::describe as _;
use ashlar_client::workspace::is_valid_name as _;
use ashlar_client::workspace::is_working as _;
use ashlar_client::workspace::key as _;
use ashlar_client::workspace::read as _;
use ashlar_client::workspace::ready as _;
use ashlar_client::workspace::reconcile as _;
use ashlar_client::workspace::set_suspended as _;

// ashlar_client::approval::create
const _: () = {
    async fn call_create(
        a0: &kube::Client,
        a1: &ashlar_api::PlanApproval,
        a2: bool,
    ) -> anyhow::Result<ashlar_api::PlanApproval> {
        ashlar_client::approval::create(a0, a1, a2).await
    }
};

// ashlar_client::approval::new
const _: () = {
    fn call_new(
        a0: &ashlar_api::Workspace,
        a1: Option<&ashlar_api::PullRequest>,
        a2: &k8s_openapi::api::authentication::v1::UserInfo,
        a3: ashlar_api::ApprovalDecision,
        a4: &str,
        a5: Option<&ashlar_api::Basis>,
    ) -> ashlar_api::PlanApproval {
        ashlar_client::approval::new(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_client::diff::empty
const _: () = {
    fn call_empty(a0: &str) -> ashlar_api::PlanDiff {
        ashlar_client::diff::empty(a0)
    }
};

// ashlar_client::diff::find
const _: () = {
    async fn call_find(a0: &kube::Client, a1: &str) -> anyhow::Result<Option<ashlar_api::PlanRef>> {
        ashlar_client::diff::find(a0, a1).await
    }
};

// ashlar_client::diff::read
const _: () = {
    async fn call_read(
        a0: &kube::Client,
        a1: &ashlar_api::PlanRef,
        a2: &str,
        a3: &str,
    ) -> anyhow::Result<ashlar_api::PlanDiff> {
        ashlar_client::diff::read(a0, a1, a2, a3).await
    }
};

// ashlar_client::drift::Group
const _: () = {
    fn fields<'a>(value: ashlar_client::drift::Group<'a>) {
        let _: *const &'a str = &value.ty;
        let _: *const &'a str = &value.attribute;
        let _: *const usize = &value.resources;
        let _: *const std::collections::BTreeSet<&'a ashlar_api::WorkspaceKey> = &value.workspaces;
    }
    fn traits_0<'a>(value: ashlar_client::drift::Group<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_client::drift::group
const _: () = {
    fn call_group<'a>(
        a0: impl IntoIterator<Item = (&'a ashlar_api::WorkspaceKey, &'a ashlar_api::DriftStatus)>,
    ) -> (Vec<ashlar_client::drift::Group<'a>>, usize) {
        ashlar_client::drift::group(a0)
    }
};

// ashlar_client::drift::pending
const _: () = {
    fn call_pending(a0: &ashlar_api::Workspace) -> Option<&ashlar_api::DriftStatus> {
        ashlar_client::drift::pending(a0)
    }
};

// ashlar_client::error::Rejection
const _: () = {
    fn fields(value: ashlar_client::error::Rejection) {
        let _: *const u16 = &value.code;
        let _: *const String = &value.message;
    }
    fn traits_0(
        value: ashlar_client::error::Rejection,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + std::error::Error + std::fmt::Display {
        value
    }
};

// ashlar_client::error::api_error
const _: () = {
    fn call_api_error(a0: kube::Error) -> anyhow::Error {
        ashlar_client::error::api_error(a0)
    }
};

// ashlar_client::error::needs_role
const _: () = {
    fn call_needs_role(a0: &str) -> impl Fn(kube::Error) -> anyhow::Error {
        ashlar_client::error::needs_role(a0)
    }
};

// ashlar_client::operation::create
const _: () = {
    async fn call_create(
        a0: &kube::Client,
        a1: &ashlar_api::Workspace,
        a2: ashlar_api::OperationSpec,
    ) -> anyhow::Result<Option<ashlar_api::Operation>> {
        ashlar_client::operation::create(a0, a1, a2).await
    }
};

// ashlar_client::plan::current
const _: () = {
    fn call_current(a0: &ashlar_api::Workspace) -> anyhow::Result<&ashlar_api::PlanStatus> {
        ashlar_client::plan::current(a0)
    }
};

// ashlar_client::plan::earlier
const _: () = {
    fn call_earlier<'a>(a0: &'a ashlar_api::Workspace, a1: Option<&String>) -> Option<&'a String> {
        ashlar_client::plan::earlier(a0, a1)
    }
};

// ashlar_client::plan::ensure_approvable
const _: () = {
    fn call_ensure_approvable(a0: &ashlar_api::Workspace) -> anyhow::Result<()> {
        ashlar_client::plan::ensure_approvable(a0)
    }
};

// ashlar_client::plan::pending
const _: () = {
    fn call_pending<'a>(
        a0: &'a ashlar_api::Workspace,
        a1: Option<&String>,
    ) -> anyhow::Result<&'a ashlar_api::PlanStatus> {
        ashlar_client::plan::pending(a0, a1)
    }
};

// ashlar_client::user::current_user
const _: () = {
    async fn call_current_user(
        a0: &kube::Client,
    ) -> anyhow::Result<k8s_openapi::api::authentication::v1::UserInfo> {
        ashlar_client::user::current_user(a0).await
    }
};

// ashlar_client::workspace::FIELD_MANAGER
const _: () = {
    const _: &str = ashlar_client::workspace::FIELD_MANAGER;
};

// ashlar_client::workspace::current_ready
const _: () = {
    fn call_current_ready(
        a0: &ashlar_api::Workspace,
    ) -> Option<&k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition> {
        ashlar_client::workspace::current_ready(a0)
    }
};

// ashlar_client::workspace::describe
const _: () = {
    fn call_describe(a0: &ashlar_api::Workspace) -> String {
        ashlar_client::workspace::describe(a0)
    }
};

// ashlar_client::workspace::is_valid_name
const _: () = {
    fn call_is_valid_name(a0: &str) -> bool {
        ashlar_client::workspace::is_valid_name(a0)
    }
};

// ashlar_client::workspace::is_working
const _: () = {
    fn call_is_working(a0: &ashlar_api::Workspace) -> bool {
        ashlar_client::workspace::is_working(a0)
    }
};

// ashlar_client::workspace::key
const _: () = {
    fn call_key(a0: &ashlar_api::Workspace) -> ashlar_api::WorkspaceKey {
        ashlar_client::workspace::key(a0)
    }
};

// ashlar_client::workspace::read
const _: () = {
    async fn call_read(a0: &kube::Client, a1: &str) -> anyhow::Result<ashlar_api::Workspace> {
        ashlar_client::workspace::read(a0, a1).await
    }
};

// ashlar_client::workspace::ready
const _: () = {
    fn call_ready(
        a0: &ashlar_api::WorkspaceStatus,
    ) -> Option<&k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition> {
        ashlar_client::workspace::ready(a0)
    }
};

// ashlar_client::workspace::reconcile
const _: () = {
    async fn call_reconcile(a0: &kube::Client, a1: &str) -> anyhow::Result<ashlar_api::Workspace> {
        ashlar_client::workspace::reconcile(a0, a1).await
    }
};

// ashlar_client::workspace::set_suspended
const _: () = {
    async fn call_set_suspended(
        a0: &kube::Client,
        a1: &str,
        a2: bool,
    ) -> anyhow::Result<ashlar_api::Workspace> {
        ashlar_client::workspace::set_suspended(a0, a1, a2).await
    }
};
