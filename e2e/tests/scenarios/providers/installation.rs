//! Providers are installed from the sources in the chart's values, with the credentials in the chart's Secret.

use std::{fs, io, path::Path};

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Hosts, Namespace, Operator};
use serde_json::json;
use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

use crate::kiln;

const KILN: &str = "forge.test/studio/kiln";

/// Writes the test provider to a packed mirror, which is valid both as a filesystem mirror and as a network mirror.
pub(crate) fn write_mirror(bench: &Bench, mirror: &Path) -> Result<()> {
    let mut path = bench.mirror.join(KILN);
    let mut descend = || -> Result<String> {
        let entry = fs::read_dir(&path)?
            .next()
            .context("an empty directory in the mirror")??;
        path = entry.path();
        Ok(entry.file_name().to_string_lossy().into_owned())
    };
    let (version, platform, program) = (descend()?, descend()?, descend()?);
    let (dir, archive) = (
        mirror.join(KILN),
        format!("terraform-provider-kiln_{version}_{platform}.zip"),
    );
    fs::create_dir_all(&dir)?;
    fs::write(
        dir.join("index.json"),
        json!({"versions": {&version: {}}}).to_string(),
    )?;
    let archives = json!({"archives": {platform: {"url": archive}}});
    fs::write(dir.join(format!("{version}.json")), archives.to_string())?;
    let mut zip = ZipWriter::new(fs::File::create(dir.join(archive))?);
    let stored = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    zip.start_file(program, stored.unix_permissions(0o755))?;
    io::copy(&mut fs::File::open(path)?, &mut zip)?;
    zip.finish()?;
    Ok(())
}

#[test]
fn a_private_mirror_works_once_the_secret_has_a_valid_token() -> Result<()> {
    let bench = Bench::open()?;
    let hosts = Hosts::start()?;
    write_mirror(&bench, &hosts.path("mirror"))?;
    let host = hosts.address("modules");
    hosts.write("module-token", "right-token")?;
    // There is no kubelet, so a directory simulates the mounted Secret.
    let write_token = |token: &str| {
        hosts.write(
            "secret/terraformrc",
            &format!("credentials \"{host}\" {{ token = \"{token}\" }}\n"),
        )
    };
    write_token("a-wrong-token")?;
    hosts.write("secret/ca.crt", &hosts.text("ca.crt")?)?;
    let values = [
        "providerMirrors=null".to_owned(),
        format!("providers.installation[0].network_mirror.url=https://{host}/mirror/"),
    ];
    let namespace = Namespace::with_values(&bench, "installation", &values)?;
    let secret = hosts.path("secret");
    let operator = Operator::start(&namespace, &["--provider-secret-dir", &secret.to_string_lossy()])?;
    let module = "resource \"kiln_pot\" \"a\" { name = \"a\" }\n";
    namespace.apply(&kiln::workspace(
        &namespace,
        module,
        json!({"approval": {"policy": "Auto"}}),
    ))?;
    let status = namespace.wait_for(kiln::NAME, "Planned", "False")?["status"].to_string();
    assert!(
        status.contains(host) && !status.contains("wrong-token"),
        "{status}"
    );

    write_token("right-token")?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(namespace.world.pots()?.len(), 1);
    assert!(!fs::read_to_string(operator.log())?.contains("right-token"));
    Ok(())
}
