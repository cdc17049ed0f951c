//! Tests of each rule on small schemas.

use std::collections::BTreeMap;

use ashlar_value::{
    Data, Marks, Path, Refinement, Type, Value,
    ops::unknown_refined,
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting},
};

use super::*;

fn attribute(ty: AttributeType, flags: &str) -> Attribute {
    Attribute {
        ty,
        required: flags.contains('r'),
        optional: flags.contains('o'),
        computed: flags.contains('c'),
        sensitive: flags.contains('s'),
        write_only: flags.contains('w'),
        deprecated: None,
    }
}

fn plain(flags: &str) -> Attribute {
    attribute(AttributeType::Plain(Type::String), flags)
}

fn typed(ty: Type, flags: &str) -> Attribute {
    attribute(AttributeType::Plain(ty), flags)
}

fn nested(nesting: Nesting, flags: &str, inner: &[(&str, Attribute)]) -> Attribute {
    attribute(
        AttributeType::Nested {
            nesting,
            attributes: attributes(inner),
        },
        flags,
    )
}

fn attributes(list: &[(&str, Attribute)]) -> BTreeMap<std::sync::Arc<str>, Attribute> {
    list.iter()
        .map(|(name, attribute)| ((*name).into(), attribute.clone()))
        .collect()
}

fn block(list: &[(&str, Attribute)]) -> Block {
    Block {
        attributes: attributes(list),
        ..Block::default()
    }
}

fn with_blocks(list: &[(&str, Attribute)], blocks: &[(&str, Nesting, Block)]) -> Block {
    let blocks = blocks.iter().map(|(name, nesting, block)| {
        let nested = NestedBlock {
            nesting: *nesting,
            block: block.clone(),
            min_items: 0,
            max_items: 0,
        };
        ((*name).into(), nested)
    });
    Block {
        blocks: blocks.collect(),
        ..block(list)
    }
}

fn s(text: &str) -> Value {
    Value::string(text)
}

fn null() -> Value {
    Value::null(Type::String)
}

fn unknown() -> Value {
    Value::unknown(Type::String)
}

fn object<const N: usize>(attrs: [(&str, Value); N]) -> Value {
    Value::object(attrs)
}

fn list(items: Vec<Value>) -> Value {
    Value::list(items[0].ty(), items)
}

fn set(items: Vec<Value>) -> Value {
    Value::set(items[0].ty(), items)
}

fn texts(problems: &[Problem]) -> Vec<String> {
    problems.iter().map(Problem::to_string).collect()
}

#[track_caller]
fn check_proposed(schema: &Block, prior: Value, config: Value, want: Value) {
    assert_eq!(proposed_new(schema, &prior, &config), want);
}

#[track_caller]
fn check_valid(schema: &Block, prior: Value, config: Value, planned: Value, want: &[&str]) {
    assert_eq!(texts(&assert_plan_valid(schema, &prior, &config, &planned)), want);
}

#[track_caller]
fn check_compatible(schema: &Block, planned: Value, actual: Value, want: &[&str]) {
    assert_eq!(texts(&assert_object_compatible(schema, &planned, &actual)), want);
}

#[test]
fn computed_attributes_keep_their_prior_value_where_config_is_null() {
    let schema = block(&[("arg", plain("o")), ("both", plain("oc")), ("id", plain("c"))]);
    let config = object([("arg", null()), ("both", null()), ("id", null())]);
    check_proposed(&schema, Value::null(schema.ty()), config.clone(), config.clone());
    let prior = object([("arg", s("a")), ("both", s("b")), ("id", s("i"))]);
    let expected = object([("arg", null()), ("both", s("b")), ("id", s("i"))]);
    check_proposed(&schema, prior.clone(), config, expected);
    let set_now = object([("arg", s("x")), ("both", unknown()), ("id", null())]);
    check_proposed(
        &schema,
        prior,
        set_now,
        object([("arg", s("x")), ("both", unknown()), ("id", s("i"))]),
    );
    check_proposed(
        &schema,
        Value::null(schema.ty()),
        Value::null(schema.ty()),
        Value::null(schema.ty()),
    );
}

