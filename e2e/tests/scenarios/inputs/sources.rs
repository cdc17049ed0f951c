//! Remote sources: Git over SSH, Flux sources, OCI artifacts, and modules from a private registry.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Flux, Hosts, Namespace, Operator, condition, message, reason};
use ashlar_testkit::layout;
use serde_json::{Value, json};

use crate::kiln;

const MAIN: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
resource "kiln_pot" "it" {
  name  = "it"
  glaze = trimspace(file("${path.module}/glaze.txt"))
}
"#;

fn secret(name: &str, data: &[(&str, &str)]) -> String {
    let data: serde_json::Map<String, Value> = data
        .iter()
        .map(|(key, text)| ((*key).to_owned(), json!(text)))
        .collect();
    json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data}).to_string()
}

fn workspace(namespace: &Namespace, source: Value, spec: Value) -> String {
    let mut spec = spec;
    spec["source"] = source;
    kiln::workspace(namespace, "", spec)
}

/// Checks that the API server accepts an example manifest.
fn validate_example(namespace: &Namespace, name: &str) -> Result<()> {
    let file = layout::root().join(format!("examples/sources/{name}.yaml"));
    let file = file.to_str().context("the path is not valid UTF-8")?;
    namespace
        .kubectl(&["apply", "--dry-run=server", "-f", file])
        .map(drop)
}

/// Waits until `SourceReady` has this reason and a message that contains `expected`. Returns the message.
fn wait_source_error(namespace: &Namespace, expected_reason: &str, expected: &str) -> Result<String> {
    namespace.wait(
        kiln::NAME,
        &format!("SourceReady reports {expected_reason}: {expected}"),
        |workspace| {
            let text = message(workspace, "SourceReady");
            let is_expected = reason(workspace, "SourceReady").as_deref() == Some(expected_reason)
                && text.contains(expected);
            is_expected.then(|| text.to_owned())
        },
    )
}

/// Waits until this revision is fetched and any resulting plan has finished.
fn wait_fetched(namespace: &Namespace, revision: &str) -> Result<Value> {
    namespace.wait(kiln::NAME, &format!("{revision} is fetched"), |workspace| {
        let current = workspace["status"]["source"]["revision"].as_str()?;
        (current.contains(revision) && condition(workspace, "Reconciling").is_none())
            .then(|| workspace.clone())
    })
}

/// Waits until the plan was applied and the pot has this glaze.
fn wait_glaze(namespace: &Namespace, glaze: &str) -> Result<()> {
    namespace.wait(kiln::NAME, &format!("the pot is {glaze}"), |workspace| {
        let done = workspace["status"]["plan"]["standing"] == "Applied"
            && condition(workspace, "Ready").as_deref() == Some("True");
        let pot = namespace.world.pot("pot-it-1").ok()?;
        (done && pot["attributes"]["glaze"] == glaze).then_some(())
    })
}

