//! Builds the `reqwest` clients and applies the address checks to direct and proxied requests.

use std::{net::IpAddr, sync::Arc, time::Duration};

use ashlar_net::proxy::Proxies;
use reqwest::{
    Client, ClientBuilder, Proxy,
    dns::{Addrs, Name, Resolve, Resolving},
    redirect,
};
use url::{Host, Url};

use super::tls::TrustStore;
use crate::{
    egress::{CONNECT_TIMEOUT, EgressPolicy},
    error::{FetchError, FetchErrorKind, Result, chain},
};

/// Time allowed for resolving the target of a proxied request. Networks with a proxy often drop external DNS queries.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// One client for direct requests, and one for proxied requests. The proxy's own address is exempt from the egress policy.
/// With a single client, that exemption would also apply to direct requests to the proxy's host.
#[derive(Clone)]
pub(super) struct Transport {
    egress: EgressPolicy,
    direct: Client,
    proxied: Client,
}

impl Transport {
    pub(super) fn new(egress: &EgressPolicy, proxies: &Proxies, trust: Arc<TrustStore>) -> Result<Self> {
        let tls = trust.client_config().map_err(setup_failed)?;
        let builder = || {
            ClientBuilder::new()
                .tls_backend_preconfigured(tls.clone())
                .no_proxy()
                .redirect(redirect::Policy::none())
                .user_agent("ashlar")
                .connect_timeout(CONNECT_TIMEOUT)
                .pool_idle_timeout(Duration::from_secs(20))
        };

        let mut proxied = builder();
        if let Some(Ok(proxy)) = &proxies.http {
            proxied = proxied.proxy(Proxy::http(proxy.with_userinfo()).map_err(setup_failed)?);
        }
        if let Some(Ok(proxy)) = &proxies.https {
            proxied = proxied.proxy(Proxy::https(proxy.with_userinfo()).map_err(setup_failed)?);
        }

        let direct = builder().dns_resolver(CheckedResolver(egress.clone()));
        Ok(Self {
            egress: egress.clone(),
            direct: direct.build().map_err(setup_failed)?,
            proxied: proxied.build().map_err(setup_failed)?,
        })
    }

    /// Returns the client for a URL. It first applies the egress policy to the targets that [`CheckedResolver`] never sees:
    /// IP addresses, and the names of proxied requests.
    pub(super) async fn client_for(&self, url: &Url, is_proxied: bool) -> Result<Client> {
        let addresses: Vec<IpAddr> = match url.host() {
            Some(Host::Ipv4(ip)) => vec![ip.into()],
            Some(Host::Ipv6(ip)) => vec![ip.into()],
            Some(Host::Domain(name)) if is_proxied && self.egress.is_restricted() => {
                match tokio::time::timeout(LOOKUP_TIMEOUT, tokio::net::lookup_host((name, 0))).await {
                    Ok(Ok(resolved)) => resolved.map(|address| address.ip()).collect(),
                    // Only the proxy can resolve this name, so its access rules decide.
                    _ => Vec::new(),
                }
            }
            _ => Vec::new(),
        };
        // A proxy may choose any of the addresses, so all of them must be allowed.
        for ip in addresses {
            self.egress.check(url.host_str().unwrap_or_default(), ip)?;
        }

        let client = if is_proxied { &self.proxied } else { &self.direct };
        Ok(client.clone())
    }
}

fn setup_failed(error: impl std::error::Error) -> FetchError {
    FetchError::new(
        FetchErrorKind::Local,
        format!("Failed to create the HTTP client: {}.", chain(&error)),
    )
}

/// A DNS resolver that returns only the addresses that the egress policy allows. The client connects to exactly those, so
/// a name cannot change between the check and the connection.
struct CheckedResolver(EgressPolicy);

impl Resolve for CheckedResolver {
    fn resolve(&self, name: Name) -> Resolving {
        let egress = self.0.clone();
        Box::pin(async move {
            let allowed = egress.resolve(name.as_str(), 0).await?;
            Ok(Box::new(allowed.into_iter()) as Addrs)
        })
    }
}
