//! The policy for outgoing connections.
//!
//! It applies to resolved addresses immediately before connecting, so neither DNS nor a redirect can bypass it.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    time::Duration,
};

use ipnet::IpNet;
use tokio::net::TcpStream;

use crate::error::{FetchError, Result};

pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);

/// Decides which IP addresses may be contacted, and whether local files may be sources.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EgressPolicy {
    /// False for the CLI, which may contact any address and read local files.
    restricted: bool,
    /// The networks that are allowed although a restricted policy would block them.
    permitted: Vec<IpNet>,
}

/// Cloud metadata services outside the link-local range, which serve credentials without authentication. In order:
/// Azure's host agent, Alibaba, Oracle, AWS, EKS Pod Identity and Google.
const METADATA_ADDRESSES: [IpAddr; 6] = [
    IpAddr::V4(Ipv4Addr::new(168, 63, 129, 16)),
    IpAddr::V4(Ipv4Addr::new(100, 100, 100, 200)),
    IpAddr::V4(Ipv4Addr::new(192, 0, 0, 192)),
    IpAddr::V6(Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254)),
    IpAddr::V6(Ipv6Addr::new(0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x23)),
    IpAddr::V6(Ipv6Addr::new(0xfd20, 0xce, 0, 0, 0, 0, 0, 0x254)),
];

impl EgressPolicy {
    /// Allows all addresses and local files. This is the policy of the CLI.
    pub fn unrestricted() -> Self {
        Self {
            restricted: false,
            permitted: Vec::new(),
        }
    }

    /// The policy for untrusted sources. It blocks local files, and blocks loopback, link-local, cloud metadata,
    /// unspecified and multicast addresses outside the `permitted` networks.
    pub fn restricted(permitted: Vec<IpNet>) -> Self {
        Self {
            restricted: true,
            permitted,
        }
    }

    pub(crate) fn is_restricted(&self) -> bool {
        self.restricted
    }

    /// Connects directly to an allowed address of a host. If all are blocked, the error wraps a [`FetchError`].
    pub async fn connect(&self, host: &str, port: u16) -> io::Result<TcpStream> {
        let mut last_error = io::Error::new(io::ErrorKind::NotFound, "the host name has no address");
        for address in self.resolve(host, port).await? {
            match tokio::time::timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await {
                Ok(Ok(stream)) => return stream.set_nodelay(true).map(|()| stream),
                Ok(Err(error)) => last_error = error,
                Err(_) => last_error = io::ErrorKind::TimedOut.into(),
            }
        }
        Err(last_error)
    }

    /// Returns the allowed addresses of a host. If all are blocked, the error wraps a [`FetchError`].
    pub(crate) async fn resolve(&self, host: &str, port: u16) -> io::Result<Vec<SocketAddr>> {
        let mut allowed = Vec::new();
        let mut blocked = None;
        for address in tokio::net::lookup_host((host, port)).await? {
            match self.check(host, address.ip()) {
                Ok(()) => allowed.push(address),
                Err(error) => blocked = Some(error),
            }
        }
        match blocked {
            Some(error) if allowed.is_empty() => Err(io::Error::other(error)),
            _ => Ok(allowed),
        }
    }

    /// Fails if `ip`, an address of `host`, is blocked.
    pub(crate) fn check(&self, host: &str, ip: IpAddr) -> Result<()> {
        let Some(kind) = self.block_reason(ip) else {
            return Ok(());
        };
        Err(FetchError::refused(format!(
            "Connections to {host} are blocked because {ip} is {kind}. An administrator can allow it with the \
             chart value sources.permittedNetworks."
        )))
    }

