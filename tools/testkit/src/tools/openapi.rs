//! GitHub's OpenAPI description from npm, reduced to the requests that the stand-in for GitHub serves.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Map, Value, json};
use sha2::{Digest as _, Sha512};

use super::cache::{self, Key};
use super::npm;
use crate::process;

const NAME: &str = "github-openapi";
const PACKAGE: &str = "@octokit/openapi@23.0.2";
const PACKAGE_SHA512: &str =
    "pV8M7L9GY23AybNvTmo2nyjmpmnt6+2sRE/tqr0ZLQcPS4lnw7u5eZGNmwRNkBC3D7gZXbFx5AHzLUVRBXGDhg==";
/// The package has 400 MB of descriptions, so it is not installed.
const MEMBER: &str = "package/generated/api.github.com.json";
const REDUCED: &str = "github.json";
const PATHS: &[&str] = &[
    "/app",
    "/app/installations/{installation_id}/access_tokens",
    "/orgs/{org}/installation",
    "/repos/{owner}/{repo}",
    "/repos/{owner}/{repo}/commits",
    "/repos/{owner}/{repo}/commits/{ref}/status",
    "/repos/{owner}/{repo}/commits/{ref}/statuses",
    "/repos/{owner}/{repo}/compare/{basehead}",
    "/repos/{owner}/{repo}/contents/{path}",
    "/repos/{owner}/{repo}/git/matching-refs/{ref}",
    "/repos/{owner}/{repo}/installation",
    "/repos/{owner}/{repo}/issues/comments/{comment_id}",
    "/repos/{owner}/{repo}/issues/{issue_number}/comments",
    "/repos/{owner}/{repo}/issues/{issue_number}/events",
    "/repos/{owner}/{repo}/pulls",
    "/repos/{owner}/{repo}/pulls/{pull_number}",
    "/repos/{owner}/{repo}/pulls/{pull_number}/files",
    "/repos/{owner}/{repo}/pulls/{pull_number}/reviews",
    "/repos/{owner}/{repo}/statuses/{sha}",
    "/user",
    "/users/{username}",
    "/users/{username}/installation",
];

/// Installs the description if necessary, and returns its file.
pub(super) fn github() -> Result<PathBuf> {
    let key = Key::new(&format!("{PACKAGE} {MEMBER} {}", PATHS.join(" "))).finish();
    let entry = cache::entry(NAME, &key, |draft| {
        let reduced = reduce(&download(draft)?)?;
        Ok(fs::write(draft.join(REDUCED), reduced.to_string())?)
    })?;
    Ok(entry.join(REDUCED))
}

/// Leaves `directory` empty.
fn download(directory: &Path) -> Result<Value> {
    let archive = npm::pack(NAME, PACKAGE, directory)?;
    let checksum = STANDARD.encode(Sha512::digest(fs::read(&archive)?));
    ensure!(
        checksum == PACKAGE_SHA512,
        "{PACKAGE} has the unexpected SHA-512 checksum {checksum}"
    );
    let mut tar = Command::new(process::need("tar", "extract GitHub's OpenAPI description")?);
    let text = process::output(tar.arg("-xzOf").arg(&archive).arg(MEMBER))?;
    fs::remove_file(archive)?;
    serde_json::from_str(&text).with_context(|| format!("cannot parse {MEMBER}"))
}

/// Keeps the parameters and request bodies of [`PATHS`], with their references resolved.
fn reduce(document: &Value) -> Result<Value> {
    let mut paths = Map::new();
    for &path in PATHS {
        let described = document["paths"][path].as_object();
        let mut methods = Map::new();
        for (method, operation) in described.with_context(|| format!("{PACKAGE} does not describe {path}"))? {
            let request =
                json!({"parameters": operation["parameters"], "requestBody": operation["requestBody"]});
            methods.insert(method.clone(), resolve(&request, document)?);
        }
        paths.insert(path.to_owned(), methods.into());
    }
    Ok(json!({"paths": paths}))
}

fn resolve(value: &Value, document: &Value) -> Result<Value> {
    if let Some(reference) = value["$ref"].as_str() {
        let target = document.pointer(reference.trim_start_matches('#'));
        return resolve(
            target.with_context(|| format!("cannot resolve {reference}"))?,
            document,
        );
    }
    match value {
        Value::Array(items) => items.iter().map(|item| resolve(item, document)).collect(),
        Value::Object(fields) => {
            let mut resolved = Map::new();
            for (name, field) in fields {
                resolved.insert(name.clone(), resolve(field, document)?);
            }
            Ok(resolved.into())
        }
        _ => Ok(value.clone()),
    }
}
