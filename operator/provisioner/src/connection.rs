//! A `connection` block's arguments.
//!
//! Behavior reference: Terraform `communicator/ssh/provisioner.go`.

use std::{fmt, time::Duration};

use ashlar_value::Value;

use crate::argument::string;

const DEFAULT_PORT: u16 = 22;
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(300);

/// The settings of an SSH connection.
pub(crate) struct Connection {
    pub(crate) target: Endpoint,
    pub(crate) bastion: Option<Endpoint>,
    /// Whether to use the SSH agent. `None` uses it if one is available.
    pub(crate) agent: Option<bool>,
    /// The agent key to try first, matched against the end of its comment.
    pub(crate) agent_identity: Option<String>,
    /// The remote path for scripts. `%RAND%` is replaced with a random number.
    pub(crate) script_path: String,
    /// The time limit for connecting and authenticating, including retries.
    pub(crate) timeout: Duration,
}

/// An SSH server and the credentials for it.
pub(crate) struct Endpoint {
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(crate) user: String,
    pub(crate) password: Option<String>,
    pub(crate) private_key: Option<String>,
    pub(crate) certificate: Option<String>,
    /// The expected host key, or the key of the CA that signs the host's certificate.
    pub(crate) host_key: Option<String>,
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}, port {}", self.user, self.host, self.port)
    }
}

impl Connection {
    /// Decodes a `connection` block that has been converted to its schema type.
    pub(crate) fn read(block: &Value) -> Result<Self, String> {
        if block.is_null() {
            return Err(
                "This provisioner requires a connection block. Add one to the provisioner or its resource."
                    .to_owned(),
            );
        }
        check_supported(block)?;

        let get = |name| non_empty(block, name);
        let host = get("host").ok_or("The connection's host argument must not be empty.")?;
        let target = Endpoint {
            host: strip_brackets(&host),
            port: port(block, "port")?.unwrap_or(DEFAULT_PORT),
            user: get("user").unwrap_or_else(|| "root".to_owned()),
            password: get("password"),
            private_key: get("private_key"),
            certificate: get("certificate"),
            host_key: get("host_key"),
        };
        let bastion = match get("bastion_host") {
            None => None,
            Some(host) => Some(Endpoint {
                host: strip_brackets(&host),
                port: port(block, "bastion_port")?.unwrap_or(target.port),
                user: get("bastion_user").unwrap_or_else(|| target.user.clone()),
                password: get("bastion_password").or_else(|| target.password.clone()),
                private_key: get("bastion_private_key").or_else(|| target.private_key.clone()),
                certificate: get("bastion_certificate").or_else(|| target.certificate.clone()),
                host_key: get("bastion_host_key"),
            }),
        };

        Ok(Self {
            target,
            bastion,
            agent: block.attr("agent").and_then(|agent| agent.as_bool()),
            agent_identity: get("agent_identity"),
            script_path: get("script_path").unwrap_or_else(|| "/tmp/terraform_%RAND%.sh".to_owned()),
            // As in Terraform, a timeout that cannot be parsed is not an error, and the default applies.
            timeout: get("timeout")
                .and_then(|text| duration(&text))
                .unwrap_or(DEFAULT_TIMEOUT),
        })
    }
}

fn non_empty(block: &Value, name: &str) -> Option<String> {
    string(block, name).filter(|text| !text.is_empty())
}

/// Rejects WinRM, proxies and Windows hosts.
fn check_supported(block: &Value) -> Result<(), String> {
    match non_empty(block, "type").as_deref() {
        None | Some("ssh") => {}
        Some("winrm") => return Err("Connection type \"winrm\" is not supported. Use \"ssh\".".into()),
        Some(other) => return Err(format!("Unknown connection type {other:?}. Use \"ssh\".")),
    }

    if non_empty(block, "proxy_host").is_some() {
        let reason = "The proxy_host argument is not supported. Use bastion_host instead.";
        return Err(reason.to_owned());
    }

    match non_empty(block, "target_platform").as_deref() {
        None | Some("unix") => Ok(()),
        Some("windows") => {
            Err("The target_platform \"windows\" is not supported. Only \"unix\" is supported.".to_owned())
        }
        Some(other) => Err(format!("Unknown target_platform {other:?}. Use \"unix\".")),
    }
}