    /// Describes the kind of a blocked address, or returns `None` if it is allowed.
    pub(crate) fn block_reason(&self, address: IpAddr) -> Option<&'static str> {
        let address = embedded_ipv4_or_self(address);
        if !self.restricted || self.permitted.iter().any(|network| network.contains(&address)) {
            return None;
        }
        if METADATA_ADDRESSES.contains(&address) {
            return Some("a cloud metadata server");
        }
        match address {
            IpAddr::V4(v4) if v4.octets()[0] == 0 => Some("an unspecified address"),
            IpAddr::V4(v4) if v4.is_loopback() => Some("a loopback address"),
            IpAddr::V4(v4) if v4.is_link_local() => Some("a link-local address"),
            IpAddr::V4(v4) if v4.is_multicast() || v4.is_broadcast() => Some("a multicast address"),
            IpAddr::V6(v6) if v6.is_unspecified() => Some("an unspecified address"),
            IpAddr::V6(v6) if v6.is_loopback() => Some("a loopback address"),
            IpAddr::V6(v6) if v6.is_unicast_link_local() => Some("a link-local address"),
            IpAddr::V6(v6) if v6.segments()[0] & 0xffc0 == 0xfec0 => Some("a site-local address"),
            // Only the network's translator knows which IPv4 address this maps to.
            IpAddr::V6(v6) if v6.segments()[..3] == [0x64, 0xff9b, 1] => Some("a local-use NAT64 address"),
            IpAddr::V6(v6) if v6.is_multicast() => Some("a multicast address"),
            _ => None,
        }
    }
}

/// Extracts the IPv4 destination from a mapped, translated, NAT64, 6to4 or IPv4-compatible IPv6 address.
fn embedded_ipv4_or_self(address: IpAddr) -> IpAddr {
    let IpAddr::V6(v6) = address else { return address };
    if let Some(v4) = v6.to_ipv4_mapped() {
        return v4.into();
    }

    let v4 = |high: u16, low: u16| IpAddr::V4(Ipv4Addr::from_bits(u32::from(high) << 16 | u32::from(low)));
    match v6.segments() {
        // NAT64
        [0x64, 0xff9b, 0, 0, 0, 0, high, low] => v4(high, low),
        // 6to4
        [0x2002, high, low, ..] => v4(high, low),
        // IPv4-translated
        [0, 0, 0, 0, 0xffff, 0, high, low] => v4(high, low),
        // IPv4-compatible, which excludes `::` and `::1`
        [0, 0, 0, 0, 0, 0, high, low] if high != 0 => v4(high, low),
        _ => address,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn local_and_metadata_addresses_are_blocked() {
        let check = |egress: &EgressPolicy, address: &str, want: bool| {
            let block_reason = egress.block_reason(address.parse().unwrap());
            assert_eq!(block_reason.is_none(), want, "{address}: {block_reason:?}");
        };
        let restricted = EgressPolicy::restricted(vec![]);
        for address in [
            "127.0.0.1",
            "127.9.9.9",
            "0.0.0.0",
            "0.1.2.3",
            "169.254.169.254",
            "224.0.0.1",
            "255.255.255.255",
            "168.63.129.16",
            "100.100.100.200",
            "::",
            "::1",
            "fe80::1",
            "ff02::1",
            "fd00:ec2::254",
            "::ffff:127.0.0.1",
            "::ffff:169.254.169.254",
            "64:ff9b::a9fe:a9fe",
            "2002:7f00:1::",
            "::127.0.0.1",
            "::ffff:0:127.0.0.1",
            "fd00:ec2::23",
            "fd20:ce::254",
            "64:ff9b:1::a9fe:a9fe",
            "fec0::1",
        ] {
            check(&restricted, address, false);
            check(&EgressPolicy::unrestricted(), address, true);
        }
        for address in [
            "10.0.0.1",
            "192.168.1.1",
            "140.82.121.4",
            "fd00::1",
            "2606:4700::1",
        ] {
            check(&restricted, address, true);
        }
        let permitted = EgressPolicy::restricted(vec!["127.0.0.0/8".parse().unwrap()]);
        check(&permitted, "127.0.0.1", true);
        check(&permitted, "::ffff:127.0.0.1", true);
        check(&permitted, "169.254.169.254", false);
    }
}
