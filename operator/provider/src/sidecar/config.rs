//! The address and protocol of each sidecar, from the operator's configuration or `TF_REATTACH_PROVIDERS`.

use std::{collections::BTreeMap, fmt, net::SocketAddr, path::PathBuf, str::FromStr};

use ashlar_addr::{Provider, Version};
use serde_json::Value as Json;

use crate::proto::{ListenAddress, handshake::ProtocolVersion};

/// Terraform's environment variable for attaching to providers that are already running.
pub const REATTACH_VARIABLE: &str = "TF_REATTACH_PROVIDERS";

/// A provider that is already running, typically in another container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sidecar {
    pub(crate) address: ListenAddress,
    pub(crate) protocol: ProtocolVersion,
    pub(super) version: Option<Version>,
    /// The namespaces whose Workspaces may use the sidecar. Empty means all.
    pub(super) namespaces: Vec<String>,
    /// Whether a run must lock the sidecar, and may give it only one configuration.
    pub(crate) is_exclusive: bool,
}

/// Formats the address as `unix:PATH` or `tcp:ADDRESS:PORT`.
impl fmt::Display for Sidecar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

impl Sidecar {
    /// Returns the provider version that the administrator declared, if any.
    pub fn version(&self) -> Option<&Version> {
        self.version.as_ref()
    }

    /// Returns the string that a plan records for this sidecar in place of a binary's digest, such as
    /// `sidecar:unix:/run/aws.sock#5`. The number is the protocol version.
    pub fn pin(&self) -> String {
        format!("sidecar:{self}#{}", self.protocol as u8)
    }

    /// Whether Workspaces in `namespace` may use the sidecar.
    pub fn serves(&self, namespace: &str) -> bool {
        self.namespaces.is_empty() || self.namespaces.iter().any(|allowed| allowed == namespace)
    }

    /// Parses the operator's sidecar configuration, a JSON object with an entry for each provider address.
    ///
    /// An entry has `network` (`unix` or `tcp`), `address`, `protocol` (5 or 6) and `version`. `namespaces` allows all
    /// if it is omitted or empty. `remote` must be true for a TCP address that is not a loopback address.
    pub fn parse_config(text: &str) -> Result<BTreeMap<Provider, Self>, String> {
        parse_entries(text, |entry| {
            let network = string_field(entry, "network")?;
            let address = parse_address(&network, &string_field(entry, "address")?)?;
            let is_remote = matches!(&address, ListenAddress::Tcp(address) if !address.ip().is_loopback());
            if is_remote && entry.get("remote") != Some(&Json::Bool(true)) {
                return Err(
                    "the address is not a loopback address, and sidecar connections are not encrypted; set \
                     remote to true to allow it"
                        .to_owned(),
                );
            }

            let version = string_field(entry, "version")?;
            let version = Version::from_str(&version)
                .map_err(|_| format!("invalid version {version:?}; expected a version such as 3.9.0"))?;
            let namespaces = parse_namespaces(&entry["namespaces"])?;
            Ok(Self {
                address,
                protocol: parse_protocol(entry.get("protocol").and_then(Json::as_u64))?,
                version: Some(version),
                namespaces,
                is_exclusive: true,
            })
        })
    }

    /// Parses the value of `TF_REATTACH_PROVIDERS`.
    ///
    /// Behavior reference: Terraform `internal/getproviders/reattach` and `unmanagedProviderFactory`.
    pub fn parse_reattach(text: &str) -> Result<BTreeMap<Provider, Self>, String> {
        if text.is_empty() {
            return Ok(BTreeMap::new());
        }
        parse_entries(text, |entry| {
            if entry["Protocol"].as_str().is_some_and(|kind| kind != "grpc") {
                return Err("only the gRPC protocol is supported".to_owned());
            }

            let endpoint = &entry["Addr"];
            let version = match entry["ProtocolVersion"].as_u64() {
                // Older SDKs omit the version, and use protocol 5.
                None | Some(0) => 5,
                Some(version) => version,
            };
            Ok(Self {
                address: parse_address(
                    &string_field(endpoint, "Network")?,
                    &string_field(endpoint, "String")?,
                )?,
                protocol: parse_protocol(Some(version))?,
                version: None,
                namespaces: Vec::new(),
                is_exclusive: false,
            })
        })
    }
}

fn parse_entries(
    text: &str,
    read: impl Fn(&Json) -> Result<Sidecar, String>,
) -> Result<BTreeMap<Provider, Sidecar>, String> {
    let entries = match serde_json::from_str(text) {
        Ok(Json::Object(entries)) => entries,
        Ok(_) => return Err("expected a JSON object whose keys are provider addresses".to_owned()),
        Err(error) => return Err(format!("invalid JSON: {error}")),
    };

    entries
        .iter()
        .map(|(name, entry)| {
            let provider =
                Provider::from_str(name).map_err(|_| format!("{name:?} is not a valid provider address"))?;
            let sidecar = read(entry).map_err(|reason| format!("provider {provider}: {reason}"))?;
            Ok((provider, sidecar))
        })
        .collect()
}

fn string_field(object: &Json, name: &str) -> Result<String, String> {
    let text = object[name].as_str().filter(|text| !text.is_empty());
    text.map(str::to_owned)
        .ok_or_else(|| format!("{name} is missing"))
}