#[test]
fn removed_nested_attribute_is_not_retained() {
    let inner = [("set", plain("o")), ("computed", plain("c"))];
    let schema = block(&[("n", nested(Nesting::Single, "oc", &inner))]);
    let none = object([("n", Value::null(schema.attributes["n"].ty()))]);
    let computed = object([("n", object([("set", null()), ("computed", s("m"))]))]);
    check_proposed(&schema, computed.clone(), none.clone(), computed);
    let configured = object([("n", object([("set", s("x")), ("computed", s("m"))]))]);
    check_proposed(&schema, configured, none.clone(), none);
}

#[test]
fn blocks_pair_by_position_key_and_content() {
    let inner = block(&[("name", plain("o")), ("id", plain("c"))]);
    let element = |name: &str, id: Value| object([("name", s(name)), ("id", id)]);
    for nesting in [Nesting::List, Nesting::Set] {
        let schema = with_blocks(&[], &[("b", nesting, inner.clone())]);
        let make = if nesting == Nesting::List { list } else { set };
        let prior = object([("b", make(vec![element("x", s("1")), element("y", s("2"))]))]);
        let config = object([("b", make(vec![element("y", null()), element("z", null())]))]);
        // Lists pair by position, so `z` gets the second ID. Sets pair by content, so `y` retains its ID.
        let want = match nesting {
            Nesting::List => vec![element("y", s("1")), element("z", s("2"))],
            _ => vec![element("y", s("2")), element("z", null())],
        };
        check_proposed(&schema, prior.clone(), config, object([("b", make(want))]));
        let empty = object([("b", Value::empty(&schema.blocks["b"].ty()))]);
        check_proposed(&schema, prior, empty.clone(), empty);
    }
    let schema = with_blocks(&[], &[("b", Nesting::Map, inner.clone())]);
    let map = |entries: Vec<(&str, Value)>| object([("b", Value::map(inner.ty(), entries))]);
    let prior = map(vec![("k", element("x", s("1")))]);
    let config = map(vec![("k", element("y", null())), ("l", element("z", null()))]);
    check_proposed(
        &schema,
        prior,
        config,
        map(vec![("k", element("y", s("1"))), ("l", element("z", null()))]),
    );
}

#[test]
fn group_blocks_always_exist_and_single_blocks_follow_the_config() {
    let inner = block(&[("id", plain("c"))]);
    let schema = with_blocks(
        &[],
        &[
            ("g", Nesting::Group, inner.clone()),
            ("s", Nesting::Single, inner.clone()),
        ],
    );
    let filled = object([("id", s("1"))]);
    let config = object([("g", object([("id", null())])), ("s", Value::null(inner.ty()))]);
    let prior = object([("g", filled.clone()), ("s", filled.clone())]);
    check_proposed(
        &schema,
        prior,
        config.clone(),
        object([("g", filled), ("s", Value::null(inner.ty()))]),
    );
    assert_eq!(empty_value(&schema), config);
}

#[test]
fn unset_computed_attributes_of_data_sources_are_unknown() {
    let inner = block(&[("a", plain("o")), ("id", plain("c"))]);
    let schema = with_blocks(
        &[("arg", plain("o")), ("id", plain("c"))],
        &[("b", Nesting::List, inner)],
    );
    let element = |id: Value| list(vec![object([("a", s("x")), ("id", id)])]);
    let config = object([("arg", null()), ("id", null()), ("b", element(null()))]);
    let want = object([("arg", null()), ("id", unknown()), ("b", element(unknown()))]);
    assert_eq!(planned_data_resource(&schema, &config), want);
}

/// Checks the planned value of a data source whose only field is `b`.
#[track_caller]
fn check_unread(schema: &Block, config: Value, want: Value) {
    assert_eq!(
        planned_data_resource(schema, &object([("b", config)])),
        object([("b", want)])
    );
}

fn enclose(nesting: Nesting, inner: &Block) -> Block {
    with_blocks(&[], &[("b", nesting, inner.clone())])
}

#[test]
fn null_and_unknown_data_source_blocks_depend_on_nesting() {
    let inner = block(&[("id", plain("c"))]);
    let absent = Value::null(inner.ty());
    let pending = Value::unknown(inner.ty());
    let refined = unknown_refined(inner.ty(), Refinement::not_null());
    for (config, in_group, in_set) in [
        (absent.clone(), pending.clone(), absent),
        (refined.clone(), refined, empty_value(&inner)),
    ] {
        assert_eq!(planned_data_resource(&inner, &config), pending);
        check_unread(&enclose(Nesting::Single, &inner), config.clone(), config.clone());
        check_unread(&enclose(Nesting::Group, &inner), config.clone(), in_group);
        check_unread(
            &enclose(Nesting::List, &inner),
            list(vec![config.clone()]),
            list(vec![pending.clone()]),
        );
        check_unread(
            &enclose(Nesting::Set, &inner),
            set(vec![config]),
            set(vec![in_set]),
        );
    }
}

