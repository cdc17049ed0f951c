//! The third-party notices that the release archives and the image contain.
//!
//! The texts are the licence files that the linked crates publish, including those of the C code that they bundle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

/// The name of the notices in the archive and the image.
pub const FILE: &str = "THIRD-PARTY-NOTICES";

const INTRODUCTION: &str = "\
Third-party notices for Ashlar

Ashlar is licensed under Apache-2.0. It includes the following work of others.

- The Rust crates listed below. The source of each is at https://crates.io/crates/NAME/VERSION.
- The Rust standard library (MIT OR Apache-2.0), copyright The Rust Project Developers.
- Polynomial coefficients for log and pow from the public-domain release of SLEEF and from fdlibm:
  Copyright (C) 1993 by Sun Microsystems, Inc. All rights reserved. Developed at SunPro, a Sun Microsystems, Inc.
  business. Permission to use, copy, modify, and distribute this software is freely granted, provided that this
  notice is preserved.
- The order of rounding in log, pow and number parsing, which reproduces that of Go's math and math/big
  packages, and the constants with which base64gzip reproduces the output of its compress/flate package
  (BSD-3-Clause), copyright The Go Authors.
- Names and field numbers from the definitions of the Terraform plugin protocol and of go-plugin
  (MPL-2.0, https://mozilla.org/MPL/2.0/). Ashlar's declarations are in the proto directory of its source.
- In the CRDs and their reference pages, field descriptions from the Kubernetes API (Apache-2.0),
  copyright The Kubernetes Authors.
- In the container image only, unmodified files from Debian 12. The image's binary is also linked statically
  with Debian's GNU C Library (LGPL-2.1-or-later); build Ashlar from source to link it with another version.
  The notices are in /licenses/debian, and the source is at https://sources.debian.org.
";

/// A crate.
#[derive(Deserialize)]
pub struct Package {
    /// Its name on crates.io.
    pub name: String,
    /// Its version.
    pub version: String,
    /// The licence that its manifest declares.
    pub license: Option<String>,
    authors: Vec<String>,
    /// `None` for Ashlar's own crates.
    source: Option<String>,
    manifest_path: PathBuf,
}

/// A build of one of Ashlar's programs.
pub struct Binary<'a> {
    checkout: &'a Path,
    package: &'static str,
    target: &'a str,
}

impl<'a> Binary<'a> {
    /// `ashlar`, for this machine.
    pub fn operator(checkout: &'a Path) -> Self {
        Self {
            checkout,
            package: "ashlar-cli",
            target: "host-tuple",
        }
    }

    /// `kubectl-ashlar`, for this target.
    pub fn plugin(checkout: &'a Path, target: &'a str) -> Self {
        Self {
            checkout,
            package: "ashlar-plugin",
            target,
        }
    }

    /// The content of [`FILE`].
    pub fn notices(&self) -> Result<String> {
        let mut packages = Vec::new();
        for package in self.linked_packages()? {
            let texts = licence_texts(&package.manifest_path.with_file_name(""), false)?;
            packages.push((package, texts));
        }
        render(&packages)
    }

    /// The third-party crates in the binary.
    pub fn linked_packages(&self) -> Result<Vec<Package>> {
        #[derive(Deserialize)]
        struct Metadata {
            packages: Vec<Package>,
        }
        let Self { package, target, .. } = self;

        // The graph in `cargo metadata` also has the features that only the development tools enable.
        let tree = self.cargo(&format!(
            "tree --package {package} --target {target} --edges normal,no-proc-macro --prefix none --color never"
        ))?;
        let linked: BTreeSet<_> = tree.lines().map(|line| line.trim_end_matches(" (*)")).collect();

        let metadata = self.cargo(&format!("metadata --format-version 1 --filter-platform {target}"))?;
        let Metadata { mut packages } =
            serde_json::from_str(&metadata).context("cannot parse the output of cargo metadata")?;
        packages.retain(|package| {
            package.source.is_some() && linked.contains(&*format!("{} v{}", package.name, package.version))
        });
        ensure!(
            !packages.is_empty(),
            "cargo tree lists no dependency of {package}"
        );
        Ok(packages)
    }

