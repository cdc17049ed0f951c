//! Converts `terraform.source` to `spec.source`.
//!
//! A *unit* is a directory with a `terragrunt.hcl`. If its source is a directory that Git tracks, the source becomes a
//! path in the unit's own repository. Any other address becomes a Git or OCI source.
//!
//! Parts of the address that do not come from committed files may be secrets, so they are *withheld*: [`MISSING`]
//! replaces them, and a note asks the user to complete the source.

use serde_json::{Value as Json, json};

use super::{
    paths,
    redact::{self, Segment},
    unit::Unit,
};
use crate::paths::is_rooted;
use crate::{
    create::{backend::MISSING, checkout::Checkout, note::Note, source::public_url},
    generated::{compact, relative_path},
};

const PUBLIC_REGISTRIES: [&str; 3] = ["", "registry.terraform.io", "registry.opentofu.org"];
const GIT_HOSTS: [&str; 3] = ["github.com/", "gitlab.com/", "bitbucket.org/"];
const MIN_COMMIT_LENGTH: usize = 7;
const FULL_COMMIT_LENGTH: usize = 40;

/// Returns `spec.source`, and the module's directory if the checkout has the module.
pub(super) fn convert(unit: &Unit, notes: &mut Vec<Note>) -> (Json, Option<Checkout>) {
    let (address, provenance) = unit.get(&["terraform", "source"]);
    let address = address.as_str().unwrap_or_default();

    // The provenance says where each part of the address comes from, and so which parts may be secret. It is ignored
    // for a tracked directory, whose name is committed and therefore not a secret.
    let directory = paths::from_root(unit.checkout, &paths::join(&unit.checkout.directory, address));
    if let Some(module) = directory.map(|path| unit.checkout.at(&path))
        && module.files().next().is_some()
        && !address.contains('?')
        && (is_rooted(address) || !address.contains(':'))
    {
        return (
            compact([("git", unit.git.clone()), ("path", json!(module.path))]),
            Some(module),
        );
    }

    let redacted: Option<String> = redact::split(address, &provenance).map(|segments| {
        let texts = segments.iter().map(|segment| match segment {
            Segment::Public(text) => *text,
            Segment::Withheld(..) => MISSING,
        });
        texts.collect()
    });
    let source = redacted.and_then(|address| remote(unit, &address, notes)).unwrap_or_else(|| {
        notes.push(Note::need(
            "source",
            "terraform.source is withheld, or is not a tracked directory, a Git repository, an OCI artifact or a \
             module of the public registry. Set spec.source.git and spec.source.path to the module's repository.",
        ));
        json!({"git": {"url": "https://missing.invalid/"}})
    });
    notes.push(Note::info(
        "The module is not in the checkout, so it was not read. Inputs are TF_VAR_ entries in spec.env, as with \
         Terragrunt. Remove any entry of spec.variables that the module does not declare.",
    ));
    (source, None)
}

/// The parts of `[git::]PACKAGE[//PATH][?QUERY]`.
struct Address<'a> {
    is_git: bool,
    package: &'a str,
    path: &'a str,
    query: &'a str,
}

impl<'a> Address<'a> {
    fn parse(text: &'a str) -> Self {
        let (rest, query) = text.split_once('?').unwrap_or((text, ""));
        let rest = rest.trim_start_matches("git::");

        // The `//` of the scheme does not begin the path.
        let after_scheme = rest.find("://").map_or(0, |index| index + "://".len());
        let path_start = rest[after_scheme..]
            .find("//")
            .map_or(rest.len(), |index| after_scheme + index);
        let (package, path) = rest.split_at(path_start);
        Self {
            is_git: text.starts_with("git::") || text.starts_with("git@"),
            package,
            path,
            query,
        }
    }

    fn parameter(&self, name: &str) -> Option<&'a str> {
        self.query
            .split('&')
            .find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
    }
}

/// Returns `spec.source` for an address outside the checkout. In `text`, [`MISSING`] has replaced the withheld parts.
/// Returns `None` if the address is unsupported, or if a withheld part is anything but a Git revision.
fn remote(unit: &Unit, text: &str, notes: &mut Vec<Note>) -> Option<Json> {
    let address = Address::parse(text);
    let mut path = address.path.to_owned();
    let mut advice = Vec::new();

    let (kind, location) = if let Some(module) = address.package.strip_prefix("tfr://") {
        // A version constraint in `terraform.version` is not converted, so the user must supply the revision.
        let constraint = || unit.public_text(&["terraform", "version"]).map(|_| MISSING);
        let version = address.parameter("version").or_else(constraint);
        ("git", registry(module, version, &mut advice)?)
    } else if address.package.starts_with("oci://") && !address.package.contains('@') {
        if text.contains(MISSING) {
            return None;
        }
        let reference = compact(["tag", "digest"].map(|name| (name, json!(address.parameter(name)))));
        (
            "oci",
            compact([("url", json!(address.package)), ("ref", reference)]),
        )
    } else {
        ("git", git(unit, &address, &mut path, &mut advice)?)
    };

    if location["url"].as_str()?.contains(MISSING) || path.contains(MISSING) {
        return None;
    }
    if location["ref"].to_string().contains(MISSING) {
        notes.push(Note::need(
            "source revision",
            "The revision in terraform.source is withheld, abbreviated or a constraint. Set spec.source.git.ref.",
        ));
    }
    notes.extend(advice);
    Some(compact([
        (kind, location),
        ("path", json!(relative_path("", &path))),
    ]))
}

