//! Splits a string that is a URL, a connection string or a document. Any other string is one part.
//!
//! One string can hold both a credential, which an apply may renew, and a destination, which must not change. For
//! example, `host=db password=x` yields a location and a credential. `Splitter::text` detects the format, and calls
//! itself for the values inside it, so a URL in a JSON document is split too.

use serde_json::{Map, Value as Json};

use crate::name::{Kind, Parent, describing_name};

/// How deeply documents and URLs are split inside each other.
const MAX_DEPTH: usize = 4;
/// The maximum length of the name of a flag or of a setting in a text.
const MAX_NAME_BYTES: usize = 64;
/// The bytes that splitting one text may parse and produce. A text that needs more is one part.
const MAX_WORK_BYTES: usize = 1 << 20;
/// The approximate size of a [`Part`] without the contents of its strings.
const PART_BYTES: usize = 64;

/// One setting in a text. It may be secret, so it does not implement `Debug`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Part {
    /// The position of the setting in the text, which can be as secret as the text. Empty if the text is not split.
    pub field: String,
    /// The purpose of the setting.
    pub kind: Kind,
    /// The value of the setting.
    pub text: String,
}

/// Splits the value of an environment variable, a file or a variable with this name.
pub fn of_text(name: &str, text: &str) -> Vec<Part> {
    split(Kind::of_name(name), text)
}

/// Splits the value of a setting. `kind` is the kind that the setting's name suggests.
pub(crate) fn split(kind: Kind, text: &str) -> Vec<Part> {
    let mut splitter = Splitter::default();
    splitter.text(String::new(), kind, text);
    if splitter.work <= MAX_WORK_BYTES {
        return splitter.parts;
    }

    vec![Part {
        field: String::new(),
        kind,
        text: text.to_owned(),
    }]
}

/// A flag of a command, such as `--token` or `-token`.
#[derive(Clone, Copy)]
pub(crate) struct Flag<'t> {
    pub(crate) name: &'t str,
    /// The value, if the flag has the form `--token=VALUE`.
    pub(crate) value: Option<&'t str>,
}

/// Parses a word of a command as a flag.
pub(crate) fn flag(text: &str) -> Option<Flag<'_>> {
    let flag = text.strip_prefix("--").or_else(|| text.strip_prefix('-'))?;
    let (name, value) = match flag.split_once('=') {
        Some((name, value)) => (name, Some(value)),
        None => (flag, None),
    };
    is_flag_name(name).then_some(Flag { name, value })
}

/// Whether the text after the hyphens looks like the name of a flag. A random token can start with a hyphen too, but has
/// more capitals and digits than a name.
fn is_flag_name(name: &str) -> bool {
    const MAX_CAPITALS_AND_DIGITS: usize = 2;
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    let is_capital_or_digit = |byte: &u8| byte.is_ascii_uppercase() || byte.is_ascii_digit();

    name.len() <= MAX_NAME_BYTES
        && name.starts_with(|first: char| first.is_ascii_lowercase())
        && name.bytes().all(is_allowed)
        && name.bytes().filter(is_capital_or_digit).count() <= MAX_CAPITALS_AND_DIGITS
}

/// Collects the parts of one text. Each method adds the parts of one format, below the position `field`.
#[derive(Default)]
struct Splitter {
    parts: Vec<Part>,
    depth: usize,
    /// The bytes that count towards [`MAX_WORK_BYTES`] so far.
    work: usize,
}

impl Splitter {
    /// Adds to the work so far, and returns whether splitting may continue.
    fn charge(&mut self, bytes: usize) -> bool {
        self.work = self.work.saturating_add(bytes + PART_BYTES);
        self.work <= MAX_WORK_BYTES
    }

    fn push(&mut self, field: String, kind: Kind, text: &str) {
        if self.charge(field.len() + text.len()) {
            let text = text.to_owned();
            self.parts.push(Part { field, kind, text });
        }
    }

