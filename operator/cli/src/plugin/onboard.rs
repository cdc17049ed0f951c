//! `kubectl ashlar onboard`: prints the ServiceAccount, Roles and RoleBindings of a team's namespace.

use anyhow::ensure;
use ashlar_api::ALLOW_WORKSPACES;
use serde_json::{Value as Json, json};

use super::{
    generated::{compact, render},
    names,
};
use crate::ui::Printer;

const RBAC: &str = "rbac.authorization.k8s.io";
/// The annotation that names the Workspace that may adopt an existing object, and write its outputs there.
const OUTPUTS_OF: &str = "ashlar.dev/outputs-of";
/// The sync wave of all printed objects. Argo CD deletes the lowest wave last, so they outlast the Workspaces whose destroys
/// need them.
const SYNC_WAVE: &str = "-100";
/// The Role that lets the team read the Jobs of its runs.
const JOB_VIEWER: &str = "ashlar-job-viewer";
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
    /// Print an empty Secret for a Workspace's outputs. Repeat for several.
    #[arg(long, value_name = "WORKSPACE:SECRET", value_parser = OutputSecret::parse)]
    output_secret: Vec<OutputSecret>,
    /// Outputs ConfigMap. Also permits creating any ConfigMap. Repeat for several.
    #[arg(long, value_name = "NAME", value_parser = names::parse)]
    output_configmap: Vec<String>,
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
    /// Subject that may edit Repositories and Notifiers, and so use any Secret of the namespace. Repeat for several.
    #[arg(long, value_name = "SUBJECT", value_parser = parse_subject)]
    integrator: Vec<Json>,
    /// Prefix of the chart's ClusterRoles, as in `ashlar-editor`. It differs with another release name or `watchNamespaces`.
    #[arg(long, value_name = "PREFIX", default_value = "ashlar", value_parser = names::parse)]
    role_prefix: String,
}

#[derive(Clone)]
struct OutputSecret {
    workspace: String,
    name: String,
}

impl OutputSecret {
    fn parse(text: &str) -> Result<Self, &'static str> {
        let (workspace, name) = text.split_once(':').ok_or("expected WORKSPACE:SECRET")?;
        Ok(Self {
            workspace: names::parse(workspace)?,
            name: names::parse(name)?,
        })
    }
}