/// Removes the optional brackets around an IPv6 address.
fn strip_brackets(host: &str) -> String {
    let inner = host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    inner.unwrap_or(host).to_owned()
}

/// Reads a port argument. Returns `None` if it is null or zero, so that the default applies.
fn port(block: &Value, name: &str) -> Result<Option<u16>, String> {
    let value = block.attr(name);
    let Some(number) = value.as_ref().and_then(Value::as_number) else {
        return Ok(None);
    };
    match number.to_string().parse() {
        Ok(0) => Ok(None),
        Ok(port) => Ok(Some(port)),
        Err(_) => Err(format!(
            "The connection's {name} argument must be a whole number from 0 to 65535."
        )),
    }
}

/// Parses a non-negative duration of at most `i64::MAX` nanoseconds, such as `1h30m`, `1.5s` or `300ms`.
fn duration(text: &str) -> Option<Duration> {
    const GREEK_MU: char = '\u{3bc}';
    // Reject two forms that the shared parser accepts: a minus sign, and the Greek letter mu in place of the micro sign.
    if text.contains(['-', GREEK_MU]) {
        return None;
    }

    let nanoseconds = i64::try_from(ashlar_value::parse_duration(text)?).ok()?;
    Some(Duration::from_nanos(nanoseconds.unsigned_abs()))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ashlar_value::Number;

    use super::*;

    fn check(arguments: &[(&str, Value)], expected: Result<&str, &str>) {
        let attrs = arguments
            .iter()
            .map(|(name, value)| (Arc::from(*name), value.clone()));
        let block = Value::object(attrs.collect::<Vec<_>>());
        let got = Connection::read(&block).map(|connection| {
            let bastion = connection.bastion.map(|bastion| format!(" by {bastion}"));
            format!("{}{}", connection.target, bastion.unwrap_or_default())
        });
        match expected {
            Ok(expected) => assert_eq!(got.as_deref(), Ok(expected)),
            Err(word) => assert!(got.as_ref().is_err_and(|reason| reason.contains(word)), "{got:?}"),
        }
    }

    #[test]
    fn applies_defaults_and_rejects_unsupported_arguments() {
        let text = |text: &str| Value::string(text);
        check(&[("host", text("h"))], Ok("root@h, port 22"));
        check(
            &[
                ("host", text("[::1]")),
                ("type", text("ssh")),
                ("user", text("u")),
            ],
            Ok("u@::1, port 22"),
        );
        let number = |text| Value::number(Number::parse(text).unwrap());
        check(
            &[
                ("host", text("h")),
                ("port", number("2222")),
                ("bastion_host", text("b")),
            ],
            Ok("root@h, port 2222 by root@b, port 2222"),
        );
        check(
            &[("host", text("h")), ("port", number("1.5"))],
            Err("whole number"),
        );
        check(&[("host", text(""))], Err("empty"));
        check(&[("host", text("h")), ("type", text("winrm"))], Err("winrm"));
        check(
            &[("host", text("h")), ("proxy_host", text("p"))],
            Err("proxy_host"),
        );
        check(
            &[("host", text("h")), ("target_platform", text("windows"))],
            Err("windows"),
        );
    }

    #[test]
    fn durations() {
        let seconds = |text| duration(text).map(|time| time.as_secs_f64());
        assert_eq!(seconds("1h30m"), Some(5400.0));
        assert_eq!(seconds("1.5s"), Some(1.5));
        assert_eq!(seconds("300ms"), Some(0.3));
        assert_eq!(seconds("0"), Some(0.0));
        assert_eq!(seconds("2562047h"), Some(2_562_047.0 * 3600.0));
        for none in [
            "",
            "5",
            "m",
            "-5s",
            "5 s",
            "1e3s",
            "3000000000000000h",
            "2562048h",
        ] {
            assert_eq!(seconds(none), None, "{none}");
        }
    }
}
