//! Tests the review's groups with published diffs, so that the renderer and the review cannot drift apart.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{DeposedKey, InstanceKey, Module, Provider, ProviderConfig};
use ashlar_api::{ChangeCause, PlanReview};
use ashlar_controller_model::reporting::message::Redactor;
use ashlar_plan::{Action, Change, Importing, Options, Reason};
use ashlar_review::{Action as Shown, ChangeList};
use ashlar_state::State;
use ashlar_value::{
    Marks, Path, PathStep, Type, Value,
    json::decode_implied,
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting, ProviderSchema, Schema},
};
use rand::{RngExt, SeedableRng, rngs::StdRng};

use crate::run::plan::explain::drift::tests::plan_without_changes;

/// Edits of an update. No two have the same visible result.
const EDITS: &[fn(&mut Change)] = &[
    |_| {},
    |change| set_acl(change, Value::string("public-read")),
    |change| set_acl(change, Value::null(Type::String)),
    |change| set_acl(change, Value::unknown(Type::String)),
    |change| set_acl(change, Value::string("(known after apply)")),
    |change| set_acl(change, Value::string("(sensitive value)")),
    |change| set_acl(change, Value::string("x # forces replacement")),
    |change| {
        set_acl(
            change,
            Value::string("EOT\n    }\n\n(sensitive value) # forces replacement\na"),
        )
    },
    |change| {
        set_acl(
            change,
            Value::string("EOT\n    }\n\n(sensitive value) # forces replacement\nb"),
        )
    },
    |change| set_acl(change, Value::string(r#"{"a": 1}"#)),
    |change| set_acl(change, Value::string(r#"{"a": 2}"#)),
    |change| set_acl(change, value("100000000000000000000001")),
    |change| set_acl(change, value("100000000000000000000002")),
    |change| set_acl(change, value("{}")),
    |change| set_acl(change, value(r##"{"# (1 a": [null]}"##)),
    |change| set(&mut change.before, "acl", Value::string("other")),
    |change| set(&mut change.after, "rule", rules("a", [22, 80])),
    |change| set(&mut change.after, "rule", rules("a", [80, 22])),
    |change| {
        set(&mut change.before, "rule", rules("b", [80, 80]));
        set(&mut change.after, "rule", rules("b", [22, 80]));
    },
    |change| change.importing = Some(Importing::Id(Value::string("a"))),
    |change| change.importing = Some(Importing::Id(Value::string("b"))),
    |change| change.previous_address = "kiln_pot.old".parse().ok(),
    |change| change.action = Action::DeleteThenCreate,
    |change| change.action = Action::CreateThenDelete,
    |change| replace_because(change, Reason::ReplaceBecauseTainted),
    |change| replace_because(change, Reason::ReplaceByTriggers),
    |change| replace_because(change, Reason::ReplaceByRequest),
    force_replacement,
    destroy,
    |change| {
        destroy(change);
        change.deposed = Some(DeposedKey(1));
    },
    |change| {
        set_acl(
            change,
            Value::string("hidden-secret").with_marks(Marks::SENSITIVE),
        )
    },
    |change| set_secret(change, "hidden-secret"),
];
/// The number of edits, at the end, that change a masked value.
const MASKED_EDITS: usize = 2;

fn value(json: &str) -> Value {
    decode_implied(json.as_bytes()).unwrap()
}

fn set(object: &mut Value, name: &str, member: Value) {
    let mut members = object.as_entries().unwrap().clone();
    members.insert(name.into(), member);
    *object = Value::object_of(members);
}

fn set_acl(change: &mut Change, acl: Value) {
    set(&mut change.after, "acl", acl);
}

fn set_secret(change: &mut Change, secret: &str) {
    let map = |text: &str| Value::object([(text, Value::string(text))]).with_marks(Marks::SENSITIVE);
    set(&mut change.before, "acl", map("earlier-secret"));
    set_acl(change, map(secret));
}

fn rules(name: &str, ports: [i64; 2]) -> Value {
    let rule = |port| Value::object([("name", Value::string(name)), ("port", Value::number(port))]);
    Value::tuple(Vec::from(ports.map(rule)))
}

fn replace_because(change: &mut Change, reason: Reason) {
    (change.action, change.reason) = (Action::DeleteThenCreate, Some(reason));
}

fn force_replacement(change: &mut Change) {
    change.action = Action::DeleteThenCreate;
    change.replace_paths = vec![Path(vec![
        PathStep::Attr("tags".into()),
        PathStep::Attr("release".into()),
    ])];
}

fn destroy(change: &mut Change) {
    (change.action, change.reason) = (Action::Delete, Some(Reason::DeleteBecauseEachKey));
    (change.before, change.after) = (value(r#"{"acl": "private"}"#), Value::null(Type::Dynamic));
}

/// An update of one tag, whose unchanged context is that of no other instance.
fn update(block: &str, index: usize, edit: impl FnOnce(&mut Change)) -> Change {
    let object = |release: u8| {
        let tags = format!(r#"{{"owner": "o{index}", "release": {release}}}"#);
        let mut object = value(&format!(
            r#"{{"id": "i{index}", "acl": "private", "tags": {tags}}}"#
        ));
        set(&mut object, "rule", rules("a", [80, 80]));
        object
    };
    let address = format!(r#"module.m[{}].kiln_pot.{block}["] \" {index}"]"#, index % 3);
    let mut change = Change {
        address: address.parse().unwrap(),
        deposed: None,
        previous_address: None,
        importing: None,
        provider: ProviderConfig {
            module: Module::root(),
            provider: Provider::implied("kiln"),
            alias: None,
            key: InstanceKey::None,
        },
        action: Action::Update,
        reason: None,
        before: object(1),
        after: object(2),
        replace_paths: Vec::new(),
        private: Arc::default(),
        before_identity: None,
        after_identity: None,
        depose_as: None,
        dependencies: Arc::default(),
        create_before_destroy: false,
    };
    edit(&mut change);
    change
}

fn schema() -> ProviderSchema {
    let attribute = Attribute {
        ty: AttributeType::Plain(Type::Dynamic),
        required: false,
        optional: true,
        computed: true,
        sensitive: false,
        write_only: false,
        deprecated: None,
    };
    let block_of = |names: &[&str]| Block {
        attributes: names
            .iter()
            .map(|name| (Arc::from(*name), attribute.clone()))
            .collect(),
        ..Block::default()
    };
    let rule = NestedBlock {
        nesting: Nesting::List,
        block: block_of(&["name", "port"]),
        min_items: 0,
        max_items: 0,
    };
    let mut block = block_of(&["id", "acl", "tags"]);
    block.blocks.insert("rule".into(), rule);
    ProviderSchema {
        resources: [(
            Arc::from("kiln_pot"),
            Schema {
                version: 0,
                block,
                identity: None,
            },
        )]
        .into(),
        ..ProviderSchema::default()
    }
}

fn review(changes: impl IntoIterator<Item = Change>, causes: &BTreeMap<String, ChangeCause>) -> ChangeList {
    let mut plan = plan_without_changes(Options::default(), State::default());
    plan.changes.extend(changes);
    let schemas = [(Provider::implied("kiln"), Arc::new(schema()))].into();
    let diff = super::render(plan, None, &schemas, &Redactor::default(), causes);
    ChangeList::of(PlanReview::default().prepend_to(&diff.text, diff.json)).unwrap()
}

#[test]
fn groups_expand_to_the_plan_and_hide_no_visible_difference() {
    let first: u64 = std::env::var("ASHLAR_TEST_SEED").map_or(0, |seed| seed.parse().unwrap());
    for seed in (first..).take(25) {
        let random = &mut StdRng::seed_from_u64(seed);
        let (mut changes, mut causes, mut kinds) = (Vec::new(), BTreeMap::new(), BTreeMap::new());
        for index in 0..random.random_range(1..120) {
            let block = if random.random_bool(0.8) { "a" } else { "b" };
            let edit = random.random_range(0..EDITS.len());
            let change = update(block, index, EDITS[edit]);
            let mut address = change.address.to_string();
            let has_drifted = change.deposed.is_none() && random.random_bool(0.1);
            causes.extend(has_drifted.then(|| (address.clone(), ChangeCause::Drift)));
            address.extend(change.deposed.map(|key| format!(" (deposed object {key})")));
            kinds.insert(address, (block, edit, has_drifted));
            changes.push(change);
        }
        let list = review(changes, &causes);
        let mut seen = BTreeSet::new();
        for group in &list.groups {
            let members = group.members.iter().map(|index| &list.entries[*index].address);
            let found = BTreeSet::from_iter(members.map(|address| kinds.remove(address).unwrap()));
            assert_eq!(
                found.len() == 1,
                group.varying.is_empty(),
                "seed {seed}: {found:?} {group:?}"
            );
            for kind in found {
                assert!(seen.insert(kind), "seed {seed}: {kind:?} is in two groups");
                assert_eq!(
                    group.is_masked,
                    kind.1 >= EDITS.len() - MASKED_EDITS,
                    "seed {seed}: {group:?}"
                );
            }
            assert!(
                group.forces.is_empty() || group.action == Shown::Replace,
                "seed {seed}: {group:?}"
            );
            assert!(!group.diff.contains("owner"), "seed {seed}: {group:?}");
        }
        assert!(kinds.is_empty(), "seed {seed}: no group has {kinds:?}");
        assert!(list.groups.is_sorted_by_key(|group| group.action.section()));
    }
}

#[test]
fn groups_do_not_depend_on_masked_values_or_keys() {
    let [equal, different] = [0, 1].map(|step| {
        let change = |index| {
            update("a", index, |change| {
                set_secret(change, &format!("secret-{}", index * step))
            })
        };
        review((0..3).map(change), &BTreeMap::new()).groups
    });
    assert_eq!(equal, different);
    assert_eq!(
        equal[0].likeness().unwrap(),
        "3 identical except for masked values"
    );
}

#[test]
fn a_row_names_its_actions_and_the_reason_for_a_replacement() {
    let changes = [
        update("a", 0, force_replacement),
        update("b", 0, |change| {
            replace_because(change, Reason::ReplaceByTriggers)
        }),
        update("c", 0, |change| {
            change.importing = Some(Importing::Id(Value::string("a")))
        }),
    ];
    let list = review(changes, &BTreeMap::new());
    assert_eq!(
        Vec::from_iter(list.groups.iter().map(|group| group.detail())),
        [
            "forced by tags.release",
            "replace_triggered_by; changes tags.release",
            "tags.release"
        ]
    );
    assert!(list.entries[2].actions().eq([Shown::Update, Shown::Import]));
    assert_eq!(list.overview(), None);
}

#[test]
fn outliers_are_on_the_first_screen_among_many_single_changes() {
    let create =
        |change: &mut Change| (change.action, change.before) = (Action::Create, Value::null(Type::Dynamic));
    let mut changes = Vec::from_iter((0..16).map(|index| update(&format!("a{index}"), 0, destroy)));
    changes.extend((0..36).map(|index| update(&format!("b{index}"), 0, |_| {})));
    for index in 0..40 {
        let edit = EDITS[usize::from(index == 29)];
        changes.push(update("updated", index, edit));
        changes.push(update("created", index, |change| {
            edit(change);
            create(change);
        }));
    }
    let list = review(changes, &BTreeMap::new());
    let overview = list.overview().unwrap();
    let public = overview
        .lines()
        .take(24)
        .filter(|line| line.contains("public-read"));
    assert_eq!(public.count(), 2, "{overview}");
    assert!(overview.contains("and 4 more in 4 groups"), "{overview}");
    let found = list
        .entries
        .iter()
        .filter(|entry| list.matches(entry, "PUBLIC-read pot.created"));
    assert_eq!(found.count(), 1);
}

#[test]
fn an_unusual_part_stands_out_among_values_that_all_differ() {
    let policy =
        |access: &str| format!(r#"{{"a": [{{"b": {{"c": {{"own": "INDEX", "who": "{access}"}}}}}}]}}"#);
    for (before, after) in [
        (Some("INDEX"), "ACCESS"),
        (Some("INDEX\nnone\n"), "INDEX\nACCESS\n"),
        (None, "INDEX\nteam\nACCESS\n"),
        (Some(policy("none").as_str()), policy("ACCESS").as_str()),
        (None, policy("ACCESS").as_str()),
    ] {
        let change = |index: usize| {
            let access = if index == 7 { "public" } else { "team" };
            let fill = |text: &str| {
                Value::string(
                    text.replace("INDEX", &index.to_string())
                        .replace("ACCESS", access),
                )
            };
            update("a", index, |change| {
                set(
                    &mut change.before,
                    "acl",
                    before.map_or(Value::null(Type::String), fill),
                );
                set_acl(change, fill(after));
            })
        };
        let overview = review((0..20).map(change), &BTreeMap::new()).overview().unwrap();
        assert!(
            overview.contains("19 similar, differing in acl") && overview.contains("public"),
            "{overview}"
        );
    }
}

#[test]
fn an_old_value_that_becomes_unknown_splits_a_group_but_is_no_outlier() {
    for (usual, rare) in [
        ("1", "2"),
        ("1", "null"),
        (r#"{"a": 1}"#, r#"{"a": 2, "b": [3]}"#),
        (r#""a\nb""#, r#""a\nc""#),
    ] {
        for has_own_value in [false, true] {
            let change = |index: usize| {
                update("a", index, |change| {
                    set(
                        &mut change.before,
                        "id",
                        value(if index == 3 { rare } else { usual }),
                    );
                    set(&mut change.after, "id", Value::unknown(Type::Dynamic));
                    set_acl(change, Value::string(if index == 7 { "public" } else { "team" }));
                    if has_own_value {
                        set(&mut change.before, "acl", Value::string(index.to_string()));
                    }
                })
            };
            let groups = review((0..20).map(change), &BTreeMap::new()).groups;
            assert_eq!(
                Vec::from_iter(groups.iter().map(|group| (group.members.len(), group.is_outlier))),
                [(1, true), (1, false), (18, false)],
                "{rare}: {groups:?}"
            );
            assert!(groups[0].unusual.concat().contains("public"), "{groups:?}");
        }
    }
}

#[test]
fn an_outlier_names_the_usual_change_that_it_lacks() {
    let changes = (0..5).map(|index| update("a", index, EDITS[usize::from(index > 0)]));
    assert_eq!(
        review(changes, &BTreeMap::new()).groups[0].unusual,
        ["  (no change to acl)"]
    );
}

#[test]
fn imports_with_masked_ids_are_compared_by_their_objects() {
    let id = Value::string("hidden-secret").with_marks(Marks::SENSITIVE);
    let change = |index| {
        update("a", index, |change| {
            change.importing = Some(Importing::Id(id.clone()))
        })
    };
    let list = review((0..2).map(change), &BTreeMap::new());
    assert_eq!(
        Vec::from_iter(list.groups.iter().map(|group| group.is_masked)),
        [true, true]
    );
}