    fn cargo(&self, line: &str) -> Result<String> {
        let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
        cargo.args(line.split(' ')).arg("--locked");
        let output = cargo
            .current_dir(self.checkout)
            .output()
            .context("cannot start cargo")?;
        ensure!(
            output.status.success(),
            "cargo {line} failed: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(String::from_utf8(output.stdout)?)
    }
}

/// Reads the licence files below `directory`. In a directory such as `LICENSES`, every file counts.
fn licence_texts(directory: &Path, every_file: bool) -> Result<BTreeSet<String>> {
    let mut texts = BTreeSet::new();
    for entry in fs::read_dir(directory).with_context(|| format!("cannot list {}", directory.display()))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().to_lowercase();
        let prefixes = ["licen", "unlicen", "copying", "copyright", "notice"];
        let is_licence = every_file || prefixes.iter().any(|prefix| name.starts_with(prefix));
        if entry.file_type()?.is_dir() {
            if !["tests", "benches", "examples"].contains(&name.as_str()) {
                texts.extend(licence_texts(&entry.path(), is_licence)?);
            }
        } else if is_licence && !name.ends_with(".rs") {
            texts.insert(String::from_utf8_lossy(&fs::read(entry.path())?).replace('\r', ""));
        }
    }
    Ok(texts)
}

/// Lists the packages, and then each distinct text with the packages that publish it.
fn render(packages: &[(Package, BTreeSet<String>)]) -> Result<String> {
    let mut notices = format!("{INTRODUCTION}\n");
    let mut users: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (package, texts) in packages {
        let id = format!("{} {}", package.name, package.version);
        ensure!(
            package.license.is_some() || !texts.is_empty(),
            "{id} has no licence; replace this dependency"
        );
        notices += &format!("{id}: {}\n", package.license.as_deref().unwrap_or("see below"));
        if texts.is_empty() {
            notices += "    The crate has no licence file, so the standard text applies.\n";
            notices.extend(
                package
                    .authors
                    .iter()
                    .map(|author| format!("    Author: {author}\n")),
            );
        }
        for text in texts {
            users.entry(text.trim()).or_default().push(id.clone());
        }
    }
    let rule = "=".repeat(80);
    notices.extend(
        users
            .iter()
            .map(|(text, ids)| format!("\n{rule}\n{}\n{rule}\n\n{text}\n", ids.join("\n"))),
    );
    Ok(notices)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notices_cover_linked_crates_and_bundled_code_only() {
        let notices = Binary::operator(Path::new(".")).notices().unwrap();
        let lists = |name: &str| notices.contains(&format!("\n{name} "));
        assert!(["kube", "ring", "zstd-sys"].into_iter().all(lists));
        assert!(
            !["ashlar-plan", "stateright", "serde_derive"]
                .into_iter()
                .any(lists)
        );
        assert!(notices.contains("For Zstandard software"));
    }

    #[test]
    fn the_plugin_links_nothing_that_only_the_operator_needs() {
        let packages = Binary::plugin(Path::new("."), "host-tuple")
            .linked_packages()
            .unwrap();
        let links = |name: &str| packages.iter().any(|package| package.name == name);
        assert!(links("kube"));
        for name in [
            "gix-pack",
            "landlock",
            "openidconnect",
            "pgp",
            "reqwest",
            "russh",
            "tonic",
        ] {
            assert!(!links(name), "{name}");
        }
    }

    #[test]
    fn a_crate_without_a_licence_file_needs_a_declared_licence() {
        let notices = |license: Option<&str>| {
            let package = Package {
                name: "a".into(),
                version: "1.0.0".into(),
                license: license.map(Into::into),
                authors: vec!["The A Project".into()],
                source: None,
                manifest_path: PathBuf::new(),
            };
            render(&[(package, BTreeSet::new())])
        };
        assert!(notices(Some("MIT")).unwrap().contains("Author: The A Project"));
        assert!(notices(None).is_err());
    }
}
