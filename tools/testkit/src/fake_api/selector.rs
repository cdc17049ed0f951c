//! Label selectors and field selectors.

use serde_json::Value;

/// The requirements of a selector, all of which must hold.
pub(super) struct Selector<'a>(Vec<Requirement<'a>>);

struct Requirement<'a> {
    key: &'a str,
    /// The accepted values. `None` accepts any value, so the key only has to exist.
    values: Option<Vec<&'a str>>,
    is_negated: bool,
}

impl<'a> Selector<'a> {
    /// Parses requirements such as `a`, `!a`, `a=b`, `a!=b`, `a in (b,c)` and `a notin (b)`, separated by commas.
    pub(super) fn parse(text: &'a str) -> Self {
        let mut is_in_set = false;
        let is_separator = |character: char| {
            match character {
                '(' => is_in_set = true,
                ')' => is_in_set = false,
                _ => {}
            }
            character == ',' && !is_in_set
        };

        let requirements = text.split(is_separator).map(str::trim);
        Self(
            requirements
                .filter(|text| !text.is_empty())
                .map(Requirement::parse)
                .collect(),
        )
    }

    pub(super) fn matches_labels(&self, object: &Value) -> bool {
        let labels = &object["metadata"]["labels"];
        self.0
            .iter()
            .all(|requirement| requirement.accepts(labels[requirement.key].as_str()))
    }

    /// Any string field can be selected, and a missing one is empty. The real server supports only a few.
    pub(super) fn matches_fields(&self, object: &Value) -> bool {
        self.0.iter().all(|requirement| {
            let field = requirement
                .key
                .split('.')
                .fold(object, |value, name| &value[name]);
            requirement.accepts(Some(field.as_str().unwrap_or_default()))
        })
    }
}

impl<'a> Requirement<'a> {
    fn parse(text: &'a str) -> Self {
        // An operator precedes those that it contains.
        let operators = [
            (" notin ", true),
            (" in ", false),
            ("!=", true),
            ("==", false),
            ("=", false),
        ];
        for (operator, is_negated) in operators {
            if let Some((key, operand)) = text.split_once(operator) {
                let values = operand.trim_matches(['(', ')', ' ']).split(',');
                return Self {
                    key: key.trim(),
                    values: Some(values.map(str::trim).collect()),
                    is_negated,
                };
            }
        }

        Self {
            key: text.trim_start_matches('!'),
            values: None,
            is_negated: text.starts_with('!'),
        }
    }

    fn accepts(&self, value: Option<&str>) -> bool {
        let is_match = match (&self.values, value) {
            (_, None) => false,
            (None, Some(_)) => true,
            (Some(values), Some(value)) => values.contains(&value),
        };
        is_match != self.is_negated
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn every_requirement_must_hold() {
        let object = json!({"metadata": {"labels": {"tier": "prod", "example.com/team": "a"}}});
        for (selector, expected) in [
            ("", true),
            ("tier", true),
            ("!tier", false),
            ("!owner", true),
            ("tier==prod,example.com/team=a", true),
            ("tier=prod,example.com/team=b", false),
            ("tier!=prod", false),
            ("owner!=helm", true),
            ("tier in (dev, prod),!owner", true),
            ("tier notin (dev,prod)", false),
            ("owner notin (helm)", true),
        ] {
            assert_eq!(
                Selector::parse(selector).matches_labels(&object),
                expected,
                "{selector}"
            );
        }
    }
}