#[test]
fn unknown_nested_attribute_elements_of_data_sources_are_expanded() {
    let expanded = object([("a", unknown())]);
    for nesting in [Nesting::List, Nesting::Set] {
        let collect = if nesting == Nesting::Set { set } else { list };
        let build = |item| collect(vec![item, Value::null(expanded.ty())]);
        let schema = block(&[("b", nested(nesting, "oc", &[("a", plain("o"))]))]);
        let want = build(expanded.clone());
        check_unread(&schema, Value::null(want.ty()), Value::unknown(want.ty()));
        check_unread(&schema, build(Value::unknown(expanded.ty())), want);
    }
}

#[test]
fn dynamic_data_source_placeholders_use_the_configured_type_in_maps() {
    let schema = |nesting| block(&[("b", nested(nesting, "o", &[("id", typed(Type::Dynamic, "c"))]))]);
    let item = |id| object([("id", id)]);
    check_unread(&schema(Nesting::Single), item(null()), item(Value::dynamic()));
    let in_map = |id| Value::map(item(null()).ty(), [("key", item(id))]);
    check_unread(&schema(Nesting::Map), in_map(null()), in_map(unknown()));
    let in_set = |id| Value::set(item(null()).ty(), vec![item(id)]);
    check_unread(
        &schema(Nesting::Set),
        in_set(null()),
        in_set(Value::null(Type::Dynamic)),
    );
}

#[test]
fn data_source_sets_preserve_null_fields_and_nested_lists() {
    let inner = block(&[("id", plain("c"))]);
    for (nesting, value) in [
        (Nesting::Single, object([("id", null())])),
        (Nesting::Group, Value::null(inner.ty())),
        (Nesting::List, list(vec![Value::unknown(inner.ty())])),
    ] {
        let schema = enclose(Nesting::Set, &enclose(nesting, &inner));
        let config = set(vec![object([("b", value)])]);
        check_unread(&schema, config.clone(), config);
    }
}

#[test]
fn a_plan_may_fill_in_computed_values_and_keep_equivalent_ones() {
    let schema = block(&[
        ("arg", plain("o")),
        ("both", plain("oc")),
        ("id", plain("c")),
        ("w", plain("ow")),
    ]);
    let build = |arg: Value, both: Value, id: Value, w: Value| {
        object([("arg", arg), ("both", both), ("id", id), ("w", w)])
    };
    let no_prior = || Value::null(schema.ty());
    let config = build(s("a"), null(), null(), s("secret"));
    check_valid(
        &schema,
        no_prior(),
        config.clone(),
        build(s("a"), unknown(), unknown(), null()),
        &[],
    );
    let prior = build(s("A"), s("b"), s("i"), null());
    check_valid(
        &schema,
        prior.clone(),
        config.clone(),
        build(s("A"), s("b"), s("i"), null()),
        &[],
    );
    let mismatch = ".arg: the value differs from the configuration";
    check_valid(
        &schema,
        prior.clone(),
        config.clone(),
        build(s("x"), s("b"), s("i"), null()),
        &[mismatch],
    );
    let expected = ".w: a write-only attribute must be null";
    check_valid(
        &schema,
        prior.clone(),
        config,
        build(s("a"), s("b"), s("i"), s("other")),
        &[expected],
    );
    // An attribute that was removed from the configuration may retain its prior value only if it is computed.
    let not_computed = ".arg: the attribute is not computed, so it must stay null";
    let unset = build(null(), null(), null(), null());
    check_valid(&schema, prior.clone(), unset, prior, &[not_computed]);
    let exists = ": configured null, got an object";
    check_valid(
        &schema,
        no_prior(),
        no_prior(),
        build(s("a"), null(), null(), null()),
        &[exists],
    );
}

