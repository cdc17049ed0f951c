//! Masks the arguments of a provider that may be credentials, although neither a mark nor its schema says so. Pure.

use std::collections::BTreeSet;

use ashlar_addr::ProviderConfig;
use ashlar_controller_model::message::REDACTED;
use ashlar_destination::{Kind, of_arguments};
use ashlar_provenance::Origins;
use ashlar_value::{Data, Value};

pub(super) struct HiddenArguments {
    /// Whole values.
    values: BTreeSet<String>,
    /// The credentials inside other values, such as the password of a URL. Longest first.
    parts: Vec<String>,
}

impl HiddenArguments {
    /// Hides what is named like a credential. A string from a resource or data source is hidden unless its name explains it.
    pub(super) fn of(config: &ProviderConfig, arguments: &Value, origins: &Origins) -> Self {
        let (mut values, mut parts) = (BTreeSet::new(), Vec::new());
        for argument in of_arguments(arguments) {
            let is_computed = origins
                .of(config, &argument.path)
                .is_some_and(|origin| !origin.resources.is_empty());
            let is_explained = argument
                .parts
                .iter()
                .flatten()
                .all(|part| part.kind != Kind::Other);
            values.extend(argument.text.clone().filter(|_| is_computed && !is_explained));

            for credential in argument.credentials().into_iter().filter(|text| !text.is_empty()) {
                match argument.text.as_deref().is_none_or(|text| text == credential) {
                    true => drop(values.insert(credential.to_owned())),
                    false => parts.push(credential.to_owned()),
                }
            }
        }
        parts.sort_by_key(|part| std::cmp::Reverse(part.len()));
        Self { values, parts }
    }

    /// An unmarked value for display, without hidden parts and null attributes. `None` if all of it is hidden.
    pub(super) fn mask(&self, value: &Value) -> Option<Value> {
        let inner = |part: &Value| self.mask(part).unwrap_or_else(|| Value::string(REDACTED));
        Some(match value.data() {
            Data::String(text) if self.values.contains(&**text) => return None,
            Data::Number(number) if self.values.contains(&number.to_string()) => return None,
            Data::String(text) => Value::string(
                self.parts
                    .iter()
                    .fold(text.to_string(), |text, part| text.replace(part, REDACTED)),
            ),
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
            ("s3", text("https://u:pw@s3")),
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
            "[login,--token,*,--api-key=*,--region,west,]"
        );
        assert_eq!(shown("endpoints").unwrap(), "[{s3=https://u:*@s3},]");
        assert_eq!(
            [shown("session_name"), shown("token")],
            [Some("deploy".to_owned()), None]
        );
    }
}
