//! Masks the arguments of a provider that may be credentials, although neither a mark nor its schema says so. Pure.

use std::collections::BTreeMap;

use aho_corasick::{AhoCorasick, MatchKind};
use ashlar_addr::ProviderConfig;
use ashlar_controller_model::message::REDACTED;
use ashlar_destination::{Argument, Kind, of_arguments};
use ashlar_provenance::{Block, Origins};
use ashlar_value::{Data, Value};

/// A shorter part of a URL or document, such as `sslmode=require`, is no token.
const MIN_TOKEN_BYTES: usize = 12;

/// For each text with a hidden part, the text to show instead. `None` if all of it is hidden.
pub(super) struct HiddenArguments(BTreeMap<String, Option<String>>);

impl HiddenArguments {
    /// Hides what is named like a credential. A string from a resource or data source is hidden unless its name explains it.
    pub(super) fn of(config: &ProviderConfig, arguments: &Value, origins: &Origins) -> Self {
        let mut hidden = BTreeMap::new();
        for argument in of_arguments(arguments) {
            let origin = origins.of(&Block::Provider(config.clone()), &argument.path);
            let parts = hidden_parts(
                &argument,
                origin.is_some_and(|origin| !origin.resources.is_empty()),
            );
            match &argument.text {
                _ if parts.is_empty() => {}
                Some(text) if !parts.contains(&&**text) => {
                    hidden
                        .entry(text.clone())
                        .or_insert_with(|| without_parts(text, &parts));
                }
                _ => hidden.extend(parts.into_iter().map(|part| (part.to_owned(), None))),
            }
        }
        Self(hidden)
    }

    /// An unmarked value for display, without hidden parts and null attributes. `None` if all of it is hidden.
    pub(super) fn mask(&self, value: &Value) -> Option<Value> {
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

fn hidden_parts(argument: &Argument, is_computed: bool) -> Vec<&str> {
    let mut hidden = argument.credentials();
    if let (Some(text), Some(parts), true) = (&argument.text, &argument.parts, is_computed) {
        let unexplained = parts
            .iter()
            .filter(|part| part.kind == Kind::Other)
            .map(|part| &*part.text);
        match parts.iter().any(|part| part.kind == Kind::Location) {
            true => hidden.extend(unexplained.filter(|part| part.len() >= MIN_TOKEN_BYTES)),
            false => hidden.extend(unexplained.take(1).map(|_| &**text)),
        }
    }
    hidden.retain(|part| !part.is_empty());
    hidden
}

/// `None` if a part cannot be located, for example because the text escapes it.
fn without_parts(text: &str, parts: &[&str]) -> Option<String> {
    // The password of a URL may equal its user or host, which stay visible.
    let replacement = |part: &&str| match format!(":{part}@") {
        password if text.contains(&password) => Some((password, format!(":{REDACTED}@"))),
        _ => text
            .contains(part)
            .then(|| ((*part).to_owned(), REDACTED.to_owned())),
    };
    let (patterns, masks): (Vec<_>, Vec<_>) = parts.iter().map(replacement).collect::<Option<_>>()?;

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
