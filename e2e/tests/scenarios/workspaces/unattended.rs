//! A Workspace that follows a Git branch under `Auto`, and the ordinary things that users do to it.

use std::cell::Cell;

use anyhow::Result;
use ashlar_e2e::{Hosts, Namespace, condition, eventually, reason};
use serde_json::{Value, json};

use crate::{
    kiln::{self, NAME},
    team::Team,
};

pub(crate) struct Unattended {
    pub(crate) team: Team,
    pub(crate) hosts: Hosts,
    counter: Cell<u32>,
}

/// A `kiln_pot` whose resource name and object name are the same.
pub(crate) fn pot(name: &str, arguments: &str) -> String {
    format!("resource \"kiln_pot\" \"{name}\" {{\n  name = \"{name}\"\n  {arguments}\n}}\n")
}

pub(crate) fn pots(names: &str) -> String {
    names
        .split_whitespace()
        .map(|name| pot(name, r#"glaze = "red""#))
        .collect()
}

/// Each hold in the status as `REASON: ACTION ADDRESS, ...`.
pub(crate) fn holds(workspace: &Value) -> Vec<String> {
    let describe = |hold: &Value| {
        let actions = hold["changes"].as_object().into_iter().flatten();
        let changes = actions.flat_map(|(action, addresses)| {
            let addresses = addresses.as_array().into_iter().flatten();
            addresses.map(move |address| format!("{action} {}", text(address)))
        });
        format!(
            "{}: {}",
            text(&hold["reason"]),
            Vec::from_iter(changes).join(", ")
        )
    };
    workspace["status"]["holds"]
        .as_array()
        .into_iter()
        .flatten()
        .map(describe)
        .collect()
}

/// Each change of the latest plan as `ACTION ADDRESS CAUSE`.
pub(crate) fn causes(workspace: &Value) -> Vec<String> {
    let changes = workspace["status"]["plan"]["changes"]
        .as_array()
        .into_iter()
        .flatten();
    changes
        .map(|change| {
            ["action", "address", "cause"]
                .map(|field| text(&change[field]))
                .join(" ")
        })
        .collect()
}

/// A `kilnv5_role` whose resource name and object name are the same.
pub(crate) fn role(name: &str, arguments: &str) -> String {
    pot(name, arguments).replace("kiln_pot", "kilnv5_role")
}

/// Checks that a warning of the latest plan contains `expected`.
#[track_caller]
pub(crate) fn assert_warning(workspace: &Value, expected: &str) {
    let warnings = &workspace["status"]["plan"]["warnings"];
    let mut texts = warnings.as_array().into_iter().flatten().map(text);
    assert!(texts.any(|text| text.contains(expected)), "{warnings:#}");
}

pub(crate) fn ready(workspace: &Value) -> String {
    reason(workspace, "Ready").unwrap_or_default()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

impl Unattended {
    /// Commits the module, and waits until it is applied. `patch` is merged into the spec afterwards.
    pub(crate) fn start(prefix: &str, module: &str, patch: Value) -> Result<Self> {
        Self::start_with(prefix, &[], module, patch)
    }

    /// Like [`Self::start`], with chart values.
    pub(crate) fn start_with(prefix: &str, values: &[&str], module: &str, patch: Value) -> Result<Self> {
        let team = Team::new(prefix, values)?;
        team.grant("admin", "state-admin")?;
        let this = Self {
            hosts: Hosts::start()?,
            team,
            counter: Cell::new(0),
        };
        this.commit(module)?;
        this.set_credentials(&this.namespace().world.path().to_string_lossy())?;
        this.create()?;
        this.namespace().wait_reason(NAME, "Applied")?;
        this.edit(patch)?;
        Ok(this)
    }

    pub(crate) fn create(&self) -> Result<()> {
        self.create_with(json!({}))
    }

    /// `spec` has further fields.
    pub(crate) fn create_with(&self, mut spec: Value) -> Result<()> {
        let from_secret =
            |name: &str| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": "cloud", "key": name}}});
        let url = format!("http://{}/git/pots.git", self.hosts.address("http"));
        spec["source"] = json!({"git": {"url": url, "ref": {"branch": "main"}, "interval": "1h"}});
        spec["approval"] = json!({"policy": "Auto"});
        spec["env"] = json!([from_secret("KILN_DIR"), from_secret("TOKEN")]);
        self.namespace()
            .apply(&kiln::workspace(self.namespace(), "", spec))
    }

    pub(crate) fn namespace(&self) -> &Namespace {
        &self.team.namespace
    }

    pub(crate) fn objects(&self) -> Result<String> {
        Ok(self.namespace().world.pots()?.join(" "))
    }

    fn unique(&self) -> String {
        self.counter.set(self.counter.get() + 1);
        format!("unique-{}", self.counter.get())
    }

    /// Commits without notifying the operator. Every commit also changes a comment.
    pub(crate) fn commit(&self, module: &str) -> Result<String> {
        let text = format!("# {}\n{}", self.unique(), kiln::with_providers(module));
        self.hosts.commit("pots", &[("main.tf", &text)])
    }

    pub(crate) fn push(&self, module: &str) -> Result<Value> {
        self.commit(module)?;
        self.reconcile()
    }

    pub(crate) fn reconcile(&self) -> Result<Value> {
        let token = self.unique();
        self.namespace().request(NAME, &token)?;
        self.settled(|status| status["lastHandledReconcileAt"] == token)
    }

    pub(crate) fn edit(&self, spec: Value) -> Result<Value> {
        self.namespace().patch(NAME, &json!({"spec": spec}))?;
        self.settled(|_| true)
    }

    /// Writes a new token, and the directory that selects the provider's account.
    fn set_credentials(&self, account: &str) -> Result<()> {
        let data = json!({"KILN_DIR": account, "TOKEN": self.unique()});
        let secret =
            json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "cloud"}, "stringData": data});
        self.namespace().apply(&secret.to_string())
    }

    /// `account` is a directory in the world, or empty for the world itself.
    pub(crate) fn rotate(&self, account: &str) -> Result<Value> {
        let before = self.namespace().workspace(NAME)?["status"]["inputs"]["digest"].take();
        self.set_credentials(&self.namespace().world.path().join(account).to_string_lossy())?;
        self.settled(|status| status["inputs"]["digest"] != before)
    }

    /// Runs a command of the plugin on the Workspace, such as `state rm`, as an administrator of the state.
    pub(crate) fn operate(&self, command: &str, arguments: &str) -> Result<Value> {
        self.team
            .user("admin")
            .plugin(format!("{command} {NAME} {arguments}").trim())?;
        self.settled(|status| {
            status["plan"]["kind"] != "Operation" || text(&status["conditions"][0]["reason"]) == "Suspended"
        })
    }

    pub(crate) fn explain(&self) -> Result<String> {
        self.team.user("viewer").plugin(&format!("explain {NAME}"))
    }

    /// Approves or rejects the pending plan.
    pub(crate) fn decide(&self, user: &str, verb: &str) -> Result<Value> {
        let digest = self.namespace().workspace(NAME)?["status"]["plan"]["digest"].take();
        self.team
            .user(user)
            .plugin(&format!("{verb} {NAME} --digest {} --yes", text(&digest)))?;
        self.settled(|_| true)
    }

    pub(crate) fn drift(&self, id: &str, attribute: &str, value: Value) -> Result<()> {
        let mut pot = self.namespace().world.pot(id)?;
        pot["attributes"][attribute] = value;
        self.namespace().world.put_pot(id, &pot)
    }

    pub(crate) fn attribute(&self, id: &str, attribute: &str) -> Result<Value> {
        Ok(self.namespace().world.pot(id)?["attributes"][attribute].take())
    }

    /// Waits until the status satisfies `is_reached`, and the operator has nothing more to do.
    pub(crate) fn settled(&self, is_reached: impl Fn(&Value) -> bool) -> Result<Value> {
        self.namespace()
            .wait(NAME, "the Workspace has settled", |workspace| {
                let is_resting =
                    condition(workspace, "Ready")? != "Unknown" || ready(workspace) == "Suspended";
                (is_resting && is_reached(&workspace["status"])).then(|| workspace.clone())
            })
    }
}

