//! Splits a string that is a URL, a connection string or a document. Any other string is one part.

use serde_json::{Map, Value as Json};

use crate::name::{Kind, Parent, describing_name};

/// How deeply documents and URLs are split inside each other.
const MAX_DEPTH: usize = 4;
const MAX_NAME_BYTES: usize = 64;
/// The bytes that splitting one text may parse and produce. A text that needs more is one part.
const MAX_WORK_BYTES: usize = 1 << 20;
/// The approximate size of a part without its texts.
const PART_BYTES: usize = 64;

/// One setting in a text. It may be secret, so it does not implement `Debug`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Part {
    /// Its place in the text, which can be as secret as the text. It is empty if the text is not split.
    pub field: String,
    /// What it is for.
    pub kind: Kind,
    /// Its value.
    pub text: String,
}

/// Splits the value of an environment variable, a file or a variable with this name.
pub fn of_text(name: &str, text: &str) -> Vec<Part> {
    split(Kind::of_name(name), text)
}

pub(crate) fn split(kind: Kind, text: &str) -> Vec<Part> {
    let mut splitter = Splitter::default();
    splitter.text(String::new(), kind, text);
    if splitter.work <= MAX_WORK_BYTES {
        return splitter.parts;
    }

    let (field, text) = (String::new(), text.to_owned());
    vec![Part { field, kind, text }]
}

/// The name of a flag such as `--token` or `-token`, and its value if it has the form `--token=VALUE`.
pub(crate) fn flag(text: &str) -> Option<(&str, Option<&str>)> {
    let flag = text.strip_prefix("--").or_else(|| text.strip_prefix('-'))?;
    let (name, value) = flag
        .split_once('=')
        .map_or((flag, None), |(name, value)| (name, Some(value)));
    // A random token can start with a hyphen too, but has more capitals and digits than a name.
    let is_name = name.len() <= MAX_NAME_BYTES
        && name.starts_with(|first: char| first.is_ascii_lowercase())
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte))
        && name
            .bytes()
            .filter(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
            .count()
            <= 2;
    is_name.then_some((name, value))
}

#[derive(Default)]
struct Splitter {
    parts: Vec<Part>,
    depth: usize,
    work: usize,
}

impl Splitter {
    /// Returns whether splitting may continue.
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
            for (section, name, value) in pairs {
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

    /// A flag describes the word that follows it.
    fn command_line(&mut self, field: &str, text: &str) {
        let mut previous = "";
        for (index, word) in text.split_whitespace().enumerate() {
            let (name, value, next) = match flag(word) {
                Some((name, Some(value))) => (name, value, ""),
                Some((name, None)) => ("", word, name),
                None => (previous, word, ""),
            };
            previous = next;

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
        match url.login.map(|login| login.split_once(':').ok_or(login)) {
            Some(Ok((user, password))) => {
                self.push(format!("{field}/user"), Kind::User, user);
                self.push(format!("{field}/password"), Kind::Credential, password);
            }
            // Web APIs take a token in the place of the user.
            Some(Err(token)) if url.is_web() => self.push(format!("{field}/token"), Kind::Credential, token),
            Some(Err(user)) => self.push(format!("{field}/user"), Kind::User, user),
            None => {}
        }

        // The path names a database, but on the web it can also be a secret.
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

    /// The elements of a list have the `name` of the list.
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

        let end_from = |start: usize| {
            rest[start..]
                .find(['/', '?'])
                .map_or(rest.len(), |length| start + length)
        };
        let mut end = end_from(0);
        // Text after a colon that is no port must be the start of a password with an unescaped separator.
        let is_port = |text: &str| {
            !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit()) || text.ends_with(']')
        };
        if !rest[..end].contains('@')
            && rest[..end]
                .rsplit_once(':')
                .is_some_and(|(_, last)| !is_port(last))
        {
            end = rest.find('@').map_or(end, end_from);
        }

        let (authority, rest) = rest.split_at(end);
        let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
        let (login, server) = authority.rsplit_once('@').unzip();
        Some(Self {
            scheme,
            login,
            server: server.unwrap_or(authority),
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

/// Replaces the contexts of a kubeconfig with what they select, because their names often include the user.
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

/// Parses an INI file or a connection string such as `host=db port=5432`, as sections, names and values.
///
/// Returns `None` unless the whole text has that form. A single pair could be base64 with padding.
fn pairs(text: &str) -> Option<Vec<(&str, &str, &str)>> {
    let text = text.trim();
    let separator = ['\n', ';']
        .into_iter()
        .find(|separator| text.contains(*separator));
    let entries = text.split(separator.unwrap_or(' ')).map(str::trim);

    let (mut section, mut pairs) = ("", Vec::new());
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
        pairs.push((section, name.trim(), value.trim().trim_matches(['"', '\''])));
    }
    (pairs.len() > 1 || !section.is_empty()).then_some(pairs)
}
