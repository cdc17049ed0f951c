//! Selects the proxy for a URL from `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`.
//!
//! Providers are Go programs and read the same variables, so this module follows the rules that Go documents. The
//! matcher in `reqwest` does not support ports, `*.` prefixes or the loopback exemption. It also does not report
//! whether it chose a proxy, which the checks of destination addresses need to know.

use std::net::IpAddr;

use http::Uri;
use ipnet::IpNet;
use url::Url;

use crate::{
    address::Address,
    error::{FetchError, Result},
};

/// The proxy settings. An invalid proxy URL is reported only when a request needs it.
#[derive(Default)]
pub struct Proxies {
    pub http: Option<Result<Address>>,
    pub https: Option<Result<Address>>,
    no_proxy: String,
}

/// Reads an environment variable.
type Lookup<'a> = &'a dyn Fn(&str) -> Option<String>;

impl Proxies {
    pub fn from_env() -> Self {
        Self::read(&|name| std::env::var(name).ok())
    }

    fn read(env: Lookup<'_>) -> Self {
        let proxy = |name| variable(env, name).map(|value| parse_proxy(name, value.trim()));
        Self {
            http: proxy("HTTP_PROXY"),
            https: proxy("HTTPS_PROXY"),
            no_proxy: variable(env, "NO_PROXY").unwrap_or_default().to_ascii_lowercase(),
        }
    }

    /// Returns the proxy for a URL, or `None` for a direct connection.
    pub fn select(&self, url: &Url) -> Result<Option<Address>> {
        let host = bare_host(url.host_str().unwrap_or_default());
        let port = url.port_or_known_default();
        let mut entries = ["localhost", "127.0.0.0/8", "::1"]
            .into_iter()
            .chain(self.no_proxy.split(','));
        if entries.any(|entry| covers(entry.trim(), host, port)) {
            return Ok(None);
        }

        let proxy = if url.scheme() == "https" {
            &self.https
        } else {
            &self.http
        };
        proxy.clone().transpose()
    }
}

/// Returns the proxy for a Kubernetes API server, given the `cluster_url` and `proxy_url` of a `kube::Config`.
///
/// `kube` copies `HTTPS_PROXY` into `proxy_url`, whatever the server's scheme and location. There are two cases:
///
/// - If `configured` is set and differs from `HTTPS_PROXY`, it comes from the kubeconfig, and is returned unchanged.
/// - Otherwise the environment selects the proxy, and `NO_PROXY` applies. The API server of the Pod's own cluster is
///   always contacted directly.
pub fn kubernetes_proxy(cluster_url: &Uri, configured: Option<Uri>) -> Result<Option<Uri>> {
    select_for_cluster(&|name| std::env::var(name).ok(), cluster_url, configured)
}

fn select_for_cluster(env: Lookup<'_>, cluster: &Uri, configured: Option<Uri>) -> Result<Option<Uri>> {
    let from_env = variable(env, "HTTPS_PROXY").and_then(|value| value.parse::<Uri>().ok());
    if configured.is_some() && configured != from_env {
        return Ok(configured);
    }

    let is_own_cluster = cluster.host().map(bare_host) == env("KUBERNETES_SERVICE_HOST").as_deref();
    let proxy = match Url::parse(&cluster.to_string()) {
        Ok(url) if !is_own_cluster => Proxies::read(env).select(&url)?,
        _ => None,
    };
    Ok(proxy.and_then(|proxy| proxy.with_userinfo().parse().ok()))
}

/// Reads the variable `name`, or else its lowercase form. An empty value counts as unset.
fn variable(env: Lookup<'_>, name: &str) -> Option<String> {
    [env(name), env(&name.to_ascii_lowercase())]
        .into_iter()
        .flatten()
        .find(|value| !value.is_empty())
}

fn parse_proxy(name: &str, value: &str) -> Result<Address> {
    let scheme = if value.contains("://") { "" } else { "http://" };
    // Reject an unescaped `/`, `?` or `#` in a password. It would end the host early and turn part of the password into
    // the port, which messages show.
    let has_stray_delimiter = value
        .rsplit_once('@')
        .is_some_and(|(userinfo, _)| userinfo.replacen("://", "", 1).contains(['/', '?', '#']));
    let is_valid = |proxy: &Address| {
        !has_stray_delimiter && proxy.http_url().is_ok() && proxy.with_userinfo().parse::<Uri>().is_ok()
    };

    Address::parse(&format!("{scheme}{value}"))
        .ok()
        .filter(is_valid)
        .ok_or_else(|| {
            FetchError::invalid(format!(
                "{name} is not a valid HTTP or HTTPS proxy URL. Use http://[USER:PASSWORD@]HOST:PORT, and \
                 percent-encode special characters in the credentials."
            ))
        })
}

/// A host without the brackets of an IPv6 address, and without a trailing dot.
fn bare_host(host: &str) -> &str {
    host.trim_matches(['[', ']']).trim_end_matches('.')
}

