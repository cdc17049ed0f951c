//! Where an installation gets its providers.

use anyhow::Result;

use crate::environment::{get, registry_requests};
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
