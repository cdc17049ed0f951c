//! The stable addresses of the console's pages. Comments and notifications that were sent earlier keep linking to them.

use std::str::FromStr;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use url::{Host, Url};

/// The characters to percent-encode: all except those of a Kubernetes name. The result is safe in Markdown and HTML.
const SEGMENT: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.');

/// The origin of a console, from which links to its pages are built. The default is empty, and gives relative links.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsoleUrl(String);

impl FromStr for ConsoleUrl {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let url = Url::parse(text).map_err(|_| "expected a URL such as https://ashlar.example.com")?;
        let is_loopback = match url.host() {
            Some(Host::Domain(name)) => name == "localhost",
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            None => false,
        };
        let is_secure = url.scheme() == "https" || (url.scheme() == "http" && is_loopback);
        if !is_secure {
            return Err("expected an HTTPS URL; HTTP is allowed only for localhost");
        }

        let origin = url.origin().ascii_serialization();
        if url.as_str().strip_suffix('/') != Some(&origin) {
            return Err("expected only a scheme, a host and a port; the console needs its own host name");
        }
        Ok(Self(origin))
    }
}

impl ConsoleUrl {
    /// The scheme, host and port, without a final slash.
    pub fn origin(&self) -> &str {
        &self.0
    }

    /// The overview of a Workspace.
    pub fn workspace(&self, namespace: &str, name: &str) -> String {
        self.object(namespace, "workspaces", name)
    }

    /// The review of a Workspace's plan.
    pub fn plan(&self, namespace: &str, workspace: &str, digest: &str) -> String {
        let digest = utf8_percent_encode(digest.strip_prefix("sha256:").unwrap_or(digest), SEGMENT);
        format!("{}/plans/{digest}", self.workspace(namespace, workspace))
    }

    /// The review of a preview. `pull_request` is the name of the PullRequest object.
    pub fn preview(&self, namespace: &str, workspace: &str, digest: &str, pull_request: &str) -> String {
        let pull_request = utf8_percent_encode(pull_request, SEGMENT);
        format!(
            "{}?pullRequest={pull_request}",
            self.plan(namespace, workspace, digest)
        )
    }

    /// The page of a Run.
    pub fn run(&self, namespace: &str, name: &str) -> String {
        self.object(namespace, "runs", name)
    }

    /// The page of a PullRequest.
    pub fn pull_request(&self, namespace: &str, name: &str) -> String {
        self.object(namespace, "pull-requests", name)
    }

    fn object(&self, namespace: &str, kind: &str, name: &str) -> String {
        let namespace = utf8_percent_encode(namespace, SEGMENT);
        let name = utf8_percent_encode(name, SEGMENT);
        format!("{}/namespaces/{namespace}/{kind}/{name}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_secure_origin_is_accepted() {
        for (text, expected) in [
            (
                "https://Ashlar.example.com:443/",
                Some("https://ashlar.example.com"),
            ),
            ("http://127.0.0.1:8080", Some("http://127.0.0.1:8080")),
            ("http://ashlar.example.com", None),
            ("https://example.com/ashlar", None),
            ("https://user@example.com", None),
            ("example.com", None),
        ] {
            let url = text.parse::<ConsoleUrl>().ok();
            assert_eq!(url.as_ref().map(ConsoleUrl::origin), expected, "{text}");
        }
    }

    #[test]
    fn a_name_cannot_leave_its_segment() {
        assert_eq!(
            ConsoleUrl::default().preview("team", "a.b/../c)", "sha256:0f", "infra-1&x"),
            "/namespaces/team/workspaces/a.b%2F..%2Fc%29/plans/0f?pullRequest=infra-1%26x"
        );
    }
}
