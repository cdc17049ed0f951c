//! The files and Kubernetes objects that correspond to a [`Setup`]. Pure.

use std::collections::BTreeMap;
use std::path::PathBuf;

use ashlar_testkit::testbed::kiln::REQUIRED_PROVIDERS;
use serde_json::{Value, json};

use super::event::{App, Input};
use super::setup::{Life, Namespace, Setup, Stack};
use crate::stories::api;
use crate::stories::canary::{self, MARKER};

const CORE: &str = "/api/v1";
const RBAC: &str = "/apis/rbac.authorization.k8s.io/v1";
const CREDENTIALS: &str = "credentials";
/// The name of the ServiceAccount, its Role and its RoleBinding.
const ACCOUNT: &str = "deployer";
const VARIABLES: [&str; 2] = ["first", "second"];
pub(super) const SYNC_WAVE: &str = "argocd.argoproj.io/sync-wave";
/// The label of the output Secrets and ConfigMaps.
pub(super) const OUTPUTS_LABEL: &str = "example.test/outputs";
/// The chart's PlanPolicy for destroys covers the namespaces in which this label is `true`.
pub(super) const CONFIRM_LABEL: &str = "example.test/confirm-destroys";

/// The locations that differ between stories.
pub(super) struct Site {
    pub(super) namespace: String,
    pub(super) urls: Vec<String>,
    /// The provider's directory.
    pub(super) world: PathBuf,
}

/// Objects by the path of their collection and their name.
pub(super) type Inputs = BTreeMap<(String, String), Value>;

/// The manifests of the declared Workspaces, each with its Application, by name.
pub(super) type Tree = BTreeMap<String, (App, Value)>;

/// The paths and contents of the files in the first or second repository. Under Argo CD, a module outlasts its manifest.
pub(super) fn files(setup: &Setup, repository: usize) -> Vec<(String, String)> {
    let stacks = setup.stacks.iter().filter(|(_, stack)| {
        (stack.life != Life::Deleted || setup.argo.is_some())
            && usize::from(stack.options.other_repository) == repository
    });
    stacks
        .map(|(name, stack)| (format!("{name}/main.tf"), module(name, stack)))
        .collect()
}

/// The provider's log shows the stack of an object in `name`, its revision in `glaze`, and the IDs that it uses in `parts`.
fn module(name: &str, stack: &Stack) -> String {
    let revision = stack.revision;
    let mut text = format!("# Revision {revision}\n");
    for variable in VARIABLES {
        text += &format!("variable \"{variable}\" {{\ntype = list(string)\ndefault = []\n}}\n");
    }
    let mut ids = "concat(var.first, var.second)";
    if !stack.options.no_resources {
        text += REQUIRED_PROVIDERS;
        text += &format!(
            "resource \"kiln_pot\" \"main\" {{\nname = \"{name}\"\nglaze = \"{revision}\"\nparts = {ids}\n}}\n"
        );
        ids = "[kiln_pot.main.id]";
    }
    text += &format!("output \"ids\" {{ value = {ids} }}\n");
    text
}

/// The objects that Workspaces refer to, except those that are pruned.
pub(super) fn inputs(setup: &Setup, site: &Site) -> Inputs {
    let mut inputs = Inputs::new();
    if setup.namespace == Namespace::Deleted {
        return inputs;
    }
    let mut add = |group: &str, resource: &str, name: &str, mut object: Value| {
        object["metadata"]["name"] = json!(name);
        let collection = format!("{group}/namespaces/{}/{resource}", site.namespace);
        inputs.insert((collection, name.to_owned()), object);
    };
    let mut credentials = canary::secret_data(0);
    credentials["directory"] = json!(site.world);
    let account = json!({"metadata": {"annotations": {"ashlar.dev/allow-workspaces": "true"}}});
    // The account also reads the states and keys of the dependencies.
    let role = json!({"rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get", "list"]}]});
    let binding = json!({
        "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": ACCOUNT},
        "subjects": [{"kind": "ServiceAccount", "name": ACCOUNT, "namespace": site.namespace}],
    });
    for (input, group, resource, name, object) in [
        (
            Input::Credentials,
            CORE,
            "secrets",
            CREDENTIALS,
            json!({"stringData": credentials}),
        ),
        (Input::ServiceAccount, CORE, "serviceaccounts", ACCOUNT, account),
        (Input::Role, RBAC, "roles", ACCOUNT, role),
        (Input::RoleBinding, RBAC, "rolebindings", ACCOUNT, binding),
    ] {
        if !setup.pruned.contains(&input) {
            add(group, resource, name, object);
        }
    }
    for (name, stack) in &setup.stacks {
        if let Some(key) = stack.key.as_ref().filter(|key| !key.is_pruned) {
            // Each key is a canary too.
            let entries = key
                .entries
                .iter()
                .map(|(entry, number)| (entry, format!("{MARKER}{name}{number:032}")));
            let data: BTreeMap<_, _> = entries.collect();
            add(CORE, "secrets", &key_secret(name), json!({"stringData": data}));
        }
    }
    inputs
}

