//! Resolves a reference against those that a server advertises.

use gix_hash::ObjectId;

use crate::{
    error::{FetchError, Result, quoted},
    semver_range::SemverRange,
};

/// Selects a commit in a git repository.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reference {
    /// The default branch.
    Head,
    /// A branch.
    Branch(String),
    /// A tag.
    Tag(String),
    /// A commit: 40 hex digits.
    Commit(String),
    /// The newest tag in a semantic version range, in Flux's syntax: `>=1.0.0 <2.0.0`.
    Semver(String),
    /// The `ref` parameter of a module source: a commit, or a name that `git checkout` resolves in a new clone.
    Name(String),
}

/// The references that a server advertises.
#[derive(Clone, Debug, Default)]
pub(crate) struct Refs(pub(crate) Vec<Ref>);

#[derive(Clone, Debug)]
pub(crate) struct Ref {
    pub(crate) name: String,
    pub(crate) id: ObjectId,
    /// The target of an annotated tag.
    pub(crate) peeled: Option<ObjectId>,
    /// The full name of the reference that a symbolic one points to, if the server reports it.
    pub(crate) symbolic_target: Option<String>,
}

/// The object to request from the server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum FetchTarget {
    /// An advertised commit or tag, and the commit that it points to.
    Advertised { id: ObjectId, commit: ObjectId },
    /// A commit that the server did not advertise.
    Commit(ObjectId),
    /// An abbreviated commit ID.
    CommitPrefix(String),
}

/// How much history to request with a target.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    /// Only the commit itself, if the server supports that.
    Shallow,
    Full,
}

impl Reference {
    /// The reference prefixes to list on the server.
    pub(crate) fn prefixes(&self) -> Vec<String> {
        match self {
            Self::Head | Self::Commit(_) => vec!["HEAD".to_owned()],
            Self::Branch(name) => vec![format!("refs/heads/{name}")],
            Self::Tag(name) => vec![format!("refs/tags/{name}")],
            Self::Semver(_) => vec!["refs/tags/".to_owned()],
            Self::Name(name) if name.starts_with("refs/") => full_names(name),
            Self::Name(name) => [vec!["HEAD".to_owned()], full_names(name)].concat(),
        }
    }

    /// Rejects a malformed reference, including a name that `git` would read as an option.
    pub(crate) fn validate(&self) -> Result<()> {
        let name = match self {
            Self::Head => return Ok(()),
            Self::Semver(range) => return SemverRange::parse(range).map(|_| ()),
            Self::Commit(id) if parse_commit_id(id).is_some() => return Ok(()),
            Self::Commit(id) => {
                let text = format!(
                    "Invalid commit ID {}. Expected 40 hexadecimal digits.",
                    quoted(id)
                );
                return Err(FetchError::invalid(text));
            }
            Self::Branch(name) | Self::Tag(name) | Self::Name(name) => name,
        };

        let is_valid = !name.is_empty()
            && !name.starts_with('-')
            && !name.contains("..")
            && !name.chars().any(|c| c.is_control() || " ~^:?*[\\".contains(c));
        if is_valid {
            Ok(())
        } else {
            Err(FetchError::invalid(format!(
                "{} is not a valid git reference name.",
                quoted(name)
            )))
        }
    }
}

impl Refs {
    /// Finds the target of `reference`. `repository` names the repository in errors.
    pub(crate) fn resolve(&self, reference: &Reference, repository: &str) -> Result<FetchTarget> {
        let absent = |description: &str| {
            FetchError::absent(format!("The repository {repository} has no {description}."))
        };
        let absent_name = |kind: &str, name: &str| absent(&format!("{kind} {}", quoted(name)));
        let tag = |name: &str| self.find(&format!("refs/tags/{name}"));

        match reference {
            Reference::Head => self
                .find("HEAD")
                .ok_or_else(|| absent("default branch (it may be empty)")),
            Reference::Branch(name) => self
                .find(&format!("refs/heads/{name}"))
                .ok_or_else(|| absent_name("branch", name)),
            Reference::Tag(name) => tag(name).ok_or_else(|| absent_name("tag", name)),
            Reference::Commit(id) => self.by_id(id).ok_or_else(|| absent_name("commit", id)),
            Reference::Semver(range) => {
                let names = self.0.iter().map(|entry| &entry.name);
                let tags = names.filter_map(|name| name.strip_prefix("refs/tags/"));
                let newest = SemverRange::parse(range)?.newest(tags).and_then(tag);
                newest.ok_or_else(|| absent(&format!("tag with a version in the range {range:?}")))
            }
            Reference::Name(name) => {
                let is_prefix = (4..40).contains(&name.len()) && name.bytes().all(|b| b.is_ascii_hexdigit());
                self.by_id(name)
                    .or_else(|| full_names(name).iter().find_map(|name| self.find(name)))
                    .or_else(|| is_prefix.then(|| FetchTarget::CommitPrefix(name.to_ascii_lowercase())))
                    .ok_or_else(|| absent_name("tag or branch", name))
            }
        }
    }

