//! Follows `docs/migration.md`, by running its shell blocks against states that Terraform and OpenTofu wrote.

use std::{env, fs, os::unix::fs::symlink, process::Command, thread::sleep};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, Flux, Hosts, Namespace, Operator, output};
use ashlar_testkit::{layout, object_server::ObjectServer, release, tools};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    backend_server::BackendServer,
    team::{ACTIVATION_DELAY, assert_fails},
};

const MODULE: &str = r#"
variable "prefix" { default = "a" }
resource "random_pet" "name" { prefix = "${var.prefix}-${terraform.workspace}" }
output "name" { value = random_pet.name.id }
output "size" { value = 3 }
output "unlisted" { value = "a" }
"#;

/// A user's shell, in a directory with the module.
struct Shell<'a> {
    namespace: &'a Namespace,
    directory: TempDir,
}

impl<'a> Shell<'a> {
    fn new(namespace: &'a Namespace, backend: &str) -> Result<Self> {
        let directory = tempfile::tempdir()?;
        let bin = directory.path().join("bin");
        fs::create_dir(&bin)?;
        for (name, variable) in [
            ("ashlar", "ASHLAR_BIN"),
            ("kubectl-ashlar", "ASHLAR_BIN"),
            ("terraform", "ASHLAR_TERRAFORM"),
            ("tofu", "ASHLAR_TOFU"),
        ] {
            symlink(env::var_os(variable).context(variable)?, bin.join(name))?;
        }
        symlink(tools::kubectl()?, bin.join("kubectl"))?;
        fs::write(directory.path().join("main.tf"), MODULE)?;
        fs::write(
            directory.path().join("backend.tf"),
            format!("terraform {{\n{backend}\n}}\n"),
        )?;

        // The scripts create Operations.
        sleep(ACTIVATION_DELAY);
        Ok(Self { namespace, directory })
    }

    /// Returns the standard output and error. The namespace `team-a` is replaced with the scenario's.
    fn run(&self, script: &str) -> Result<String> {
        let terraform = self.namespace.bench.terraform()?;
        let path = format!("{}/bin:{}", self.directory.path().display(), env::var("PATH")?);
        let result = Command::new("sh")
            .args(["-ec", &script.replace("team-a", &self.namespace.name)])
            .envs(
                terraform
                    .get_envs()
                    .filter_map(|(name, value)| Some((name, value?))),
            )
            .env("PATH", path)
            .env("KUBECONFIG", &self.namespace.bench.kubeconfig)
            .current_dir(&self.directory)
            .output()?;
        let text = String::from_utf8([result.stdout, result.stderr].concat())?;
        ensure!(result.status.success(), "{script}\n{text}");
        Ok(text)
    }

    /// Runs the page's shell block that contains `marker`.
    fn follow(&self, marker: &str) -> Result<String> {
        self.run(&block(marker)?)
    }
}

/// The page's first shell block that contains `marker`.
fn block(marker: &str) -> Result<String> {
    let page = fs::read_to_string(layout::root().join("docs/migration.md"))?;
    let mut blocks = page.split("```").filter_map(|block| block.strip_prefix("sh\n"));
    let found = blocks.find(|block| block.contains(marker));
    Ok(found.context(marker.to_owned())?.to_owned())
}

/// The parts of tofu-controller's CRD that the plugin depends on.
fn install_crd(namespace: &Namespace) -> Result<()> {
    let name = "terraforms.infra.contrib.fluxcd.io";
    let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
    let crd = json!({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": name},
        "spec": {
            "group": "infra.contrib.fluxcd.io", "scope": "Namespaced",
            "names": {"kind": "Terraform", "plural": "terraforms"},
            "versions": [{"name": "v1alpha2", "served": true, "storage": true, "schema": schema}],
        },
    });
    namespace.apply(&crd.to_string())?;
    release::wait_for_crds(&namespace.bench.kubeconfig)
}

fn terraform_object(name: &str, mut spec: Value) -> Value {
    spec["sourceRef"] = json!({"kind": "GitRepository", "name": "infra"});
    json!({
        "apiVersion": "infra.contrib.fluxcd.io/v1alpha2", "kind": "Terraform",
        "metadata": {"name": name, "finalizers": ["finalizers.tf.contrib.fluxcd.io"]}, "spec": spec,
    })
}

/// Applies the module with the backend that tofu-controller configures for an object of this name.
fn apply_as_tofu_controller<'a>(
    namespace: &'a Namespace,
    program: &str,
    name: &str,
    workspace: &str,
) -> Result<Shell<'a>> {
    let backend = format!(
        "backend \"kubernetes\" {{\nsecret_suffix = {name:?}\nnamespace = {:?}\nlabels = {{ team = \"a\" }}\n}}",
        namespace.name
    );
    let shell = Shell::new(namespace, &backend)?;
    shell.run(&format!(
        "{program} init; {program} workspace select -or-create {workspace}; {program} apply -auto-approve -var prefix=b"
    ))?;
    Ok(shell)
}

