//! A generated case. Files are stored as trees of blocks, so that the case can be both rendered and minimized.

use std::{collections::BTreeMap, fmt::Write as _};

use serde_json::{Map, Value as Json, json};

use super::kinds::Ty;

/// The source text of an expression, the references that it uses, and the type that it was generated for.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Expr {
    pub(super) text: String,
    pub(super) uses: Vec<String>,
    pub(super) ty: Ty,
}

impl Expr {
    /// An expression that is never regenerated or simplified.
    pub(super) fn fixed(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            uses: Vec::new(),
            ty: Ty::Fixed,
        }
    }

    /// Like [`Self::fixed`], but its attribute is removed when one of the references becomes invalid.
    pub(super) fn referring(text: impl Into<String>, uses: Vec<String>) -> Self {
        Self {
            text: text.into(),
            uses,
            ty: Ty::Fixed,
        }
    }

    /// A string literal.
    pub(super) fn quoted(text: &str) -> Self {
        Self::fixed(format!("{text:?}"))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Item {
    Attribute(String, Expr),
    Block(Block),
}

/// The contents of a file or block.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Body(pub(super) Vec<Item>);

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Block {
    pub(super) kind: String,
    pub(super) labels: Vec<String>,
    pub(super) body: Body,
}

impl Block {
    pub(super) fn new(kind: &str, labels: &[&str]) -> Self {
        Self {
            kind: kind.to_owned(),
            labels: labels.iter().map(|label| (*label).to_owned()).collect(),
            body: Body::default(),
        }
    }

    pub(super) fn with(mut self, name: &str, expr: Expr) -> Self {
        self.body.set(name, expr);
        self
    }

    pub(super) fn with_block(mut self, block: Block) -> Self {
        self.body.0.push(Item::Block(block));
        self
    }
}

impl Body {
    pub(super) fn get(&self, name: &str) -> Option<&Expr> {
        self.0.iter().find_map(|item| match item {
            Item::Attribute(existing, expr) if existing == name => Some(expr),
            _ => None,
        })
    }

    /// Sets an attribute. An existing attribute retains its position.
    pub(super) fn set(&mut self, name: &str, expr: Expr) {
        for item in &mut self.0 {
            if let Item::Attribute(existing, old) = item
                && existing == name
            {
                *old = expr;
                return;
            }
        }
        self.0.push(Item::Attribute(name.to_owned(), expr));
    }

    pub(super) fn remove(&mut self, name: &str) {
        self.0
            .retain(|item| !matches!(item, Item::Attribute(existing, _) if existing == name));
    }

    /// Returns the body of the first nested block of this type, adding the block if there is none.
    pub(super) fn get_or_insert_block(&mut self, kind: &str) -> &mut Body {
        let has_kind = |item: &Item| matches!(item, Item::Block(block) if block.kind == kind);
        let index = self.0.iter().position(has_kind).unwrap_or_else(|| {
            self.0.push(Item::Block(Block::new(kind, &[])));
            self.0.len() - 1
        });
        match &mut self.0[index] {
            Item::Block(block) => &mut block.body,
            // `index` is the position of a block.
            Item::Attribute(..) => unreachable!(),
        }
    }

    /// Renders the body as HCL.
    pub(super) fn text(&self) -> String {
        let mut out = String::new();
        self.write(0, &mut out);
        out
    }

    fn write(&self, depth: usize, out: &mut String) {
        let indent = "  ".repeat(depth);
        for item in &self.0 {
            // Writing to a `String` cannot fail.
            let _ = match item {
                Item::Attribute(name, expr) => writeln!(out, "{indent}{name} = {}", expr.text),
                Item::Block(block) => {
                    let _ = write!(out, "{indent}{}", block.kind);
                    for label in &block.labels {
                        let _ = write!(out, " {label:?}");
                    }
                    let _ = writeln!(out, " {{");
                    block.body.write(depth + 1, out);
                    writeln!(out, "{indent}}}")
                }
            };
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Step {
    pub(super) name: String,
    pub(super) action: String,
    /// The complete configuration in this step, including unchanged files.
    pub(super) files: BTreeMap<String, Body>,
    pub(super) world: Vec<Json>,
    pub(super) vars: BTreeMap<String, Json>,
    pub(super) options: Map<String, Json>,
}

/// A sequence of steps that share a state and a world.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Case {
    pub(super) steps: Vec<Step>,
}

impl Case {
    /// Converts the steps to the format of `scenario.yaml`, where each step lists only the files that it changes.
    pub(super) fn scenario(&self) -> Vec<Json> {
        let mut before: BTreeMap<&str, String> = BTreeMap::new();
        let mut steps = Vec::new();
        for step in &self.steps {
            let now: BTreeMap<&str, String> = step
                .files
                .iter()
                .map(|(name, body)| (&**name, body.text()))
                .collect();
            let mut files = Map::new();
            for name in before.keys().filter(|name| !now.contains_key(*name)) {
                files.insert((*name).to_owned(), Json::Null);
            }
            for (name, text) in &now {
                if before.get(name) != Some(text) {
                    files.insert((*name).to_owned(), text.as_str().into());
                }
            }
            let mut out = json!({ "name": step.name });
            if !files.is_empty() {
                out["files"] = files.into();
            }
            if !step.world.is_empty() {
                out["world"] = step.world.clone().into();
            }
            if !step.vars.is_empty() {
                out["vars"] = json!(step.vars);
            }
            out["action"] = step.action.as_str().into();
            if !step.options.is_empty() {
                out["options"] = step.options.clone().into();
            }
            steps.push(out);
            before = now;
        }
        steps
    }
}
