//! CEL validation rules of the CRD, with the messages that the API server returns.
//!
//! A rule that is stricter than a released CRD must accept unchanged values, or stored objects could not be updated
//! or deleted. Such rules compare with `oldSelf` explicitly instead of relying on the API server's validation
//! ratcheting, which older Kubernetes versions do not apply to status updates.

use kube::core::{Message, Rule};

const DURATION: &str = "^([0-9]+([.][0-9]+)?(ms|s|m|h))+$";
const DNS_LABEL: &str = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const PATH_SEGMENT: &str = "[.]?[A-Za-z0-9_-][A-Za-z0-9_.-]*";
const NAME_FORMAT: &str = "must be a Kubernetes object name without a namespace: lowercase letters, digits, '-' \
                           and '.', starting and ending with a letter or digit";
const SELECTS_STATE: &str =
    "is immutable because it selects the state Secret; create a new Workspace to change it";

fn rule(expression: &str, message: &str) -> Rule {
    Rule::new(expression).message(message)
}

/// A rule that applies only to new and changed values.
fn rule_for_changes(expression: &str, message: &str) -> Rule {
    let expression = format!("(oldSelf.hasValue() && oldSelf.value() == self) || {expression}");
    rule(&expression, message).optional_old_self(true)
}

/// Requires a duration from `minimum` to one year. The rule also checks the format, because the error of a schema `pattern`
/// would show only the regular expression.
pub(crate) fn duration(minimum: &str) -> Rule {
    rule(
        &format!(
            "self.matches('{DURATION}') && duration(self) >= duration('{minimum}') \
             && duration(self) <= duration('8760h')"
        ),
        &format!(
            "must be a duration from {minimum} to 8760h with the units ms, s, m or h, such as 10m or 1h30m; \
             write one day as 24h"
        ),
    )
}

pub(crate) fn exactly_one_of(fields: &[&str]) -> Rule {
    field_count_rule(fields, "== 1", "exactly one")
}

pub(crate) fn at_most_one_of(fields: &[&str]) -> Rule {
    field_count_rule(fields, "<= 1", "at most one")
}

fn field_count_rule(fields: &[&str], comparison: &str, quantity: &str) -> Rule {
    let terms: Vec<_> = fields
        .iter()
        .map(|field| format!("(has(self.{field}) ? 1 : 0)"))
        .collect();
    let (last, others) = fields.split_last().unwrap_or((&"", &[]));
    rule(
        &format!("{} {comparison}", terms.join(" + ")),
        &format!("set {quantity} of {} and {last}", others.join(", ")),
    )
}

/// The CEL expression that is true if the expression `value` is a valid object name.
fn is_object_name(value: &str) -> String {
    format!("{value}.matches('^{DNS_LABEL}([.]{DNS_LABEL})*$')")
}

/// The CEL expression that is true if the reference `value` has a valid name. An optional reference may have any name
/// without a slash. This allows a placeholder such as `NONE`: no object has that name, so the reference is skipped.
fn is_reference(value: &str) -> String {
    format!(
        "(has({value}.optional) && {value}.optional ? !{value}.name.contains('/') : {})",
        is_object_name(&format!("{value}.name"))
    )
}

pub(crate) fn object_name() -> Rule {
    rule_for_changes(&is_object_name("self"), NAME_FORMAT)
}

pub(crate) fn reference_name() -> Rule {
    rule_for_changes(&is_reference("self"), NAME_FORMAT).field_path(".name")
}

/// Like [`reference_name`], for a list of references. The rule is on the whole list, because the items of an atomic list
/// have no `oldSelf`.
pub(crate) fn reference_names() -> Rule {
    let valid = is_reference("item");
    let message = format!("\"name '%s' {NAME_FORMAT}\".format([self.filter(item, !{valid})[0].name])");
    rule_for_changes(&format!("self.all(item, {valid})"), NAME_FORMAT).message(Message::Expression(message))
}

pub(crate) fn namespace_name() -> Rule {
    rule_for_changes(
        &format!("self.matches('^{DNS_LABEL}$')"),
        "must be a namespace name: lowercase letters, digits and '-', starting and ending with a letter or digit",
    )
}

pub(crate) fn immutable_secret_suffix() -> Rule {
    let suffix = |spec| {
        format!("(has({spec}.state) && has({spec}.state.secretSuffix) ? {spec}.state.secretSuffix : '')")
    };
    rule(
        &format!("{} == {}", suffix("self"), suffix("oldSelf")),
        &format!("state.secretSuffix {SELECTS_STATE}"),
    )
}

