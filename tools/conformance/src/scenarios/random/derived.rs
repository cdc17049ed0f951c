//! Finds the expressions that derive from a schema-sensitive attribute of a replaced resource.
//!
//! It follows the references that the generator recorded, so the result does not depend on the evaluator under test.
//! Generated blocks refer only to earlier blocks, so the search terminates. Module instances are not distinguished.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::{
    case::{Block, Body, Expr, Item},
    kinds,
};

/// A module of a generated configuration, with the replacements that Terraform planned.
#[derive(Clone)]
pub(super) struct Scope<'a> {
    files: &'a BTreeMap<String, Body>,
    replaced: &'a [Json],
    /// The module calls that lead from the root to this module.
    calls: Vec<&'a Block>,
}

impl<'a> Scope<'a> {
    pub(super) fn root(files: &'a BTreeMap<String, Body>, replaced: &'a [Json]) -> Self {
        Self {
            files,
            replaced,
            calls: Vec::new(),
        }
    }

    /// Whether this argument of the resource in a planned change is derived.
    pub(super) fn is_derived_argument(&self, change: &Json, name: &str) -> bool {
        self.with_descendants().iter().any(|scope| {
            scope
                .blocks()
                .any(|block| scope.declares(block, change) && scope.argument(block, name))
        })
    }

    /// Whether the expression at the range of a diagnostic is derived.
    pub(super) fn is_derived_range(&self, range: &Json) -> bool {
        let file = range["file"].as_str().unwrap_or_default();
        let text = self.files.get(file).map(Body::text).unwrap_or_default();
        let Some((line, _)) = text
            .lines()
            .zip(1_u64..)
            .find(|(_, number)| range["start"][0] == *number)
        else {
            return false;
        };
        let source = line.split_once(" = ").map_or("", |(_, source)| source);
        self.with_descendants()
            .iter()
            .filter(|scope| scope.file() == file)
            .any(|scope| {
                scope.blocks().any(|block| {
                    any_expr(&block.body, &|expr| {
                        expr.text == source && scope.expr(block, expr)
                    })
                })
            })
    }

    fn file(&self) -> String {
        match self.calls.last().and_then(|call| call.body.get("source")) {
            Some(source) => format!("{}/main.tf", source.text.trim_matches(['"', '.', '/'])),
            None => "main.tf".to_owned(),
        }
    }

    /// The top-level blocks, and the data sources of `check` blocks.
    fn blocks(&self) -> impl Iterator<Item = &'a Block> {
        let top_level = self.files.get(&self.file()).into_iter().flat_map(nested_blocks);
        top_level.flat_map(|block| {
            let scoped =
                nested_blocks(&block.body).filter(|nested| block.kind == "check" && nested.kind == "data");
            std::iter::once(block).chain(scoped)
        })
    }

    fn child(&self, call: &'a Block) -> Self {
        let mut child = self.clone();
        child.calls.push(call);
        child
    }

    fn with_descendants(&self) -> Vec<Self> {
        let calls = self.blocks().filter(|block| block.kind == "module");
        calls
            .flat_map(|call| self.child(call).with_descendants())
            .chain([self.clone()])
            .collect()
    }

    fn declares(&self, block: &Block, change: &Json) -> bool {
        let path: Vec<String> = self.calls.iter().copied().chain([block]).map(address).collect();
        change["address"]
            .as_str()
            .is_some_and(|address| without_keys(address) == path.join("."))
    }

    fn argument(&self, block: &Block, name: &str) -> bool {
        let derived = |expr: &Expr| self.expr(block, expr);
        block.body.get(name).is_some_and(derived)
            || nested_blocks(&block.body).any(|nested| {
                (nested.kind == name || nested.labels == [name]) && any_expr(&nested.body, &derived)
            })
    }

    fn expr(&self, owner: &Block, expr: &Expr) -> bool {
        expr.uses.iter().any(|reference| self.reference(owner, reference))
    }

    fn reference(&self, owner: &Block, reference: &str) -> bool {
        match reference.split('.').collect::<Vec<_>>()[..] {
            ["each", "value"] => self.argument(owner, "for_each"),
            ["self", name, ..] => self.attribute(owner, None, name),
            ["local", name] => self
                .blocks()
                .any(|block| block.kind == "locals" && self.argument(block, name)),
            ["var", name, ..] => {
                let mut parent = self.clone();
                parent.calls.pop().is_some_and(|call| parent.argument(call, name))
            }
            _ => self.blocks().any(|block| {
                match (block.kind.as_str(), selection(reference, &address(block))) {
                    ("resource" | "data", Some((key, name))) => self.attribute(block, key, name),
                    ("module", Some((_, name))) => self.child(block).output(name),
                    _ => false,
                }
            }),
        }
    }

    fn output(&self, name: &str) -> bool {
        self.blocks()
            .any(|block| block.kind == "output" && block.labels == [name] && self.argument(block, "value"))
    }

    fn attribute(&self, resource: &Block, key: Option<Json>, name: &str) -> bool {
        let kind = resource.labels.first().and_then(|kind| kinds::kind(kind, false));
        let sensitive = kind.is_some_and(|kind| {
            kind.attributes
                .iter()
                .any(|attribute| attribute.name == name && attribute.sensitive)
        });
        let selects = |change: &Json| {
            self.declares(resource, change) && key.as_ref().is_none_or(|key| change["index"] == *key)
        };
        (sensitive && self.replaced.iter().any(selects)) || self.argument(resource, name)
    }
}

/// The literal instance key and the attribute that a reference such as `a.b[0].c` or `[for v in a.b : v.c]` selects.
fn selection<'r>(reference: &'r str, address: &str) -> Option<(Option<Json>, &'r str)> {
    let (_, rest) = reference
        .split_once(address)
        .filter(|(_, rest)| rest.starts_with(['.', '[', ' ']))?;
    let (instance, name) = rest.split_once('.')?;
    let key = serde_json::from_str(instance.trim_matches(['[', ']'])).ok();
    Some((key, name.trim_end_matches([')', ']', '}', ' '])))
}

fn address(block: &Block) -> String {
    match block.kind.as_str() {
        "resource" => block.labels.join("."),
        kind => format!("{kind}.{}", block.labels.join(".")),
    }
}

/// Removes the instance keys from an address. Generated keys contain no brackets.
pub(super) fn without_keys(address: &str) -> String {
    address.split(['[', ']']).step_by(2).collect()
}

fn nested_blocks(body: &Body) -> impl Iterator<Item = &Block> {
    body.0.iter().filter_map(|item| match item {
        Item::Block(block) => Some(block),
        Item::Attribute(..) => None,
    })
}

fn any_expr(body: &Body, test: &dyn Fn(&Expr) -> bool) -> bool {
    body.0.iter().any(|item| match item {
        Item::Attribute(_, expr) => test(expr),
        Item::Block(block) => any_expr(&block.body, test),
    })
}
