//! The files and Kubernetes objects of a mixed story. Pure.

pub(super) mod database;

use std::collections::BTreeSet;
use std::path::PathBuf;

use ashlar_testkit::git_hosts::{BOT, DEFAULT_BRANCH};
use ashlar_testkit::testbed::kiln::{BOTH_PROVIDERS, REQUIRED_PROVIDERS};
use serde_json::{Value, json};

use super::event::{Login, Options, Part, Stack};
use super::setup::Tree;
use crate::stories::api::object;
use crate::stories::canary::MARKER;

/// The name of each namespace's Repository, and of its Secret.
pub(super) const REPOSITORY: &str = "infra";
/// The PlanPolicy covers the namespaces in which this label is `true`.
pub(super) const DENY_LABEL: &str = "denies-deletions";

/// The Secret with the host and the password of `app`.
pub(super) const LOGIN_SECRET: &str = "login";
/// The address of the object that another controller keeps changing.
pub(super) const NOISY_OBJECT: &str = "kiln_lease.leader";

const ISSUED_LOGIN: &str = r#"
provider "kiln" { alias = "authority" }
MODE "kiln_login" "app" {
  provider   = kiln.authority
  name       = "app"
  per_second = PER_SECOND
}
provider "kiln" {
  host     = MODE.kiln_login.app.host
  username = MODE.kiln_login.app.username
  password = MODE.kiln_login.app.password
}
"#;

const LOCAL_FILE: &str = r#"
resource "local_file" "inventory" {
  filename = "${path.module}/inventory.ini"
  content  = "VERSION"
}
"#;

/// Paths, with their new text unless they are deleted.
pub(super) type Files = Vec<(String, Option<String>)>;

/// The settings that differ between plays.
pub(super) struct Site {
    pub(super) namespaces: [String; 2],
    pub(super) url: String,
    /// The provider's directory.
    pub(super) world: PathBuf,
}

/// The files that no edit changes.
pub(super) fn fixed_files(options: Options) -> Files {
    let root = |stack: Stack| {
        let (providers, resources) = match options.database.stack == Some(stack) {
            true => (BOTH_PROVIDERS, database::resources(options.database)),
            false => (REQUIRED_PROVIDERS, String::new()),
        };
        let text = format!("{providers}variable \"link\" {{ default = \"\" }}\n{resources}");
        (format!("{}/main.tf", stack.name()), Some(text))
    };

    let mut files = Files::from_iter(options.stacks().into_iter().map(root));
    if let Some(stack) = options.file.filter(|_| options.committed) {
        files.push((
            format!("{}/inventory.ini", stack.name()),
            Some("outdated".to_owned()),
        ));
    }
    files.extend(
        options
            .login
            .map(|login| ("app/login.tf".to_owned(), Some(provider(login)))),
    );
    if options.noisy {
        let text = "resource \"kiln_lease\" \"leader\" { name = \"app-leader\" }\n";
        files.push(("app/leader.tf".to_owned(), Some(text.to_owned())));
    }
    files
}

fn provider(login: Login) -> String {
    let issued = |mode, per_second| {
        ISSUED_LOGIN
            .replace("MODE", mode)
            .replace("PER_SECOND", per_second)
    };
    let session = |reads| {
        format!(
            "provider \"kiln\" {{\nhost = \"{}\"\nsession = \"{reads}\"\n}}\n",
            host(0)
        )
    };
    match login {
        Login::Data => issued("data", "false"),
        Login::PerSecond => issued("data", "true"),
        Login::Ephemeral => issued("ephemeral", "false"),
        Login::Secret => "provider \"kiln\" {}\n".to_owned(),
        Login::Session => session("error"),
        Login::BlindSession => session("missing"),
    }
}

pub(super) fn host(moves: usize) -> String {
    format!("host-{moves}")
}

/// A password for the Secret, which does not expire.
pub(super) fn password(version: usize) -> String {
    format!("{MARKER}-static-{version}")
}

pub(super) fn changed_files(old: &Tree, new: &Tree) -> Files {
    let files = BTreeSet::from_iter(old.keys().chain(new.keys())).into_iter();
    let change = |&(stack, part): &(Stack, Part)| {
        let path = format!("{}/{}.tf", stack.name(), stack.object(part));
        (
            path,
            new.get(&(stack, part))
                .map(|version| source(stack, part, *version)),
        )
    };
    files
        .filter(|file| old.get(*file) != new.get(*file))
        .map(change)
        .collect()
}

