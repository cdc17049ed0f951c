//! Summarizes the root module's outputs for the status, without sensitive values. Pure.

use ashlar_api::OutputStatus;
use ashlar_controller_model::states::withheld::Withheld;
use ashlar_state::State;
use ashlar_value::{Value, json};

const MAX_VALUE_BYTES: usize = 1000;
const MAX_TOTAL_VALUE_BYTES: usize = 8000;
const MAX_OUTPUTS: usize = 200;

/// `withheld` has the outputs that contain a secret although they are not declared sensitive. Their values are omitted
/// too, and so is any value that exceeds a size limit.
pub(super) fn status_outputs(state: &State, withheld: &Withheld) -> Vec<OutputStatus> {
    let mut budget = MAX_TOTAL_VALUE_BYTES;
    let outputs = state.outputs.iter().take(MAX_OUTPUTS).map(|(name, output)| {
        let withheld = withheld.contains_key(&**name);
        let is_hidden = output.sensitive || withheld;
        let value = if is_hidden { None } else { to_json(&output.value) };
        let value = value.filter(|value| value.len() <= MAX_VALUE_BYTES.min(budget));
        budget -= value.as_ref().map_or(0, String::len);

        let mut ty = output.value.ty().to_string();
        // Reduce the type to its outermost keyword, such as `object`, if it is too long or could reveal a secret. The
        // attribute names in the type of a hidden object can be the keys of a secret.
        if ty.len() > MAX_VALUE_BYTES || (is_hidden && ty.contains("object")) {
            ty.truncate(ty.find('(').unwrap_or(ty.len()));
        }

        OutputStatus {
            name: name.to_string(),
            ty,
            sensitive: output.sensitive,
            withheld,
            value,
        }
    });
    outputs.collect()
}

fn to_json(value: &Value) -> Option<String> {
    String::from_utf8(json::encode(value, &value.ty()).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use ashlar_state::OutputState;

    use super::*;

    fn state() -> State {
        let output = |value: Value, sensitive: bool| OutputState { value, sensitive };
        let outputs = [
            ("list".into(), output(Value::tuple(vec![Value::number(1)]), false)),
            ("long".into(), output(Value::string("x".repeat(2000)), false)),
            ("secret".into(), output(Value::string("hunter22"), true)),
            ("text".into(), output(Value::string("plain"), false)),
        ];
        State {
            outputs: outputs.into(),
            ..State::default()
        }
    }

    #[test]
    fn the_status_omits_sensitive_and_long_values() {
        let shown: Vec<(String, Option<String>)> = status_outputs(&state(), &Withheld::new())
            .into_iter()
            .map(|output| (output.name, output.value))
            .collect();
        let want = [
            ("list", Some("[1]")),
            ("long", None),
            ("secret", None),
            ("text", Some("\"plain\"")),
        ];
        assert_eq!(
            shown,
            want.map(|(name, value)| (name.to_owned(), value.map(str::to_owned)))
        );
    }
}
