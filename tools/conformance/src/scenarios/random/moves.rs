//! Edits that give existing objects new addresses: renames, moves into modules or between types, and imports.

use serde_json::{Value as Json, json};

use super::{
    case::{Block, Expr, Item},
    configuration::{Configuration, Declaration, Repeat, Symbol},
    kinds::kind,
    resources::object_name,
};
use crate::rng::Rng;

impl Configuration {
    pub(super) fn rename(&mut self, dir: &str, rng: &mut Rng) {
        let is_named = |decl: &Declaration| match &decl.symbol {
            Symbol::Resource { kind, .. } => !kind.data,
            Symbol::Call { .. } => true,
            _ => false,
        };
        let Some(index) = self.pick(dir, rng, is_named) else {
            return;
        };
        let new = self.next_name();
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        let (from, to) = match &mut decl.symbol {
            Symbol::Resource { kind, name, .. } => {
                let from = format!("{}.{name}", kind.name);
                name.clone_from(&new);
                (from, format!("{}.{new}", kind.name))
            }
            Symbol::Call { name, .. } => {
                let from = format!("module.{name}");
                name.clone_from(&new);
                (from, format!("module.{new}"))
            }
            _ => return,
        };
        if let Some(label) = decl.block.labels.last_mut() {
            *label = new;
        }
        if let Some(module) = self.modules.get_mut(dir) {
            for decl in module
                .decls
                .iter_mut()
                .filter(|decl| !is_refactoring_block(&decl.block))
            {
                rename_in(&mut decl.block.body.0, &from, &to);
            }
        }
        if rng.percent(85) {
            self.add_other_in(dir, moved(from, to));
        }
    }

    /// Moves a `kiln_jar` resource to the type `kiln_urn`.
    pub(super) fn change_type(&mut self, dir: &str, rng: &mut Rng) {
        let is_jar = |decl: &Declaration| match &decl.symbol {
            Symbol::Resource { kind, .. } => kind.name == "kiln_jar",
            _ => false,
        };
        let (Some(index), Some(urn)) = (self.pick(dir, rng, is_jar), kind("kiln_urn", false)) else {
            return;
        };
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        let Symbol::Resource { kind, name, .. } = &mut decl.symbol else {
            return;
        };
        let (from, to) = (format!("kiln_jar.{name}"), format!("kiln_urn.{name}"));
        *kind = urn;
        decl.block.labels[0] = urn.name.to_owned();
        if let Some(module) = self.modules.get_mut(dir) {
            for decl in module
                .decls
                .iter_mut()
                .filter(|decl| !is_refactoring_block(&decl.block))
            {
                rename_in(&mut decl.block.body.0, &from, &to);
            }
        }
        self.add_other_in(dir, moved(from, to));
    }

    pub(super) fn move_into_module(&mut self, rng: &mut Rng) {
        let is_single_call = |decl: &Declaration| {
            matches!(
                decl.symbol,
                Symbol::Call {
                    repeat: Repeat::One,
                    ..
                }
            )
        };
        let Some(call) = self.pick("", rng, is_single_call) else {
            return;
        };
        let Symbol::Call { name: call, dir, .. } = self.modules[""].decls[call].symbol.clone() else {
            return;
        };
        let Some((index, kind, name, repeat)) = self.pick_resource("", rng) else {
            return;
        };
        if kind.data {
            return;
        }
        let Some(root) = self.modules.get_mut("") else {
            return;
        };
        let mut decl = root.decls.remove(index);
        decl.block.body.remove("provider");
        if kind.in_world {
            // Other calls of the module need other names, or the IDs would depend on the order of creation.
            let [moved, other] = ["", &dir].map(|dir| object_name(dir, &name, &repeat).text);
            decl.block.body.set(
                "name",
                Expr::fixed(format!("var.prefix == {call:?} ? {moved} : {other}")),
            );
        }
        if let Some(module) = self.modules.get_mut(&dir) {
            module.decls.push(decl);
        }
        let from = format!("{}.{name}", kind.name);
        let to = format!("module.{call}.{from}");
        self.add_other(moved(from, to));
    }

    /// Adds a resource with an `import` block, and returns the world edit that creates the object. Occasionally omits
    /// that edit so that the import fails.
    pub(super) fn import(&mut self, rng: &mut Rng) -> Option<Json> {
        let before = self.modules[""].decls.len();
        self.add_resource("", rng);
        let decl = self.modules[""].decls.get(before)?;
        let Symbol::Resource { kind, name, repeat } = decl.symbol.clone() else {
            return None;
        };
        if !kind.in_world {
            return None;
        }
        let (object, tail) = match &repeat {
            Repeat::One => (name.clone(), String::new()),
            Repeat::Count(_) => (format!("{name}-0"), "[0]".to_owned()),
            Repeat::Each(keys) => (format!("{name}-{}", keys[0]), format!("[{:?}]", keys[0])),
            Repeat::Counted | Repeat::Keyed => return None,
        };
        let stored_type = if kind.name == "kiln_urn" {
            "kiln_jar"
        } else {
            kind.name
        };
        let short = stored_type.split('_').nth(1).unwrap_or_default();
        let id = format!("{short}-{object}-9");
        let block = Block::new("import", &[])
            .with("to", Expr::fixed(format!("{}.{name}{tail}", kind.name)))
            .with("id", Expr::quoted(&id));
        self.add_other(block);
        let mut attributes = json!({});
        for attribute in kind.attributes {
            if rng.percent(40)
                && let Some(value) = super::drift::value(attribute.ty, rng)
            {
                attributes[attribute.name] = value;
            }
        }
        attributes["id"] = id.as_str().into();
        if rng.percent(4) {
            return None;
        }
        Some(json!({ "create": { "type": stored_type, "id": id, "name": object, "attributes": attributes } }))
    }
}

/// Builds a `moved` block.
pub(super) fn moved(from: String, to: String) -> Block {
    Block::new("moved", &[])
        .with("from", Expr::fixed(from))
        .with("to", Expr::fixed(to))
}

/// Whether a block records earlier addresses, which a rename must not rewrite.
fn is_refactoring_block(block: &Block) -> bool {
    ["moved", "removed", "import"].contains(&block.kind.as_str())
}

/// Replaces every reference to `from` with `to`.
fn rename_in(items: &mut [Item], from: &str, to: &str) {
    for item in items {
        match item {
            Item::Attribute(_, expr) => {
                expr.text = renamed(&expr.text, from, to);
                for used in &mut expr.uses {
                    *used = renamed(used, from, to);
                }
            }
            Item::Block(block) => rename_in(&mut block.body.0, from, to),
        }
    }
}

fn renamed(text: &str, from: &str, to: &str) -> String {
    let is_name = |c: char| c.is_alphanumeric() || c == '_' || c == '-';
    let mut out = String::new();
    let mut rest = text;
    while let Some(index) = rest.find(from) {
        let (head, tail) = rest.split_at(index);
        let after = &tail[from.len()..];
        let is_whole_address = !head.ends_with(|c| is_name(c) || c == '.') && !after.starts_with(is_name);
        out.push_str(head);
        out.push_str(if is_whole_address { to } else { from });
        rest = after;
    }
    out + rest
}