fn parse_subject(text: &str) -> Result<Json, &'static str> {
    const EXPECTED: &str = "expected group:NAME, user:NAME or serviceaccount:NAMESPACE:NAME";
    match text.split_once(':').filter(|(_, name)| !name.is_empty()) {
        Some(("group", name)) => Ok(json!({"apiGroup": RBAC, "kind": "Group", "name": name})),
        Some(("user", name)) => Ok(json!({"apiGroup": RBAC, "kind": "User", "name": name})),
        Some(("serviceaccount", account)) => {
            let (namespace, name) = account.split_once(':').ok_or(EXPECTED)?;
            let namespace = names::parse(namespace)?;
            let name = names::parse(name)?;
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
    print_advice(args, printer);
    Ok(())
}

/// Prints the next steps, and what the objects do not permit.
fn print_advice(args: &Args, printer: &Printer) {
    let account = &args.service_account;
    printer.note(&format!(
        "After you apply these objects, pass --service-account {account} to `kubectl ashlar \
             create`."
    ));
    printer.note(&format!(
        "  - The chart value identity.serviceAccounts must be optional or required, and \
             identity.allowedNames, if set, must list {account}."
    ));

    let note = |text: &str| printer.note(&format!("  - {text}"));
    if args.secret.is_empty() {
        note(
            "The account can read no credentials. Pass --secret for each Secret that a Workspace refers to.",
        );
    }
    if !args.output_secret.is_empty() {
        note(
            "An outputs Secret is empty until its Workspace has outputs. The account cannot create Secrets, so \
             apply these objects again if the Secret or its Workspace is deleted.",
        );
    }
    if args.editor.is_empty() {
        note("These objects let no user edit Workspaces. Pass --editor.");
    }
    if args.approver.is_empty() {
        note("These objects let no user approve plans. Pass --approver.");
    }
    if args.state_admin.is_empty() {
        note("These objects let no user release a lock, or restore or recover a state. Pass --state-admin.");
    }
    if args.integrator.is_empty() {
        note(
            "These objects let no user create Repositories or Notifiers. Pass --integrator for users whom you \
             trust with the namespace's Secrets.",
        );
    }
}

fn objects(args: &Args) -> Vec<Json> {
    let namespace = &args.team;
    let account = &args.service_account;
    let version = format!("{RBAC}/v1");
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

    // Without `data`, applying the Secret again does not remove the outputs.
    objects.extend(args.output_secret.iter().map(|secret| {
        json!({
            "apiVersion": "v1", "kind": "Secret",
            "metadata": {"name": secret.name, "namespace": namespace, "annotations": {OUTPUTS_OF: secret.workspace}},
        })
    }));

    let mut team = Vec::new();
    for (role, subjects) in [
        ("editor", &args.editor),
        ("approver", &args.approver),
        ("plan-viewer", &args.viewer),
        ("state-admin", &args.state_admin),
        ("integrator", &args.integrator),
    ] {
        if !subjects.is_empty() {
            let role = format!("{}-{role}", args.role_prefix);
            objects.push(binding(&role, "ClusterRole", &role, subjects));
        }
        for subject in subjects {
            if !team.contains(subject) {
                team.push(subject.clone());
            }
        }
    }

    // The chart's roles omit this permission, because they can be bound where the Jobs of other applications run.
    if !team.is_empty() {
        let rule = json!({"apiGroups": ["batch"], "resources": ["jobs"], "verbs": ["get", "list", "watch"]});
        objects.extend([
            json!({"apiVersion": version, "kind": "Role", "metadata": metadata(JOB_VIEWER), "rules": [rule]}),
            binding(JOB_VIEWER, "Role", JOB_VIEWER, &team),
        ]);
    }

    for object in &mut objects {
        object["metadata"]["annotations"]["argocd.argoproj.io/sync-wave"] = json!(SYNC_WAVE);
    }
    objects
}

/// The rules of the ServiceAccount's Role.
///
/// It can read Secrets only by name, because the namespace also contains the states. It cannot create Secrets: RBAC does not
/// limit creation by name or type, so the account could create a token Secret for any other account.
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
    if !args.output_secret.is_empty() {
        let names: Vec<_> = args
            .output_secret
            .iter()
            .map(|secret| secret.name.clone())
            .collect();
        rules.push(rule("", &["secrets"], &["get", "update"], &names));
    }
    if !args.output_configmap.is_empty() {
        rules.push(rule("", &["configmaps"], &["create"], &[]));
        rules.push(rule("", &["configmaps"], &["update"], &args.output_configmap));
    }
    rules
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct CommandLine {
        #[command(flatten)]
        args: Args,
    }

    fn parse(option: &str, value: &str) -> Result<Args, clap::Error> {
        CommandLine::try_parse_from(["onboard", "team", option, value]).map(|line| line.args)
    }

    #[test]
    fn an_outputs_secret_is_printed_and_cannot_be_created_or_deleted() {
        let args = parse("--output-secret", "app:out").unwrap();
        let rule = json!({
            "apiGroups": [""], "resources": ["secrets"], "verbs": ["get", "update"], "resourceNames": ["out"],
        });
        assert_eq!(rules(&args)[2..], [rule]);
        let annotations = json!({OUTPUTS_OF: "app", "argocd.argoproj.io/sync-wave": "-100"});
        let metadata = json!({"name": "out", "namespace": "team", "annotations": annotations});
        assert!(
            objects(&args).contains(&json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata}))
        );
        for value in ["out", "app:", ":out"] {
            assert!(parse("--output-secret", value).is_err(), "{value}");
        }
    }

    #[test]
    fn argo_cd_deletes_every_object_after_the_workspaces() {
        let mut args = parse("--approver", "group:sre").unwrap();
        args.create_namespace = true;
        let waves = objects(&args)
            .into_iter()
            .map(|object| object["metadata"]["annotations"]["argocd.argoproj.io/sync-wave"].clone());
        assert_eq!(Vec::from_iter(waves), ["-100"; 7]);
    }

    #[test]
    fn an_outputs_configmap_grants_nothing_on_secrets() {
        let granted = json!(rules(&parse("--output-configmap", "out").unwrap())).to_string();
        assert!(
            granted.contains("create") && granted.contains("update"),
            "{granted}"
        );
        assert!(
            !granted.contains("secrets") && !granted.contains("delete"),
            "{granted}"
        );
    }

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
