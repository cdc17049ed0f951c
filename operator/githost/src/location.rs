//! Derives a repository's API addresses from its URL, and compares URLs.

use ashlar_api::GitProvider;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use url::Url;

use crate::error::{HostError, Result};

const RESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

/// The addresses of one repository. None ends with a slash.
#[derive(Debug)]
pub(crate) struct Location {
    /// The repository's URL, for messages.
    pub(crate) url: String,
    /// The repository's name without its owner.
    pub(crate) name: String,
    /// The base URL of the REST API.
    pub(crate) api: String,
    /// The repository's URL in the REST API.
    pub(crate) repository: String,
}

impl Location {
    pub(crate) fn new(provider: GitProvider, url: &str, api_url: Option<&str>) -> Result<Self> {
        let url = parse_http_url("spec.url", url)?;
        let api_url = api_url
            .map(|text| parse_http_url("spec.apiURL", text))
            .transpose()?;
        let path = repository_path(&url);
        let origin = url.origin().ascii_serialization();

        // The API's URL if none is configured, and the repository's path in the API.
        let (default_api, resource) = match (provider, path.as_slice()) {
            (GitProvider::GitHub, [_owner, _name]) => {
                (github_api(&url)?, format!("repos/{}", encode_path(&path)))
            }
            // Gitea can be served below a path.
            (GitProvider::Gitea, [prefix @ .., _owner, _name]) => {
                let base = format!("{origin}/{}", encode_path(prefix));
                (
                    format!("{}/api/v1", base.trim_end_matches('/')),
                    format!("repos/{}", encode_path(&path[prefix.len()..])),
                )
            }
            (GitProvider::GitLab, [_, _, ..]) => {
                let project = gitlab_project(&path, api_url.as_ref()).join("/");
                (
                    format!("{origin}/api/v4"),
                    format!("projects/{}", encode(&project)),
                )
            }
            (GitProvider::Bitbucket, _) => {
                return Err(HostError::invalid(
                    "Pull requests on Bitbucket are not supported. Remove spec.secretRef to use only push webhooks.",
                ));
            }
            _ => {
                return Err(HostError::invalid(format!(
                    "{url} is not the URL of a repository. Set spec.url to the form https://HOST/OWNER/NAME."
                )));
            }
        };

        let api = api_url.map_or(default_api, |api| api.as_str().trim_end_matches('/').to_owned());
        Ok(Self {
            url: url.as_str().trim_end_matches('/').to_owned(),
            name: path.last().cloned().unwrap_or_default(),
            repository: format!("{api}/{resource}"),
            api,
        })
    }

    /// Whether `url` is the base URL of the API, in any spelling.
    pub(crate) fn has_api(&self, url: &str) -> bool {
        Url::parse(url).is_ok_and(|url| url.as_str().trim_end_matches('/') == self.api)
    }
}

/// Whether two Git URLs have the same host and path. The scheme, user, case, `.git` and a trailing slash are ignored.
/// Ports are compared only if both URLs use HTTP or HTTPS. SSH URLs may have the form `USER@HOST:PATH`.
pub fn same_repository(first: &str, second: &str) -> bool {
    let (Some(first), Some(second)) = (parse_git_url(first), parse_git_url(second)) else {
        return false;
    };

    let name = |url: &Url| {
        let host = url.host_str().unwrap_or_default();
        format!("{host}/{}", repository_path(url).join("/")).to_lowercase()
    };
    let ports_differ = is_http(&first) && is_http(&second) && first.port() != second.port();
    !ports_differ && name(&first) == name(&second)
}

/// Whether `api_url` has the same scheme and port as the repository's `url`, and is on the same host or on that host's
/// `api` subdomain. An `api_url` of `None` selects the default API, which always meets this condition.
pub fn is_same_site(url: &str, api_url: Option<&str>) -> bool {
    let (Ok(api), Ok(url)) = (Url::parse(api_url.unwrap_or(url)), Url::parse(url)) else {
        return false;
    };
    let (Some(api_host), Some(host)) = (api.host_str(), url.host_str()) else {
        return false;
    };

    let has_same_host = api_host == host || api_host.strip_prefix("api.") == Some(host);
    has_same_host && is_http(&url) && api.scheme() == url.scheme() && api.port() == url.port()
}

/// Percent-encodes a path segment or a query value.
pub(crate) fn encode(text: &str) -> String {
    utf8_percent_encode(text, RESERVED).to_string()
}

fn encode_path(segments: &[String]) -> String {
    let encoded: Vec<String> = segments.iter().map(|segment| encode(segment)).collect();
    encoded.join("/")
}

/// Parses an HTTP or HTTPS URL without credentials, a query or a fragment. The error omits the URL, which
/// may contain a password.
fn parse_http_url(field: &str, text: &str) -> Result<Url> {
    let is_plain = |url: &Url| {
        let has_credentials = !url.username().is_empty() || url.password().is_some();
        is_http(url) && !has_credentials && url.query().is_none() && url.fragment().is_none()
    };
    Url::parse(text).ok().filter(is_plain).ok_or_else(|| {
        HostError::invalid(format!(
            "{field} must be an HTTP or HTTPS URL without credentials, a query or a fragment."
        ))
    })
}

fn parse_git_url(text: &str) -> Option<Url> {
    let url = if text.contains("://") {
        Url::parse(text)
    } else {
        let (authority, path) = text
            .split_once(':')
            .filter(|(authority, _)| !authority.contains('/'))?;
        Url::parse(&format!("ssh://{authority}/{path}"))
    };
    url.ok().filter(Url::has_host)
}

fn is_http(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https")
}

