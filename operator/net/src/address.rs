//! A URL whose `Display` and `Debug` output omits credentials and the query.
//!
//! A *pin* records which revision of a module source a run used, and is stored under the text of that source. The host,
//! port, path and query therefore retain their original spelling, so that stored pins still match.

use std::fmt;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use url::{Host, Url};

use crate::error::{FetchError, Result};

/// URLs are parsed with this scheme instead of their own. For a scheme such as `https`, the `url` crate would drop a default
/// port and treat `\` as `/`.
const GENERIC_SCHEME: &str = "source";
/// The characters that [`encode`] escapes.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

/// A parsed URL.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Address {
    /// In lower case.
    pub scheme: String,
    pub user: Option<String>,
    pub password: Option<String>,
    /// In lower case; an IPv6 address without brackets. Empty for files.
    pub host: String,
    pub port: Option<u16>,
    /// Percent-encoded, with a leading slash.
    pub path: String,
    /// Without the question mark.
    pub query: Option<String>,
}

/// Scheme, host and port: the scope of a credential.
pub type Origin = (String, String, u16);

impl Address {
    pub fn parse(text: &str) -> Result<Self> {
        if text.chars().any(|c| c.is_control() || c == ' ') {
            return Err(invalid("it contains a space or a control character"));
        }
        let (scheme, rest) = text
            .split_once("://")
            .filter(|(scheme, _)| is_scheme(scheme))
            .ok_or_else(|| invalid("it must start with a scheme, such as https://"))?;

        let scheme = scheme.to_ascii_lowercase();
        let url = Url::parse(&format!("{GENERIC_SCHEME}://{rest}")).map_err(invalid)?;

        let is_host_char = |c: char| c.is_ascii_alphanumeric() || "-._~%".contains(c);
        let host = match url.host() {
            Some(Host::Ipv6(_)) => ipv6_as_written(rest).to_ascii_lowercase(),
            Some(Host::Domain(name)) if name.chars().all(is_host_char) => name.to_ascii_lowercase(),
            Some(_) => return Err(invalid("the host contains an invalid character")),
            None if scheme == "file" => String::new(),
            None => return Err(invalid("it has no host")),
        };

        // The path and query are taken from the text, because `url` normalizes them.
        let rest = rest.split('#').next().unwrap_or_default();
        let (rest, query) = split_query(rest);
        let decoded = |part: &str| (!part.is_empty()).then(|| decode(part));
        Ok(Self {
            scheme,
            user: decoded(url.username()),
            password: url.password().and_then(decoded),
            host,
            port: url.port(),
            path: rest.find('/').map_or("/", |start| &rest[start..]).to_owned(),
            query: query.map(str::to_owned),
        })
    }

    /// The normalized URL that is requested. Address checks and signatures must use this form.
    pub fn http_url(&self) -> Result<Url> {
        if !matches!(&*self.scheme, "http" | "https") {
            return Err(FetchError::invalid(format!(
                "{self} is not an HTTP or HTTPS URL."
            )));
        }
        Url::parse(&self.without_userinfo())
            .map_err(|error| FetchError::invalid(format!("Invalid URL {self}: {error}.")))
    }

    /// Resolves an absolute or relative URL, such as a redirect target. The result does not inherit the user or
    /// password.
    pub fn join(&self, text: &str) -> Result<Self> {
        let is_absolute = text
            .split_once("://")
            .is_some_and(|(scheme, _)| is_scheme(scheme));
        if is_absolute {
            return Self::parse(text);
        }
        if text.starts_with("//") {
            return Self::parse(&format!("{}:{text}", self.scheme));
        }

        let mut base = Url::parse(&format!("{GENERIC_SCHEME}://host{}", self.path)).map_err(invalid)?;
        base.set_query(self.query.as_deref());
        // Mirror paths start with `HOST:PORT/`, which must not be parsed as a scheme.
        let prefix = if text.is_empty() || text.starts_with(['/', '?', '#']) {
            ""
        } else {
            "./"
        };
        let joined = base.join(&format!("{prefix}{text}")).map_err(invalid)?;
        Ok(Self {
            path: joined.path().to_owned(),
            query: joined.query().map(str::to_owned),
            ..self.root()
        })
    }

