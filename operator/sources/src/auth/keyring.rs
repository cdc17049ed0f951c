//! Selects the credentials for a URL.

use std::{collections::BTreeMap, fmt, sync::Arc};

use super::credentials::Credentials;
use ashlar_net::address::{Address, Origin};

/// Credentials for module downloads, by host.
#[derive(Clone, Default)]
pub struct Keyring {
    entries: Vec<Entry>,
    /// Looks up the credentials of a host that has no entry.
    fallback: Option<Arc<Fallback>>,
    /// Looks up the token of a registry.
    tokens: Option<Arc<Fallback>>,
    /// The URLs of services, by host and service ID.
    services: Arc<BTreeMap<String, BTreeMap<String, String>>>,
}

/// Looks up credentials for a host that has no entry.
type Fallback = dyn Fn(&str) -> Option<Credentials> + Send + Sync;

#[derive(Clone)]
struct Entry {
    host: String,
    /// The path to which the credentials are restricted. Empty for the whole host.
    prefix: String,
    credentials: Credentials,
}

impl Entry {
    /// Whether `path` is the entry's prefix, or continues it with a subdirectory or an extension such as `.git`.
    fn covers_path(&self, path: &str) -> bool {
        let Some(rest) = path.strip_prefix(&*self.prefix) else {
            return false;
        };
        self.prefix.is_empty() || rest.is_empty() || rest.starts_with(['/', '.'])
    }
}

impl fmt::Debug for Keyring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Keyring(..)")
    }
}

impl Keyring {
    /// Adds credentials for `HOST[:PORT][/PATH]`. A path restricts them to URLs under it. Without a port, they apply
    /// only to HTTPS and SSH on their default ports. With a port, they apply to any protocol, even an unencrypted one.
    pub fn add(&mut self, scope: &str, credentials: Credentials) {
        let (host, prefix) = scope.split_once('/').unwrap_or((scope, ""));
        self.entries.push(Entry {
            host: host.to_ascii_lowercase(),
            prefix: prefix.trim_end_matches('/').to_owned(),
            credentials,
        });
    }

    /// Sets the credential lookup for hosts without an entry. It receives `HOST[:PORT]`.
    pub fn with_fallback(
        mut self,
        fallback: impl Fn(&str) -> Option<Credentials> + Send + Sync + 'static,
    ) -> Self {
        self.fallback = Some(Arc::new(fallback));
        self
    }

    /// Sets the token lookup for registries without other credentials. It receives `HOST[:PORT]`. A token is sent only
    /// to the registry itself.
    pub fn with_tokens(mut self, tokens: impl Fn(&str) -> Option<String> + Send + Sync + 'static) -> Self {
        self.tokens = Some(Arc::new(move |host| tokens(host).map(Credentials::bearer)));
        self
    }

    /// Sets service URLs by host and service ID. They replace service discovery for those hosts.
    pub fn with_services(mut self, services: BTreeMap<String, BTreeMap<String, String>>) -> Self {
        self.services = Arc::new(services);
        self
    }

    pub(crate) fn configured_services(&self, host: &str) -> Option<&BTreeMap<String, String>> {
        self.services.get(host)
    }

    /// The credentials for `https://HOST[:PORT]/`.
    pub fn for_host(&self, host: &str) -> Credentials {
        Address::parse(&format!("https://{host}/"))
            .map_or_else(|_| Credentials::default(), |address| self.for_address(&address))
    }

    /// The credentials for a module or provider registry. If the host has no user name, password or token, this adds the
    /// token from [`Self::with_tokens`], but only for HTTPS.
    pub(crate) fn for_registry(&self, address: &Address) -> Credentials {
        let credentials = self.for_address(address);
        if address.scheme != "https" || credentials.authorization().is_some() {
            return credentials;
        }

        let token = self
            .tokens
            .as_ref()
            .and_then(|tokens| tokens(&address.host_and_port()));
        Credentials {
            bearer_token: token.and_then(|token| token.bearer_token),
            ..credentials
        }
    }