/// The decoded segments of a URL's path.
fn segments(url: &Url) -> Vec<String> {
    url.path()
        .split('/')
        .filter(|segment| !segment.is_empty())
        .map(|segment| percent_decode_str(segment).decode_utf8_lossy().into_owned())
        .collect()
}

/// The segments of a URL's path, without the suffix `.git`.
fn repository_path(url: &Url) -> Vec<String> {
    let mut path = segments(url);
    if let Some(name) = path.last_mut()
        && name.to_ascii_lowercase().ends_with(".git")
    {
        name.truncate(name.len() - ".git".len());
    }
    path.retain(|segment| !segment.is_empty());
    path
}

/// GitHub's cloud services have their API on a subdomain, and Enterprise Server has it below a path.
fn github_api(url: &Url) -> Result<String> {
    let host = url.host_str().unwrap_or_default();
    if host != "github.com" && !host.ends_with(".ghe.com") {
        Ok(format!("{}/api/v3", url.origin().ascii_serialization()))
    } else if url.scheme() == "https" && url.port().is_none() {
        Ok(format!("https://api.{host}"))
    } else {
        Err(HostError::invalid(format!(
            "{host} accepts only HTTPS on the default port. Set spec.url to the form https://{host}/OWNER/NAME."
        )))
    }
}

/// The project's path on GitLab, without the path below which the server itself is served. Groups can be nested, so
/// only the API's URL shows where the project's path begins. For example, if the API is at `/gitlab/api/v4`, the path
/// `/gitlab/team/app` names the project `team/app`.
fn gitlab_project<'a>(path: &'a [String], api_url: Option<&Url>) -> &'a [String] {
    let api_path = api_url.map(segments).unwrap_or_default();
    let prefix: &[String] = match api_path.as_slice() {
        [prefix @ .., api, _] if api == "api" => prefix,
        _ => &[],
    };
    path.strip_prefix(prefix)
        .filter(|project| project.len() >= 2)
        .unwrap_or(path)
}

#[cfg(test)]
mod tests {
    use GitProvider::{Bitbucket, GitHub, GitLab, Gitea};

    use super::*;

    #[test]
    fn api_addresses_are_derived_from_the_url() {
        let check = |provider: GitProvider, url: &str, api_url: Option<&str>, expected: &str| {
            assert_eq!(
                Location::new(provider, url, api_url).unwrap().repository,
                expected
            );
        };
        check(
            GitHub,
            "https://GitHub.com/o/r.git/",
            None,
            "https://api.github.com/repos/o/r",
        );
        check(
            GitHub,
            "https://a.ghe.com/o/r",
            None,
            "https://api.a.ghe.com/repos/o/r",
        );
        check(
            GitHub,
            "https://h.test:8443/o/r",
            None,
            "https://h.test:8443/api/v3/repos/o/r",
        );
        check(
            GitHub,
            "https://h.test/o/r",
            Some("https://api.h.test/"),
            "https://api.h.test/repos/o/r",
        );
        check(
            Gitea,
            "http://h.test/o/a%3Fb",
            None,
            "http://h.test/api/v1/repos/o/a%3Fb",
        );
        check(
            Gitea,
            "https://h.test/git/o/r",
            None,
            "https://h.test/git/api/v1/repos/o/r",
        );
        check(
            GitLab,
            "https://h.test/a/b/c.git",
            None,
            "https://h.test/api/v4/projects/a%2Fb%2Fc",
        );
        check(
            GitLab,
            "https://h.test/a/b/c",
            Some("https://h.test/a/api/v4"),
            "https://h.test/a/api/v4/projects/b%2Fc",
        );
    }

    #[test]
    fn invalid_urls_are_rejected_without_their_credentials() {
        for (provider, url) in [
            (GitHub, "https://github.com/o"),
            (GitHub, "https://github.com/o/r/pulls"),
            (GitHub, "http://github.com/o/r"),
            (Gitea, "https://u:s3cret@h.test/o/r"),
            (Gitea, "https://h.test/o/r?s3cret"),
            (GitLab, "ssh://h.test/o/r"),
            (GitLab, "https://h.test/o/.git"),
            (Bitbucket, "https://bitbucket.org/o/r"),
        ] {
            let error = Location::new(provider, url, None).unwrap_err();
            assert!(!error.message.contains("s3cret"), "{error}");
        }
    }

    #[test]
    fn repositories_are_compared_by_host_and_path() {
        for (other, expected) in [
            ("http://u@H.test/O/R.GIT/", true),
            ("https://h.test:443/o/r", true),
            ("ssh://git@H.test:2222/o/r.git", true),
            ("git@h.test:o/r.git", true),
            ("h.test:/o/r", true),
            ("https://h.test:8443/o/r", false),
            ("https://h.test/o/r2", false),
            ("https://h.test/o/r/x", false),
            ("https://h.test@other.test/o/r", false),
            ("h.test/o/r", false),
        ] {
            assert_eq!(same_repository("https://h.test/o/r", other), expected, "{other}");
        }
        assert!(!same_repository("", ""));
    }

    #[test]
    fn an_api_on_another_server_is_another_site() {
        for (api_url, expected) in [
            (None, true),
            (Some("https://H.test:443/api/v3"), true),
            (Some("https://api.h.test"), true),
            (Some("http://h.test/api/v3"), false),
            (Some("https://h.test:8443/api/v3"), false),
            (Some("https://x.h.test"), false),
            (Some("https://h.test@other.test"), false),
            (Some(""), false),
        ] {
            assert_eq!(
                is_same_site("https://h.test/o/r", api_url),
                expected,
                "{api_url:?}"
            );
        }
    }
}
