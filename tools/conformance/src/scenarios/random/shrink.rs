//! Generates smaller variants of a failing case, for minimization.

use std::collections::BTreeSet;

use super::{
    case::{Body, Case, Expr, Item},
    kinds::Ty,
};

/// Returns smaller variants of a case, the most promising first.
pub(super) fn candidates(case: &Case) -> Vec<Case> {
    let mut found = Vec::new();
    for index in (0..case.steps.len()).rev() {
        if case.steps.len() > 1 {
            let mut smaller = case.clone();
            smaller.steps.remove(index);
            found.push(smaller);
        }
    }
    let paths = item_paths(case);
    let blocks: Vec<&ItemPath> = paths.iter().filter(|path| path.items.len() == 1).collect();
    let mut size = blocks.len() / 2;
    while size > 1 {
        for group in blocks.chunks(size) {
            found.push(without(case, group));
        }
        size /= 2;
    }
    found.extend(blocks.iter().rev().map(|path| without(case, &[path])));
    for index in 0..case.steps.len() {
        for edit in 0..case.steps[index].world.len() {
            let mut smaller = case.clone();
            smaller.steps[index].world.remove(edit);
            found.push(smaller);
        }
        for name in case.steps[index].options.keys() {
            let mut smaller = case.clone();
            smaller.steps[index].options.remove(name);
            found.push(smaller);
        }
        for name in case.steps[index].vars.keys() {
            let mut smaller = case.clone();
            smaller.steps[index].vars.remove(name);
            found.push(smaller);
        }
        let names: Vec<String> = case.steps[index].files.keys().cloned().collect();
        for name in names.iter().filter(|name| *name != "main.tf") {
            let mut smaller = case.clone();
            for step in &mut smaller.steps {
                step.files.remove(name);
            }
            found.push(smaller);
        }
    }
    found.extend(
        paths
            .iter()
            .filter(|path| path.items.len() > 1)
            .map(|path| without(case, &[path])),
    );
    // Reuse the previous step's files, to eliminate the edits between the two steps.
    for index in 1..case.steps.len() {
        if case.steps[index].files != case.steps[index - 1].files {
            let mut smaller = case.clone();
            smaller.steps[index].files = smaller.steps[index - 1].files.clone();
            found.push(smaller);
        }
    }
    found.extend(with_simpler_exprs(case));
    found.retain(|smaller| smaller != case);
    found
}

/// Identifies an attribute or block by its file and the keys of the items that lead to it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ItemPath {
    file: String,
    items: Vec<String>,
}

/// Returns a key for each item of a body. An item has the same key in every step, so it can be removed from all of
/// them.
fn keys(body: &Body) -> Vec<String> {
    let mut seen: Vec<String> = Vec::new();
    for item in &body.0 {
        let name = match item {
            Item::Attribute(name, _) => format!("={name}"),
            Item::Block(block) => format!("{} {}", block.kind, block.labels.join(" ")),
        };
        let times = seen
            .iter()
            .filter(|one| one.rsplit_once('#').map(|(name, _)| name) == Some(&name))
            .count();
        seen.push(format!("{name}#{times}"));
    }
    seen
}

fn item_paths(case: &Case) -> Vec<ItemPath> {
    let mut found = BTreeSet::new();
    let mut ordered = Vec::new();
    for step in &case.steps {
        for (file, body) in &step.files {
            let mut in_file = Vec::new();
            collect_paths(body, &mut Vec::new(), &mut in_file);
            for items in in_file {
                let path = ItemPath {
                    file: file.clone(),
                    items,
                };
                if found.insert(path.clone()) {
                    ordered.push(path);
                }
            }
        }
    }
    ordered
}

fn collect_paths(body: &Body, prefix: &mut Vec<String>, found: &mut Vec<Vec<String>>) {
    for (item, key) in body.0.iter().zip(keys(body)) {
        prefix.push(key);
        found.push(prefix.clone());
        if let Item::Block(block) = item {
            collect_paths(&block.body, prefix, found);
        }
        prefix.pop();
    }
}

fn without(case: &Case, paths: &[&ItemPath]) -> Case {
    let mut smaller = case.clone();
    for step in &mut smaller.steps {
        for (file, body) in &mut step.files {
            let matching: Vec<&[String]> = paths
                .iter()
                .filter(|path| path.file == *file)
                .map(|path| &*path.items)
                .collect();
            drop_items(body, &matching);
        }
    }
    smaller
}

fn drop_items(body: &mut Body, paths: &[&[String]]) {
    let keys = keys(body);
    let mut index = 0;
    body.0.retain_mut(|item| {
        let key = &keys[index];
        index += 1;
        let matching: Vec<&[String]> = paths
            .iter()
            .filter(|path| path.first() == Some(key))
            .map(|path| &path[1..])
            .collect();
        if matching.iter().any(|rest| rest.is_empty()) {
            return false;
        }
        if let (Item::Block(block), false) = (item, matching.is_empty()) {
            drop_items(&mut block.body, &matching);
        }
        true
    });
}

/// Returns variants in which all occurrences of one expression are replaced with a constant or one of its references.
fn with_simpler_exprs(case: &Case) -> Vec<Case> {
    let mut exprs: Vec<Expr> = Vec::new();
    for step in &case.steps {
        for body in step.files.values() {
            visit_exprs(body, &mut |expr| {
                if !exprs.iter().any(|known| known.text == expr.text) {
                    exprs.push(expr.clone());
                }
            });
        }
    }
    let mut found = Vec::new();
    for expr in exprs {
        let simple: &[&str] = match expr.ty {
            Ty::Text => &["\"x\""],
            Ty::Number => &["1"],
            Ty::Bool | Ty::Condition => &["true", "false"],
            Ty::List | Ty::Slots | Ty::Hooks => &["[]", "[\"x\"]"],
            Ty::Map | Ty::Drawers => &["{}", "{ k = \"x\" }"],
            Ty::Any => &["\"x\""],
            _ => &[],
        };
        if simple.contains(&&*expr.text) {
            continue;
        }
        let references = expr.uses.iter().map(String::as_str);
        let replacements = references.filter(|used| *used != expr.text && expr.ty != Ty::Fixed);
        for text in simple.iter().copied().chain(replacements) {
            let mut smaller = case.clone();
            for body in smaller.steps.iter_mut().flat_map(|step| step.files.values_mut()) {
                replace(body, &expr.text, text);
            }
            found.push(smaller);
        }
    }
    found
}

fn visit_exprs(body: &Body, visit: &mut impl FnMut(&Expr)) {
    for item in &body.0 {
        match item {
            Item::Attribute(_, expr) => visit(expr),
            Item::Block(block) => visit_exprs(&block.body, &mut *visit),
        }
    }
}

fn replace(body: &mut Body, from: &str, to: &str) {
    for item in &mut body.0 {
        match item {
            Item::Attribute(_, expr) if expr.text == from => {
                expr.text = to.to_owned();
                expr.uses.retain(|used| used == to);
            }
            Item::Attribute(..) => {}
            Item::Block(block) => replace(&mut block.body, from, to),
        }
    }
}
