//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_policy::Authors as _;
use ashlar_policy::Closure as _;
use ashlar_policy::NameKind as _;
use ashlar_policy::NameKind::{Attribute as _, Namespace as _, Provider as _, ResourceType as _};
use ashlar_policy::Review as _;
use ashlar_policy::RuleName as _;
use ashlar_policy::Rules as _;
use ashlar_policy::Shortfall as _;
use ashlar_policy::Tally as _;
use ashlar_policy::closure as _;
use ashlar_policy::covers as _;
use ashlar_policy::needs_masked_value as _;
use ashlar_policy::selector_warnings as _;
use ashlar_policy::selects as _;
use ashlar_policy::tally as _;
use ashlar_policy::validate as _;
use ashlar_policy::window_mistakes as _;

// ashlar_policy::Authors
const _: () = {
    fn fields(value: ashlar_policy::Authors) {
        let _: *const std::collections::BTreeSet<String> = &value.known;
        let _: *const bool = &value.complete;
        let _ = ashlar_policy::Authors {
            known: value.known,
            complete: value.complete,
        };
    }
    fn traits_0(
        value: ashlar_policy::Authors,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_policy::Closure
const _: () = {
    fn fields(value: ashlar_policy::Closure) {
        let _: *const jiff::Timestamp = &value.recheck_at;
    }
    fn call_describe(a0: &ashlar_policy::Closure, a1: &str) -> String {
        <ashlar_policy::Closure>::describe(a0, a1)
    }
    fn traits_0(
        value: ashlar_policy::Closure,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_policy::NameKind
const _: () = {
    fn variants(value: &ashlar_policy::NameKind) {
        match value {
            ashlar_policy::NameKind::ResourceType => {}
            ashlar_policy::NameKind::Provider => {}
            ashlar_policy::NameKind::Namespace => {}
            ashlar_policy::NameKind::Attribute => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_policy::NameKind,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_policy::Review
const _: () = {
    fn fields(value: ashlar_policy::Review) {
        let _: *const String = &value.name;
        let _: *const jiff::Timestamp = &value.created;
        let _: *const ashlar_api::PlanApprovalSpec = &value.spec;
        let _: *const Option<String> = &value.unverified;
        let _ = ashlar_policy::Review {
            name: value.name,
            created: value.created,
            spec: value.spec,
            unverified: value.unverified,
        };
    }
    fn traits_0(
        value: ashlar_policy::Review,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_policy::RuleName
const _: () = {
    fn fields<'a>(value: ashlar_policy::RuleName<'a>) {
        let _: *const ashlar_policy::NameKind = &value.kind;
        let _: *const &'a str = &value.text;
    }
    fn call_is_among<'outer>(a0: &ashlar_policy::RuleName<'outer>, a1: &[&str]) -> bool {
        <ashlar_policy::RuleName<'outer>>::is_among(a0, a1)
    }
    fn call_has_only_types<'outer>(a0: &ashlar_policy::RuleName<'outer>, a1: &[&str]) -> bool {
        <ashlar_policy::RuleName<'outer>>::has_only_types(a0, a1)
    }
    fn call_may_select<'outer>(a0: &ashlar_policy::RuleName<'outer>, a1: &str) -> bool {
        <ashlar_policy::RuleName<'outer>>::may_select(a0, a1)
    }
    fn call_intended<'outer, 'k>(a0: &ashlar_policy::RuleName<'outer>, a1: &[&'k str]) -> Option<&'k str> {
        <ashlar_policy::RuleName<'outer>>::intended(a0, a1)
    }
    fn traits_0<'a>(
        value: ashlar_policy::RuleName<'a>,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug {
        value
    }
};

// ashlar_policy::Rules
const _: () = {
    fn call_new<'a>(
        a0: impl IntoIterator<Item = (&'a str, &'a ashlar_api::PlanPolicySpec)>,
        a1: &ashlar_api::Approval,
    ) -> ashlar_policy::Rules {
        <ashlar_policy::Rules>::new(a0, a1)
    }
    fn call_is_empty(a0: &ashlar_policy::Rules) -> bool {
        <ashlar_policy::Rules>::is_empty(a0)
    }
    fn call_fingerprint(a0: &ashlar_policy::Rules) -> String {
        <ashlar_policy::Rules>::fingerprint(a0)
    }
    fn call_mistakes(a0: &ashlar_policy::Rules) -> Vec<String> {
        <ashlar_policy::Rules>::mistakes(a0)
    }
    fn call_warnings(a0: &ashlar_policy::Rules) -> Vec<String> {
        <ashlar_policy::Rules>::warnings(a0)
    }
    fn call_check_names(
        a0: &ashlar_policy::Rules,
        a1: impl Fn(ashlar_policy::RuleName<'_>) -> Option<String>,
    ) -> Vec<String> {
        <ashlar_policy::Rules>::check_names(a0, a1)
    }
    fn call_requirement(
        a0: &ashlar_policy::Rules,
        a1: &ashlar_api::RuleResult,
    ) -> Option<ashlar_api::ApprovalRequirement> {
        <ashlar_policy::Rules>::requirement(a0, a1)
    }
    fn call_is_unconditional(a0: &ashlar_policy::Rules, a1: &ashlar_api::RuleResult) -> bool {
        <ashlar_policy::Rules>::is_unconditional(a0, a1)
    }
    fn call_require_approval_always(a0: &ashlar_policy::Rules) -> bool {
        <ashlar_policy::Rules>::require_approval_always(a0)
    }
    fn call_evaluate(
        a0: &ashlar_policy::Rules,
        a1: &serde_json::value::Value,
        a2: &str,
        a3: &str,
    ) -> Vec<ashlar_api::RuleResult> {
        <ashlar_policy::Rules>::evaluate(a0, a1, a2, a3)
    }
    fn traits_0<'de>(
        value: ashlar_policy::Rules,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + serde::Serialize
    + serde::de::Deserialize<'de> {
        value
    }
};

// ashlar_policy::Shortfall
const _: () = {
    fn fields(value: ashlar_policy::Shortfall) {
        let _: *const usize = &value.requirement;
        let _: *const usize = &value.present;
        let _: *const usize = &value.needed;
        let _ = ashlar_policy::Shortfall {
            requirement: value.requirement,
            present: value.present,
            needed: value.needed,
        };
    }
    fn traits_0(
        value: ashlar_policy::Shortfall,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_policy::Tally
const _: () = {
    fn fields(value: ashlar_policy::Tally) {
        let _: *const Vec<ashlar_api::Approver> = &value.approvers;
        let _: *const Vec<ashlar_api::Approver> = &value.rejected_by;
        let _: *const Vec<ashlar_api::IgnoredApproval> = &value.ignored;
        let _: *const Vec<ashlar_policy::Shortfall> = &value.shortfalls;
        let _: *const Option<jiff::Timestamp> = &value.next_expiry;
        let _ = ashlar_policy::Tally {
            approvers: value.approvers,
            rejected_by: value.rejected_by,
            ignored: value.ignored,
            shortfalls: value.shortfalls,
            next_expiry: value.next_expiry,
        };
    }
    fn traits_0(
        value: ashlar_policy::Tally,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq {
        value
    }
};

// ashlar_policy::closure
const _: () = {
    fn call_closure(
        a0: &[ashlar_api::ApplyWindow],
        a1: jiff::Timestamp,
    ) -> Result<Option<ashlar_policy::Closure>, String> {
        ashlar_policy::closure(a0, a1)
    }
};

// ashlar_policy::covers
const _: () = {
    fn call_covers(
        a0: &ashlar_api::PlanPolicySpec,
        a1: &std::collections::BTreeMap<String, String>,
    ) -> Result<bool, String> {
        ashlar_policy::covers(a0, a1)
    }
};

// ashlar_policy::needs_masked_value
const _: () = {
    fn call_needs_masked_value(a0: &ashlar_api::RuleResult) -> bool {
        ashlar_policy::needs_masked_value(a0)
    }
};

// ashlar_policy::selector_warnings
const _: () = {
    fn call_selector_warnings(
        a0: &k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector,
        a1: &[std::collections::BTreeMap<String, String>],
    ) -> Vec<String> {
        ashlar_policy::selector_warnings(a0, a1)
    }
};

// ashlar_policy::selects
const _: () = {
    fn call_selects(
        a0: &k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector,
        a1: &std::collections::BTreeMap<String, String>,
    ) -> Result<bool, String> {
        ashlar_policy::selects(a0, a1)
    }
};

// ashlar_policy::tally
const _: () = {
    fn call_tally(
        a0: &[ashlar_policy::Review],
        a1: &[ashlar_api::ApprovalRequirement],
        a2: &ashlar_policy::Authors,
        a3: jiff::Timestamp,
    ) -> ashlar_policy::Tally {
        ashlar_policy::tally(a0, a1, a2, a3)
    }
};

// ashlar_policy::validate
const _: () = {
    fn call_validate(a0: &ashlar_api::PlanPolicySpec) -> Vec<String> {
        ashlar_policy::validate(a0)
    }
};

// ashlar_policy::window_mistakes
const _: () = {
    fn call_window_mistakes(a0: &[ashlar_api::ApplyWindow]) -> Vec<String> {
        ashlar_policy::window_mistakes(a0)
    }
};