#[test]
fn planned_values_are_compared_without_refinements() {
    let schema = block(&[("arg", plain("o"))]);
    let refined = unknown_refined(Type::String, Refinement::not_null());
    let prior = Value::null(schema.ty());
    check_valid(
        &schema,
        prior,
        object([("arg", refined)]),
        object([("arg", unknown())]),
        &[],
    );
}

#[test]
fn planned_blocks_must_match_the_config() {
    let inner = block(&[("a", plain("o"))]);
    let element = |a: Value| object([("a", a)]);
    let schema = with_blocks(&[], &[("b", Nesting::List, inner.clone())]);
    let blocks = |value: Value| object([("b", value)]);
    let ty = Type::list(inner.ty());
    let prior = || Value::null(schema.ty());
    let config = blocks(list(vec![element(s("x"))]));
    let two = blocks(list(vec![element(s("x")), element(s("y"))]));
    let count = ".b: configured a collection of length 1, got a collection of length 2";
    check_valid(&schema, prior(), config.clone(), two, &[count]);
    let other = ".b[0].a: the value differs from the configuration";
    check_valid(
        &schema,
        prior(),
        config.clone(),
        blocks(list(vec![element(s("y"))])),
        &[other],
    );
    let null_list = ".b: configured a collection of length 1, got null";
    check_valid(
        &schema,
        prior(),
        config,
        blocks(Value::null(ty.clone())),
        &[null_list],
    );
    let dynamic = ".b: configured an unknown value, got a collection of length 0";
    let unknown_blocks = blocks(Value::unknown(ty.clone()));
    check_valid(
        &schema,
        prior(),
        unknown_blocks.clone(),
        blocks(Value::empty(&ty)),
        &[dynamic],
    );
    check_valid(&schema, prior(), unknown_blocks.clone(), unknown_blocks, &[]);
    let set_schema = with_blocks(&[], &[("b", Nesting::Set, inner)]);
    let any = (
        blocks(set(vec![element(s("x"))])),
        blocks(set(vec![element(s("y")), element(s("z"))])),
    );
    check_valid(&set_schema, Value::null(set_schema.ty()), any.0, any.1, &[]);
}

#[test]
fn nested_attributes_are_checked_inside() {
    let inner = [("set", plain("o")), ("computed", plain("c"))];
    let element = |set: Value, computed: Value| object([("set", set), ("computed", computed)]);
    let schema = block(&[("n", nested(Nesting::List, "o", &inner))]);
    let build = |items: Vec<Value>| object([("n", list(items))]);
    let prior = || Value::null(schema.ty());
    let config = build(vec![element(s("x"), null())]);
    check_valid(
        &schema,
        prior(),
        config.clone(),
        build(vec![element(s("x"), unknown())]),
        &[],
    );
    let wrong = ".n[0].set: the value differs from the configuration";
    check_valid(
        &schema,
        prior(),
        config.clone(),
        build(vec![element(s("y"), unknown())]),
        &[wrong],
    );
    let count = ".n: configured a collection of length 1, got a collection of length 2";
    let two = build(vec![element(s("x"), null()), element(s("y"), null())]);
    check_valid(&schema, prior(), config.clone(), two, &[count]);
    let all = object([("n", Value::unknown(schema.attributes["n"].ty()))]);
    check_valid(
        &schema,
        prior(),
        config,
        all,
        &[".n: configured a collection of length 1, got an unknown value"],
    );
}

#[test]
fn result_must_match_the_plan() {
    let schema = block(&[
        ("a", plain("o")),
        ("l", typed(Type::list(Type::String), "oc")),
        ("m", typed(Type::map(Type::String), "oc")),
        ("secret", plain("os")),
        ("any", typed(Type::Dynamic, "oc")),
    ]);
    let build = |a: Value, l: Value, m: Value, secret: Value, any: Value| {
        object([("a", a), ("l", l), ("m", m), ("secret", secret), ("any", any)])
    };
    let planned = build(
        unknown_refined(
            Type::String,
            Refinement {
                not_null: true,
                prefix: Some("ab".into()),
                ..Refinement::default()
            },
        ),
        list(vec![s("x"), unknown()]),
        Value::map(Type::String, [("k", s("v"))]),
        s("hidden"),
        Value::dynamic(),
    );
    let good = build(
        s("abc"),
        list(vec![s("x"), s("y")]),
        Value::map(Type::String, [("k", s("v"))]),
        s("hidden"),
        s("1"),
    );
    check_compatible(&schema, planned.clone(), good, &[]);
    let bad = build(
        null(),
        list(vec![s("y")]),
        Value::map(Type::String, [("q", s("v"))]),
        s("other"),
        Value::bool(true),
    );
    let want = [
        ".a: planned a string that starts with \"ab\", got null",
        ".l[0]: planned \"x\", got \"y\"",
        ".l[1]: the element is missing",
        ".m[\"k\"]: the element is missing",
        ".m[\"q\"]: the element is unexpected",
        ".secret: the sensitive value differs from the plan",
    ];
    check_compatible(&schema, planned.clone(), bad, &want);
    check_compatible(
        &schema,
        planned,
        Value::null(schema.ty()),
        &[": planned an object of size 5, got null"],
    );
}

