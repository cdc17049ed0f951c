//! The files of a GitHub release: writes the krew manifest, checksums and notes, and uploads them with the archives.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::str::FromStr;

use anyhow::{Context, Result};
use ashlar_testkit::process;

use super::TAG;
use super::images::Architecture;
use super::plugins::Platform;
use crate::release::dist::{self, CHART, CHECKSUMS, VERSION, checksums};

pub(super) const NOTES: &str = "notes.md";
/// A krew index requires the file to have the name of the plugin.
const KREW: &str = "ashlar.yaml";

/// The URL of a GitHub repository. It needs no quoting in YAML or in a shell.
#[derive(Clone)]
pub(super) struct Repository(String);

impl FromStr for Repository {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let url = text.trim_end_matches('/').trim_end_matches(".git");
        let plain = |part: &str, punctuation: &str| {
            !part.is_empty()
                && part
                    .chars()
                    .all(|c| c.is_ascii_alphanumeric() || punctuation.contains(c))
        };
        match url.split('/').collect::<Vec<_>>()[..] {
            ["https:" | "http:", "", host, owner, name]
                if plain(host, ".-:") && plain(owner, "._-") && plain(name, "._-") =>
            {
                Ok(Self(url.to_owned()))
            }
            _ => Err("expected https://HOST/OWNER/NAME"),
        }
    }
}

impl Repository {
    pub(super) fn url(&self) -> &str {
        &self.0
    }

    fn download(&self, file: &str) -> String {
        format!("{}/releases/download/{TAG}/{file}", self.0)
    }
}

/// Verifies the archives, and writes those of the plugin, the krew manifest and the checksums of all files to upload.
pub(super) fn write(
    directory: &Path,
    repository: &Repository,
    architectures: &[Architecture],
    plugins: &[Platform],
) -> Result<()> {
    let mut files = vec![CHART.to_owned(), KREW.to_owned()];
    for &architecture in architectures {
        let name = dist::base_name("linux", architecture.rust_name());
        let archive = format!("{name}.tar.gz");
        checksums::verify(directory, &format!("{archive}.sha256")).with_context(|| {
            format!(
                "{archive} is missing or damaged; run `cargo xtask publish archive` on {}",
                architecture.go_name()
            )
        })?;
        files.extend([archive, format!("{name}.{}", dist::SBOM_EXTENSION)]);
    }

    let mut krew = krew_header(repository);
    for &platform in plugins {
        let archive = platform.package(directory)?;
        let digest = checksums::digest(&directory.join(&archive))?;
        krew += &krew_platform(platform, &repository.download(&archive), &digest);
        files.push(archive);
    }
    fs::write(directory.join(KREW), krew).with_context(|| format!("cannot write {KREW}"))?;
    checksums::write(
        directory,
        CHECKSUMS,
        &files.iter().map(String::as_str).collect::<Vec<_>>(),
    )
}

fn krew_header(Repository(url): &Repository) -> String {
    format!(
        "\
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: ashlar
spec:
  version: {TAG}
  homepage: {url}
  shortDescription: Review and approve Ashlar's Terraform plans
  description: |
    Creates and inspects the Workspaces of the Ashlar operator, shows and
    approves their plans, and manages their Terraform states.
  platforms:
"
    )
}

fn krew_platform(platform: Platform, uri: &str, digest: &str) -> String {
    format!(
        "    - selector:
        matchLabels: {labels}
      uri: {uri}
      sha256: \"{digest}\"
      bin: {program}
",
        labels = platform.labels(),
        program = platform.program(),
    )
}

pub(super) fn notes(repository: &Repository, chart: &str, images: &[String]) -> String {
    format!(
        "\
Install the operator and the kubectl plugin:

```sh
helm install ashlar {chart} --version {VERSION} --namespace ashlar-system --create-namespace --wait
kubectl krew install --manifest-url {krew}
```

Images:

```text
{images}
```

Verify downloads with `sha256sum --check --ignore-missing {CHECKSUMS}`.
Before an upgrade, read the [manual]({url}/tree/{TAG}/docs).
",
        krew = repository.download(KREW),
        images = images.join("\n"),
        url = repository.url(),
    )
}

pub(super) fn upload(directory: &Path, repository: &Repository) -> Result<()> {
    let files = checksums::verify(directory, CHECKSUMS).context(
        "the files of the release are incomplete; use the directory of `cargo xtask publish push`",
    )?;
    let mut gh = Command::new(process::need("gh", "create the GitHub release")?);
    gh.args([
        "release",
        "create",
        TAG,
        "--verify-tag",
        "--repo",
        repository.url(),
    ])
    .args(["--title", TAG, "--notes-file", NOTES])
    .args(VERSION.contains('-').then_some("--prerelease"))
    .args(files)
    .arg(CHECKSUMS)
    .current_dir(directory);
    process::foreground(&mut gh)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::publish::plugins::{System, platforms};

    #[test]
    fn a_repository_is_a_plain_url() {
        let repository: Repository = "https://example.com/Team/a.git".parse().unwrap();
        assert_eq!(repository.url(), "https://example.com/Team/a");
        for text in [
            "team/a",
            "https://a.test/b",
            "https://u:p@a.test/b/c",
            "https://a.test/b/c d",
        ] {
            assert!(text.parse::<Repository>().is_err(), "{text}");
        }
    }

    #[test]
    fn a_release_lists_only_its_own_intact_files() {
        let temporary = tempfile::tempdir().unwrap();
        let directory = temporary.path();
        let repository = "https://example.com/team/a".parse().unwrap();
        let archive = format!("ashlar-{VERSION}-linux-aarch64.tar.gz");
        let sbom = archive.replace("tar.gz", "cdx.json");
        for file in [CHART, &archive, &sbom, "unrelated"] {
            fs::write(directory.join(file), "abc").unwrap();
        }
        checksums::write(directory, &format!("{archive}.sha256"), &[&archive]).unwrap();

        let plugins = platforms(&[System::Linux], &[Architecture::Amd64]);
        let write_all = || write(directory, &repository, &[Architecture::Arm64], &plugins);
        assert!(
            write_all()
                .unwrap_err()
                .to_string()
                .contains("the plugin is missing")
        );
        let built = directory.join("plugins/x86_64-unknown-linux-gnu/release/kubectl-ashlar");
        dist::copy(&directory.join(CHART), &built).unwrap();
        write_all().unwrap();

        let plugin = format!("kubectl-ashlar-{VERSION}-x86_64-unknown-linux-gnu.tar.gz");
        assert_eq!(
            checksums::verify(directory, CHECKSUMS).unwrap(),
            [CHART, KREW, &archive, &sbom, &plugin]
        );
        let krew = fs::read_to_string(directory.join(KREW)).unwrap();
        let uri = format!("uri: https://example.com/team/a/releases/download/{TAG}/{plugin}\n");
        let digest = checksums::digest(&directory.join(&plugin)).unwrap();
        for expected in ["{os: linux, arch: amd64}", &uri, &digest] {
            assert!(krew.contains(expected), "{krew}");
        }

        fs::write(directory.join(&archive), "abd").unwrap();
        for architecture in [Architecture::Amd64, Architecture::Arm64] {
            let error = write(directory, &repository, &[architecture], &[]).unwrap_err();
            assert!(error.to_string().contains("is missing or damaged"));
        }
    }
}
