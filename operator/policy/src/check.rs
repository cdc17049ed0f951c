//! Finds the mistakes in a rule's `check`, including those that the API server would reject. Only the
//! operator runs a check.

use std::collections::BTreeSet;

use ashlar_api::{Check, parse_duration};

pub(crate) fn mistakes(check: &Check) -> Vec<String> {
    let mut mistakes = Vec::new();
    if check.image.is_empty() || check.command.first().is_none_or(String::is_empty) {
        mistakes.push("check needs an image and a command".to_owned());
    }

    if check
        .match_exit_codes
        .iter()
        .any(|code| !(1..=125).contains(code))
    {
        mistakes.push("check.matchExitCodes must be from 1 to 125".to_owned());
    }

    if let Some(timeout) = &check.timeout
        && parse_duration(timeout).is_none_or(|timeout| timeout.as_secs() == 0)
    {
        mistakes.push("check.timeout must be a duration of at least 1s, such as 5m".to_owned());
    }

    let mut sources = check.files_from.iter().chain(&check.env_from);
    if sources.any(|source| source.config_map_ref.is_some() == source.secret_ref.is_some()) {
        mistakes.push(
            "each entry of check.filesFrom and check.envFrom needs exactly one of configMapRef and secretRef"
                .to_owned(),
        );
    }

    let mut directories = BTreeSet::new();
    for source in &check.files_from {
        if let Some(object) = source.config_map_ref.as_ref().or(source.secret_ref.as_ref())
            && !directories.insert(&object.name)
        {
            mistakes.push(format!(
                "check.filesFrom has the name {:?} twice, but each entry needs its own directory",
                object.name
            ));
        }
    }
    mistakes
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_mistake_names_its_field() {
        let both = json!([{"configMapRef": {"name": "a"}}, {"secretRef": {"name": "a"}}]);
        for (field, value, is_valid) in [
            ("command", json!([]), false),
            ("matchExitCodes", json!([0]), false),
            ("matchExitCodes", json!([1, 125]), true),
            ("timeout", json!("soon"), false),
            ("timeout", json!("90s"), true),
            ("envFrom", json!([{}]), false),
            ("envFrom", both.clone(), true),
            ("filesFrom", both, false),
        ] {
            let mut check = json!({"image": "scanner", "command": ["scan"]});
            check[field] = value;
            let found = mistakes(&serde_json::from_value(check).unwrap());
            assert_eq!(found.is_empty(), is_valid, "{field}: {found:?}");
            assert!(found.iter().all(|text| text.contains(field)), "{found:?}");
        }
    }
}