pub(crate) fn immutable_terraform_workspace() -> Rule {
    rule("self == oldSelf", &format!("terraformWorkspace {SELECTS_STATE}"))
}

pub(crate) fn targets_or_exclude() -> Rule {
    rule(
        "!has(self.targets) || size(self.targets) == 0 || !has(self.exclude) || size(self.exclude) == 0",
        "set at most one of targets and exclude",
    )
}

pub(crate) fn minimal_refresh_needs_refresh() -> Rule {
    rule(
        "!has(self.minimalRefresh) || !self.minimalRefresh || !has(self.refresh) || self.refresh",
        "minimalRefresh cannot be combined with refresh: false, which reads no objects; remove one of them",
    )
}

pub(crate) fn minimal_refresh_needs_checks() -> Rule {
    rule(
        "!has(self.plan) || !has(self.plan.minimalRefresh) || !self.plan.minimalRefresh || \
         !has(self.driftDetection) || !has(self.driftDetection.mode) || self.driftDetection.mode != 'Disabled'",
        "plan.minimalRefresh relies on periodic checks to read the other objects; remove it, or set \
         driftDetection.mode to Correct or Report",
    )
}

pub(crate) fn path_needs_fetched_source() -> Rule {
    rule(
        "!has(self.path) || has(self.sourceRef) || has(self.git) || has(self.oci)",
        "path requires a sourceRef, git or oci source; remove it for inline and configMapRef",
    )
}

pub(crate) fn relative_path() -> Rule {
    rule(
        "!self.matches('(^/|(^|/)[.][.](/|$))')",
        "must be a relative path without '..', such as ./network",
    )
}

pub(crate) fn extra_files_need_fetched_source() -> Rule {
    rule(
        "!has(self.extraFiles) || has(self.sourceRef) || has(self.git) || has(self.oci)",
        "extraFiles requires a sourceRef, git or oci source; add the files to inline.files or to the ConfigMap instead",
    )
}

/// Requires safe relative paths as file names. `files` is a CEL expression for a map whose keys are those paths.
pub(crate) fn file_names(files: &str) -> Rule {
    rule(
        &format!("{files}.all(name, name.matches('^{PATH_SEGMENT}(/{PATH_SEGMENT})*$'))"),
        "file names must be relative paths of letters, digits, '.', '_' and '-', such as modules/vpc/main.tf; \
         a path segment cannot be '.' or start with '..'",
    )
}

pub(crate) fn no_credentials_in_url() -> Rule {
    rule(
        "!self.matches('^https?://[^/]*@')",
        "must not contain credentials; put the user and password in the Secret named by secretRef",
    )
}

pub(crate) fn file_format_needs_key() -> Rule {
    rule(
        "self.format == 'Keys' || has(self.key)",
        "key is required when format is TFVars or JSON",
    )
}

pub(crate) fn auto_when_needs_expressions() -> Rule {
    rule(
        "self.policy != 'AutoWhen' || (has(self.autoWhen) && size(self.autoWhen) > 0)",
        "the policy AutoWhen needs at least one expression in autoWhen, such as plan.deletes == 0",
    )
}

pub(crate) fn require_only_with_approval_effect() -> Rule {
    rule(
        "!has(self.require) || self.effect == 'RequireApproval'",
        "require is allowed only with the effect RequireApproval",
    )
}

pub(crate) fn label_selector() -> Rule {
    rule(
        "!has(self.matchExpressions) || self.matchExpressions.all(term, has(term.values) && size(term.values) > 0 \
         ? term.operator == 'In' || term.operator == 'NotIn' : term.operator == 'Exists' || term.operator == 'DoesNotExist')",
        "each expression needs the operator In or NotIn with values, or Exists or DoesNotExist without",
    )
}

pub(crate) fn no_requirement_with_auto() -> Rule {
    rule(
        "self.policy != 'Auto' || !has(self.require)",
        "require has no effect with the policy Auto; remove one of them",
    )
}

pub(crate) fn active_key_or_decrypt() -> Rule {
    rule(
        "has(self.activeKey) != (has(self.decrypt) && self.decrypt)",
        "set activeKey to the Secret entry that encrypts the state, or set decrypt to true, but not both",
    )
}

