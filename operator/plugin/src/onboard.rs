//! `kubectl ashlar onboard`: prints the ServiceAccounts, Roles and RoleBindings of a team's namespace.

use std::collections::BTreeSet;

use anyhow::{bail, ensure};
use ashlar_api::{ALLOW_APPLIES, ALLOW_WORKSPACES};
use serde_json::{Value as Json, json};

use super::{
    generated::{compact, render},
    names,
};
use crate::printer::Printer;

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
pub(crate) struct Args {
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
    /// Also print a ServiceAccount with this name for `spec.applyIdentity`.
    #[arg(long, value_name = "NAME", value_parser = names::parse)]
    apply_account: Option<String>,
    /// Secret that only the apply account may read. Repeat for several.
    #[arg(long, value_name = "NAME", value_parser = names::parse, requires = "apply_account")]
    apply_secret: Vec<String>,
    /// Print an empty Secret for a Workspace's outputs, optionally in another namespace. Repeat for several.
    #[arg(long, value_name = "WORKSPACE:[NAMESPACE/]SECRET", value_parser = OutputObject::parse)]
    output_secret: Vec<OutputObject>,
    /// Outputs ConfigMap. `NAME` also permits creating any ConfigMap. `WORKSPACE:[NAMESPACE/]NAME` prints an empty one
    /// instead. Repeat for several.
    #[arg(long, value_name = "NAME", value_parser = OutputConfigMap::parse)]
    output_configmap: Vec<OutputConfigMap>,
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
    /// Subject, such as the account of your CI, that may submit plans and report them to pull requests. Repeat for several.
    #[arg(long, value_name = "SUBJECT", value_parser = parse_subject)]
    reporter: Vec<Json>,
    /// Prefix of the chart's ClusterRoles, as in `ashlar-editor`. It differs with another release name or `watchNamespaces`.
    #[arg(long, value_name = "PREFIX", default_value = "ashlar", value_parser = names::parse)]
    role_prefix: String,
}

/// A Secret or ConfigMap that is printed empty, and that a Workspace then fills with its outputs.
#[derive(Clone)]
struct OutputObject {
    workspace: String,
    namespace: Option<String>,
    name: String,
}

impl OutputObject {
    fn parse(text: &str) -> Result<Self, &'static str> {
        let (workspace, object) = text
            .split_once(':')
            .ok_or("expected WORKSPACE:NAME or WORKSPACE:NAMESPACE/NAME")?;
        let (namespace, name) = match object.split_once('/') {
            Some((namespace, name)) => (Some(names::parse(namespace)?), name),
            None => (None, object),
        };
        Ok(Self {
            workspace: names::parse(workspace)?,
            namespace,
            name: names::parse(name)?,
        })
    }
}

#[derive(Clone)]
enum OutputConfigMap {
    /// The Workspace creates the ConfigMap with this name.
    Created(String),
    Printed(OutputObject),
}

impl OutputConfigMap {
    fn parse(text: &str) -> Result<Self, &'static str> {
        if text.contains([':', '/']) {
            OutputObject::parse(text).map(Self::Printed)
        } else {
            names::parse(text).map(Self::Created)
        }
    }
}

impl Args {
    /// The kind and the namespace of each output object that is printed.
    fn outputs(&self) -> impl Iterator<Item = (&'static str, &str, &OutputObject)> {
        let config_maps = self.output_configmap.iter().filter_map(|map| match map {
            OutputConfigMap::Printed(object) => Some(("ConfigMap", object)),
            OutputConfigMap::Created(_) => None,
        });
        let all = self
            .output_secret
            .iter()
            .map(|object| ("Secret", object))
            .chain(config_maps);
        all.map(|(kind, object)| (kind, object.namespace.as_deref().unwrap_or(&self.team), object))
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

pub(crate) fn run(args: &Args, namespace: Option<&str>, printer: &Printer) -> anyhow::Result<()> {
    ensure!(
        namespace.is_none_or(|name| name == args.team),
        "--namespace differs from the team's namespace {:?}. Remove the option.",
        args.team
    );

    ensure!(
        args.apply_account.as_ref() != Some(&args.service_account),
        "--apply-account must differ from --service-account, which plans use before anyone approves."
    );
    let is_ordinary = |name: &&String| {
        let mut outputs = args.outputs();
        args.secret.contains(name)
            || outputs.any(|(kind, namespace, object)| {
                (kind, namespace, &object.name) == ("Secret", &args.team, name)
            })
    };
    if let Some(name) = args.apply_secret.iter().find(is_ordinary) {
        bail!(
            "Plans could read the Secret {name:?}, because --secret or --output-secret names it too. Remove one of the options."
        );
    }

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
    note(
        "These objects replace those of an earlier run. To add an option, repeat the command with all earlier options.",
    );
    if let Some(account) = &args.apply_account {
        note(&format!(
            "For spec.applyIdentity, identity.serviceAccounts must be required, and identity.allowedNames, if set, must \
             also list {account}. Let nobody but administrators create Pods or read Secrets in this namespace."
        ));
    }
    if args.apply_account.is_some() || !args.reporter.is_empty() {
        note("--apply-account and --reporter need version 0.3.0 of the chart, or a later one.");
    }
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

    let mut objects = Vec::new();
    if args.create_namespace {
        objects.push(json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}));
    }