#[test]
fn marks_hide_values_and_change_nothing_else() {
    let schema = block(&[("a", plain("o"))]);
    let marked = object([("a", s("x").with_marks(Marks::SENSITIVE))]);
    check_compatible(&schema, marked.clone(), object([("a", s("x"))]), &[]);
    let hidden = ".a: the sensitive value differs from the plan";
    check_compatible(&schema, marked, object([("a", s("y"))]), &[hidden]);
}

#[test]
fn marks_on_a_block_list_hide_its_attributes() {
    let schema = with_blocks(&[], &[("b", Nesting::List, block(&[("a", plain("o"))]))]);
    let build = |text| {
        object([(
            "b",
            list(vec![object([("a", s(text))])]).with_marks(Marks::SENSITIVE),
        )])
    };
    check_compatible(
        &schema,
        build("x"),
        build("y"),
        &[".b: the sensitive value differs from the plan"],
    );
}

#[test]
fn every_set_element_needs_a_counterpart() {
    let inner = block(&[("a", plain("o")), ("id", plain("c"))]);
    let element = |a: &str, id: Value| object([("a", s(a)), ("id", id)]);
    let schema = with_blocks(&[], &[("b", Nesting::Set, inner)]);
    let blocks = |items: Vec<Value>| object([("b", set(items))]);
    let planned = blocks(vec![element("x", unknown()), element("y", unknown())]);
    check_compatible(
        &schema,
        planned.clone(),
        blocks(vec![element("x", s("1")), element("y", s("2"))]),
        &[],
    );
    let want = [".b: planned set element 2 of 2 is missing or changed"];
    check_compatible(
        &schema,
        planned.clone(),
        blocks(vec![element("x", s("1"))]),
        &want,
    );
    let grown = blocks(vec![
        element("x", s("1")),
        element("y", s("2")),
        element("y", s("3")),
    ]);
    check_compatible(
        &schema,
        planned,
        grown,
        &[".b: the set grew from 2 to 3 elements"],
    );
    // The marks of elements move to the set, which is then redacted as a whole.
    let secret = object([("b", set(vec![element("x", s("1"))]).with_marks(Marks::SENSITIVE))]);
    let want = [".b: the sensitive value differs from the plan"];
    check_compatible(&schema, secret, blocks(vec![element("z", s("1"))]), &want);
}

#[test]
fn block_counts_are_fixed_unless_unknown() {
    let inner = block(&[("a", plain("o"))]);
    let schema = with_blocks(
        &[],
        &[
            ("b", Nesting::List, inner.clone()),
            ("s", Nesting::Single, inner.clone()),
        ],
    );
    let element = || object([("a", s("x"))]);
    let absent = || Value::null(inner.ty());
    let build = |b: Value, s: Value| object([("b", b), ("s", s)]);
    let two = list(vec![element(), element()]);
    check_compatible(
        &schema,
        build(Value::unknown(two.ty()), absent()),
        build(two.clone(), absent()),
        &[],
    );
    let want = [
        ".b: planned a collection of length 1, got a collection of length 2",
        ".s: planned null, got an object of size 1",
    ];
    check_compatible(
        &schema,
        build(list(vec![element()]), absent()),
        build(two.clone(), element()),
        &want,
    );
    check_compatible(
        &schema,
        build(two.clone(), Value::unknown(inner.ty())),
        build(two, absent()),
        &[],
    );
}