/// Whether one `NO_PROXY` entry covers a host and port.
fn covers(entry: &str, host: &str, port: Option<u16>) -> bool {
    // The last colon starts a port, unless it is part of an IPv6 address without brackets.
    let pattern = match entry.rsplit_once(':') {
        Some((pattern, only_port)) if pattern.ends_with(']') || !pattern.contains(':') => {
            if only_port.parse().ok() != port {
                return false;
            }
            bare_host(pattern)
        }
        _ => bare_host(entry),
    };

    if pattern == "*" {
        return true;
    }
    if let Ok(ip) = host.parse::<IpAddr>().map(|ip| ip.to_canonical()) {
        let is_in_network = pattern
            .parse::<IpNet>()
            .is_ok_and(|network| network.contains(&ip));
        return pattern.parse() == Ok(ip) || is_in_network;
    }
    host == pattern || host.ends_with(&format!(".{}", pattern.trim_start_matches(['*', '.'])))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn env(pairs: &[(&str, &str)]) -> impl Fn(&str) -> Option<String> {
        move |name| {
            pairs
                .iter()
                .find(|pair| pair.0 == name)
                .map(|pair| pair.1.to_owned())
        }
    }

    fn select(pairs: &[(&str, &str)], url: &str) -> Result<Option<String>, FetchError> {
        let proxy = Proxies::read(&env(pairs)).select(&url.parse().unwrap())?;
        Ok(proxy.map(|proxy| proxy.authority()))
    }

    #[test]
    fn no_proxy_matches_names_addresses_networks_and_ports() {
        for (no_proxy, direct, proxied) in [
            ("", "localhost 127.0.0.2 [::1] 2130706433", "a.test notlocalhost"),
            (
                "b.test, A.test,",
                "a.test x.a.test a.test.:8443",
                "xa.test a.test.x",
            ),
            (".a.test,*.b.test", "x.a.test x.b.test", "a.test b.test"),
            (
                "a.test:443,10.0.0.1:81",
                "a.test 10.0.0.1:81",
                "a.test:81 10.0.0.1",
            ),
            (
                "10.0.0.0/8,fd00::/8",
                "10.1.2.3 [fd00::1]",
                "192.0.2.1 [fc00::1] a.test",
            ),
            ("fd00::1,[fd00::2]:81", "[fd00::1]:9 [fd00::2]:81", "[fd00::2]"),
            ("*", "a.test 10.0.0.1", ""),
        ] {
            for (hosts, expected) in [(direct, None), (proxied, Some("p:1"))] {
                for host in hosts.split_whitespace() {
                    let selected = select(
                        &[("https_proxy", "p:1"), ("no_proxy", no_proxy)],
                        &format!("https://{host}"),
                    );
                    assert_eq!(selected.unwrap().as_deref(), expected, "{host} with {no_proxy}");
                }
            }
        }
    }

    #[test]
    fn upper_case_takes_precedence_unless_it_is_empty() {
        let pairs = [
            ("HTTPS_PROXY", "a"),
            ("https_proxy", "b"),
            ("HTTP_PROXY", ""),
            ("http_proxy", "c"),
        ];
        assert_eq!(select(&pairs, "https://x.test").unwrap().unwrap(), "a");
        assert_eq!(select(&pairs, "http://x.test").unwrap().unwrap(), "c");
    }

    #[test]
    fn an_invalid_proxy_fails_only_its_own_requests_and_is_not_shown() {
        for value in [
            "socks5://u:4711@p",
            "http://u:4711#x@p",
            "u:4711/x@p",
            "http://u:4711@p:port",
        ] {
            let pairs = [("HTTPS_PROXY", value)];
            let text = select(&pairs, "https://x.test").unwrap_err().text;
            assert!(
                text.starts_with("HTTPS_PROXY") && !text.contains("4711"),
                "{text}"
            );
            assert_eq!(select(&pairs, "http://x.test"), Ok(None));
        }
    }

    #[test]
    fn no_proxy_is_matched_against_the_api_server() {
        let (proxy, explicit) = ("http://u:p@10.0.0.9:3128", "http://other:1");
        let pairs = [
            ("HTTPS_PROXY", proxy),
            ("NO_PROXY", "10.0.0.0/8"),
            ("KUBERNETES_SERVICE_HOST", "fd00::1"),
        ];
        let uri = |text: &str| text.parse::<Uri>().unwrap();
        for (cluster, configured, expected) in [
            ("https://10.1.1.1:6443", Some(proxy), None),
            ("https://api.test", None, Some(proxy)),
            ("https://[fd00::1]", None, None),
            ("https://10.1.1.1", Some(explicit), Some(explicit)),
        ] {
            let selected = select_for_cluster(&env(&pairs), &uri(cluster), configured.map(uri));
            assert_eq!(selected, Ok(expected.map(uri)), "{cluster}");
        }
    }
}
