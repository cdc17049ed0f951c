use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::schema::NestedBlock;
use expect_test::{Expect, expect};

use super::*;

fn attribute(ty: Type) -> Attribute {
    Attribute {
        ty: AttributeType::Plain(ty),
        required: false,
        optional: true,
        computed: false,
        sensitive: false,
        write_only: false,
        deprecated: None,
    }
}

fn schema(attributes: &[(&str, Attribute)], blocks: &[(&str, Nesting, Block)]) -> Block {
    Block {
        attributes: attributes
            .iter()
            .map(|(name, attribute)| (Arc::from(*name), attribute.clone()))
            .collect(),
        blocks: blocks
            .iter()
            .map(|(name, nesting, block)| {
                let nested = NestedBlock {
                    nesting: *nesting,
                    block: block.clone(),
                    min_items: 0,
                    max_items: 0,
                };
                (Arc::from(*name), nested)
            })
            .collect(),
        deprecated: None,
    }
}

fn nested(nesting: Nesting, attributes: &[(&str, Attribute)]) -> Attribute {
    let attributes: BTreeMap<Arc<str>, Attribute> = schema(attributes, &[]).attributes;
    Attribute {
        ty: AttributeType::Nested { nesting, attributes },
        ..attribute(Type::String)
    }
}

#[track_caller]
fn check(block: &Block, json: &str, is_state: bool, want: &Expect) {
    let value = ashlar_value::json::decode(json.as_bytes(), &block.ty()).unwrap();
    // The expected text omits the body's indentation.
    let kind = if is_state {
        ValueKind::State
    } else {
        ValueKind::Config
    };
    let text = body(block, &value, kind, None);
    let lines = text
        .lines()
        .map(|line| format!("{}\n", line.strip_prefix("  ").unwrap()));
    want.assert_eq(&lines.collect::<String>());
}

#[test]
fn only_single_line_arguments_are_aligned() {
    let text = || attribute(Type::String);
    let block = schema(
        &[
            ("a", text()),
            ("long_name", text()),
            (
                "secret",
                Attribute {
                    sensitive: true,
                    ..text()
                },
            ),
            ("tags", attribute(Type::Map(Arc::new(Type::String)))),
            ("z", attribute(Type::List(Arc::new(Type::Number)))),
            ("zz", text()),
        ],
        &[],
    );
    check(
        &block,
        r#"{"a": "x\n${y}", "long_name": null, "secret": "s", "tags": {"k": "v", "long key": "w"}, "z": [1, 2.5],
            "zz": "{\"a\": [true, null]}"}"#,
        true,
        &expect![[r#"
              a         = "x\n$${y}"
              long_name = null
              secret    = null # sensitive
              tags = {
                k          = "v"
                "long key" = "w"
              }
              z = [1, 2.5]
              zz = jsonencode({
                a = [true, null]
              })
        "#]],
    );
}

#[test]
fn read_only_attributes_are_omitted_only_from_state_objects() {
    let computed = |optional| Attribute {
        computed: true,
        optional,
        ..attribute(Type::String)
    };
    let old = Attribute {
        deprecated: Some(String::new()),
        ..attribute(Type::String)
    };
    let block = schema(
        &[
            ("arn", computed(false)),
            ("empty", attribute(Type::String)),
            ("id", computed(true)),
            ("kept", computed(true)),
            ("old", old),
        ],
        &[],
    );
    let json = r#"{"arn": "a", "empty": "", "id": "i", "kept": "k", "old": "o"}"#;
    check(
        &block,
        json,
        true,
        &expect![[r#"
          empty = null
          kept  = "k"
    "#]],
    );
    check(
        &block,
        json,
        false,
        &expect![[r#"
          arn   = "a"
          empty = ""
          id    = "i"
          kept  = "k"
    "#]],
    );
}

#[test]
fn nested_objects_follow_their_nesting_mode() {
    let attributes = || [("a", attribute(Type::String)), ("bcd", attribute(Type::Bool))];
    let block = schema(
        &[
            ("items", nested(Nesting::List, &attributes())),
            ("named", nested(Nesting::Map, &attributes())),
            ("none", nested(Nesting::Single, &attributes())),
            ("single", nested(Nesting::Single, &attributes())),
        ],
        &[
            ("inner", Nesting::List, schema(&attributes(), &[])),
            ("keyed", Nesting::Map, schema(&attributes(), &[])),
            ("only", Nesting::Single, schema(&attributes(), &[])),
        ],
    );
    check(
        &block,
        r#"{"items": [{"a": "x", "bcd": true}], "named": {"k": {"a": null, "bcd": false}, "k k": {"a": "y", "bcd": null}},
            "none": null, "single": {"a": "z", "bcd": true}, "inner": [{"a": "1", "bcd": null}, {"a": "2", "bcd": null}],
            "keyed": {"k": {"a": "3", "bcd": null}}, "only": null}"#,
        true,
        &expect![[r#"
              items = [
                {
                  a   = "x"
                  bcd = true
                },
              ]
              named = {
                k = {
                  a   = null
                  bcd = false
                }
                "k k" = {
                  a   = "y"
                  bcd = null
                }
              }
              none = null
              single = {
                a   = "z"
                bcd = true
              }
              inner {
                a   = "1"
                bcd = null
              }
              inner {
                a   = "2"
                bcd = null
              }
              keyed "k" {
                a   = "3"
                bcd = null
              }
        "#]],
    );
}