    /// The name of the branch that `HEAD` points to, if the server reports one.
    pub(crate) fn default_branch(&self) -> Option<&str> {
        let head = self.0.iter().find(|entry| entry.name == "HEAD")?;
        head.symbolic_target.as_ref()?.strip_prefix("refs/heads/")
    }

    fn find(&self, name: &str) -> Option<FetchTarget> {
        let entry = self.0.iter().find(|entry| entry.name == name)?;
        Some(FetchTarget::Advertised {
            id: entry.id,
            commit: entry.peeled.unwrap_or(entry.id),
        })
    }

    /// The target for a commit ID, whether or not the server advertises it. Returns `None` unless `id` is a full commit ID.
    fn by_id(&self, id: &str) -> Option<FetchTarget> {
        let id = parse_commit_id(id)?;
        if self.0.iter().any(|entry| entry.id == id) {
            return Some(FetchTarget::Advertised { id, commit: id });
        }
        Some(FetchTarget::Commit(id))
    }
}

/// The references on the server that `name` can mean, in the order of gitrevisions(7).
///
/// Terraform resolves the name in a clone, where the server's branches also appear under the remote `origin`.
fn full_names(name: &str) -> Vec<String> {
    if matches!(name, "HEAD" | "@") {
        return vec!["HEAD".to_owned()];
    }

    let mut names = if name.starts_with("refs/") {
        vec![name.to_owned()]
    } else {
        ["refs", "refs/tags", "refs/heads"]
            .map(|prefix| format!("{prefix}/{name}"))
            .into()
    };

    let remote_branch = match name {
        "origin" => Some("HEAD"),
        _ => ["refs/remotes/origin/", "remotes/origin/", "origin/"]
            .into_iter()
            .find_map(|prefix| name.strip_prefix(prefix)),
    };
    match remote_branch {
        Some("HEAD") => names.push("HEAD".to_owned()),
        Some(branch) => names.push(format!("refs/heads/{branch}")),
        None => {}
    }
    names
}

/// Parses a full, 40-digit commit ID.
pub(crate) fn parse_commit_id(text: &str) -> Option<ObjectId> {
    if text.len() != 40 {
        return None;
    }
    ObjectId::from_hex(text.as_bytes()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_resolve_as_in_git() {
        let id = |digit: &str| ObjectId::from_hex(digit.repeat(40).as_bytes()).unwrap();
        let entry = |name: &str, digit: &str, peeled: Option<&str>| Ref {
            name: name.to_owned(),
            id: id(digit),
            peeled: peeled.map(id),
            symbolic_target: None,
        };
        let refs = Refs(vec![
            entry("HEAD", "a", None),
            entry("refs/heads/main", "a", None),
            entry("refs/heads/v1.0.0", "b", None),
            entry("refs/tags/v1.0.0", "c", Some("d")),
            entry("refs/tags/v1.1.0-rc.1", "e", None),
            entry("refs/pull/1/head", "f", None),
        ]);
        let advertised = |digit: &str, commit: &str| {
            Ok(FetchTarget::Advertised {
                id: id(digit),
                commit: id(commit),
            })
        };
        let check = |reference: Reference, want: Result<FetchTarget, &str>| {
            reference.validate().unwrap();
            let got = refs.resolve(&reference, "R").map_err(|error| error.text);
            assert_eq!(got, want.map_err(str::to_owned), "{reference:?}");
        };
        let name = |text: &str| Reference::Name(text.to_owned());
        check(Reference::Head, advertised("a", "a"));
        check(Reference::Branch("v1.0.0".into()), advertised("b", "b"));
        check(
            Reference::Branch("v1".into()),
            Err("The repository R has no branch \"v1\"."),
        );
        check(Reference::Tag("v1.0.0".into()), advertised("c", "d"));
        check(
            Reference::Tag("main".into()),
            Err("The repository R has no tag \"main\"."),
        );
        check(Reference::Semver("1.x".into()), advertised("c", "d"));
        check(Reference::Semver(">=1.1.0-0".into()), advertised("e", "e"));
        check(
            Reference::Semver("2.x".into()),
            Err("The repository R has no tag with a version in the range \"2.x\"."),
        );
        check(Reference::Commit("a".repeat(40)), advertised("a", "a"));
        check(
            Reference::Commit("9".repeat(40)),
            Ok(FetchTarget::Commit(id("9"))),
        );
        check(name("v1.0.0"), advertised("c", "d"));
        check(name("main"), advertised("a", "a"));
        check(name("refs/pull/1/head"), advertised("f", "f"));
        check(name(&"9".repeat(40)), Ok(FetchTarget::Commit(id("9"))));
        check(
            name("9999999"),
            Ok(FetchTarget::CommitPrefix("9999999".to_owned())),
        );
        check(
            name("nothing"),
            Err("The repository R has no tag or branch \"nothing\"."),
        );
        for bad in ["", "--upload-pack=x", "a b", "a..b", "a\nb", "a:b"] {
            assert!(name(bad).validate().is_err(), "{bad}");
        }
        assert!(Reference::Commit("abc".into()).validate().is_err());
    }
}