    objects.extend(account(
        namespace,
        &args.service_account,
        ALLOW_WORKSPACES,
        &rules(args),
    ));
    if let Some(name) = &args.apply_account {
        objects.extend(account(namespace, name, ALLOW_APPLIES, &apply_rules(args)));
    }
    objects.extend(output_objects(args));

    let mut team = Vec::new();
    for (role, subjects) in [
        ("editor", &args.editor),
        ("approver", &args.approver),
        ("plan-viewer", &args.viewer),
        ("state-admin", &args.state_admin),
        ("integrator", &args.integrator),
        ("reporter", &args.reporter),
    ] {
        if !subjects.is_empty() {
            let role = format!("{}-{role}", args.role_prefix);
            objects.push(binding(namespace, "ClusterRole", &role, subjects));
        }
        for subject in subjects {
            if !team.contains(subject) {
                team.push(subject.clone());
            }
        }
    }

    // The chart's roles omit this permission, because they can be bound where the Jobs of other applications run.
    if !team.is_empty() {
        let read_jobs = rule("batch", &["jobs"], &["get", "list", "watch"], &[]);
        objects.extend(grant(namespace, JOB_VIEWER, &[read_jobs], &team));
    }

    for object in &mut objects {
        object["metadata"]["annotations"]["argocd.argoproj.io/sync-wave"] = json!(SYNC_WAVE);
    }
    objects
}

/// A ServiceAccount with this annotation, and its permissions.
fn account(namespace: &str, name: &str, annotation: &str, rules: &[Json]) -> [Json; 3] {
    let metadata = json!({"name": name, "namespace": namespace, "annotations": {annotation: "true"}});
    let [role, binding] = grant(
        namespace,
        &format!("ashlar-account-{name}"),
        rules,
        &[account_subject(namespace, name)],
    );
    [
        json!({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata}),
        role,
        binding,
    ]
}

fn account_subject(namespace: &str, name: &str) -> Json {
    json!({"kind": "ServiceAccount", "namespace": namespace, "name": name})
}

/// The empty output objects, and the permissions for those in other namespaces.
fn output_objects(args: &Args) -> Vec<Json> {
    let (team, account) = (&args.team, &args.service_account);
    let mut objects = Vec::new();
    let mut other_namespaces = BTreeSet::new();
    for (kind, namespace, OutputObject { workspace, name, .. }) in args.outputs() {
        let mut writer = workspace.clone();
        if namespace != team {
            writer = format!("{team}/{workspace}");
            other_namespaces.insert(namespace);
        }
        // Without `data`, applying the object again does not remove the outputs.
        let metadata = json!({"name": name, "namespace": namespace, "annotations": {OUTPUTS_OF: writer}});
        objects.push(json!({"apiVersion": "v1", "kind": kind, "metadata": metadata}));
    }

    for namespace in other_namespaces {
        let role = format!("ashlar-outputs:{team}:{account}");
        objects.extend(grant(
            namespace,
            &role,
            &output_rules(args, namespace),
            &[account_subject(team, account)],
        ));
    }
    objects
}

/// A Role, and its RoleBinding of the same name.
fn grant(namespace: &str, name: &str, rules: &[Json], subjects: &[Json]) -> [Json; 2] {
    let metadata = json!({"name": name, "namespace": namespace});
    let role =
        json!({"apiVersion": format!("{RBAC}/v1"), "kind": "Role", "metadata": metadata, "rules": rules});
    [role, binding(namespace, "Role", name, subjects)]
}