    /// The root URL of the same server, without credentials or query.
    pub fn root(&self) -> Self {
        Self {
            user: None,
            password: None,
            path: "/".to_owned(),
            query: None,
            ..self.clone()
        }
    }

    /// The port, or the scheme's default.
    pub fn port(&self) -> u16 {
        self.port.unwrap_or(match &*self.scheme {
            "http" => 80,
            "ssh" => 22,
            _ => 443,
        })
    }

    pub fn origin(&self) -> Origin {
        (self.scheme.clone(), self.host.clone(), self.port())
    }

    /// `HOST[:PORT]`, as in a Host header.
    pub fn authority(&self) -> String {
        let host = if self.host.contains(':') {
            format!("[{}]", self.host)
        } else {
            self.host.clone()
        };
        match self.port {
            Some(port) => format!("{host}:{port}"),
            None => host,
        }
    }

    /// `HOST`, or `HOST:PORT` if the port is not 443.
    pub fn host_and_port(&self) -> String {
        match self.port() {
            443 => self.host.clone(),
            port => format!("{}:{port}", self.host),
        }
    }

    /// The URL with its query, but without the user and password.
    pub fn without_userinfo(&self) -> String {
        let query = self
            .query
            .as_ref()
            .map_or(String::new(), |query| format!("?{query}"));
        format!("{}://{}{}{query}", self.scheme, self.authority(), self.path)
    }

    /// The complete URL. It may contain a password, so it must not appear in messages.
    pub fn with_userinfo(&self) -> String {
        let text = self.without_userinfo();
        let Some(user) = &self.user else { return text };
        let userinfo = match &self.password {
            Some(password) => format!("{}:{}", encode(user), encode(password)),
            None => encode(user),
        };
        text.replacen("://", &format!("://{userinfo}@"), 1)
    }

    /// The decoded value of a query parameter.
    pub fn parameter(&self, name: &str) -> Option<String> {
        let query = self.query.as_deref()?;
        let mut pairs = query
            .split('&')
            .map(|pair| pair.split_once('=').unwrap_or((pair, "")));
        let (_, value) = pairs.find(|(key, _)| *key == name)?;
        Some(decode(&value.replace('+', " ")))
    }

    /// Removes a parameter from the query and returns its value.
    pub fn take_parameter(&mut self, name: &str) -> Option<String> {
        let value = self.parameter(name)?;
        let query = self.query.take().unwrap_or_default();
        let rest: Vec<&str> = query
            .split('&')
            .filter(|pair| pair.split('=').next() != Some(name))
            .collect();
        let rest = rest.join("&");
        if !rest.is_empty() {
            self.query = Some(rest);
        }
        Some(value)
    }
}

/// Omits the password and the query, which may contain signatures and tokens.
impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://", self.scheme)?;
        if let (Some(user), "ssh") = (&self.user, &*self.scheme) {
            write!(f, "{user}@")?;
        }
        write!(f, "{}{}", self.authority(), self.path)
    }
}

impl fmt::Debug for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// Formats a source URL for messages, without its credentials and query.
pub fn redacted(text: &str) -> String {
    let (getter, rest) = match text.split_once("::") {
        Some((getter, rest)) if rest.contains("://") => (format!("{getter}::"), rest),
        _ => (String::new(), text),
    };
    match Address::parse(rest) {
        Ok(address) => format!("{getter}{address}"),
        Err(_) => "(invalid URL)".to_owned(),
    }
}

pub fn split_query(text: &str) -> (&str, Option<&str>) {
    text.split_once('?')
        .map_or((text, None), |(rest, query)| (rest, Some(query)))
}

/// The text between the brackets in `[ADDRESS]:PORT/PATH`, a URL without its scheme.
fn ipv6_as_written(url: &str) -> &str {
    let authority = url.split(['/', '?', '#']).next().unwrap_or_default();
    authority.rsplit(['[', ']']).nth(1).unwrap_or_default()
}

