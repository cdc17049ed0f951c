//! `kubectl ashlar onboard`: prints the ServiceAccount, Role and RoleBindings of a team's namespace.

use anyhow::ensure;
use ashlar_api::ALLOW_WORKSPACES;
use serde_json::{Value as Json, json};

use super::{
    generated::{compact, render},
    names,
};
use crate::ui::Printer;

const RBAC: &str = "rbac.authorization.k8s.io";
const FLUX_SOURCES: [&str; 4] = [
    "buckets",
    "externalartifacts",
    "gitrepositories",
    "ocirepositories",
];

#[derive(clap::Args)]
pub(super) struct Args {
    /// Namespace of the team.
    #[arg(value_name = "NAMESPACE", value_parser = names::parse)]
    team: String,
    /// Also print the Namespace.
    #[arg(long)]
    create_namespace: bool,
    /// Name of the ServiceAccount for the team's Workspaces.
    #[arg(long, value_name = "NAME", default_value = "terraform", value_parser = names::parse)]
    service_account: String,
    /// Secret that the ServiceAccount may read. Repeat for several.
    #[arg(long, value_name = "NAME", value_parser = names::parse)]
    secret: Vec<String>,
    /// Outputs Secret or ConfigMap that the ServiceAccount may write. Repeat for several.
    ///
    /// RBAC cannot limit creation by name, so the account may then create any Secret or ConfigMap in the namespace.
    #[arg(long, value_name = "NAME", value_parser = names::parse)]
    outputs: Vec<String>,
    /// Subject that may edit Workspaces: `group:NAME`, `user:NAME` or `serviceaccount:NAMESPACE:NAME`. Repeat for several.
    #[arg(long, value_name = "SUBJECT", value_parser = parse_subject)]
    editor: Vec<Json>,
    /// Subject that may approve plans. Repeat for several.
    #[arg(long, value_name = "SUBJECT", value_parser = parse_subject)]
    approver: Vec<Json>,
    /// Subject that may read Workspaces and their plans. Repeat for several.
    #[arg(long, value_name = "SUBJECT", value_parser = parse_subject)]
    viewer: Vec<Json>,
    /// Subject that may request every Operation, including a recovery. Repeat for several.
    #[arg(long, value_name = "SUBJECT", value_parser = parse_subject)]
    state_admin: Vec<Json>,
    /// Prefix of the chart's ClusterRoles, as in `ashlar-editor`. It differs with another release name or `watchNamespaces`.
    #[arg(long, value_name = "PREFIX", default_value = "ashlar", value_parser = names::parse)]
    role_prefix: String,
}

fn parse_subject(text: &str) -> Result<Json, &'static str> {
    const EXPECTED: &str = "expected group:NAME, user:NAME or serviceaccount:NAMESPACE:NAME";
    match text.split_once(':').filter(|(_, name)| !name.is_empty()) {
        Some(("group", name)) => Ok(json!({"apiGroup": RBAC, "kind": "Group", "name": name})),
        Some(("user", name)) => Ok(json!({"apiGroup": RBAC, "kind": "User", "name": name})),
        Some(("serviceaccount", account)) => {
            let (namespace, name) = account.split_once(':').ok_or(EXPECTED)?;
            let (namespace, name) = (names::parse(namespace)?, names::parse(name)?);
            Ok(json!({"kind": "ServiceAccount", "namespace": namespace, "name": name}))
        }
        _ => Err(EXPECTED),
    }
}

pub(super) fn run(args: &Args, namespace: Option<&str>, printer: &Printer) -> anyhow::Result<()> {
    ensure!(
        namespace.is_none_or(|name| name == args.team),
        "--namespace differs from the team's namespace {:?}. Remove the option.",
        args.team
    );
    printer.result(&objects(args).iter().map(render).collect::<String>());
    let account = &args.service_account;
    printer.note(&format!(
        "After you apply these objects, pass --service-account {account} to `kubectl ashlar \
             create`."
    ));
    printer.note(&format!(
        "  - The chart value identity.serviceAccounts must be optional or required, and \
             identity.allowedNames, if set, must list {account}."
    ));
    for (is_missing, note) in [
        (
            args.secret.is_empty(),
            "The account can read no credentials. Pass --secret for each Secret that a Workspace refers \
             to.",
        ),
        (
            args.editor.is_empty(),
            "These objects let no user edit Workspaces. Pass --editor.",
        ),
        (
            args.approver.is_empty(),
            "These objects let no user approve plans. Pass --approver.",
        ),
    ] {
        if is_missing {
            printer.note(&format!("  - {note}"));
        }
    }
    Ok(())
}

fn objects(args: &Args) -> Vec<Json> {
    let (namespace, account, version) = (&args.team, &args.service_account, format!("{RBAC}/v1"));
    let metadata = |name: &str| json!({"name": name, "namespace": namespace});
    let binding = |name: &str, kind: &str, role: &str, subjects: &[Json]| {
        json!({
            "apiVersion": version, "kind": "RoleBinding", "metadata": metadata(name),
            "roleRef": {"apiGroup": RBAC, "kind": kind, "name": role}, "subjects": subjects,
        })
    };
    let mut objects = Vec::new();
    if args.create_namespace {
        objects.push(json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}));
    }
    let role = format!("ashlar-account-{account}");
    let subject = json!({"kind": "ServiceAccount", "namespace": namespace, "name": account});
    objects.extend([
        json!({
            "apiVersion": "v1", "kind": "ServiceAccount",
            "metadata": {"name": account, "namespace": namespace, "annotations": {ALLOW_WORKSPACES: "true"}},
        }),
        json!({"apiVersion": version, "kind": "Role", "metadata": metadata(&role), "rules": rules(args)}),
        binding(&role, "Role", &role, &[subject]),
    ]);
    for (role, subjects) in [
        ("editor", &args.editor),
        ("approver", &args.approver),
        ("plan-viewer", &args.viewer),
        ("state-admin", &args.state_admin),
    ] {
        if !subjects.is_empty() {
            let role = format!("{}-{role}", args.role_prefix);
            objects.push(binding(&role, "ClusterRole", &role, subjects));
        }
    }
    objects
}

/// Secrets are readable only by name, because the namespace also contains the states.
fn rules(args: &Args) -> Vec<Json> {
    let rule = |group: &str, resources: &[&str], verbs: &[&str], names: &[String]| {
        compact([
            ("apiGroups", json!([group])),
            ("resources", json!(resources)),
            ("verbs", json!(verbs)),
            ("resourceNames", json!(names)),
        ])
    };
    let mut rules = vec![
        rule("", &["configmaps"], &["get"], &[]),
        rule("source.toolkit.fluxcd.io", &FLUX_SOURCES, &["get"], &[]),
    ];
    if !args.secret.is_empty() {
        rules.push(rule("", &["secrets"], &["get"], &args.secret));
    }
    if !args.outputs.is_empty() {
        let kinds = ["configmaps", "secrets"];
        rules.push(rule("", &kinds, &["create"], &[]));
        rules.push(rule("", &kinds, &["get", "update", "delete"], &args.outputs));
    }
    rules
}

#[cfg(test)]
mod tests {
    use super::parse_subject;

    #[test]
    fn a_subject_needs_a_kind_and_a_name() {
        assert_eq!(parse_subject("group:oidc:sre").unwrap()["name"], "oidc:sre");
        assert_eq!(
            parse_subject("serviceaccount:ci:deploy").unwrap()["namespace"],
            "ci"
        );
        for text in ["sre", "oidc:sre", "user:", "serviceaccount:deploy"] {
            assert!(parse_subject(text).is_err(), "{text}");
        }
    }
}