#[test]
#[ignore = "needs a build of Flux's source-controller"]
fn tofu_controller_objects_are_adopted_without_changes() -> Result<()> {
    let bench = Bench::private()?;
    let (namespace, hosts) = (Namespace::new(&bench, "migrate")?, Hosts::start()?);
    let shell = apply_as_tofu_controller(&namespace, "terraform", "network", "default")?;
    // A Workspace of this name has another suffix by default.
    apply_as_tofu_controller(&namespace, "tofu", "region-1", "blue")?;
    let name = shell.run("terraform output -raw name")?;
    install_crd(&namespace)?;
    let network = json!({
        "interval": "1h", "path": "./live", "approvePlan": "auto", "destroyResourcesOnDeletion": true,
        "tfVarsFiles": ["envs/prod.tfvars"],
        "writeOutputsToSecret": {"name": "network-outputs", "outputs": ["name", "size:count"]},
    });
    let region = json!({
        "path": "live", "workspace": "blue", "varsFrom": [{"kind": "ConfigMap", "name": "vars", "varsKeys": ["p:prefix"]}],
        "dependsOn": [{"name": "network"}],
    });
    let custom = json!({"path": "live", "backendConfig": {"customConfiguration": "backend \"s3\" {}"}});
    for (name, spec) in [("network", network), ("region-1", region), ("custom", custom)] {
        namespace.apply(&terraform_object(name, spec).to_string())?;
    }
    shell.run("kubectl -n team-a create configmap vars --from-literal=p=b")?;
    shell.run("kubectl -n team-a create secret generic network-outputs --from-literal=name=old")?;
    let snapshot = "kubectl -n team-a get terraform/network secret/tfstate-default-network \
        -o 'jsonpath={.items[*].spec}{.items[*].data}'";
    let before = shell.run(snapshot)?;

    let _flux = Flux::start(&namespace)?;
    hosts.commit(
        "infra",
        &[("live/main.tf", MODULE), ("envs/prod.tfvars", "prefix = \"b\"")],
    )?;
    let url = format!("http://{}/git/infra.git", hosts.address("http"));
    let repository = json!({
        "apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "metadata": {"name": "infra"},
        "spec": {"url": url, "ref": {"branch": "main"}, "interval": "1h"},
    });
    namespace.apply(&repository.to_string())?;
    let _operator = Operator::start(&namespace, &[])?;

    let notes = shell.follow("kubectl ashlar migrate")?;
    assert!(
        notes.contains("spec.destroyResourcesOnDeletion: not mapped") && !notes.contains("region-1"),
        "{notes}"
    );
    shell.run("kubectl ashlar migrate -A | kubectl apply -f -")?;
    assert_fails(
        shell.run("kubectl ashlar migrate -n team-a absent"),
        "\"absent\" was not found",
    );
    for name in ["network", "region-1"] {
        let workspace = namespace.wait_reason(name, "NoChanges")?;
        assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
        assert_eq!(workspace["spec"]["mode"], "PlanOnly");
    }
    assert!(namespace.wait_reason("custom", "Suspended")?["status"]["plan"].is_null());
    assert_eq!(shell.run(snapshot)?, before);
    shell.run("terraform plan -detailed-exitcode -var prefix=b")?;

    shell.follow("destroyResourcesOnDeletion")?;
    shell.follow("ashlar.dev/outputs-of")?;
    namespace.wait_reason("network", "NoChanges")?;
    shell.follow("finalizers")?;
    assert!(namespace.get("terraform", "network")?.is_none());
    let published =
        "kubectl -n team-a get secret network-outputs -o 'go-template={{.data.name | base64decode}}'";
    assert_eq!(shell.run(published)?, name);
    let secret = namespace.get("secret", "network-outputs")?.context("no Secret")?;
    let keys = secret["data"].as_object().context("no data")?.keys();
    assert_eq!(Vec::from_iter(keys), ["count", "count__type", "name"]);

    // Terraform finds the state by its labels, so this also shows that they survive an apply.
    let change =
        json!({"spec": {"approval": {"policy": "Auto"}, "variables": [{"name": "prefix", "value": "c"}]}});
    namespace.patch("network", &change)?;
    let applied = namespace.wait_reason("network", "Applied")?;
    assert_eq!(
        output(&applied, "name")?,
        shell.run("terraform output -raw name")?
    );
    Ok(())
}