#[test]
fn a_repository_is_fetched_over_ssh_with_a_deploy_key() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "git")?;
    let hosts = Hosts::start()?;
    let _operator = Operator::start(&namespace, &[])?;
    let shelf = "output \"of\" {\n  value = path.module\n}\n";
    hosts.commit("shelf", &[("parts/shelf/main.tf", shelf)])?;
    let calls = format!(
        "module \"shelf\" {{\n  source = \"git::http://{}/git/shelf.git//parts/shelf\"\n}}\n\
         module \"lid\" {{\n  source = \"../parts/lid\"\n}}\n\
         output \"it\" {{\n  value = \"${{module.shelf.of}} ${{module.lid.of}}\"\n}}\n",
        hosts.address("http")
    );
    let lid = "output \"of\" {\n  value = file(\"${path.module}/name\")\n}\n";
    let first = hosts.commit(
        "pots",
        &[
            ("deploy/main.tf", &format!("{MAIN}{calls}")),
            ("deploy/glaze.txt", "blue\n"),
            ("parts/lid/main.tf", lid),
            ("parts/lid/name", "lid"),
            ("README.md", "one"),
        ],
    )?;
    let key = hosts.text("deploy_key")?;
    // A known_hosts entry with the server's name and a different host's key.
    let known = hosts.text("known_hosts")?;
    let name = known.split_whitespace().next().context("known_hosts is empty")?;
    let other = "AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
    let wrong = format!("{name} ssh-ed25519 {other}\n");
    namespace.apply(&secret("deploy", &[("identity", &key), ("known_hosts", &wrong)]))?;
    let url = format!("ssh://git@{}/pots", hosts.address("ssh"));
    let source = json!({
        "git": {"url": url, "ref": {"branch": "main"}, "secretRef": {"name": "deploy"}, "interval": "1h"},
        "path": "./deploy",
    });
    let spec = json!({"approval": {"policy": "Manual"}, "deletionPolicy": "Destroy", "retryInterval": "10m"});
    namespace.apply(&workspace(&namespace, source, spec))?;
    let error = wait_source_error(&namespace, "SourceFailed", "does not match known_hosts")?;
    assert!(!error.contains("PRIVATE KEY"), "{error}");
    assert_eq!(
        reason(&namespace.workspace(kiln::NAME)?, "Ready").as_deref(),
        Some("SourceFailed")
    );

    // Changed credentials are tried immediately, regardless of the retry interval.
    namespace.apply(&secret("deploy", &[("identity", &key), ("known_hosts", &known)]))?;
    let digest = namespace.pending(kiln::NAME, "")?;
    let before = wait_fetched(&namespace, &first)?;
    namespace.approve(kiln::NAME, &digest)?;
    wait_glaze(&namespace, "blue")?;

    let outputs = namespace.workspace(kiln::NAME)?["status"]["outputs"].clone();
    assert_eq!(
        outputs[0]["value"],
        "\".terraform/modules/shelf/parts/shelf lid\""
    );

    // A file that no plan can read changes nothing but the revision.
    let second = hosts.commit("pots", &[("README.md", "two")])?;
    namespace.request(kiln::NAME, "two")?;
    let after = wait_fetched(&namespace, &second)?;
    assert_eq!(
        after["status"]["source"]["configDigest"],
        before["status"]["source"]["configDigest"]
    );
    assert_eq!(
        after["status"]["inputs"]["digest"],
        before["status"]["inputs"]["digest"]
    );
    hosts.commit("pots", &[("deploy/glaze.txt", "green\n")])?;
    namespace.request(kiln::NAME, "three")?;
    let digest = namespace.pending(kiln::NAME, &digest)?;
    assert_eq!(
        namespace.workspace(kiln::NAME)?["status"]["plan"]["summary"]["text"],
        "+0 ~1 -0"
    );
    namespace.approve(kiln::NAME, &digest)?;
    wait_glaze(&namespace, "green")?;

    // If the repository is unavailable, the destroy uses the last applied configuration.
    drop(hosts);
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    let digest = namespace.pending(kiln::NAME, &digest)?;
    assert_eq!(
        namespace.workspace(kiln::NAME)?["status"]["plan"]["kind"],
        "Destroy"
    );
    namespace.approve(kiln::NAME, &digest)?;
    namespace.wait_gone(kiln::NAME)?;
    assert_eq!(namespace.world.pots()?, Vec::<String>::new());
    Ok(())
}

fn repository(hosts: &Hosts) -> String {
    json!({
        "apiVersion": "source.toolkit.fluxcd.io/v1",
        "kind": "GitRepository",
        "metadata": {"name": "pots"},
        "spec": {
            "url": format!("http://{}/git/pots.git", hosts.address("http")),
            "ref": {"branch": "main"},
            "interval": "1h",
        },
    })
    .to_string()
}

/// Requests an immediate fetch from Flux.
fn reconcile(namespace: &Namespace, token: &str) -> Result<()> {
    let annotation = format!("reconcile.fluxcd.io/requestedAt={token}");
    let line = [
        "annotate",
        "--overwrite",
        "gitrepositories.source.toolkit.fluxcd.io",
        "pots",
        &annotation,
    ];
    namespace.kubectl(&line).map(drop)
}

