//! Comparison of sensitivity trees, such as `after_sensitive` in a JSON plan.

use serde_json::Value as Json;

/// Whether `more` equals `fewer`, or differs only by additional marks.
pub(super) fn covers(more: &Json, fewer: &Json) -> bool {
    match (more, fewer) {
        (Json::Bool(true), _) => true,
        (Json::Object(a), Json::Object(b)) => a
            .keys()
            .chain(b.keys())
            .all(|name| covers(&more[name], &fewer[name])),
        (Json::Array(a), Json::Array(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| covers(a, b)),
        _ => more == fewer,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn marks_may_be_added_but_not_removed_or_reshaped() {
        let fewer = json!({"a": [true, false]});
        assert!(covers(&json!({"a": [true, true], "b": true}), &fewer));
        for wrong in [
            json!({"a": [false, true]}),
            json!({"a": [true]}),
            json!({"b": true}),
            json!({"a": true, "b": {}}),
        ] {
            assert!(!covers(&wrong, &fewer), "{wrong}");
        }
    }
}