    /// The credentials of the matching entry with the longest path, or else those of the fallback.
    pub(crate) fn for_address(&self, address: &Address) -> Credentials {
        let is_default_port = matches!((&*address.scheme, address.port()), ("https", 443) | ("ssh", 22));
        let with_port = format!("{}:{}", address.host, address.port());
        let host = if is_default_port {
            &address.host
        } else {
            &with_port
        };

        let path = address.path.trim_start_matches('/');
        let matching = self.entries.iter().filter(|entry| {
            let host_matches = entry.host == *host || entry.host == with_port;
            host_matches && entry.covers_path(path)
        });
        if let Some(entry) = matching.max_by_key(|entry| entry.prefix.len()) {
            return entry.credentials.clone();
        }
        self.fallback
            .as_ref()
            .and_then(|fallback| fallback(host))
            .unwrap_or_default()
    }
}

/// Selects the credentials for each request of a download, so that a redirect never receives another server's secrets.
#[derive(Clone)]
pub(crate) enum CredentialScope {
    /// Credentials for one scheme, host and port.
    Origin(Origin, Box<Credentials>),
    /// Each request gets the credentials that the keyring has for its own URL.
    Keyring(Keyring),
}

impl CredentialScope {
    pub(crate) fn for_origin(address: &Address, credentials: Credentials) -> Self {
        Self::Origin(address.origin(), Box::new(credentials))
    }

    /// Scopes a token to the origin of `address`, with only the CA certificates of `trust`.
    pub(crate) fn bearer(address: &Address, token: Option<String>, trust: &Credentials) -> Self {
        let mut credentials = trust.ca_only();
        credentials.bearer_token = token;
        Self::for_origin(address, credentials)
    }

    pub(crate) fn for_address(&self, address: &Address) -> Credentials {
        match self {
            Self::Origin(origin, credentials) if *origin == address.origin() => (**credentials).clone(),
            // Trust settings are not secret, so they apply to every origin.
            Self::Origin(_, credentials) => Credentials {
                known_hosts: credentials.known_hosts.clone(),
                ..credentials.ca_only()
            },
            Self::Keyring(keyring) => keyring.for_address(address),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_scoped_to_their_host_and_path() {
        let mut keyring = Keyring::default();
        keyring.add("forge.test", Credentials::bearer("all"));
        keyring.add("forge.test/team/", Credentials::bearer("team"));
        keyring.add("other.test:8443", Credentials::bearer("port"));
        let keyring = keyring.with_fallback(|host| (host == "env.test").then(|| Credentials::bearer("env")));
        let check = |address: &str, want: Option<&str>| {
            let got = keyring.for_address(&Address::parse(address).unwrap());
            assert_eq!(got.bearer_token.as_deref(), want, "{address}");
        };
        check("https://forge.test/x", Some("all"));
        check("https://Forge.test:443/team/x.git", Some("team"));
        check("https://forge.test/team", Some("team"));
        check("https://forge.test/team.git", Some("team"));
        check("https://forge.test/teams/x", Some("all"));
        check("https://forge.test:8443/x", None);
        check("https://other.test/x", None);
        check("https://other.test:8443/x", Some("port"));
        check("https://env.test/", Some("env"));
        check("ssh://git@forge.test/x", Some("all"));
        check("http://forge.test/x", None);
        check("http://other.test:8443/x", Some("port"));
        let scope = CredentialScope::for_origin(
            &Address::parse("https://a.test/").unwrap(),
            Credentials::bearer("t"),
        );
        let for_address = |address: &str| scope.for_address(&Address::parse(address).unwrap()).bearer_token;
        assert_eq!(for_address("https://a.test:443/b").as_deref(), Some("t"));
        assert_eq!(for_address("http://a.test/b"), None);
        assert_eq!(for_address("https://a.test:8443/b"), None);
    }
}