    /// Detects the format of a text and adds its parts. A text without a known format is one part of this `kind`.
    fn text(&mut self, field: String, kind: Kind, text: &str) {
        if kind == Kind::Tag || self.depth >= MAX_DEPTH || !self.charge(text.len()) {
            return self.push(field, kind, text);
        }

        let parent = match kind {
            Kind::Credential => Parent::Credentials,
            _ => Parent::Neutral,
        };

        self.depth += 1;
        if let Some(url) = Url::parse(text.trim()) {
            self.url(&field, kind, &url);
        } else if let Some(document) = document(text) {
            self.json(field, "", parent, &Json::Object(document));
        } else if kind == Kind::Other && is_command_line(text) {
            self.command_line(&field, text);
        } else if let Some(pairs) = pairs(text) {
            for Pair { section, name, value } in pairs {
                if !self.charge(field.len() + section.len()) {
                    break;
                }
                self.text(format!("{field}/{section}/{name}"), parent.classify(name), value);
            }
        } else {
            self.push(field, kind, text);
        }
        self.depth -= 1;
    }

    /// Adds each word of a command line. A word that follows a flag is classified by the flag's name.
    fn command_line(&mut self, field: &str, text: &str) {
        let mut pending_name = "";
        for (index, word) in text.split_whitespace().enumerate() {
            let previous_name = std::mem::take(&mut pending_name);
            let (name, value) = match flag(word) {
                Some(Flag {
                    name,
                    value: Some(value),
                }) => (name, value),
                Some(Flag { name, value: None }) => {
                    pending_name = name;
                    ("", word)
                }
                None => (previous_name, word),
            };

            if self.charge(field.len()) {
                self.text(
                    format!("{field}/{index}/{name}"),
                    Kind::of_name(name),
                    value.trim_matches(['"', '\'']),
                );
            }
        }
    }

    fn url(&mut self, field: &str, kind: Kind, url: &Url<'_>) {
        self.push(
            format!("{field}/server"),
            Kind::Location,
            &format!("{}://{}", url.scheme, url.server),
        );

        if let Some(login) = url.login {
            if let Some((user, password)) = login.split_once(':') {
                self.push(format!("{field}/user"), Kind::User, user);
                self.push(format!("{field}/password"), Kind::Credential, password);
            } else if url.is_web() {
                // Web APIs take a token in the place of the user.
                self.push(format!("{field}/token"), Kind::Credential, login);
            } else {
                self.push(format!("{field}/user"), Kind::User, login);
            }
        }

        // In a connection string, the path names a database, which is a location. The path of a web URL can be a secret,
        // so it takes the kind of the whole setting.
        let path_kind = if url.is_web() { kind } else { Kind::Location };
        if !url.path.is_empty() {
            self.push(format!("{field}/path"), path_kind, url.path);
        }

        for parameter in url.query.split('&').filter(|parameter| !parameter.is_empty()) {
            let (name, value) = parameter.split_once('=').unwrap_or(("", parameter));
            if self.charge(field.len()) {
                self.push(format!("{field}?{name}"), Kind::of_name(name), value);
            }
        }
    }

    /// Adds the primitive values of a document. `name` classifies the value, and the elements of a list inherit it.
    fn json(&mut self, field: String, name: &str, parent: Parent, json: &Json) {
        match json {
            Json::Null => {}
            Json::Bool(value) => self.push(field, Kind::Other, &value.to_string()),
            Json::Number(number) => self.push(field, parent.classify(name), &number.to_string()),
            Json::String(text) => self.text(field, parent.classify(name), text),
            Json::Array(items) => {
                for (index, item) in items.iter().enumerate() {
                    if self.charge(field.len() + name.len()) {
                        self.json(format!("{field}/{index}"), name, parent, item);
                    }
                }
            }
            Json::Object(members) => {
                let label = members.get("name").and_then(Json::as_str);
                for (key, member) in members {
                    if self.charge(field.len() + name.len()) {
                        let member_name = describing_name(key, label, name);
                        self.json(format!("{field}/{key}"), member_name, parent.enter(name), member);
                    }
                }
            }
        }
    }
}

/// The parts of a URL.
///
/// Connection strings list several hosts and leave passwords unescaped, which a strict parser would reject.
struct Url<'t> {
    scheme: &'t str,
    login: Option<&'t str>,
    server: &'t str,
    path: &'t str,
    query: &'t str,
}

impl<'t> Url<'t> {
    fn parse(text: &'t str) -> Option<Self> {
        // The data source name of MySQL has the form `user:password@tcp(host)/database`.
        let (scheme, rest) = match text.split_once("://") {
            Some(parts) => parts,
            None if text.contains("@tcp(") => ("mysql", text),
            None => return None,
        };
        let is_scheme = |byte: u8| byte.is_ascii_alphanumeric() || b"+-.:".contains(&byte);
        if scheme.is_empty() || !scheme.bytes().all(is_scheme) || rest.contains('\n') {
            return None;
        }

        let (authority, rest) = rest.split_at(authority_length(rest));
        let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
        let (login, server) = match authority.rsplit_once('@') {
            Some((login, server)) => (Some(login), server),
            None => (None, authority),
        };
        Some(Self {
            scheme,
            login,
            server,
            path: path.trim_end_matches('/'),
            query,
        })
    }

