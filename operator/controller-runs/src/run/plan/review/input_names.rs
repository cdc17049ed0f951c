//! Lists the names of the inputs that have changed since an earlier plan. Pure.
//!
//! The plan's review also shows their values, but reading it requires access to Plan objects. The names go into the
//! Workspace's status, which more users can read, so they must reveal no part of a value.

use std::collections::BTreeSet;

use ashlar_api::{Attribution, PlanReview, escape_line, truncate_to};
use ashlar_controller_model::states::state::api_int;

use super::input_changes::CONTENT;

const MAX_NAMES: usize = 20;
const MAX_NAME_BYTES: usize = 200;

/// The value of `status.plan.attribution`. No input counts as changed if there are no earlier ones to compare
/// with.
pub(super) fn attribution(review: &PlanReview) -> Option<Attribution> {
    let mut names = BTreeSet::new();
    if review.has_earlier_inputs {
        names.extend(review.inputs.iter().map(|input| without_path(&input.name)));
    }

    let listed = names.iter().take(MAX_NAMES);
    let attribution = Attribution {
        changed_inputs: listed
            .map(|name| truncate_to(&escape_line(name), MAX_NAME_BYTES))
            .collect(),
        omitted_inputs: (names.len() > MAX_NAMES).then(|| api_int(names.len() - MAX_NAMES)),
        ..Attribution::default()
    };
    attribution.non_empty()
}

/// Shortens a name to that of the whole variable or provider argument, because a map key would reveal part of the
/// value. For example, `var.tags.team` becomes `var.tags`. Any other name only loses the suffix `CONTENT`, which marks
/// the entry for a Secret's content.
fn without_path(name: &str) -> &str {
    // The argument of a provider follows its address and a space.
    let start = if name.starts_with("var.") {
        "var.".len()
    } else if name.contains("provider[")
        && let Some(space) = name.find(' ')
    {
        space
    } else {
        return name.trim_end_matches(CONTENT);
    };

    match name[start..].find(['.', '[']) {
        Some(length) => &name[..start + length],
        None => name,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn names(inputs: &[impl AsRef<str>], has_earlier_inputs: bool) -> Option<String> {
        let inputs = Vec::from_iter(inputs.iter().map(|name| json!({"name": name.as_ref()})));
        let review = json!({"inputs": inputs, "has_earlier_inputs": has_earlier_inputs});
        attribution(&serde_json::from_value(review).unwrap()).map(|found| found.inputs_text())
    }

    #[test]
    fn names_are_bounded_and_contain_no_part_of_a_value() {
        let inputs = [
            r#"var.users["a b"].role"#,
            "var.users.c",
            "env.A",
            "env.A (content)",
            r#"provider["h.test/a/b"].eu tags["c"]"#,
        ];
        assert_eq!(
            names(&inputs, true).unwrap(),
            r#"env.A, provider["h.test/a/b"].eu tags, var.users"#
        );
        assert_eq!(names(&inputs, false), None);
        let many = Vec::from_iter((10..35).map(|index| format!("var.v{index}")));
        assert!(names(&many, true).unwrap().ends_with("var.v29 and 5 more"));
    }
}
