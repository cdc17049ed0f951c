//! Lists the names of changed attributes, without their values.

use std::collections::BTreeSet;

use super::{
    diff::{Body, Diff, MappingKind},
    painter::Sign,
};

/// Adds the dotted name of each changed attribute in `diff`, whose own name is `prefix`.
pub(super) fn collect(diff: &Diff, prefix: &str, names: &mut BTreeSet<String>) {
    if diff.sign == Sign::Same {
        return;
    }
    match &diff.body {
        Body::Block { attributes, blocks } => {
            for (name, diff) in attributes {
                collect(diff, &joined(prefix, name), names);
            }
            for nested in blocks {
                collect(&nested.diff, &joined(prefix, &nested.kind), names);
            }
        }
        Body::Mapping {
            entries,
            keys: MappingKind::NestedAttributes,
        } => {
            for (name, diff) in entries {
                collect(diff, &joined(prefix, name), names);
            }
        }
        // These are the content of one attribute. Their keys are data, and must not be listed.
        Body::Mapping { .. }
        | Body::Sequence { .. }
        | Body::Scalar { .. }
        | Body::Lines { .. }
        | Body::Json(_)
        | Body::Unknown(_)
        | Body::Sensitive
        | Body::SensitiveBlock
        | Body::WriteOnly { .. }
        | Body::TypeChange(..)
        | Body::TooDeep => {
            names.insert(prefix.to_owned());
        }
    }
}

fn joined(prefix: &str, name: &str) -> String {
    if prefix.is_empty() {
        name.to_owned()
    } else {
        format!("{prefix}.{name}")
    }
}