/// A field of an Operation is required with some types, optional with others, and forbidden with the rest.
pub(crate) fn operation_field(field: &str, required: &[&str], optional: &[&str]) -> Rule {
    let allowed = [required, optional].concat();
    let message = match (required.join(", "), optional.join(", ")) {
        (required, optional) if required.is_empty() => {
            format!("{field} is allowed only with the type {optional}")
        }
        (required, optional) if optional.is_empty() => {
            format!("{field} is required with the type {required}, and not allowed with others")
        }
        (required, optional) => format!(
            "{field} is required with the type {required}, optional with {optional}, and not allowed with others"
        ),
    };

    rule(
        &format!("has(self.{field}) ? self.type in {allowed:?} : !(self.type in {required:?})"),
        &message,
    )
}

pub(crate) fn resolution_is_explicit() -> Rule {
    rule(
        "self.type != 'Resolve' || has(self.importID) != (has(self.absent) && self.absent)",
        "the type Resolve needs either importID or absent: true",
    )
}

pub(crate) fn output_key() -> Rule {
    rule(
        "!has(self.key) || self.key.matches('^[-._a-zA-Z0-9]+$')",
        "key may contain only letters, digits, '-', '_' and '.'",
    )
}

pub(crate) fn address_pattern() -> Rule {
    rule(
        r#"self.matches(r'^([^*"\[\]]|\[([0-9]+|"([^"\\]|\\.)*")\])*(\[?\*|\["[^"]*\*)?$')"#,
        r#"must be an address such as module.a, aws_instance.a or aws_instance.a["key"], with * only at the end"#,
    )
}

pub(crate) fn attribute_paths() -> Rule {
    rule(
        "self.all(path, !path.contains('[') && !path.contains('*'))",
        "attribute paths have no keys, indexes or wildcards; write tags for the whole map",
    )
}

pub(crate) fn no_output_ref() -> Rule {
    rule(
        "!has(self.valueFrom) || !has(self.valueFrom.outputRef)",
        "valueFrom.outputRef is allowed only in spec.variables; here, refer to the other Workspace's outputs Secret",
    )
}

pub(crate) fn http_url() -> Rule {
    rule(
        "self.matches('^https?://[^/?# ]+(/[^?# ]*)?$')",
        "must be an https:// or http:// URL without a query, such as https://github.com/example/infrastructure",
    )
}

/// Makes a Repository's host immutable, because its PullRequests, and the reviews in them, must all come from one host.
pub(crate) fn immutable_host() -> Rule {
    let api = |spec| format!("(has({spec}.apiURL) ? {spec}.apiURL : '')");
    rule(
        &format!(
            "self.provider == oldSelf.provider && self.url == oldSelf.url && {} == {}",
            api("self"),
            api("oldSelf")
        ),
        "provider, url and apiURL are immutable; delete the Repository and create it again",
    )
}

pub(crate) fn repository_has_a_purpose() -> Rule {
    rule(
        "has(self.secretRef) || has(self.webhook)",
        "set secretRef to preview pull requests, webhook to accept push events, or both",
    )
}

pub(crate) fn bitbucket_has_only_a_webhook() -> Rule {
    rule(
        "self.provider != 'Bitbucket' || !has(self.secretRef)",
        "pull requests on Bitbucket are not supported; remove secretRef, and set webhook for push events",
    )
}

pub(crate) fn previews_need_a_branch() -> Rule {
    rule(
        "!has(self.pullRequests) || has(self.source.git) || \
         (has(self.source.sourceRef) && self.source.sourceRef.kind == 'GitRepository')",
        "pullRequests needs source.git, or a source.sourceRef with the kind GitRepository",
    )
}

/// If the Workspace has a ServiceAccount, previews with their own `configRefs` must name a ServiceAccount too. Such
/// previews do not inherit the Workspace's account. Without an account, they would read objects with the operator's
/// permissions.
pub(crate) fn previews_replace_the_account() -> Rule {
    rule(
        "!has(self.serviceAccountName) || !has(self.pullRequests) || has(self.pullRequests.serviceAccountName) || \
         !has(self.pullRequests.configRefs) || size(self.pullRequests.configRefs) == 0",
        "pullRequests.configRefs replaces all of the Workspace's credentials; also set pullRequests.serviceAccountName",
    )
}

pub(crate) fn apply_identity_has_its_own_account() -> Rule {
    rule(
        "!has(self.applyIdentity) || \
         (has(self.serviceAccountName) && self.serviceAccountName != self.applyIdentity.serviceAccountName)",
        "applyIdentity needs serviceAccountName for plans, and the two ServiceAccounts must differ",
    )
}

pub(crate) fn reviews_need_previews() -> Rule {
    rule(
        "!has(self.approval) || !has(self.approval.pullRequestReviews) || has(self.pullRequests)",
        "approval.pullRequestReviews needs pullRequests, because reviews count only for a preview",
    )
}