#[test]
fn null_and_unknown_blocks_are_normalized() {
    let inner = block(&[("a", plain("o"))]);
    let schema = with_blocks(
        &[("x", plain("o"))],
        &[
            ("l", Nesting::List, inner.clone()),
            ("t", Nesting::Set, inner.clone()),
        ],
    );
    let build = |x: Value, l: Value, t: Value| object([("x", x), ("l", l), ("t", t)]);
    let (l, t) = (Type::list(inner.ty()), Type::set(inner.ty()));
    let secret = s("x").with_marks(Marks::SENSITIVE);
    let input = build(secret.clone(), Value::null(l.clone()), Value::unknown(t));
    let want = build(secret, Value::empty(&l), set(vec![object([("a", unknown())])]));
    assert_eq!(normalize_null_blocks(&schema, &input), want);
    assert_eq!(
        normalize_null_blocks(&schema, &Value::null(schema.ty())),
        Value::null(schema.ty())
    );
}

#[test]
fn schema_marks_reach_every_nested_value() {
    let schema = with_blocks(
        &[
            ("p", plain("s")),
            (
                "n",
                nested(Nesting::List, "o", &[("q", plain("os")), ("r", plain("o"))]),
            ),
        ],
        &[
            ("b", Nesting::List, block(&[("z", plain("os"))])),
            ("t", Nesting::Set, block(&[("z", plain("os"))])),
        ],
    );
    let value = object([
        ("p", null()),
        ("n", list(vec![object([("q", s("1")), ("r", s("2"))])])),
        ("b", list(vec![object([("z", s("3"))])])),
        ("t", set(vec![object([("z", s("4"))])])),
    ]);
    let marked = mark_sensitive(&schema, value);
    let paths: Vec<String> = marked
        .clone()
        .unmark_deep_with_paths()
        .1
        .iter()
        .map(|(path, _)| path.to_string())
        .collect();
    assert_eq!(paths, [".b[0].z", ".n[0].q", ".p", ".t"]);
    assert_eq!(
        mark_sensitive(&schema, Value::null(schema.ty())),
        Value::null(schema.ty())
    );
}

#[test]
fn write_only_values_are_found_and_removed() {
    let schema = with_blocks(
        &[("w", plain("ow"))],
        &[(
            "b",
            Nesting::List,
            block(&[("v", plain("ow")), ("a", plain("o"))]),
        )],
    );
    let build = |w: Value, v: Value| object([("w", w), ("b", list(vec![object([("v", v), ("a", s("x"))])]))]);
    let value = build(s("1"), s("2"));
    let paths: Vec<String> = non_null_write_only(&schema, &value)
        .iter()
        .map(Path::to_string)
        .collect();
    assert_eq!(paths, [".w", ".b[0].v"]);
    assert_eq!(null_write_only(&schema, value), build(null(), null()));
    assert!(non_null_write_only(&schema, &build(null(), null())).is_empty());
    assert_eq!(write_only_paths(&schema, &build(null(), null())).len(), 2);
}

#[test]
fn write_only_values_are_removed_from_dynamic_block_maps() {
    let schema = with_blocks(
        &[],
        &[("b", Nesting::Map, block(&[("w", typed(Type::Dynamic, "ow"))]))],
    );
    let build = |w| object([("b", object([("key", object([("w", w)]))]))]);
    assert_eq!(null_write_only(&schema, build(s("secret"))), build(null()));
}