/// Sets the artifact in the status of the ExternalArtifact, as its controller would.
fn set_artifact(namespace: &Namespace, url: &str, digest: &str) -> Result<()> {
    let artifact = json!({
        "url": url,
        "digest": digest,
        "revision": format!("v1@{digest}"),
        "path": "p",
        "lastUpdateTime": "2026-01-01T00:00:00Z",
    });
    let patch = json!({"status": {"artifact": artifact}}).to_string();
    let kind = "externalartifacts.source.toolkit.fluxcd.io";
    let line = [
        "patch",
        kind,
        "given",
        "--subresource=status",
        "--type=merge",
        "-p",
        &patch,
    ];
    namespace.kubectl(&line).map(drop)
}

#[test]
#[ignore = "needs a build of Flux's source-controller"]
fn flux_sources_are_watched_and_their_artifacts_verified() -> Result<()> {
    let bench = Bench::private()?;
    let namespace = Namespace::new(&bench, "flux")?;
    let hosts = Hosts::start()?;
    let _operator = Operator::start(&namespace, &[])?;
    let first = hosts.commit(
        "pots",
        &[
            (
                "live/main.tf",
                &format!("{MAIN}module \"m\" {{\n  source = \"../parts/none\"\n}}\n"),
            ),
            ("README.md", "one"),
        ],
    )?;
    let reference =
        |kind: &str, name: &str| json!({"sourceRef": {"kind": kind, "name": name}, "path": "live"});
    let manual = json!({"approval": {"policy": "Manual"}});
    namespace.apply(&workspace(
        &namespace,
        reference("GitRepository", "pots"),
        manual.clone(),
    ))?;
    wait_source_error(&namespace, "SourceNotReady", "Install Flux")?;

    // The operator detects Flux even if Flux is installed after the operator has started.
    let _flux = Flux::start(&namespace)?;
    validate_example(&namespace, "flux")?;
    namespace.apply(&repository(&hosts))?;
    wait_fetched(&namespace, &first)?;
    let second = hosts.commit("pots", &[("live/main.tf", MAIN), ("live/glaze.txt", "blue")])?;
    reconcile(&namespace, "two")?;
    let digest = namespace.pending(kiln::NAME, "")?;
    let before = wait_fetched(&namespace, &second)?;

    // A commit that changes only unrelated files leaves the plan and its digest valid.
    let third = hosts.commit("pots", &[("README.md", "two")])?;
    reconcile(&namespace, "three")?;
    let after = wait_fetched(&namespace, &third)?;
    assert_eq!(after["status"]["plan"], before["status"]["plan"]);
    namespace.approve(kiln::NAME, &digest)?;
    wait_glaze(&namespace, "blue")?;

    // A commit that changes the module's files triggers a plan without a request.
    hosts.commit("pots", &[("live/glaze.txt", "green")])?;
    reconcile(&namespace, "four")?;
    let digest = namespace.pending(kiln::NAME, &digest)?;
    namespace.approve(kiln::NAME, &digest)?;
    wait_glaze(&namespace, "green")?;

    // A source that starts to fail retains its artifact.
    let missing_branch = r#"{"spec": {"ref": {"branch": "missing"}}}"#;
    let kind = "gitrepositories.source.toolkit.fluxcd.io";
    namespace.kubectl(&["patch", kind, "pots", "--type=merge", "-p", missing_branch])?;
    wait_source_error(&namespace, "SourceNotReady", "its last artifact is used")?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;

    // Deleting the source destroys no resources.
    namespace.kubectl(&["delete", "gitrepositories.source.toolkit.fluxcd.io", "pots"])?;
    wait_source_error(&namespace, "SourceNotReady", "does not exist")?;
    assert_eq!(namespace.world.pots()?, ["pot-it-1"]);

    // A source in another namespace is rejected, and so is an artifact that does not match its digest.
    let elsewhere = json!({"sourceRef": {"kind": "GitRepository", "name": "pots", "namespace": "default"}});
    namespace.apply(&workspace(&namespace, elsewhere, manual.clone()))?;
    let stalled = namespace.wait_for(kiln::NAME, "Stalled", "True")?;
    let error = message(&stalled, "Ready");
    assert!(error.contains("--allow-cross-namespace-refs"), "{error}");
    let (archive, digest) = archive(&hosts, &[("live/main.tf", MAIN), ("live/glaze.txt", "white")])?;
    namespace.apply(
        &json!({
            "apiVersion": "source.toolkit.fluxcd.io/v1",
            "kind": "ExternalArtifact",
            "metadata": {"name": "given"},
            "spec": {"sourceRef": {"apiVersion": "v1", "kind": "ConfigMap", "name": "none"}},
        })
        .to_string(),
    )?;
    set_artifact(&namespace, &archive, &format!("sha256:{}", "0".repeat(64)))?;
    let auto = json!({"approval": {"policy": "Auto"}});
    namespace.patch(
        kiln::NAME,
        &json!({"spec": {"approval": {"policy": "Auto", "approvedPlan": null}}}),
    )?;
    namespace.apply(&workspace(
        &namespace,
        reference("ExternalArtifact", "given"),
        auto,
    ))?;
    wait_source_error(&namespace, "SourceFailed", "digest")?;
    assert_eq!(namespace.world.pot("pot-it-1")?["attributes"]["glaze"], "green");
    set_artifact(&namespace, &archive, &digest)?;
    wait_glaze(&namespace, "white")?;
    Ok(())
}

