//! Masks the arguments of a provider that may be credentials, although neither their values nor the provider's schema
//! mark them as sensitive. Pure.
//!
//! The review of a plan lists each provider's arguments for the approver (`review::input_changes`). This module decides
//! what that list shows. For example, it hides the password in a database URL, but not the host.
//!
//! A *part* is one setting within an argument's text, such as that password or host. A text that is not split into
//! settings is a single part.

use std::collections::BTreeMap;

use aho_corasick::{AhoCorasick, MatchKind};
use ashlar_addr::ProviderConfig;
use ashlar_controller_model::reporting::message::REDACTED;
use ashlar_destination::{Argument, Kind, of_arguments};
use ashlar_provenance::{Block, Origins};
use ashlar_value::{Data, Value};

/// A part of a URL or document that is shorter than this is assumed not to be a token. An example is the `require` of
/// `sslmode=require`.
const MIN_TOKEN_BYTES: usize = 12;

/// Maps each text that has a hidden part to the text to show instead, or to `None` if the whole text is hidden.
pub(crate) struct HiddenArguments(BTreeMap<String, Option<String>>);

impl HiddenArguments {
    /// Finds the parts to hide in the arguments of a provider: those that are named like credentials. A string that
    /// comes from a resource or data source is hidden too, unless its name shows it to be an ordinary setting.
    pub(crate) fn of(config: &ProviderConfig, arguments: &Value, origins: &Origins) -> Self {
        let mut hidden = BTreeMap::new();
        for argument in of_arguments(arguments) {
            let origin = origins.of(&Block::Provider(config.clone()), &argument.path);
            let mut parts = argument.credentials();
            if origin.is_some_and(|origin| !origin.resources.is_empty()) {
                parts.extend(unexplained_parts(&argument));
            }
            parts.retain(|part| !part.is_empty());
            if parts.is_empty() {
                continue;
            }

            if let Some(text) = &argument.text
                && !parts.contains(&text.as_str())
            {
                hidden
                    .entry(text.clone())
                    .or_insert_with(|| without_parts(text, &parts));
            } else {
                hidden.extend(parts.into_iter().map(|part| (part.to_owned(), None)));
            }
        }
        Self(hidden)
    }

    /// Prepares a value without marks for display: masks its hidden parts and omits its null attributes. Returns `None`
    /// if the whole value is hidden.
    pub(crate) fn mask(&self, value: &Value) -> Option<Value> {
        let inner = |part: &Value| self.mask(part).unwrap_or_else(|| Value::string(REDACTED));
        Some(match value.data() {
            Data::String(text) if let Some(shown) = self.0.get(&**text) => Value::string(shown.as_deref()?),
            Data::Number(number) if self.0.contains_key(&number.to_string()) => return None,
            Data::Object(entries) | Data::Map(_, entries) => {
                let set = entries.iter().filter(|(_, entry)| !entry.is_null());
                Value::shared_object(set.map(|(name, entry)| (name, inner(entry))))
            }
            Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
                Value::tuple(items.iter().map(inner).collect())
            }
            _ => value.clone(),
        })
    }
}

/// The parts whose names do not reveal their purpose, in an argument that comes from a resource or data source. Such
/// parts may be credentials.
fn unexplained_parts(argument: &Argument) -> Vec<&str> {
    let (Some(text), Some(parts)) = (&argument.text, &argument.parts) else {
        return Vec::new();
    };
    let mut unexplained = parts
        .iter()
        .filter(|part| part.kind == Kind::Other)
        .map(|part| &*part.text);

    // A reviewer needs to see a location, such as a host or region. In a text that has one, only the long unexplained
    // parts are hidden. Any other text with an unexplained part is hidden as a whole.
    if parts.iter().any(|part| part.kind == Kind::Location) {
        unexplained.filter(|part| part.len() >= MIN_TOKEN_BYTES).collect()
    } else if unexplained.next().is_some() {
        vec![text]
    } else {
        Vec::new()
    }
}

/// Masks `parts` in `text`. Returns `None` if a part cannot be located, for example because the text escapes it.
fn without_parts(text: &str, parts: &[&str]) -> Option<String> {
    let mut patterns = Vec::new();
    let mut masks = Vec::new();
    for &part in parts {
        // The password of a URL may equal its user or host, which stay visible.
        let password = format!(":{part}@");
        if text.contains(&password) {
            patterns.push(password);
            masks.push(format!(":{REDACTED}@"));
        } else if text.contains(part) {
            patterns.push(part.to_owned());
            masks.push(REDACTED.to_owned());
        } else {
            return None;
        }
    }

    let search = AhoCorasick::builder()
        .match_kind(MatchKind::LeftmostLongest)
        .build(patterns);
    search.ok()?.try_replace_all(text, &masks).ok()
}

#[cfg(test)]
mod tests {
    use ashlar_eval::source_text;
    use ashlar_value::Type;

    use super::*;

    #[test]
    fn credentials_and_nulls_are_omitted_at_any_depth() {
        let text = Value::string;
        let endpoints = Value::object([
            ("account", Value::null(Type::String)),
            ("s3", text("https://s3:s3@s3")),
        ]);
        let words = Value::tuple(
            "login --token t0 --api-key=k1 --region west"
                .split(' ')
                .map(text)
                .collect(),
        );
        let arguments = Value::object([
            ("args", words),
            ("endpoints", Value::set(endpoints.ty(), vec![endpoints])),
            ("session_name", text("deploy")),
            ("token", text("abc")),
        ]);
        let config = r#"provider["a.test/b/c"]"#.parse().unwrap();

        let hidden = HiddenArguments::of(&config, &arguments, &Origins::default());

        let shown = |name| {
            let masked = hidden.mask(&arguments.attr(name).unwrap())?;
            Some(
                source_text(&masked)
                    .replace(REDACTED, "*")
                    .replace([' ', '\n', '"'], ""),
            )
        };
        assert_eq!(
            shown("args").unwrap(),
            "[login,--token,*,--api-key=*,--region,west]"
        );
        assert_eq!(shown("endpoints").unwrap(), "[{s3=https://s3:*@s3}]");
        assert_eq!(
            [shown("session_name"), shown("token")],
            [Some("deploy".to_owned()), None]
        );
    }
}