fn parse_namespaces(list: &Json) -> Result<Vec<String>, &'static str> {
    match list {
        Json::Null => Ok(Vec::new()),
        Json::Array(names) => names
            .iter()
            .map(|name| name.as_str().map(str::to_owned))
            .collect::<Option<_>>()
            .ok_or("namespaces must contain only strings"),
        _ => Err("namespaces must be a list"),
    }
}

fn parse_address(network: &str, text: &str) -> Result<ListenAddress, String> {
    match network {
        "unix" => Ok(ListenAddress::Unix(PathBuf::from(text))),
        "tcp" => {
            let plain = match text.strip_prefix("localhost:") {
                Some(port) => format!("127.0.0.1:{port}"),
                None => text.to_owned(),
            };
            SocketAddr::from_str(&plain).map(ListenAddress::Tcp).map_err(|_| {
                format!("address {text:?} is not an IP address with a port, such as 127.0.0.1:5000")
            })
        }
        _ => Err(format!("unsupported network {network:?}; use unix or tcp")),
    }
}

fn parse_protocol(version: Option<u64>) -> Result<ProtocolVersion, String> {
    match version {
        Some(5) => Ok(ProtocolVersion::V5),
        Some(6) => Ok(ProtocolVersion::V6),
        Some(other) => Err(format!("unsupported protocol {other}; use 5 or 6")),
        None => Err("protocol is missing".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(offered: &str, expected: Result<&str, &str>) {
        let got = Sidecar::parse_config(offered).map(|all| {
            let pins = all
                .iter()
                .map(|(provider, sidecar)| format!("{provider} {}", sidecar.pin()));
            pins.collect::<Vec<_>>().join("; ")
        });
        assert_eq!(got.as_deref().map_err(String::as_str), expected, "{offered}");
    }

    #[test]
    fn parses_the_operator_configuration() {
        check("{}", Ok(""));
        check(
            r#"{"hashicorp/random": {"network": "unix", "address": "/run/r.sock", "protocol": 5, "version": "3.9.0"}}"#,
            Ok("registry.terraform.io/hashicorp/random sidecar:unix:/run/r.sock#5"),
        );
        check(
            r#"{"a.test/b/c": {"network": "tcp", "address": "localhost:50", "protocol": 6, "version": "1.0.0"}}"#,
            Ok("a.test/b/c sidecar:tcp:127.0.0.1:50#6"),
        );
        let remote = r#"{"a.test/b/c": {"network": "tcp", "address": "10.0.0.1:50", "protocol": 6, "version": "1.0.0"}}"#;
        let error = Sidecar::parse_config(remote).unwrap_err();
        assert!(error.contains("set remote to true"), "{error}");
        check(
            &remote.replace("}}", r#", "remote": true}}"#),
            Ok("a.test/b/c sidecar:tcp:10.0.0.1:50#6"),
        );
        check(
            "[]",
            Err("expected a JSON object whose keys are provider addresses"),
        );
        let entry = |members: &str| format!(r#"{{"a.test/b/c": {{{members}}}}}"#);
        for (members, reason) in [
            ("", "network is missing"),
            (
                r#""network":"pipe","address":"x""#,
                "unsupported network \"pipe\"; use unix or tcp",
            ),
            (
                r#""network":"tcp","address":"host:5""#,
                "address \"host:5\" is not an IP address with a port, such as 127.0.0.1:5000",
            ),
            (r#""network":"unix","address":"/x""#, "version is missing"),
            (
                r#""network":"unix","address":"/x","version":"1.0.0""#,
                "protocol is missing",
            ),
            (
                r#""network":"unix","address":"/x","version":"1.0.0","protocol":4"#,
                "unsupported protocol 4; use 5 or 6",
            ),
        ] {
            check(&entry(members), Err(&format!("provider a.test/b/c: {reason}")));
        }
    }

    #[test]
    fn empty_namespace_list_allows_all() {
        let parse = |namespaces: &str| {
            let text = format!(
                r#"{{"a.test/b/c": {{"network":"unix","address":"/x","version":"1.0.0","protocol":6,"namespaces":{namespaces}}}}}"#
            );
            Sidecar::parse_config(&text).map(|all| all.into_values().next().unwrap())
        };
        let some = parse(r#"["a", "b"]"#).unwrap();
        assert!(some.serves("a") && some.serves("b") && !some.serves("c"));
        assert!(parse("[]").unwrap().serves("c"));
        assert!(parse(r#""a""#).is_err() && parse("[1]").is_err());
    }

    #[test]
    fn parses_the_reattach_variable() {
        let text = r#"{"random": {"Protocol": "grpc", "ProtocolVersion": 0, "Pid": 5, "Test": true,
            "Addr": {"Network": "unix", "String": "/tmp/p"}}}"#;
        let all = Sidecar::parse_reattach(text).unwrap();
        let (provider, sidecar) = all.iter().next().unwrap();
        assert_eq!(provider.to_string(), "registry.terraform.io/hashicorp/random");
        assert_eq!(sidecar.pin(), "sidecar:unix:/tmp/p#5");
        assert!(sidecar.version().is_none() && !sidecar.is_exclusive);
        assert!(Sidecar::parse_reattach("").unwrap().is_empty());
        let newer = Sidecar::parse_reattach(&text.replace(": 0", ": 7")).unwrap_err();
        assert!(newer.contains("unsupported protocol 7; use 5 or 6"), "{newer}");
        assert!(Sidecar::parse_reattach(&text.replace("grpc", "netrpc")).is_err());
        assert!(
            Sidecar::parse_reattach("{")
                .unwrap_err()
                .starts_with("invalid JSON")
        );
    }
}