/// Archives files as Flux does, and serves the archive. Returns its URL and digest.
fn archive(hosts: &Hosts, files: &[(&str, &str)]) -> Result<(String, String)> {
    let packed = hosts.pack("given.tar.gz", files)?;
    Ok((
        format!("http://{}/archives/given.tar.gz", hosts.address("http")),
        packed,
    ))
}

#[test]
fn an_oci_artifact_is_fetched_and_polled_for_newer_versions() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "oci")?;
    let hosts = Hosts::start()?;
    hosts.write("oci-password", "robot:s3cret-word")?;
    let _operator = Operator::start(&namespace, &[])?;
    let first = hosts.push("pots:1.0.0", &[("main.tf", MAIN), ("glaze.txt", "blue")])?;
    let url = format!("oci://{}/pots", hosts.address("oci"));
    let source = |secret: Value| {
        let mut oci = json!({"url": url, "ref": {"semver": ">=1.0.0 <2.0.0"}, "interval": "30s"});
        oci["secretRef"] = secret;
        json!({ "oci": oci })
    };
    let auto = json!({"approval": {"policy": "Auto"}});
    namespace.apply(&workspace(&namespace, source(Value::Null), auto.clone()))?;
    wait_source_error(&namespace, "SourceFailed", "")?;
    let account = [("username", "robot"), ("password", "s3cret-word")];
    namespace.apply(&secret("robot", &account))?;
    namespace.apply(&workspace(&namespace, source(json!({"name": "robot"})), auto))?;
    wait_glaze(&namespace, "blue")?;
    let workspace = wait_fetched(&namespace, &first)?;
    assert!(!workspace["status"].to_string().contains("s3cret-word"));

    hosts.push("pots:2.0.0", &[("main.tf", MAIN), ("glaze.txt", "red")])?;
    let second = hosts.push("pots:1.1.0", &[("main.tf", MAIN), ("glaze.txt", "green")])?;
    // The registry is polled every 30 seconds.
    wait_fetched(&namespace, &second)?;
    wait_glaze(&namespace, "green")?;
    Ok(())
}

const CALLS: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
module "pot" {
  source  = "HOST/studio/pot/kiln"
  version = "~> 1.0"
}
module "shelf" {
  source = "git::http://GIT/git/shelf.git//parts/shelf?ref=main"
}
output "folder" {
  value = module.pot.folder
}
"#;

const POT: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
resource "kiln_pot" "it" {
  name  = "it"
  glaze = trimspace(file("${path.module}/glaze.txt"))
}
module "inner" {
  source = "./inner"
}
output "folder" {
  value = "${path.module} ${module.inner.folder}"
}
"#;