fn is_scheme(text: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "+-.".contains(c);
    text.starts_with(|c: char| c.is_ascii_alphabetic()) && text.chars().all(is_allowed)
}

/// The error for a URL that cannot be parsed. It omits the URL, which may contain a password.
fn invalid(reason: impl fmt::Display) -> FetchError {
    FetchError::invalid(format!("Invalid source URL: {reason}."))
}

/// Decodes percent escapes, leaving invalid ones unchanged.
pub fn decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// Percent-encodes everything except letters, digits and `-._~`.
pub fn encode(text: &str) -> String {
    utf8_percent_encode(text, RESERVED).to_string()
}

/// Encodes a query or a form.
pub fn encode_pairs<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> String {
    let pairs: Vec<String> = pairs
        .map(|(name, value)| format!("{}={}", encode(name), encode(value)))
        .collect();
    pairs.join("&")
}

/// Percent-encodes each path segment, as AWS signatures require.
pub fn encode_path(path: &str) -> String {
    path.split('/').map(encode).collect::<Vec<_>>().join("/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_are_parsed_and_displayed_without_secrets() {
        let check = |text: &str, displayed: &str, sent: &str| {
            let address = Address::parse(text).unwrap();
            assert_eq!(address.to_string(), displayed, "{text}");
            assert_eq!(address.without_userinfo(), sent, "{text}");
        };
        check("HTTPS://Host.test", "https://host.test/", "https://host.test/");
        check(
            "https://me:s3cret@host.test:8443/a/b?token=x#y",
            "https://host.test:8443/a/b",
            "https://host.test:8443/a/b?token=x",
        );
        check(
            "ssh://git@host.test/a",
            "ssh://git@host.test/a",
            "ssh://host.test/a",
        );
        check("http://[::1]:80/", "http://[::1]:80/", "http://[::1]:80/");
        check(
            "https://h:443/ä/../b?c='ä'",
            "https://h:443/ä/../b",
            "https://h:443/ä/../b?c='ä'",
        );
        check(
            "http://[0:0::1]/[a]",
            "http://[0:0::1]/[a]",
            "http://[0:0::1]/[a]",
        );
        check("file:///a", "file:///a", "file:///a");
        let address = Address::parse("https://a%40b:p%3Aq@host.test/").unwrap();
        assert_eq!(
            (address.user.as_deref(), address.password.as_deref()),
            (Some("a@b"), Some("p:q"))
        );
        for text in [
            "host.test/a",
            "https://",
            "https://a b/",
            "https://h:x/",
            "https://h\n/",
            "https://a\\b/",
        ] {
            let error = Address::parse(text).unwrap_err();
            assert!(!error.text.contains(text), "{error}");
        }
    }

    #[test]
    fn relative_urls_are_resolved() {
        let base = Address::parse("https://me:pw@host.test/a/b?x=1").unwrap();
        for (to, want) in [
            ("c", "https://host.test/a/c"),
            ("./../c?y", "https://host.test/c?y"),
            ("h.test:1/c", "https://host.test/a/h.test:1/c"),
            ("/c", "https://host.test/c"),
            ("//other.test/c", "https://other.test/c"),
            ("http://other.test", "http://other.test/"),
            ("../../../c", "https://host.test/c"),
            (
                "c?to=http://other.test",
                "https://host.test/a/c?to=http://other.test",
            ),
        ] {
            let joined = base.join(to).unwrap();
            assert_eq!(joined.without_userinfo(), want, "{to}");
            assert_eq!(joined.user, None);
        }
    }

    #[test]
    fn take_parameter_removes_it_from_the_query() {
        let mut address = Address::parse("https://h.test/a?ref=v1%2B2&x=1&depth=1").unwrap();
        assert_eq!(address.take_parameter("ref").as_deref(), Some("v1+2"));
        assert_eq!(address.take_parameter("depth").as_deref(), Some("1"));
        assert_eq!(address.take_parameter("nothing"), None);
        assert_eq!(address.without_userinfo(), "https://h.test/a?x=1");
        assert_eq!(
            redacted("git::https://u:p@h.test/a?ref=x"),
            "git::https://h.test/a"
        );
    }
}