#[test]
fn ignored_changes_are_undone() {
    let map = |entries: &[(&str, &str)]| {
        Value::map(Type::String, entries.iter().map(|(key, text)| (*key, s(text))))
    };
    let no_map = || Value::null(Type::map(Type::String));
    let build = |a: Value, tags: Value| object([("a", a), ("tags", tags)]);
    let a = Path::root().attr("a");
    let tags = Path::root().attr("tags");
    let key = |name: &str| tags.index(s(name));
    let check = |paths: &[Path], prior: Value, config: Value, want: Value| {
        assert_eq!(
            *ignore_in_planned(&prior, &config, Ignore::Paths(paths)),
            want,
            "{paths:?}"
        );
    };
    let prior = build(s("old"), map(&[("k", "1"), ("gone", "2")]));
    let config = build(s("new"), map(&[("k", "9"), ("more", "3")]));
    check(
        std::slice::from_ref(&a),
        prior.clone(),
        config.clone(),
        build(s("old"), map(&[("k", "9"), ("more", "3")])),
    );
    check(
        std::slice::from_ref(&tags),
        prior.clone(),
        config.clone(),
        build(s("new"), map(&[("k", "1"), ("gone", "2")])),
    );
    // Ignoring one key reverts its change, removal or addition, and leaves the other keys as configured.
    check(
        &[key("k")],
        prior.clone(),
        config.clone(),
        build(s("new"), map(&[("k", "1"), ("more", "3")])),
    );
    check(
        &[key("gone")],
        prior.clone(),
        config.clone(),
        build(s("new"), map(&[("k", "9"), ("more", "3"), ("gone", "2")])),
    );
    check(
        &[key("more")],
        prior.clone(),
        config.clone(),
        build(s("new"), map(&[("k", "9")])),
    );
    // A null map stays null if no entry is restored.
    check(
        &[key("k")],
        build(s("o"), map(&[])),
        build(s("n"), no_map()),
        build(s("n"), no_map()),
    );
    check(
        &[key("k")],
        build(s("o"), map(&[("k", "1")])),
        build(s("n"), no_map()),
        build(s("n"), map(&[("k", "1")])),
    );
    check(
        &[key("k")],
        build(s("o"), no_map()),
        build(s("n"), map(&[("k", "1")])),
        build(s("n"), map(&[])),
    );
    let not_known = Value::unknown(Type::map(Type::String));
    check(
        &[key("k")],
        prior.clone(),
        build(s("n"), not_known.clone()),
        build(s("n"), not_known),
    );
    check(&[Path::root().attr("none")], prior, config.clone(), config);
}

#[test]
fn ignoring_all_takes_the_prior_object_without_computed_values() {
    let schema = block(&[("a", plain("o")), ("both", plain("oc")), ("id", plain("c"))]);
    let build = |a: Value, both: Value, id: Value| object([("a", a), ("both", both), ("id", id)]);
    let prior = build(s("a"), s("b"), s("i"));
    let config = build(s("x"), null(), null());
    assert_eq!(
        *ignore_in_config(&schema, &prior, &config, Ignore::All),
        build(s("a"), s("b"), null())
    );
    assert_eq!(*ignore_in_planned(&prior, &config, Ignore::All), prior);
    assert_eq!(
        *ignore_in_config(&schema, &Value::null(schema.ty()), &config, Ignore::All),
        config
    );
}

#[test]
fn ignored_paths_reach_into_lists_of_blocks() {
    let build = |x: &str| object([("b", list(vec![object([("x", s("0")), ("y", s(x))])]))]);
    let path = Path::root().attr("b").index(Value::number(0)).attr("y");
    assert_eq!(
        *ignore_in_planned(&build("old"), &build("new"), Ignore::Paths(&[path])),
        build("old")
    );
}

#[test]
fn only_changed_paths_require_replacement() {
    let build = |a: Value, b: Value| object([("a", a), ("b", b)]);
    let (a, b, c) = (
        Path::root().attr("a"),
        Path::root().attr("b"),
        Path::root().attr("c"),
    );
    let prior = build(s("1"), s("2"));
    let planned = build(s("1"), unknown());
    let both = [a.clone(), b.clone()];
    assert_eq!(
        required_replaces(&prior, &planned, &[], &both),
        Ok(vec![b.clone()])
    );
    assert_eq!(
        required_replaces(&prior, &planned, std::slice::from_ref(&a), &both),
        Ok(vec![a, b])
    );
    assert_eq!(
        required_replaces(&Value::null(prior.ty()), &planned, &[], std::slice::from_ref(&c)),
        Ok(vec![])
    );
    let problems = required_replaces(&prior, &planned, &[], &[c]).unwrap_err();
    assert_eq!(
        texts(&problems),
        [".c: replacement was requested for an attribute that does not exist"]
    );
}

#[test]
fn parts_of_null_and_unknown_objects() {
    let ty = Type::object([("a", Type::Bool)]);
    let get = |object: &Value| values::attribute_of(object, "a", || Type::Bool);
    assert!(matches!(
        get(&Value::null(ty.clone())).data(),
        Data::Null(Type::Bool)
    ));
    assert!(matches!(
        get(&Value::unknown(ty)).data(),
        Data::Unknown(Type::Bool, None)
    ));
    assert!(matches!(
        get(&Value::dynamic()).data(),
        Data::Unknown(Type::Bool, None)
    ));
}
