//! Runs rustdoc on a released commit, and reads its JSON output.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{layout, process};
use rustdoc_types::{Crate, FORMAT_VERSION};
use serde_json::Value;

use ashlar_testkit::cargo::{WORKSPACE, cargo};

/// Hidden items count, because the old name of a renamed item is a hidden alias.
pub(super) const FLAGS: &str =
    "-Z unstable-options --output-format json --document-hidden-items --cap-lints allow";

/// The extension of an internal crate's description.
const INTERNAL: &str = "internal";

/// The product's library crates.
#[derive(Default)]
pub(super) struct Release {
    pub(super) crates: BTreeMap<String, Crate>,
    /// The crates that are not internal. They may re-export items of the others.
    pub(super) public: BTreeSet<String>,
}

pub(super) fn describe(commit: &str) -> Result<Release> {
    let cache = layout::cache()?.join("record-api");
    fs::create_dir_all(&cache)?;
    let _lock = process::lock(&cache.join("lock"), "record-api")?;
    let output = cache.join(format!("{commit}-format-{FORMAT_VERSION}"));
    if !output.exists() {
        document(commit, &cache, &output)?;
    }
    let mut release = Release::default();
    for entry in fs::read_dir(&output)? {
        let path = entry?.path();
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        if path.extension() != Some(INTERNAL.as_ref()) {
            release.public.insert(name.to_string());
        }
        release.crates.insert(name.into_owned(), read(&path)?);
    }
    Ok(release)
}

pub(super) fn read(path: &Path) -> Result<Crate> {
    let hint = || {
        format!(
            "cannot read {} as format {FORMAT_VERSION}; rustdoc-types must match the toolchain",
            path.display()
        )
    };
    let description: Crate = serde_json::from_slice(&fs::read(path)?).with_context(hint)?;
    ensure!(description.format_version == FORMAT_VERSION, hint());
    Ok(description)
}

/// Writes one JSON file for each product crate into `output`.
fn document(commit: &str, cache: &Path, output: &Path) -> Result<()> {
    let scratch = tempfile::tempdir_in(cache)?;
    let [archive, tree, wrapper, staged] =
        ["source.tar", "source", "rustdoc", "json"].map(|name| scratch.path().join(name));
    fs::create_dir(&tree)?;
    process::output(
        Command::new("git")
            .current_dir(layout::root())
            .args(["archive", commit, "--output"])
            .arg(&archive),
    )?;
    // Without new modification times, cargo would reuse the crates of another commit.
    process::output(Command::new("tar").current_dir(&tree).arg("-xmf").arg(&archive))?;

    // JSON output is unstable. Only rustdoc gets the variable, because build scripts enable nightly features if they see it.
    let script = format!("#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec rustdoc \"$@\" {FLAGS}\n");
    fs::write(&wrapper, script)?;
    fs::set_permissions(&wrapper, fs::Permissions::from_mode(0o755))?;
    let target = cache.join("target");
    let mut command = cargo(&format!("doc {WORKSPACE} --locked --lib --no-deps"));
    command
        .current_dir(&tree)
        .env("RUSTDOC", &wrapper)
        .env("CARGO_TARGET_DIR", &target);
    process::foreground(&mut command)?;

    fs::create_dir(&staged)?;
    for (name, is_internal) in product_crates(&tree)? {
        let file = format!("{name}.{}", if is_internal { INTERNAL } else { "json" });
        fs::rename(target.join(format!("doc/{name}.json")), staged.join(file))
            .with_context(|| format!("rustdoc did not describe {name}"))?;
    }
    Ok(fs::rename(staged, output)?)
}

/// The names of the library crates outside the `tools` layer, each with whether it is internal.
fn product_crates(tree: &Path) -> Result<Vec<(String, bool)>> {
    let text = process::output(cargo("metadata --format-version 1 --no-deps --offline").current_dir(tree))?;
    let metadata: Value = serde_json::from_str(&text).context("cannot parse the output of cargo metadata")?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    Ok(packages
        // Earlier releases name the layer with the key `ring`.
        .filter(|package| {
            ["layer", "ring"]
                .iter()
                .all(|key| package["metadata"][key] != "tools")
        })
        .filter_map(|package| {
            let mut targets = package["targets"].as_array()?.iter();
            let library = targets.find(|target| target["kind"][0] == "lib")?;
            Some((
                library["name"].as_str()?.to_owned(),
                package["metadata"]["internal"] == true,
            ))
        })
        .collect())
}
