//! Follows `docs/production.md` with `values-production.yaml`, against moto and a token service that checks subjects.
//!
//! The commands run as printed. The test adds only the node's chart values, the mock's endpoints and each command's user.

use std::fs;
use std::net::SocketAddr;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cluster::Api;
use ashlar_testkit::layout;
use ashlar_testkit::testbed::moto::Moto;
use ashlar_testkit::testbed::token_service::{Role, TokenService};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::aws::start_moto;
use crate::environment::{apply_manifest, get, kubectl, variable};
use crate::installation::Installation;

const READ_ROLE: &str = "team-a-read";
const WRITE_ROLE: &str = "team-a-write";
const ADMINISTRATOR: &str = "";
const ALICE: &str = "--as=alice --as-group=developers --as-group=sre";
const BOB: &str = "--as=bob --as-group=developers --as-group=sre";

/// The node has no DNS and does not route Services, so Jobs reach the provider cache at the Pod's address. It builds
/// images with Buildah, and needs no registry for them.
const PRELUDE: &str = r#"
exec 2>&1 <<< yes
IMAGE=localhost/ashlar
kubectl() { command kubectl "$@" $IMPERSONATION; }
docker() {
  case $1 in
  build) "$ASHLAR_NODE_BUILD" "$5" "$2" "$3" --file "$DOCKERFILE" ;;
  push) ;;
  esac
}
helm() {
  "$ASHLAR_HELM" "$@" --set "$REGISTRY_VALUES" \
    --set 'extraEnv[0].name=POD_IP,extraEnv[0].valueFrom.fieldRef.fieldPath=status.podIP' \
    --set 'extraArgs[0]=--job-provider-cache-host=$(POD_IP)'
}
"#;

#[test]
#[ignore = "needs the AWS provider, which CI does not install"]
fn long_production_guide_works_as_printed() -> Result<()> {
    let mut guide = Guide::open()?;
    let moto = start_moto()?;
    define_monitoring_kinds()?;
    guide.run(ADMINISTRATOR, "docker build")?;
    guide.run(ADMINISTRATOR, "helm install")?;
    kubectl("create namespace team-a")?;
    guide.run(ADMINISTRATOR, "onboard")?;
    guide.run(ADMINISTRATOR, "create secret")?;

    let aws = guide.create_roles(&moto)?;
    guide.save_workspace(&moto, &aws)?;
    guide.run(ALICE, "apply")?;
    assert!(!guide.attempt(ALICE, "approve")?.status.success());
    assert_eq!(roles_since(&aws, 0)?, [READ_ROLE]);
    let planned = aws.calls().len();
    guide.run(BOB, "approve")?;
    assert_eq!(roles_since(&aws, planned)?, [WRITE_ROLE]);
    let applied = aws.calls().len();
    assert!(get("-n team-a secret orders")?["data"]["arn"].is_string());
    ensure_a_job_applied_with_the_approval_of_bob()?;

    guide.run(ADMINISTRATOR, "backup")?;
    ensure_the_backup_has_the_encrypted_state_and_no_key(&guide)?;
    guide.run(ADMINISTRATOR, "prometheusrule")?;

    guide.tag = "shell";
    guide.run(ADMINISTRATOR, "helm upgrade")?;
    let pulls = kubectl("-n team-a-infra get events --field-selector=reason=Pulled")?;
    assert!(pulls.contains("localhost/ashlar:shell"), "{pulls}");
    kubectl("get planpolicy ashlar-two-person")?;
    assert_eq!(roles_since(&aws, applied)?, [READ_ROLE]);
    assert!(
        aws.calls()[applied..]
            .iter()
            .any(|call| call.action == "GetTopicAttributes")
    );
    assert_eq!(guide.blocks, [""; 0], "the test skips these blocks");
    Ok(())
}

/// The roles of the calls from this index on. Fails if one was denied.
fn roles_since(aws: &TokenService, start: usize) -> Result<Vec<String>> {
    let calls = aws.calls().split_off(start);
    ensure!(calls.iter().all(|call| call.is_allowed), "{calls:#?}");
    let mut roles = Vec::from_iter(calls.into_iter().map(|call| call.role));
    roles.dedup();
    Ok(roles)
}

/// Stands in for the CRDs of the Prometheus Operator.
fn define_monitoring_kinds() -> Result<()> {
    for kind in ["ServiceMonitor", "PrometheusRule"] {
        let plural = format!("{}s", kind.to_lowercase());
        let name = format!("{plural}.monitoring.coreos.com");
        let schema = json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
        apply_manifest(&json!({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": name},
            "spec": {
                "group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": schema}}],
            },
        }))?;
        kubectl(&format!("wait crd/{name} --for=condition=Established"))?;
    }
    Ok(())
}

fn ensure_a_job_applied_with_the_approval_of_bob() -> Result<()> {
    let approvers = kubectl("-n team-a-infra get runs --output=jsonpath={..approval.approvers[*].username}")?;
    assert_eq!(approvers, "bob");
    // The operator deletes a finished Job, but its events remain.
    let events = kubectl("-n team-a-infra get events --field-selector=reason=SuccessfulCreate")?;
    ensure!(events.contains("job/orders-apply-"), "{events}");
    Ok(())
}