fn binding(namespace: &str, kind: &str, role: &str, subjects: &[Json]) -> Json {
    json!({
        "apiVersion": format!("{RBAC}/v1"), "kind": "RoleBinding", "metadata": {"name": role, "namespace": namespace},
        "roleRef": {"apiGroup": RBAC, "kind": kind, "name": role}, "subjects": subjects,
    })
}

/// The rules of the ServiceAccount's Role.
///
/// It can read Secrets only by name, because the namespace also contains the states. It cannot create Secrets: RBAC does not
/// limit creation by name or type, so the account could create a token Secret for any other account.
fn rules(args: &Args) -> Vec<Json> {
    let mut rules = vec![
        rule("", &["configmaps"], &["get"], &[]),
        rule("source.toolkit.fluxcd.io", &FLUX_SOURCES, &["get"], &[]),
    ];
    if !args.secret.is_empty() {
        rules.push(rule("", &["secrets"], &["get"], &args.secret));
    }
    rules.extend(output_rules(args, &args.team));

    let created = Vec::from_iter(args.output_configmap.iter().filter_map(|map| match map {
        OutputConfigMap::Created(name) => Some(name.clone()),
        OutputConfigMap::Printed(_) => None,
    }));
    if !created.is_empty() {
        rules.push(rule("", &["configmaps"], &["create"], &[]));
        rules.push(rule("", &["configmaps"], &["update"], &created));
    }
    rules
}

/// The rules of the apply account's Role. It only reads the objects that `spec.applyIdentity` refers to.
fn apply_rules(args: &Args) -> Vec<Json> {
    let mut rules = vec![rule("", &["configmaps"], &["get"], &[])];
    if !args.apply_secret.is_empty() {
        rules.push(rule("", &["secrets"], &["get"], &args.apply_secret));
    }
    rules
}

/// The rules for writing the printed output objects of one namespace.
fn output_rules(args: &Args, namespace: &str) -> Vec<Json> {
    let mut rules = Vec::new();
    for (kind, resource) in [("Secret", "secrets"), ("ConfigMap", "configmaps")] {
        let objects = args
            .outputs()
            .filter(|output| (output.0, output.1) == (kind, namespace));
        let names = Vec::from_iter(objects.map(|(.., object)| object.name.clone()));
        if !names.is_empty() {
            rules.push(rule("", &[resource], &["get", "update"], &names));
        }
    }
    rules
}

fn rule(group: &str, resources: &[&str], verbs: &[&str], names: &[String]) -> Json {
    compact([
        ("apiGroups", json!([group])),
        ("resources", json!(resources)),
        ("verbs", json!(verbs)),
        ("resourceNames", json!(names)),
    ])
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
    fn only_the_apply_account_reads_an_apply_secret() {
        let mut args = parse("--apply-account", "applies").unwrap();
        args.apply_secret.push("write-key".to_owned());
        let objects = objects(&args);

        let readers = objects
            .iter()
            .filter(|object| object["rules"].to_string().contains("write-key"));
        assert_eq!(
            Vec::from_iter(readers.map(|role| &role["metadata"]["name"])),
            ["ashlar-account-applies"]
        );
        let account = objects
            .iter()
            .find(|object| object["metadata"]["name"] == "applies")
            .unwrap();
        let annotations = &account["metadata"]["annotations"];
        assert!(annotations[ALLOW_APPLIES] == "true" && annotations[ALLOW_WORKSPACES].is_null());
        assert!(parse("--apply-secret", "write-key").is_err());
    }

    #[test]
    fn another_namespace_grants_access_to_only_the_outputs_object() {
        let objects = objects(&parse("--output-configmap", "app:shop/out").unwrap());
        let in_shop = Vec::from_iter(
            objects
                .iter()
                .filter(|object| object["metadata"]["namespace"] == "shop"),
        );
        let [output, role, binding] = in_shop[..] else {
            panic!("{in_shop:?}")
        };

        assert_eq!(output["metadata"]["annotations"][OUTPUTS_OF], "team/app");
        let rule = json!({"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "update"], "resourceNames": ["out"]});
        assert_eq!(role["rules"], json!([rule]));
        assert_eq!(binding["subjects"], json!([account_subject("team", "terraform")]));
        assert!(!json!(objects).to_string().contains("create"));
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