/// A change of `glaze` updates an object, and a change of `clay` replaces it.
fn source(stack: Stack, part: Part, version: usize) -> String {
    let (argument, rest) = match (stack, part) {
        (_, Part::Db | Part::Web) => ("glaze = \"VERSION\"", ""),
        (Stack::Net, Part::Link) => ("glaze = \"VERSION\"", "output \"link\" { value = \"VERSION\" }\n"),
        (_, Part::Link) => ("clay = var.link", ""),
        (_, Part::Server) => ("clay = local_file.inventory.id", LOCAL_FILE),
        (_, Part::Name | Part::Password | Part::Limit | Part::Rotation) => {
            return database::setting(part, version);
        }
    };
    let name = stack.object(part);
    // The comment keeps Git from mistaking a removed file and an added one for a rename.
    let comment = name.repeat(40);
    let text = format!(
        "# {comment}\nresource \"kiln_pot\" \"{name}\" {{\nname = \"{name}\"\n{argument}\n}}\n{rest}"
    );
    text.replace("VERSION", &format!("v{version}"))
}

/// It serves both the API and Git.
pub(super) fn secret(token: &str) -> Value {
    json!({"metadata": {"name": REPOSITORY}, "stringData": {"token": token, "username": BOT, "password": token}})
}

pub(super) fn repository(provider: &str, site: &Site) -> Value {
    let spec = json!({"provider": provider, "url": site.url, "secretRef": {"name": REPOSITORY}});
    object("Repository", REPOSITORY, &spec)
}

/// The first spec of a Workspace. Its timers expire only when a detour advances the clock.
pub(super) fn spec(stack: Stack, options: Options, site: &Site) -> Value {
    let mut env = vec![
        json!({"name": "KILN_DIR", "value": site.world}),
        json!({"name": "KILN_LOG_OBJECTS", "value": "1"}),
    ];
    if stack == Stack::App && options.login == Some(Login::Secret) {
        for (name, key) in [("KILN_HOST", "host"), ("KILN_PASSWORD", "password")] {
            env.push(
                json!({"name": name, "valueFrom": {"secretKeyRef": {"name": LOGIN_SECRET, "key": key}}}),
            );
        }
    }

    let mut spec = json!({
        "source": {"git": {"url": site.url, "secretRef": {"name": REPOSITORY}, "interval": "24h"}, "path": stack.name()},
        "state": {"secretSuffix": stack.name()},
        "env": env,
        "approval": {"policy": "Auto"},
        "deletionPolicy": if options.retain { "Retain" } else { "Destroy" },
        "interval": "24h",
        "retryInterval": "1h",
    });
    if !options.no_ref {
        spec["source"]["git"]["ref"] = json!({"branch": DEFAULT_BRANCH});
    }
    if options.uncovered != Some(stack) {
        spec["pullRequests"] = json!({"repositoryRef": {"name": REPOSITORY}});
    }
    if let Some(rule) = options
        .database
        .drift
        .filter(|_| options.database.stack == Some(stack))
    {
        spec["driftDetection"] = database::drift_detection(rule);
    }
    match stack {
        Stack::Net => spec["outputs"] = json!({"shareWith": [site.namespaces[1]]}),
        Stack::App | Stack::Far => spec["variables"] = variables(stack, &Stack::Net.name(), site),
    }
    spec
}

/// The variables of a dependent, if `net` is the name of its dependency.
pub(super) fn variables(stack: Stack, net: &str, site: &Site) -> Value {
    let mut reference = json!({"name": net, "output": "link"});
    if stack == Stack::Far {
        reference["namespace"] = json!(site.namespaces[0]);
    }
    json!([{"name": "link", "valueFrom": {"outputRef": reference}}])
}

/// The part of a spec that allows applies for one minute in four years.
pub(super) fn closed_window() -> Value {
    json!({"applyWindows": [{"name": "leap-day", "kind": "Allow", "schedule": "0 0 29 2 *", "duration": "1m"}]})
}

pub(super) fn open_window() -> Value {
    json!({"applyWindows": null})
}

/// All stories share it, because every operator reacts to a change of any policy.
pub(super) fn policy() -> Value {
    let spec = json!({
        "namespaceSelector": {"matchLabels": {DENY_LABEL: "true"}},
        "rules": [{"name": "deletes", "effect": "Deny", "expression": "plan.deletes > 0"}],
    });
    object("PlanPolicy", "stories", &spec)
}
