//! The go-plugin handshake: the variables that a plugin receives, and the line that it prints when it is ready.
//!
//! Behavior reference: go-plugin 1.7 `server.go` and `client.go`.

use std::{net::SocketAddr, path::PathBuf};

use base64::{
    Engine, alphabet,
    engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig},
};

use super::ListenAddress;

/// A plugin exits immediately unless this variable is set.
pub(crate) const COOKIE: (&str, &str) = (
    "TF_PLUGIN_MAGIC_COOKIE",
    "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
);
/// The supported protocol versions. The plugin selects the highest one that it also supports.
pub(crate) const VERSIONS: (&str, &str) = ("PLUGIN_PROTOCOL_VERSIONS", "5,6");
/// The port range for plugins that cannot use Unix sockets.
pub(crate) const PORTS: [(&str, &str); 2] = [("PLUGIN_MIN_PORT", "10000"), ("PLUGIN_MAX_PORT", "25000")];
/// The variable that holds the client certificate, as PEM.
pub(crate) const CLIENT_CERTIFICATE: &str = "PLUGIN_CLIENT_CERT";
/// A line with a P-521 certificate has about 1,000 bytes.
pub(crate) const MAX_LINE_BYTES: u64 = 64 << 10;

const NOT_A_HANDSHAKE: &str =
    "its output is not a plugin handshake. Check that the file is a Terraform provider";

/// The major version of the plugin protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProtocolVersion {
    V5 = 5,
    V6 = 6,
}

/// The content of a handshake line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Handshake {
    pub(crate) protocol: ProtocolVersion,
    pub(crate) address: ListenAddress,
    /// The plugin's certificate, as DER.
    pub(crate) certificate: Vec<u8>,
}

/// Parses `1|PROTOCOL|NETWORK|ADDRESS|grpc|CERTIFICATE`. Errors never quote the line, which could contain a secret.
pub(crate) fn parse(line: &str) -> Result<Handshake, String> {
    let fields: Vec<&str> = line.trim().split('|').collect();
    let [core, protocol, network, address, kind, rest @ ..] = fields.as_slice() else {
        return Err(NOT_A_HANDSHAKE.to_owned());
    };

    if *core != "1" {
        // Show the field only if it is a number.
        let version = core.parse::<u16>().map_err(|_| NOT_A_HANDSHAKE)?;
        return Err(format!(
            "it uses handshake version {version}, but Ashlar requires version 1. Use another version of the \
             provider"
        ));
    }
    if *kind != "grpc" {
        return Err("it does not support gRPC. Use a newer version of the provider".to_owned());
    }

    Ok(Handshake {
        protocol: parse_protocol(protocol)?,
        address: parse_address(network, address)?,
        certificate: parse_certificate(rest.first().copied().unwrap_or_default())?,
    })
}

fn parse_protocol(text: &str) -> Result<ProtocolVersion, String> {
    match text {
        "5" => Ok(ProtocolVersion::V5),
        "6" => Ok(ProtocolVersion::V6),
        other => {
            let version = match other.parse::<u16>() {
                Ok(version) => format!("plugin protocol {version}"),
                Err(_) => "an unknown plugin protocol".to_owned(),
            };
            Err(format!(
                "it uses {version}, but Ashlar requires protocol 5 or 6. Use another version of the provider"
            ))
        }
    }
}

fn parse_address(network: &str, address: &str) -> Result<ListenAddress, &'static str> {
    match network {
        "unix" => Ok(ListenAddress::Unix(PathBuf::from(address))),
        "tcp" => match address.parse::<SocketAddr>() {
            Ok(address) if address.ip().is_loopback() => Ok(ListenAddress::Tcp(address)),
            _ => Err("its handshake specifies an address that is not a loopback address"),
        },
        _ => Err("its handshake specifies a network type other than unix or tcp"),
    }
}

fn parse_certificate(text: &str) -> Result<Vec<u8>, &'static str> {
    if text.is_empty() {
        return Err("its handshake contains no certificate (AutoMTLS)");
    }

    // go-plugin omits the padding, but other implementations may include it.
    let lenient = GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent);
    GeneralPurpose::new(&alphabet::STANDARD, lenient)
        .decode(text)
        .map_err(|_| "the certificate in its handshake is not valid base64")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(line: &str, expected: Result<Handshake, &str>) {
        assert_eq!(parse(line), expected.map_err(str::to_owned), "{line}");
    }

    #[test]
    fn parses_valid_handshakes() {
        let unix = Handshake {
            protocol: ProtocolVersion::V5,
            address: ListenAddress::Unix("/tmp/plugin1".into()),
            certificate: b"abc".to_vec(),
        };
        check("1|5|unix|/tmp/plugin1|grpc|YWJj\n", Ok(unix.clone()));
        check("1|5|unix|/tmp/plugin1|grpc|YWJj|true", Ok(unix.clone()));
        let tcp = ListenAddress::Tcp("127.0.0.1:1234".parse().unwrap());
        let tcp = Handshake {
            protocol: ProtocolVersion::V6,
            address: tcp,
            ..unix
        };
        check("1|6|tcp|127.0.0.1:1234|grpc|YWJj", Ok(tcp));
    }

    #[test]
    fn rejects_invalid_handshakes() {
        check(
            "hello",
            Err("its output is not a plugin handshake. Check that the file is a Terraform provider"),
        );
        check(
            "",
            Err("its output is not a plugin handshake. Check that the file is a Terraform provider"),
        );
        check(
            "2|5|unix|/x|grpc|YWJj",
            Err(
                "it uses handshake version 2, but Ashlar requires version 1. Use another version of the provider",
            ),
        );
        check(
            "one|5|unix|/x|grpc|YWJj",
            Err("its output is not a plugin handshake. Check that the file is a Terraform provider"),
        );
        check(
            "1|4|unix|/x|netrpc|",
            Err("it does not support gRPC. Use a newer version of the provider"),
        );
        check(
            "1|7|unix|/x|grpc|YWJj",
            Err(
                "it uses plugin protocol 7, but Ashlar requires protocol 5 or 6. Use another version of the provider",
            ),
        );
        check(
            "1|a secret|unix|/x|grpc|YWJj",
            Err(
                "it uses an unknown plugin protocol, but Ashlar requires protocol 5 or 6. \
                 Use another version of the provider",
            ),
        );
        check(
            "1|5|tcp|10.0.0.1:1|grpc|YWJj",
            Err("its handshake specifies an address that is not a loopback address"),
        );
        check(
            "1|5|pipe|x|grpc|YWJj",
            Err("its handshake specifies a network type other than unix or tcp"),
        );
        check(
            "1|5|unix|/x|grpc|",
            Err("its handshake contains no certificate (AutoMTLS)"),
        );
        check(
            "1|5|unix|/x|grpc|!!",
            Err("the certificate in its handshake is not valid base64"),
        );
    }
}