/// The specs of the declared Workspaces, by name.
pub(super) fn specs(setup: &Setup, site: &Site) -> BTreeMap<String, Value> {
    let stacks = setup.declared();
    stacks
        .map(|(name, stack)| (stack.workspace.clone(), spec(setup, name, site)))
        .collect()
}

pub(super) fn tree(setup: &Setup, site: &Site) -> Tree {
    let mut tree = Tree::new();
    for (name, stack) in setup.declared() {
        let mut manifest = api::object("Workspace", &stack.workspace, &spec(setup, name, site));
        manifest["metadata"]["namespace"] = json!(site.namespace);
        if stack.options.wave != 0 {
            manifest["metadata"]["annotations"][SYNC_WAVE] = json!(stack.options.wave.to_string());
        }
        tree.insert(stack.workspace.clone(), (stack.options.application(), manifest));
    }
    tree
}

/// No field is ever removed, so the spec is also a merge patch. No timer expires during a story.
fn spec(setup: &Setup, name: &str, site: &Site) -> Value {
    let stack = &setup.stacks[name];
    let options = stack.options;
    let output = |(variable, workspace): (&str, &str)| json!({"name": variable, "valueFrom": {"outputRef": {"name": workspace, "output": "ids"}}});
    let variables = Vec::from_iter(VARIABLES.into_iter().zip(setup.references(name)).map(output));
    let credential = |variable: &str, key: &str| json!({"name": variable, "valueFrom": {"secretKeyRef": {"name": CREDENTIALS, "key": key}}});
    let url = &site.urls[usize::from(options.other_repository)];
    let mode = if stack.is_in_destroy_mode {
        "Destroy"
    } else {
        "Manage"
    };
    let approval = if options.manual { "Manual" } else { "Auto" };
    let deletion = if options.retain { "Retain" } else { "Destroy" };
    let mut spec = json!({
        "source": {"git": {"url": url, "interval": "24h"}, "path": name},
        "variables": variables,
        "env": [
            credential("KILN_DIR", "directory"),
            credential("KILN_URL", "url"),
            credential("KILN_TOKEN", "token"),
            {"name": "KILN_LOG_OBJECTS", "value": "1"},
        ],
        "mode": mode,
        "approval": {"policy": approval},
        "deletionPolicy": deletion,
        "interval": "24h",
        "retryInterval": "1h",
    });
    if !options.no_ref {
        spec["source"]["git"]["ref"] = json!({"branch": "main"});
    }
    if stack.suffix != stack.workspace {
        spec["state"]["secretSuffix"] = json!(stack.suffix);
    }
    if let Some(key) = &stack.key {
        spec["state"]["encryption"] =
            json!({"secretRef": {"name": key_secret(name)}, "activeKey": key.active});
    }
    if let Some(is_minimal) = setup.minimal_refresh {
        spec["plan"] = json!({"minimalRefresh": is_minimal});
    }
    if options.job {
        spec["execution"] = json!({"mode": "Job"});
    }
    if options.account {
        spec["serviceAccountName"] = json!(ACCOUNT);
    }
    if options.suspend_false {
        spec["suspend"] = json!(false);
    }
    // The account may not write.
    if setup.argo.is_some() && !options.account {
        let target = json!({"name": format!("{name}-outputs")});
        spec["outputs"] =
            json!({"secretRef": target, "configMapRef": target, "labels": {OUTPUTS_LABEL: "true"}});
    }
    spec
}

fn key_secret(stack: &str) -> String {
    format!("{stack}-keys")
}