#[test]
fn modules_of_a_private_registry_are_fetched_with_its_token_and_pinned() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "registry")?;
    let hosts = Hosts::start()?;
    let _operator = Operator::start(&namespace, &[])?;
    let publish = |version: &str, glaze: &str| -> Result<()> {
        let module = format!("modules/studio/pot/kiln/{version}");
        hosts.write(&format!("{module}/main.tf"), POT)?;
        hosts.write(&format!("{module}/glaze.txt"), glaze)?;
        let inner = "output \"folder\" {\n  value = path.module\n}\n";
        hosts.write(&format!("{module}/inner/main.tf"), inner)
    };
    publish("1.0.0", "white")?;
    publish("1.1.0", "blue")?;
    publish("2.0.0", "red")?;
    hosts.write("module-token", "t0ken-word")?;
    let shelf = hosts.commit(
        "shelf",
        &[("parts/shelf/main.tf", "output \"a\" {\n  value = 1\n}\n")],
    )?;
    let host = hosts.address("modules");
    let main = CALLS.replace("HOST", host).replace("GIT", hosts.address("http"));
    let inline = json!({"inline": {"files": {"main.tf": main}}});
    let manual = json!({"approval": {"policy": "Manual"}, "deletionPolicy": "Destroy"});

    // Without the token, the error reports only that credentials are required.
    let ca = hosts.text("ca.crt")?;
    namespace.apply(&secret("registry", &[("ca.crt", &ca)]))?;
    let mut spec = manual;
    spec["moduleCredentials"] = json!([{"host": host, "secretRef": {"name": "registry"}}]);
    namespace.apply(&workspace(&namespace, inline, spec))?;
    let error = wait_source_error(&namespace, "SourceFailed", "module.pot")?;
    assert!(error.contains("credential") || error.contains("401"), "{error}");
    namespace.apply(&secret(
        "registry",
        &[("ca.crt", &ca), ("bearerToken", "t0ken-word")],
    ))?;
    let digest = namespace.pending(kiln::NAME, "")?;
    let workspace = namespace.workspace(kiln::NAME)?;
    assert!(!workspace["status"].to_string().contains("t0ken-word"));
    let pins = &workspace["status"]["source"]["modules"];
    let source = format!("{host}/studio/pot/kiln");
    assert_eq!(
        (&pins[0]["source"], &pins[0]["version"]),
        (&json!(source), &json!("1.1.0"))
    );
    assert_eq!(pins[1]["revision"], shelf);

    // The approved plan uses the pinned modules, even after a new version is published and the branch moves.
    publish("1.2.0", "green")?;
    hosts.commit("shelf", &[("parts/shelf/main.tf", "output {")])?;
    namespace.request(kiln::NAME, "again")?;
    namespace.approve(kiln::NAME, &digest)?;
    wait_glaze(&namespace, "blue")?;
    let workspace = namespace.workspace(kiln::NAME)?;
    assert_eq!(
        workspace["status"]["outputs"][0]["value"],
        "\".terraform/modules/pot .terraform/modules/pot/inner\""
    );

    // The files stored with the plan are sufficient for a destroy.
    drop(hosts);
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    let digest = namespace.pending(kiln::NAME, &digest)?;
    namespace.approve(kiln::NAME, &digest)?;
    namespace.wait_gone(kiln::NAME)?;
    assert_eq!(namespace.world.pots()?, Vec::<String>::new());
    Ok(())
}

