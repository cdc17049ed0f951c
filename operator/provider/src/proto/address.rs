//! The Unix or TCP address of a provider.

use std::{fmt, io, net::SocketAddr, path::PathBuf, str::FromStr};

use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpStream, UnixStream},
};

/// The address at which a provider accepts connections.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ListenAddress {
    /// A Unix socket. The relay of a provider sidecar makes its socket accessible to the relay's own user and group.
    Unix(PathBuf),
    /// An IP address and a port.
    Tcp(SocketAddr),
}

/// A Unix or TCP connection.
pub(crate) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

impl ListenAddress {
    pub(crate) async fn connect(&self) -> io::Result<Box<dyn Stream>> {
        Ok(match self {
            Self::Unix(path) => Box::new(UnixStream::connect(path).await?),
            Self::Tcp(address) => {
                let stream = TcpStream::connect(address).await?;
                stream.set_nodelay(true)?;
                Box::new(stream)
            }
        })
    }
}

impl fmt::Display for ListenAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unix(path) => write!(f, "unix:{}", path.display()),
            Self::Tcp(address) => write!(f, "tcp:{address}"),
        }
    }
}

impl FromStr for ListenAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let invalid = || format!("invalid listen address {text:?}; expected unix:PATH or tcp:ADDRESS:PORT");
        let (kind, address) = text.split_once(':').ok_or_else(invalid)?;
        match kind {
            "unix" if !address.is_empty() => Ok(Self::Unix(address.into())),
            "tcp" => address.parse().map(Self::Tcp).map_err(|_| invalid()),
            _ => Err(invalid()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_listen_addresses() {
        assert_eq!(
            ListenAddress::from_str("unix:/run/x.sock"),
            Ok(ListenAddress::Unix("/run/x.sock".into()))
        );
        let tcp = ListenAddress::from_str("tcp:127.0.0.1:50");
        assert_eq!(tcp, Ok(ListenAddress::Tcp(([127, 0, 0, 1], 50).into())));
        for invalid in ["", "unix:", "tcp:x", "/run/x.sock", "tcp:127.0.0.1"] {
            assert!(ListenAddress::from_str(invalid).is_err(), "{invalid}");
        }
    }
}
