//! Where an installation gets its providers.

use anyhow::Result;
use serde_json::{Value, json};

use crate::environment::{get, registry_requests, wait_for};
use crate::installation::Installation;
use crate::workspace::Workspace;

#[test]
fn default_installation_runs_the_quickstart() -> Result<()> {
    let installation = Installation::new(&[])?;
    let earlier = registry_requests()?.len();
    let workspace = Workspace::quickstart()?;
    workspace.apply(&workspace.pending_plan()?)?;

    assert!(workspace.output("door")?.starts_with("ssh-ed25519 "));
    assert!(get("secret quickstart-outputs")?["data"]["rooms"].is_string());
    let requests = registry_requests()?.split_off(earlier);
    for provider in ["provider-random", "provider-tls"] {
        for suffix in [".zip", ".sig"] {
            assert!(
                requests
                    .lines()
                    .any(|path| path.contains(provider) && path.ends_with(suffix)),
                "{requests}"
            );
        }
    }
    let error = installation.exec("/bin/sh -c true").unwrap_err().to_string();
    assert!(error.contains("no such file"), "{error}");
    Ok(())
}

#[test]
fn disabled_downloads_never_contact_the_registry() -> Result<()> {
    let _installation = Installation::new(&["providers.downloads=false"])?;
    let earlier = registry_requests()?;
    let error = Workspace::quickstart()?.pending_plan().unwrap_err().to_string();
    assert!(
        error.contains("hashicorp/") && error.contains("providers.downloads"),
        "{error}"
    );
    assert_eq!(registry_requests()?, earlier);
    Ok(())
}

#[test]
fn installation_with_a_mirror_stays_offline() -> Result<()> {
    let _installation = Installation::new(&[
        "providerMirrors={/mirror}",
        "extraVolumes[0].name=mirror,extraVolumes[0].emptyDir.sizeLimit=1Mi",
        "extraVolumeMounts[0].name=mirror,extraVolumeMounts[0].mountPath=/mirror",
    ])?;
    let earlier = registry_requests()?;
    let error = Workspace::quickstart()?.pending_plan().unwrap_err().to_string();
    assert!(
        error.contains("hashicorp/") && error.contains("/mirror"),
        "{error}"
    );
    assert_eq!(registry_requests()?, earlier);
    Ok(())
}

/// A lock file from another platform has only the hash of the archive for this one. Only the image's record can match that.
#[test]
fn the_recorded_hashes_of_an_image_count_only_on_a_read_only_root() -> Result<()> {
    let values = "image.tag=shell,providerMirrors={/providers},providers.downloads=false,jobs.mode=required";
    let installation = Installation::new(&[values])?;
    let earlier = registry_requests()?;
    let directory = "/providers/registry.terraform.io/hashicorp/random";
    let version = installation.exec(&format!("ls {directory}"))?.trim().to_owned();
    let record: Value =
        serde_json::from_str(&installation.exec(&format!("cat {directory}/{version}/linux_amd64.json"))?)?;

    let create = |name, hash: &Value| {
        let lock = format!(
            "provider \"registry.terraform.io/hashicorp/random\" {{\n  version = {version:?}\n  hashes = [{hash}]\n}}\n"
        );
        let files = json!({"main.tf": r#"resource "random_pet" "it" {}"#, ".terraform.lock.hcl": lock});
        Workspace::create(name, &json!({"source": {"inline": {"files": files}}}))
    };
    let assert_mismatch = |workspace: Workspace| {
        let error = workspace.pending_plan().unwrap_err().to_string();
        assert!(error.contains("checksum"), "{error}");
    };

    let archive_hash = &record["hashes"][1];
    let workspace = create("recorded", archive_hash)?;
    workspace.apply(&workspace.pending_plan()?)?;
    assert_mismatch(create("altered", &json!(format!("zh:{}", "0".repeat(64))))?);

    installation.upgrade(&["securityContext.readOnlyRootFilesystem=false"], "3m")?;
    wait_for("the old Pod to stop", || {
        Ok((installation.pods()?.len() == 1).then_some(()))
    })?;
    assert_mismatch(create("writable", archive_hash)?);
    assert_eq!(registry_requests()?, earlier);
    Ok(())
}