#[test]
fn the_api_server_rejects_invalid_sources() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "meant")?;
    let check = |source: Value, expected: &str| {
        let result = namespace.apply(&workspace(&namespace, source.clone(), json!({})));
        let error = result.err().map(|error| error.to_string()).unwrap_or_default();
        if expected.is_empty() {
            assert_eq!(error, "", "{source}");
        } else {
            assert!(error.contains(expected), "{source}: {error}");
        }
    };
    let git = |url: &str| json!({"url": url});
    let plain = git("https://host.test/r");
    check(json!({}), "exactly one of");
    check(
        json!({"git": plain, "oci": {"url": "oci://host.test/r"}}),
        "exactly one of",
    );
    check(
        json!({"inline": {"files": {"main.tf": ""}}, "path": "a"}),
        "path requires",
    );
    for path in ["/a", "..", "../a", "a/../b", "a/.."] {
        check(json!({"git": plain, "path": path}), "must be a relative path");
    }
    check(
        json!({"git": git("https://me:pw@host.test/r")}),
        "user and password in the Secret",
    );
    check(json!({"git": git("file:///etc")}), "spec.source.git.url");
    check(
        json!({"git": {"url": "https://host.test/r", "ref": {"branch": "a", "tag": "b"}}}),
        "one of branch, tag, semver and commit",
    );
    check(
        json!({"oci": {"url": "oci://host.test/r:tag"}}),
        "spec.source.oci.url",
    );
    check(
        json!({"oci": {"url": "oci://host.test/r", "ref": {"tag": "a", "semver": "b"}}}),
        "one of tag, semver and digest",
    );
    check(
        json!({"git": {"url": "https://host.test/r", "interval": "5s"}}),
        "from 30s to 8760h",
    );
    check(
        json!({"sourceRef": {"kind": "HelmRepository", "name": "x"}}),
        "spec.source.sourceRef.kind",
    );
    for path in [".", "./", "a/b", "a..b/..c"] {
        check(json!({"git": plain, "path": path}), "");
    }
    for name in ["git", "oci", "modules"] {
        validate_example(&namespace, name)?;
    }
    Ok(())
}

#[test]
fn sources_on_loopback_addresses_are_blocked() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "reach")?;
    let hosts = Hosts::start()?;
    hosts.commit("pots", &[("main.tf", MAIN)])?;
    // Overrides the test default, which permits loopback addresses.
    let _operator = Operator::start(&namespace, &["--permit-network", "192.0.2.0/24"])?;
    let (_, port) = hosts.address("http").split_once(':').context("no port")?;
    for (host, expected) in [
        (format!("127.0.0.1:{port}"), "loopback"),
        (format!("localhost:{port}"), "loopback"),
        (format!("[::ffff:127.0.0.1]:{port}"), "loopback"),
    ] {
        let source = json!({"git": {"url": format!("http://{host}/git/pots.git")}});
        namespace.apply(&workspace(&namespace, source, json!({})))?;
        wait_source_error(&namespace, "SourceFailed", expected)?;
    }
    Ok(())
}

#[test]
fn submodules_are_fetched_on_request_and_unrelated_files_are_ignored() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "submodules")?;
    let hosts = Hosts::start()?;
    let _operator = Operator::start(&namespace, &[])?;
    hosts.commit("shared", &[("glaze.txt", "blue")])?;
    let main = MAIN.replace("/glaze.txt", "/shared/glaze.txt");
    hosts.commit(
        "pots",
        &[("live/main.tf", &main), ("README.md", ""), ("readme.md", "")],
    )?;
    // Git records a nested repository as a submodule.
    let nested = hosts.path("work/pots/live/shared");
    std::fs::rename(hosts.path("work/shared"), &nested)?;
    std::os::unix::fs::symlink(hosts.path("git"), hosts.path("work/pots/absolute"))?;
    let modules = "[submodule \"shared\"]\npath = live/shared\nurl = ../shared.git\n";
    hosts.commit("pots", &[(".gitmodules", modules)])?;

    let url = format!("http://{}/git/pots.git", hosts.address("http"));
    let apply = |submodules: bool| {
        let source = json!({"git": {"url": url, "recurseSubmodules": submodules}, "path": "live"});
        namespace.apply(&workspace(
            &namespace,
            source,
            json!({"approval": {"policy": "Auto"}}),
        ))
    };
    apply(false)?;
    namespace.wait(kiln::NAME, "the submodule's file is missing", |workspace| {
        message(workspace, "Ready").contains("glaze.txt").then_some(())
    })?;
    apply(true)?;
    wait_glaze(&namespace, "blue")?;

    std::os::unix::fs::symlink(hosts.path("git"), hosts.path("work/pots/live/linked.tf"))?;
    let commit = hosts.commit("pots", &[])?;
    let pinned = json!({"spec": {"source": {"git": {"ref": {"commit": commit}}}}});
    namespace.patch(kiln::NAME, &pinned)?;
    wait_source_error(&namespace, "SourceFailed", "\"live/linked.tf\" points outside")?;
    Ok(())
}
