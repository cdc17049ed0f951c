//! Checks a provider's plan against the configuration.
//!
//! The configuration fixes the structure and all configured values. A provider may fill in computed attributes and
//! may keep a prior value that it considers equivalent. The values have no marks here, so any of them may be sensitive,
//! and messages never include them.
//! Behavior reference: Terraform `objchange/plan_valid.go`.

use ashlar_value::{
    Data, Value,
    schema::{Attribute, Block, Nesting},
};

use super::{
    Problem,
    compare::{PairDecision, ValuePair},
    node::SchemaNode,
    values::{count, equivalent},
};

/// Returns the contract violations in `planned`. `config` is the value sent to the provider, after `ignore_changes`.
pub fn assert_plan_valid(schema: &Block, prior: &Value, config: &Value, planned: &Value) -> Vec<Problem> {
    // A nested block must not be unknown, but the root object may be. An unknown root is checked as an object whose
    // fields are all unknown.
    let root = SchemaNode::Block(schema);
    let planned = if planned.is_known() {
        planned.clone()
    } else {
        root.expand(planned)
    };

    let pair = ValuePair {
        prior: prior.clone(),
        ..ValuePair::new(root, config, &planned)
    };
    pair.problems(rule)
}

/// Judges the values at one node of the schema. `pair.expected` is the configured value, and `pair.returned` is the
/// planned one.
fn rule(pair: &ValuePair<'_>) -> PairDecision {
    match pair.node {
        SchemaNode::Attribute(attribute) if is_permitted(attribute, pair) => PairDecision::Accept,
        SchemaNode::Attribute(attribute) if attribute.write_only => {
            PairDecision::reject("a write-only attribute must be null")
        }
        SchemaNode::Blocks(_) if pair.expected == pair.returned => PairDecision::Accept,
        SchemaNode::Record(_) => PairDecision::Descend,
        node if node.is_leaf() && pair.expected.is_null() => {
            PairDecision::reject("the attribute is not computed, so it must stay null")
        }
        node if node.is_leaf() => PairDecision::reject("the value differs from the configuration"),
        _ => structure(pair),
    }
}

/// Returns whether the attribute's value has a legitimate origin: the configuration, the state or the provider.
fn is_permitted(attribute: &Attribute, pair: &ValuePair<'_>) -> bool {
    let configured = !pair.expected.is_null();
    let provider_decides = if attribute.write_only {
        pair.returned.is_null()
    } else {
        // The provider chooses a computed value, unless the configuration sets it.
        attribute.computed && !(attribute.optional && configured)
    };
    let retained = || configured && !pair.prior.is_null() && equivalent(&pair.returned, &pair.prior);
    provider_decides || equivalent(&pair.returned, &pair.expected) || retained()
}

/// The outer form of an object or collection.
#[derive(Clone, Copy, PartialEq)]
enum Form {
    Null,
    Unknown,
    Object,
    Elements(usize),
}

impl Form {
    fn of(node: SchemaNode<'_>, value: &Value) -> Self {
        match value.data() {
            Data::Null(_) => Self::Null,
            Data::Unknown(..) => Self::Unknown,
            _ if node.is_object() => Self::Object,
            _ => Self::Elements(count(value)),
        }
    }

    fn describe(self) -> String {
        match self {
            Self::Null => "null".to_owned(),
            Self::Unknown => "an unknown value".to_owned(),
            Self::Object => "an object".to_owned(),
            Self::Elements(length) => format!("a collection of length {length}"),
        }
    }
}

/// The rule for nested blocks and nested attributes, whose planned form must match the configured one.
fn structure(pair: &ValuePair<'_>) -> PairDecision {
    use Form::{Elements, Null, Object, Unknown};

    let ValuePair {
        node,
        expected,
        returned,
        ..
    } = pair;
    let is_blocks = matches!(node, SchemaNode::Blocks(_));
    let is_set = node.nesting() == Nesting::Set;
    let configured = match Form::of(*node, expected) {
        // `ignore_changes` can copy a null collection of blocks from a legacy state.
        Null if is_blocks && !node.is_object() => Elements(0),
        form => form,
    };

    match (configured, Form::of(*node, returned)) {
        (Null, Null) => PairDecision::Accept,
        (Object, Object) => PairDecision::Descend,
        (Unknown, Object) if !is_blocks => PairDecision::Descend,
        // Set elements have no keys to pair them by, and partly unknown elements may turn out to be equal.
        (Unknown, Elements(_)) if is_set && !is_blocks => PairDecision::Accept,
        (Elements(_), Elements(_)) if is_set && is_blocks => {
            if returned.as_items().into_iter().flatten().all(Value::is_known) {
                PairDecision::Accept
            } else {
                PairDecision::reject("the set contains an unknown block")
            }
        }
        (Elements(a), Elements(b))
            if is_set && (a == b || !expected.is_wholly_known() || !returned.is_wholly_known()) =>
        {
            PairDecision::Accept
        }
        (Elements(a), Elements(b)) if a == b => PairDecision::Descend,
        (Unknown, Unknown) => {
            PairDecision::reject("the unknown value does not match the configured structure")
        }
        (a, b) => PairDecision::reject(format!("configured {}, got {}", a.describe(), b.describe())),
    }
}
