//! What a source reports about a Git commit. Anyone who can push chooses this text, so front ends label it as unverified.

use std::fmt::{self, Display, Formatter};

use kube::KubeSchema;
use serde::{Deserialize, Serialize};
use url::Url;

const SHA1_DIGITS: usize = 40;
const SHA256_DIGITS: usize = 64;
const SSH_PORT: u16 = 22;
const MAX_URL_BYTES: usize = 512;

/// A Git commit. Its subject, author and link are not verified.
#[derive(KubeSchema, Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq)]
#[serde(rename_all = "camelCase")]
pub struct Commit {
    /// ID of the commit.
    pub id: String,
    /// First line of the message, shortened to 200 characters. Absent for Flux sources.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// Name of the author, which the committer can choose freely. Absent for Flux sources.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub author: Option<String>,
    /// Link to the commit, derived from the repository's URL.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// True if this is known to be the only commit that changed the Workspace's files since the previous apply.
    /// Otherwise, it was the newest commit when the files were fetched, and may be unrelated to the plan.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub changed_files: bool,
    /// True if a plan of this commit's files was applied or had no changes. The commit is then not the cause of later
    /// plans.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub already_applied: bool,
}

impl Commit {
    /// A commit of the repository with this URL. Returns `None` unless `id` is a full commit ID.
    pub fn new(repository: &str, id: &str) -> Option<Self> {
        let is_valid = matches!(id.len(), SHA1_DIGITS | SHA256_DIGITS)
            && id.bytes().all(|byte| byte.is_ascii_hexdigit());
        is_valid.then(|| Self {
            id: id.to_owned(),
            url: web_url(repository, id).filter(|url| url.len() <= MAX_URL_BYTES),
            ..Self::default()
        })
    }

    /// The URL, if it is safe to use as a link. Another client may have written the object.
    pub fn link(&self) -> Option<&str> {
        let text = self.url.as_deref()?;
        let url = Url::parse(text).ok()?;

        let is_web = matches!(url.scheme(), "http" | "https");
        let has_credentials = !url.username().is_empty() || url.password().is_some();
        let is_canonical = url.as_str() == text;
        (is_web && !has_credentials && is_canonical).then_some(text)
    }

    /// Why the commit may not be the cause of a plan.
    pub fn caveat(&self) -> Option<&'static str> {
        if self.already_applied {
            Some("Its files were already applied before this plan.")
        } else if !self.changed_files {
            Some("It was the newest commit. An earlier one may have made the change.")
        } else {
            None
        }
    }
}

/// The short ID, the subject and the author. They are not escaped.
impl Display for Commit {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{:.12}", self.id)?;
        if let Some(subject) = &self.subject {
            write!(f, " {subject}")?;
        }
        if let Some(author) = &self.author {
            write!(f, " ({author})")?;
        }
        Ok(())
    }
}

/// The URL of a commit's web page. It uses only the repository's host and path, because the user, password and query can be
/// credentials.
fn web_url(repository: &str, id: &str) -> Option<String> {
    let repository = repository.trim_start_matches("git::");
    let url = if repository.contains("://") {
        Url::parse(repository).ok()?
    } else {
        // Git's short form of an SSH URL is `USER@HOST:PATH`.
        Url::parse(&format!("ssh://{}", repository.replacen(':', "/", 1))).ok()?
    };

    let host = url.host_str()?;
    let path = url.path().trim_matches('/').trim_end_matches(".git");
    // An unescaped slash in a password moves the rest of that password into the path, which must then not be shown.
    if path.contains('@') {
        return None;
    }

    let origin = match url.scheme() {
        "http" | "https" => url.origin().ascii_serialization(),
        // With a custom port or a host such as `ssh.example.com`, the address of the web server cannot be derived.
        "ssh" if url.port().is_none_or(|port| port == SSH_PORT) && !host.starts_with("ssh.") => {
            format!("https://{host}")
        }
        _ => return None,
    };
    let page = if host == "bitbucket.org" {
        "commits"
    } else {
        "commit"
    };
    Url::parse(&format!("{origin}/{path}/{page}/{id}"))
        .ok()
        .map(String::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_http_and_has_no_credentials() {
        let id = "a".repeat(40);
        for (repository, expected) in [
            (
                "https://u:token@git.test/a/b.git/?key=k#f",
                Some("https://git.test/a/b/commit"),
            ),
            (
                "git::http://token@git.test:3000/a",
                Some("http://git.test:3000/a/commit"),
            ),
            ("git@git.test:a/b.git", Some("https://git.test/a/b/commit")),
            (
                "ssh://git@bitbucket.org:22/a/b",
                Some("https://bitbucket.org/a/b/commits"),
            ),
            ("https://git.test/<a>", Some("https://git.test/%3Ca%3E/commit")),
            ("ssh://git@git.test:2222/a", None),
            ("git@ssh.git.test:v3/a", None),
            ("user:password@git.test:a", None),
            ("https://user:12/34@git.test/a", None),
            ("javascript://git.test/a", None),
            (&format!("https://git.test/{}", "a".repeat(500)), None),
            ("", None),
        ] {
            let expected = expected.map(|prefix| format!("{prefix}/{id}"));
            let commit = Commit::new(repository, &id).unwrap();
            assert_eq!(
                (&commit.url, commit.link()),
                (&expected, expected.as_deref()),
                "{repository}"
            );
        }
        assert_eq!(Commit::new("https://git.test/a", "../b"), None);
    }

    #[test]
    fn a_stored_url_is_checked_again() {
        for url in [
            "javascript:a",
            "data:text/html,a",
            "//git.test/",
            "https://a:b@git.test/",
            "https://git.test/\na",
        ] {
            let commit = Commit {
                url: Some(url.to_owned()),
                ..Commit::default()
            };
            assert_eq!(commit.link(), None, "{url}");
        }
    }
}