/// Each plan finds both timestamps expired, and the certificate due for renewal.
const EXPIRING: &str = r#"
resource "time_rotating" "key" {
  count         = 2
  rfc3339       = "2000-01-01T00:00:00Z"
  rotation_days = 1
}
resource "terraform_data" "key" { triggers_replace = time_rotating.key[0].id }
resource "tls_private_key" "site" { algorithm = "ED25519" }
resource "tls_self_signed_cert" "site" {
  private_key_pem       = tls_private_key.site.private_key_pem
  validity_period_hours = 1
  early_renewal_hours   = 2
  allowed_uses          = ["server_auth"]
  subject { common_name = "site" }
}
"#;

// Guards: guarantee ordinary-work-needs-no-approval
#[test]
fn ordinary_work_needs_no_person() -> Result<()> {
    let app = Unattended::start("ordinary", &pots("a b"), json!({}))?;
    let (namespace, world) = (app.namespace(), &app.namespace().world);
    let assert_applied = |workspace: Value, expected: &[&str]| {
        assert_eq!(ready(&workspace), "Applied", "{workspace:#}");
        let found = causes(&workspace);
        for change in expected {
            assert!(
                found.iter().any(|cause| cause.starts_with(change)),
                "{change}: {found:?}"
            );
        }
    };
    assert_applied(app.push(&pots("a"))?, &["delete kiln_pot.b"]);

    // The only object is deleted, before and after a rotation.
    world.break_pot("pot-a-1")?;
    assert_applied(app.reconcile()?, &["create kiln_pot.a Missing"]);
    assert_eq!(ready(&app.rotate("")?), "NoChanges");
    world.break_pot("pot-a-2")?;
    assert_applied(app.reconcile()?, &["create kiln_pot.a Missing"]);
    assert_applied(
        app.operate("taint", "kiln_pot.a")?,
        &["replace kiln_pot.a Request"],
    );

    let image = world.path().join("image");
    let server = format!(
        "data \"local_file\" \"image\" {{ filename = {image:?} }}\n\
         resource \"terraform_data\" \"server\" {{ triggers_replace = data.local_file.image.content }}\n"
    );
    std::fs::write(&image, "first")?;
    assert_applied(app.push(&(pots("a") + &server + EXPIRING))?, &[]);
    std::fs::write(&image, "second")?;
    let renewals = [
        "replace terraform_data.server",
        "create time_rotating.key[0] Missing",
        "create time_rotating.key[1] Missing",
        "replace tls_self_signed_cert.site",
    ];
    assert_applied(app.rotate("")?, &renewals);
    assert_applied(app.push(&pots("a"))?, &["delete terraform_data.server"]);

    // A rename changes the key of the stored hashes, and the first plan records them again.
    let mut spec = namespace.workspace(NAME)?["spec"].take();
    spec["state"] = json!({"secretSuffix": NAME});
    namespace.kubectl(&["delete", "workspace", NAME, "--timeout=120s"])?;
    namespace.apply_workspace("renamed", &spec)?;
    namespace.wait_reason("renamed", "NoChanges")?;
    world.break_pot("pot-a-4")?;
    namespace.request("renamed", "check")?;
    eventually("the object is created again", || Ok(app.objects()? == "pot-a-5"))
}