fn ensure_the_backup_has_the_encrypted_state_and_no_key(guide: &Guide) -> Result<()> {
    let secret = get("-n team-a-infra secret tfstate-default-orders")?;
    let state = secret["data"]["tfstate"]
        .as_str()
        .context("the Secret has no state")?;
    ensure!(
        STANDARD.decode(state)?.starts_with(b"ashlar-encrypted-"),
        "the state is not encrypted"
    );

    let secrets = fs::read_to_string(guide.path("backup/secrets.json"))?;
    let key = STANDARD.encode(fs::read(guide.path("team-a.key"))?);
    ensure!(secrets.contains(state), "the backup lacks the state");
    ensure!(!secrets.contains(&key), "the backup contains the key");
    let workspaces: Value = serde_json::from_slice(&fs::read(guide.path("backup/workspaces.json"))?)?;
    assert_eq!(workspaces["items"][0]["metadata"]["name"], "orders");
    Ok(())
}

/// A reader's progress through the page. Dropping it removes the objects that would affect later tests.
struct Guide {
    /// The remaining code blocks. Each starts with its language.
    blocks: Vec<String>,
    tag: &'static str,
    /// Also the working directory.
    home: TempDir,
    installation: Installation,
}

impl Guide {
    fn open() -> Result<Self> {
        let page = fs::read_to_string(layout::root().join("docs/production.md"))?;
        let blocks = page.split("```").skip(1).step_by(2).map(str::to_owned);
        let guide = Self {
            blocks: blocks.collect(),
            tag: "production",
            home: tempfile::tempdir()?,
            installation: Installation::prepare()?,
        };
        symlink(layout::root().join("charts"), guide.path("charts"))?;
        symlink(variable("ASHLAR_BIN")?, guide.path("kubectl-ashlar"))?;
        fs::copy(
            guide.path("charts/ashlar/values-production.yaml"),
            guide.path("values.yaml"),
        )?;
        Ok(guide)
    }

    fn path(&self, relative: &str) -> PathBuf {
        self.home.path().join(relative)
    }

    /// Takes the next block if it has this language.
    fn take(&mut self, language: &str) -> Option<String> {
        let body = self.blocks.first()?.strip_prefix(language)?.to_owned();
        self.blocks.remove(0);
        Some(body)
    }

    /// Starts a token service with the guide's two trust policies.
    fn create_roles(&mut self, moto: &Moto) -> Result<TokenService> {
        let mut roles = Vec::new();
        for name in [READ_ROLE, WRITE_ROLE] {
            let statement: Value =
                serde_json::from_str(&self.take("json").context("expected a trust policy")?)?;
            let condition = |key: &str| {
                statement["Condition"]["StringEquals"][key]
                    .as_str()
                    .unwrap_or_default()
                    .to_owned()
            };
            roles.push(Role {
                name: name.to_owned(),
                subject: condition("ISSUER:sub"),
                audience: condition("ISSUER:aud"),
                may_write: name == WRITE_ROLE,
            });
        }
        let api = Api::of(Path::new(&variable("KUBECONFIG")?));
        TokenService::start(SocketAddr::new(moto.address.ip(), 0), api, roles, moto.address)
    }

    fn save_workspace(&mut self, moto: &Moto, aws: &TokenService) -> Result<()> {
        let mut manifest: Value = serde_saphyr::from_str(&self.take("yaml").context("expected a manifest")?)?;
        let env = manifest["spec"]["env"]
            .as_array_mut()
            .context("the Workspace has no env")?;
        env.extend(
            moto.web_identity_env()
                .map(|(name, value)| json!({"name": name, "value": value.replace(&moto.url, &aws.url())})),
        );
        Ok(fs::write(self.path("workspace.yaml"), manifest.to_string())?)
    }

    fn run(&mut self, user: &str, keyword: &str) -> Result<()> {
        let output = self.attempt(user, keyword)?;
        ensure!(
            output.status.success(),
            "{keyword}: {}",
            String::from_utf8_lossy(&output.stdout)
        );
        Ok(())
    }

    /// Runs the next block, which must contain `keyword`, and checks the output that the page shows for it.
    fn attempt(&mut self, user: &str, keyword: &str) -> Result<Output> {
        let script = self.take("sh").filter(|script| script.contains(keyword));
        let script = script.with_context(|| format!("expected a sh block with {keyword:?}"))?;
        let output = Command::new("bash")
            .args(["-euo", "pipefail", "-c", &format!("{PRELUDE}{script}")])
            .current_dir(&self.home)
            .env("HOME", self.home.path())
            .env(
                "PATH",
                format!("{}:{}", self.home.path().display(), variable("PATH")?),
            )
            .env("DOCKERFILE", layout::root().join("Dockerfile"))
            .env("REGISTRY_VALUES", self.installation.registry_values())
            .envs([("TAG", self.tag), ("IMPERSONATION", user)])
            .output()?;
        let printed = String::from_utf8_lossy(&output.stdout);
        for line in self.take("text").unwrap_or_default().lines() {
            ensure!(
                line == "..." || printed.contains(line),
                "{script}did not print {line:?}:\n{printed}"
            );
        }
        Ok(output)
    }
}

impl Drop for Guide {
    #[expect(
        clippy::print_stderr,
        reason = "the test harness shows this output when a test fails"
    )]
    fn drop(&mut self) {
        for line in [
            "-n team-a-infra get workspaces,runs,pods",
            "-n team-a-infra get events --field-selector=type=Warning,reason!=MissingClusterDNS",
            "-n team-a-infra delete workspaces --all --timeout=1m",
            "-n team-a-infra delete secrets --all",
            "delete namespace team-a team-a-infra --timeout=2m",
            // Helm does not own the policy before the first upgrade.
            "delete planpolicy ashlar-two-person",
        ] {
            eprintln!(
                "$ kubectl {line}\n{}",
                kubectl(line).unwrap_or_else(|error| error.to_string())
            );
        }
    }
}
