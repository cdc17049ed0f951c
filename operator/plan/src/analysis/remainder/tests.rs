use ashlar_addr::DeposedKey;

use crate::{
    Action::{self, Create, CreateThenDelete, Delete, DeleteThenCreate, Update},
    Change, Plan,
    render::text::sample::{change, plan, schemas},
};

const OLD: &str = r#"{"id": "1", "name": "old"}"#;
const NEW: &str = r#"{"id": "?", "name": "new"}"#;

fn change_of_a(action: Action, before: &str, after: &str) -> Change {
    change("kiln_pot.a", action, before, after)
}

fn is_remainder(approved: &Change, remaining: Vec<Change>) -> bool {
    let other = change("kiln_pot.b", Create, "", NEW);
    plan(remaining).is_remainder_of(&plan(vec![approved.clone(), other]), &schemas())
}

#[test]
fn a_change_must_be_the_reviewed_one() {
    let update = change_of_a(Update, OLD, NEW);
    for (remaining, expected) in [
        (update.clone(), true),
        (change_of_a(Update, OLD, r#"{"id": "2", "name": "new"}"#), true),
        (change_of_a(Update, OLD, r#"{"id": "?", "name": "other"}"#), false),
        (change_of_a(Update, OLD, r#"{"id": "?", "name": "?"}"#), false),
        (
            change_of_a(Update, r#"{"id": "1", "name": "drifted"}"#, NEW),
            false,
        ),
        (change_of_a(DeleteThenCreate, OLD, NEW), false),
        (change_of_a(Create, "", NEW), false),
        (change_of_a(Delete, OLD, ""), false),
        (change("kiln_pot.c", Create, "", NEW), false),
    ] {
        assert_eq!(
            is_remainder(&update, vec![remaining.clone()]),
            expected,
            "{remaining:?}"
        );
    }
}

#[test]
fn either_half_of_a_replacement_is_covered() {
    let deposed = |key, before| Change {
        deposed: Some(DeposedKey(key)),
        ..change_of_a(Delete, before, "")
    };
    let replace = Change {
        depose_as: Some(DeposedKey(7)),
        ..change_of_a(CreateThenDelete, OLD, NEW)
    };
    assert!(is_remainder(
        &replace,
        vec![change_of_a(Create, "", NEW), deposed(7, OLD)]
    ));
    assert!(!is_remainder(&replace, vec![deposed(8, OLD)]));
    assert!(!is_remainder(&replace, vec![deposed(7, r#"{"id": "2"}"#)]));
    assert!(!is_remainder(&replace, vec![change_of_a(Delete, OLD, "")]));
    let again = change_of_a(CreateThenDelete, r#"{"id": "2", "name": "new"}"#, NEW);
    assert!(!is_remainder(&replace, vec![again]));
}

#[test]
fn the_inputs_must_be_the_same() {
    let approved = plan(vec![change_of_a(Create, "", NEW)]);
    let edits: [fn(&mut Plan); 3] = [
        |plan| plan.config.push(("more.tf".into(), "".into())),
        |plan| {
            drop(
                plan.variables
                    .insert("name".into(), ashlar_value::Value::string("other")),
            )
        },
        |plan| plan.options.refresh = false,
    ];
    assert!(approved.is_remainder_of(&approved, &schemas()));
    for edit in edits {
        let mut other = approved.clone();
        edit(&mut other);
        assert!(!other.is_remainder_of(&approved, &schemas()));
    }
}