/// Returns `spec.source.git` for a module of a public registry. Those registries publish the tags of a GitHub repository
/// that is named `NAMESPACE/terraform-PROVIDER-NAME`. Returns `None` for any other registry.
fn registry(module: &str, version: Option<&str>, notes: &mut Vec<Note>) -> Option<Json> {
    let segments: Vec<_> = module.split('/').collect();
    let [host, namespace, name, provider] = segments[..] else {
        return None;
    };
    notes.push(Note::info(
        "A Workspace cannot have a registry source, so it uses the module's repository on GitHub.",
    ));
    let range = version.map_or("*".to_owned(), |version| {
        format!("={}", version.trim_start_matches('v'))
    });
    let url = format!("https://github.com/{namespace}/terraform-{provider}-{name}");
    PUBLIC_REGISTRIES
        .contains(&host)
        .then(|| json!({"url": url, "ref": {"semver": range}}))
}

/// Returns `spec.source.git`. A short address such as `github.com/org/repo/dir` adds its directory to `path`.
fn git(unit: &Unit, address: &Address, path: &mut String, notes: &mut Vec<Note>) -> Option<Json> {
    let package = address.package.trim_start_matches("file://");
    let own_url = unit.git["url"].as_str()?;

    let url = if GIT_HOSTS.iter().any(|host| package.starts_with(host)) {
        let mut segments = package.splitn(4, '/');
        let repository = segments.by_ref().take(3).collect::<Vec<_>>().join("/");
        *path = format!("{}/{path}", segments.next().unwrap_or_default());
        public_url(&format!("https://{repository}"))?
    } else if !address.is_git {
        return None;
    } else if package.starts_with('.') || is_rooted(package) {
        // A local Git repository is supported only if it is the root of the unit's own repository.
        let directory = paths::from_root(unit.checkout, &paths::join(&unit.checkout.directory, package))?;
        directory.is_empty().then(|| own_url.to_owned())?
    } else {
        public_url(package)?
    };

    let is_own = url.trim_end_matches(".git") == own_url.trim_end_matches(".git");
    let reference = address
        .parameter("ref")
        .map(|name| reference(name, is_own.then_some(unit.checkout), notes));

    // The Secret of the unit's repository is reused only for the same protocol and server.
    let has_same_server = url.split('/').take(3).eq(own_url.split('/').take(3));
    if !has_same_server {
        notes.push(Note::info(
            "The module's repository is on another server, or uses another protocol. If it needs credentials, set \
             spec.source.git.secretRef.",
        ));
    }
    let secret = has_same_server.then_some(&unit.git["secretRef"]);
    Some(compact([
        ("url", json!(url)),
        ("ref", json!(reference)),
        ("secretRef", json!(secret)),
    ]))
}

/// Returns `spec.source.git.ref` for the `ref` of an address, which does not say whether it is a branch, a tag or a commit.
/// `checkout` is set if the module is in the unit's own repository, where Git can resolve the name.
fn reference(name: &str, checkout: Option<&Checkout>, notes: &mut Vec<Note>) -> Json {
    let name = name.replace("%2F", "/").replace("%2B", "+");
    let resolve = |revision: String| checkout?.git(&["rev-parse", "--verify", "--quiet", &revision]);

    if let Some(branch) = name
        .strip_prefix("refs/heads/")
        .or_else(|| ["main", "master"].into_iter().find(|usual| *usual == name))
    {
        return json!({"branch": branch});
    }

    if name.starts_with("refs/tags/")
        || name.contains(MISSING)
        || resolve(format!("refs/tags/{name}")).is_some()
    {
        return json!({"tag": name.trim_start_matches("refs/tags/")});
    }

    if name.len() >= MIN_COMMIT_LENGTH && name.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        let commit = if name.len() == FULL_COMMIT_LENGTH {
            Some(name.to_lowercase())
        } else {
            resolve(format!("{name}^{{commit}}"))
        };
        return commit.map_or(json!({"tag": MISSING}), |commit| json!({"commit": commit}));
    }

    let is_version = name
        .as_bytes()
        .windows(2)
        .any(|pair| matches!(pair, [b'v' | b'.', b'0'..=b'9']));
    let kind = if is_version { "tag" } else { "branch" };
    notes.push(Note::info(format!(
        "The ref in terraform.source is assumed to be a {kind}. If it is not, correct spec.source.git.ref."
    )));
    json!({kind: name})
}
