//! Checks a provider's plan against the configuration.
//!
//! The configuration fixes the structure and all configured values. A provider may fill in computed attributes and
//! may keep a prior value that it considers equivalent. Values arrive unmarked, so messages never include them.
//! Behavior reference: Terraform `objchange/plan_valid.go`.

use ashlar_value::{
    Data, Value,
    schema::{Attribute, Block, Nesting},
};

use super::{
    Problem,
    compare::{Pair, Verdict},
    node::Node,
    values::{count, equivalent},
};

/// Returns the contract violations in `planned`. `config` is the value sent to the provider, after `ignore_changes`.
pub fn assert_plan_valid(schema: &Block, prior: &Value, config: &Value, planned: &Value) -> Vec<Problem> {
    // Only nested blocks must be known. An unknown root is checked field by field.
    let root = Node::Block(schema);
    let planned = if planned.is_known() {
        planned.clone()
    } else {
        root.expand(planned)
    };
    Pair {
        prior: prior.clone(),
        ..Pair::new(root, config, &planned)
    }
    .problems(rule)
}

fn rule(pair: &Pair<'_>) -> Verdict {
    match pair.node {
        Node::Attribute(attribute) if is_permitted(attribute, pair) => Verdict::Accept,
        Node::Attribute(attribute) if attribute.write_only => {
            Verdict::reject("a write-only attribute must be null")
        }
        Node::Blocks(_) if pair.expected == pair.returned => Verdict::Accept,
        Node::Record(_) => Verdict::Descend,
        node if node.is_leaf() && pair.expected.is_null() => {
            Verdict::reject("the attribute is not computed, so it must stay null")
        }
        node if node.is_leaf() => Verdict::reject("the value differs from the configuration"),
        _ => structure(pair),
    }
}

/// Returns whether the attribute's value has a legitimate origin: the configuration, the state or the provider.
fn is_permitted(attribute: &Attribute, pair: &Pair<'_>) -> bool {
    let configured = !pair.expected.is_null();
    let provider_decides = if attribute.write_only {
        pair.returned.is_null()
    } else {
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
    fn of(node: Node<'_>, value: &Value) -> Self {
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

fn structure(
    Pair {
        node,
        expected,
        returned,
        ..
    }: &Pair<'_>,
) -> Verdict {
    use Form::{Elements, Null, Object, Unknown};
    let (blocks, set) = (matches!(node, Node::Blocks(_)), node.nesting() == Nesting::Set);
    let configured = match Form::of(*node, expected) {
        // `ignore_changes` can copy a null collection of blocks from a legacy state.
        Null if blocks && !node.is_object() => Elements(0),
        form => form,
    };
    match (configured, Form::of(*node, returned)) {
        (Null, Null) => Verdict::Accept,
        (Object, Object) => Verdict::Descend,
        (Unknown, Object) if !blocks => Verdict::Descend,
        // Set elements have no keys to pair them by, and partly unknown elements may turn out to be equal.
        (Unknown, Elements(_)) if set && !blocks => Verdict::Accept,
        (Elements(_), Elements(_)) if set && blocks => {
            if returned.as_items().into_iter().flatten().all(Value::is_known) {
                Verdict::Accept
            } else {
                Verdict::reject("the set contains an unknown block")
            }
        }
        (Elements(a), Elements(b))
            if set && (a == b || !expected.is_wholly_known() || !returned.is_wholly_known()) =>
        {
            Verdict::Accept
        }
        (Elements(a), Elements(b)) if a == b => Verdict::Descend,
        (Unknown, Unknown) => Verdict::reject("the unknown value does not match the configured structure"),
        (a, b) => Verdict::reject(format!("configured {}, got {}", a.describe(), b.describe())),
    }
}
