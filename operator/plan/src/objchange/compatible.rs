//! Checks that a final plan or an apply result agrees with the approved plan.
//!
//! Known values must not change. An unknown value may become any value that its type and refinements allow.
//! Behavior reference: Terraform `objchange/compatible.go`.

use ashlar_value::{Data, Type, Value, ops, schema::Block};

use super::{
    Problem,
    compare::{PairDecision, ValuePair},
    node::SchemaNode,
    values::count,
};

/// Maximum number of characters of a string or number in a message.
const MAX_VALUE_CHARS: usize = 200;

/// Returns the places where `actual` contradicts `planned`. Both must conform to the schema. Marks only affect
/// which values the messages show.
pub fn assert_object_compatible(schema: &Block, planned: &Value, actual: &Value) -> Vec<Problem> {
    ValuePair::new(SchemaNode::Block(schema), planned, actual).problems(redacting_rule)
}

/// Applies [`rule`], but reports a confidential value as a whole, without its keys or content.
fn redacting_rule(pair: &ValuePair<'_>) -> PairDecision {
    let values = [&pair.expected, &pair.returned];
    let confidential = match pair.node {
        SchemaNode::Attribute(attribute) => {
            attribute.sensitive || values.iter().any(|value| !value.marks_deep().is_empty())
        }
        _ => values.iter().any(|value| !value.marks().is_empty()),
    };
    if !confidential {
        return rule(pair);
    }

    let [planned, actual] = values.map(crate::unmarked);
    if agrees(pair.node, &planned, &actual) {
        PairDecision::Accept
    } else {
        PairDecision::reject("the sensitive value differs from the plan")
    }
}

fn agrees(node: SchemaNode<'_>, planned: &Value, actual: &Value) -> bool {
    ValuePair::new(node, planned, actual).problems(rule).is_empty()
}

/// Decides whether the returned value at one node agrees with the planned one.
fn rule(pair: &ValuePair<'_>) -> PairDecision {
    let node = pair.node;
    let planned = &pair.expected;
    let actual = &pair.returned;
    let require = |holds: bool| {
        if holds {
            PairDecision::Accept
        } else {
            PairDecision::reject(format!("planned {}, got {}", describe(planned), describe(actual)))
        }
    };
    let is_container = |value: &Value| value.as_items().is_some() || value.as_entries().is_some();
    let are_containers = is_container(planned) && is_container(actual);

    match (planned.data(), actual.data()) {
        _ if planned == actual => PairDecision::Accept,
        (Data::Null(_), Data::Null(_)) => PairDecision::Accept,
        _ if !node.is_block() && !ops::conforms(&actual.ty(), &planned.ty()) => {
            PairDecision::reject(format!("planned type {}, got type {}", planned.ty(), actual.ty()))
        }
        (Data::Set(..), Data::Set(..)) => set_rule(pair),
        _ if are_containers && node.is_block() && count(planned) != count(actual) => require(false),
        _ if are_containers => PairDecision::Descend,

        // In the remaining cases, a value is null, unknown or primitive.
        // A dynamic block with an unknown `for_each` can expand to any number of blocks, including none.
        _ if node.is_block() && !node.is_object() => PairDecision::Accept,
        (Data::Unknown(..), Data::Null(_)) if matches!(node, SchemaNode::Blocks(_)) => PairDecision::Accept,
        (Data::Null(_), _) | (_, Data::Null(_)) if node.is_block() => require(false),
        _ if node.is_block() => PairDecision::Descend,
        (Data::Null(Type::Dynamic), _) => PairDecision::Accept,
        // Equality with an unknown value is undecided unless a refinement rules the other value out.
        _ => {
            let is_equal = ops::equal(planned, actual).as_bool();
            require(is_equal.unwrap_or(!planned.is_known()))
        }
    }
}

/// Compares two sets. Every element needs a counterpart in the other set. Planned elements with unknown parts may turn
/// out to be equal, so the set may shrink, but it may not grow.
fn set_rule(pair: &ValuePair<'_>) -> PairDecision {
    let planned = pair.node.children(&pair.expected);
    let actual = pair.returned.as_items().unwrap_or_default();

    let mut reasons = Vec::new();
    for ((_, node, item), number) in planned.iter().zip(1..) {
        if !actual.iter().any(|other| agrees(*node, item, other)) {
            reasons.push(format!(
                "planned set element {number} of {} is missing or changed",
                planned.len()
            ));
        }
    }
    if reasons.is_empty() {
        for (other, number) in actual.iter().zip(1..) {
            if !planned.iter().any(|(_, node, item)| agrees(*node, item, other)) {
                reasons.push(format!(
                    "returned set element {number} of {} was not planned",
                    actual.len()
                ));
            }
        }
    }

    if actual.len() > planned.len() {
        reasons.push(format!(
            "the set grew from {} to {} elements",
            planned.len(),
            actual.len()
        ));
    }

    if reasons.is_empty() {
        PairDecision::Accept
    } else {
        PairDecision::Reject(reasons)
    }
}

/// Describes a value. Containers are summarized because they can contain sensitive attributes.
fn describe(value: &Value) -> String {
    match value.data() {
        Data::Null(_) => "null".to_owned(),
        Data::Unknown(_, None) => "an unknown value".to_owned(),
        Data::Unknown(_, Some(known)) => match &known.prefix {
            Some(prefix) => format!("a string that starts with {prefix:?}"),
            None if known.min.is_some() || known.max.is_some() => "a number in a limited range".to_owned(),
            None if known.length_min.or(known.length_max).is_some() => {
                "a collection of limited length".to_owned()
            }
            None => "an unknown, non-null value".to_owned(),
        },
        Data::Object(_) => format!("an object of size {}", count(value)),
        Data::List(..) | Data::Set(..) | Data::Tuple(_) | Data::Map(..) => {
            format!("a collection of length {}", count(value))
        }
        Data::Bool(_) | Data::Number(_) | Data::String(_) => {
            let mut text = format!("{value:?}");
            if let Some((end, _)) = text.char_indices().nth(MAX_VALUE_CHARS) {
                text.replace_range(end.., "…");
            }
            text
        }
    }
}