    fn is_web(&self) -> bool {
        ["http", "https"]
            .iter()
            .any(|web| self.scheme.eq_ignore_ascii_case(web))
    }
}

/// The length of the login and the server, in the text that follows a URL's scheme.
fn authority_length(text: &str) -> usize {
    let end_from = |start: usize| {
        text[start..]
            .find(['/', '?'])
            .map_or(text.len(), |length| start + length)
    };
    let end = end_from(0);
    let authority = &text[..end];

    // A password can contain an unescaped `/` or `?`, as in `user:pa/ss@host`. The authority then seems to be
    // `user:pa`, but `pa` is not a port. In that case, the real authority extends past the `@`.
    let is_cut_in_password = !authority.contains('@')
        && authority
            .rsplit_once(':')
            .is_some_and(|(_, last)| !is_port_or_ipv6(last));
    match text.find('@') {
        Some(at) if is_cut_in_password => end_from(at),
        _ => end,
    }
}

/// Whether the text after the last colon of a server is its port, or the end of an IPv6 address.
fn is_port_or_ipv6(text: &str) -> bool {
    let is_port = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_port || text.ends_with(']')
}

fn is_command_line(text: &str) -> bool {
    !text.trim().contains('\n') && text.split_whitespace().skip(1).any(|word| flag(word).is_some())
}

/// Parses an object in JSON or YAML.
fn document(text: &str) -> Option<Map<String, Json>> {
    let parsed = match text.trim() {
        json if json.starts_with('{') => serde_json::from_str(json).ok(),
        yaml if yaml.contains('\n') && yaml.contains(": ") => serde_saphyr::from_str(text).ok(),
        _ => None,
    };
    let Some(Json::Object(mut document)) = parsed else {
        return None;
    };

    resolve_context(&mut document);
    Some(document)
}

/// Replaces the name of a kubeconfig's current context with the server and namespace that the context selects. The name
/// often includes the user, so it can change although the destination does not. Returns `None` for any other document.
fn resolve_context(config: &mut Map<String, Json>) -> Option<()> {
    let named = |list: &str, name: &Json| {
        let mut entries = config.get(list)?.as_array()?.iter();
        entries.find(|entry| entry["name"] == *name)
    };
    let context = &named("contexts", config.get("current-context")?)?["context"];
    let server = &named("clusters", &context["cluster"])?["cluster"]["server"];
    let selected = serde_json::json!({"server": server, "namespace": context["namespace"]});

    config.insert("current-context".to_owned(), selected);
    if config.get("contexts")?.as_array()?.len() == 1 {
        config.remove("contexts");
    }
    Some(())
}

/// A `name=value` entry. The section includes its brackets, and is empty if there is none.
struct Pair<'t> {
    section: &'t str,
    name: &'t str,
    value: &'t str,
}

/// Parses an INI file or a connection string such as `host=db port=5432`.
///
/// Returns `None` unless the whole text has that form.
fn pairs(text: &str) -> Option<Vec<Pair<'_>>> {
    let text = text.trim();
    let separator = ['\n', ';']
        .into_iter()
        .find(|separator| text.contains(*separator));
    let entries = text.split(separator.unwrap_or(' ')).map(str::trim);

    let mut section = "";
    let mut pairs = Vec::new();
    for entry in entries.filter(|entry| !entry.is_empty() && !entry.starts_with(['#', ';'])) {
        if entry.starts_with('[') && entry.ends_with(']') {
            section = entry;
            continue;
        }

        let (name, value) = entry.split_once('=')?;
        let is_name = |byte: u8| byte.is_ascii_alphanumeric() || b"_-. ".contains(&byte);
        if name.is_empty() || name.len() > MAX_NAME_BYTES || !name.bytes().all(is_name) {
            return None;
        }
        pairs.push(Pair {
            section,
            name: name.trim(),
            value: value.trim().trim_matches(['"', '\'']),
        });
    }

    // A single pair without a section could be base64 with padding.
    let is_ambiguous = pairs.len() <= 1 && section.is_empty();
    (!is_ambiguous).then_some(pairs)
}