#[test]
fn manifests_are_converted_with_their_values_intact() -> Result<()> {
    let namespace = Namespace::without_release(&Bench::open()?, "migrate-files")?;
    let shell = Shell::new(&namespace, "")?;
    let values =
        json!(["on", "n", "0644", "1e3", "1_000", "null", "2026-01-01", "", "a\n b\n", 1.5, {"y": null}]);
    let mut branch = terraform_object("pr", json!({}));
    branch["metadata"]["labels"] = json!({"infra.weave.works/branch-planner": "true"});
    let objects = [
        terraform_object("plain", json!({"values": values})),
        terraform_object("hostile", json!({"values": "a\u{202e}b", "\u{1b}[2J\n": 1})),
        terraform_object(
            "twin",
            json!({"backendConfig": {"secretSuffix": "plain", "inClusterConfig": true}}),
        ),
        terraform_object("invalid", json!({"workspace": "prod/eu"})),
        branch,
    ];
    let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
    fs::write(shell.directory.path().join("list.json"), list.to_string())?;
    let text = shell
        .run("kubectl ashlar migrate -n team-a -f - <list.json >out.yaml || echo status $?; cat out.yaml")?;
    for part in [
        "status 1",
        "Failed to convert 1 of 5",
        "pr: skipped",
        "plain has the same state Secret",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!text.contains(['\u{1b}', '\u{202e}']), "{text}");
    shell.run("kubectl create -f out.yaml")?;
    for (name, expected) in [("plain", values), ("hostile", json!("a\u{202e}b"))] {
        assert_eq!(
            namespace.workspace(name)?["spec"]["variables"][0]["value"],
            expected
        );
    }
    assert_fails(
        shell.run("kubectl ashlar migrate -f out.yaml"),
        "contains no Terraform object",
    );
    Ok(())
}

#[test]
fn a_stack_with_an_s3_state_is_adopted() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "adopt-s3")?;
    let (hosts, objects) = (Hosts::start()?, ObjectServer::start()?);
    let state = json!({
        "version": 4, "terraform_version": "1.15.5", "serial": 7, "lineage": "original", "resources": [],
        "outputs": {"size": {"value": 3, "type": "number"}},
    });
    objects.put("states/network", state.to_string().into_bytes());
    let module = r#"
output "size" { value = 3 }
terraform {
  backend "s3" {
    bucket         = "states"
    key            = "network"
    region         = "eu-west-1"
    use_path_style = true
    endpoints      = { s3 = "URL" }
  }
}
"#
    .replace("URL", &objects.url());
    hosts.commit("infra", &[("stacks/network/main.tf", module.as_str())])?;
    let _operator = Operator::start(&namespace, &[])?;

    let script = [
        format!("git clone http://{}/git/infra.git", hosts.address("http")),
        "cd infra".to_owned(),
        "AWS_ACCESS_KEY_ID=test-access-key AWS_SECRET_ACCESS_KEY=test-secret-key".to_owned(),
        "GIT_USER=test-user GIT_TOKEN=test-token".to_owned(),
        // The scenario's namespace already exists.
        block("create secret")?.replace("create namespace", "get namespace"),
        block("kubectl ashlar create stacks/network")?,
        block("kubectl ashlar plan")?,
        format!("echo yes | {}", block("kubectl ashlar cutover")?),
    ];
    let text = Shell::new(&namespace, "")?.run(&script.join("\n"))?;
    for line in ["No changes.", "The Secret now holds the state of record."] {
        assert!(text.contains(line), "{text}");
    }
    let workspace = namespace.workspace("network")?;
    assert_eq!(workspace["spec"]["mode"], "Manage");
    assert_eq!(workspace["status"]["state"]["lineage"], "original");
    assert_eq!(workspace["status"]["replica"]["phase"], "Current");
    Ok(())
}

#[test]
fn the_pipeline_copies_a_state_from_another_backend() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "pipeline")?;
    let server = BackendServer::start()?;
    let backend = format!("backend \"http\" {{ address = \"{}/http/stored\" }}", server.url);
    let shell = Shell::new(&namespace, &backend)?;
    shell.run("terraform init")?;
    assert!(
        shell
            .follow("terraform state pull")?
            .contains("the input has no resources")
    );
    assert!(namespace.get("secret", "tfstate-default-network")?.is_none());

    shell.run("terraform apply -auto-approve")?;
    let _operator = Operator::start(&namespace, &[])?;
    let files = json!({"main.tf": MODULE, "backend.tf": format!("terraform {{\n{backend}\n}}\n")});
    let spec = json!({"source": {"inline": {"files": files}}, "approval": {"policy": "Auto"}});
    namespace.apply_workspace("network", &spec)?;
    namespace.wait_reason("network", "StateElsewhere")?;
    assert!(
        shell
            .follow("terraform state pull")?
            .contains("1 resource instance")
    );
    let workspace = namespace.wait_reason("network", "NoChanges")?;
    assert_eq!(
        output(&workspace, "name")?,
        shell.run("terraform output -raw name")?
    );
    Ok(())
}
