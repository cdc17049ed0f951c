//! The generator's model of a configuration. Each declaration refers only to earlier declarations of its module.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    case::{Block, Body, Expr, Item},
    exprs::{ExprGenerator, Ref},
    kinds::{Attribute, ResourceType, Ty, Usage},
};
use crate::rng::Rng;

/// The `count` or `for_each` of a block.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Repeat {
    One,
    Count(usize),
    Each(Vec<String>),
    /// `count` is an arbitrary expression, so the generator does not know the instance keys.
    Counted,
    /// Like `Counted`, for `for_each`.
    Keyed,
}

/// The object that a block declares. `Other` covers blocks that expressions cannot refer to.
#[derive(Clone, Debug)]
pub(super) enum Symbol {
    Variable {
        name: String,
        ty: Ty,
        flags: ValueFlags,
    },
    Local {
        name: String,
        ty: Ty,
    },
    Resource {
        kind: &'static ResourceType,
        name: String,
        repeat: Repeat,
    },
    Call {
        name: String,
        dir: String,
        repeat: Repeat,
    },
    Output {
        name: String,
        ty: Ty,
        flags: ValueFlags,
    },
    Other,
}

/// Tracks whether a value may be sensitive, is always known during planning, and may be null.
#[derive(Clone, Copy, Debug)]
pub(super) struct ValueFlags {
    pub(super) sensitive: bool,
    pub(super) known: bool,
    pub(super) nullable: bool,
}

/// The flags of a known, non-null value that is not sensitive.
pub(super) const DEFAULT_FLAGS: ValueFlags = ValueFlags {
    sensitive: false,
    known: true,
    nullable: false,
};

/// A top-level block and the object that it declares.
#[derive(Clone, Debug)]
pub(super) struct Declaration {
    pub(super) symbol: Symbol,
    pub(super) block: Block,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Module {
    pub(super) decls: Vec<Declaration>,
    /// The aliased configurations of the `kiln` provider that resources can select.
    pub(super) aliases: Vec<String>,
}

/// All modules, by directory. The root module's key is the empty string.
#[derive(Clone, Debug, Default)]
pub(super) struct Configuration {
    pub(super) modules: BTreeMap<String, Module>,
    pub(super) name_count: usize,
}

impl Configuration {
    /// The references available to the declaration at position `upto` of a module.
    pub(super) fn scope(&self, dir: &str, upto: usize) -> Vec<Ref> {
        let mut refs = Vec::new();
        for decl in self.modules[dir].decls.iter().take(upto) {
            self.add_refs(decl, &mut refs);
        }
        refs
    }

    fn add_refs(&self, decl: &Declaration, refs: &mut Vec<Ref>) {
        let new_ref = |text: String, ty: Ty, flags: ValueFlags| Ref {
            text,
            ty,
            sensitive: flags.sensitive,
            known: flags.known,
            nullable: flags.nullable,
        };
        match &decl.symbol {
            Symbol::Variable { name, ty, flags } => {
                refs.push(new_ref(format!("var.{name}"), *ty, *flags));
                if *ty == Ty::OptionalObject {
                    refs.push(new_ref(format!("var.{name}.size"), Ty::Number, *flags));
                    refs.push(new_ref(format!("var.{name}.tags"), Ty::Map, *flags));
                }
            }
            Symbol::Local { name, ty } => {
                let flags = decl
                    .block
                    .body
                    .get(name)
                    .map_or(DEFAULT_FLAGS, |expr| expr_flags(expr, refs));
                refs.push(new_ref(format!("local.{name}"), *ty, flags));
            }
            Symbol::Resource { kind, name, repeat } => {
                let data = if kind.data { "data." } else { "" };
                let address = format!("{data}{}.{name}", kind.name);
                refs.push(new_ref(address.clone(), Ty::Fixed, DEFAULT_FLAGS));
                // Skip rare attributes: they include deprecated ones, whose references have special diagnostics.
                let is_readable = |attribute: &&Attribute| attribute.usage != Usage::Rare;
                for attribute in kind.attributes.iter().filter(is_readable) {
                    let set = decl
                        .block
                        .body
                        .get(attribute.name)
                        .map(|expr| expr_flags(expr, refs));
                    let mut flags = set.unwrap_or(ValueFlags {
                        known: false,
                        nullable: !matches!(attribute.usage, Usage::Computed | Usage::OptionalComputed),
                        ..DEFAULT_FLAGS
                    });
                    flags.sensitive |= attribute.sensitive;
                    flags.known &= !kind.data;
                    let suffix = format!(".{}", attribute.name);
                    add_instance_refs(&address, &suffix, attribute.ty, repeat, flags, refs);
                }
            }
            Symbol::Call { name, dir, repeat } => {
                let address = format!("module.{name}");
                refs.push(new_ref(address.clone(), Ty::Fixed, DEFAULT_FLAGS));
                for output in &self.modules[dir].decls {
                    if let Symbol::Output { name, ty, flags } = &output.symbol {
                        add_instance_refs(&address, &format!(".{name}"), *ty, repeat, *flags, refs);
                    }
                }
            }
            Symbol::Output { .. } | Symbol::Other => {}
        }
    }

    /// Updates the flags of variables and outputs after a change, and sets `sensitive = true` on outputs that need it.
    pub(super) fn propagate_flags(&mut self) {
        let dirs: Vec<String> = self.modules.keys().cloned().collect();
        for decl in self.modules.values_mut().flat_map(|module| &mut module.decls) {
            if let Symbol::Variable { flags, .. } = &mut decl.symbol {
                *flags = ValueFlags {
                    sensitive: decl.block.body.get("sensitive").is_some(),
                    ..*flags
                };
            }
        }
        for _ in 0..4 {
            for dir in &dirs {
                let mut inputs = Vec::new();
                let mut outputs = Vec::new();
                for (index, decl) in self.modules[dir].decls.iter().enumerate() {
                    let refs = self.scope(dir, index);
                    match &decl.symbol {
                        Symbol::Call { dir, .. } => {
                            for item in &decl.block.body.0 {
                                if let Item::Attribute(name, expr) = item {
                                    inputs.push((dir.clone(), name.clone(), expr_flags(expr, &refs)));
                                }
                            }
                        }
                        Symbol::Output { .. } => {
                            let derived = decl
                                .block
                                .body
                                .get("value")
                                .map_or(DEFAULT_FLAGS, |expr| expr_flags(expr, &refs));
                            outputs.push((index, derived));
                        }
                        _ => {}
                    }
                }
                for (dir, input, derived) in inputs {
                    for decl in self
                        .modules
                        .get_mut(&dir)
                        .into_iter()
                        .flat_map(|module| &mut module.decls)
                    {
                        if let Symbol::Variable { name, flags, .. } = &mut decl.symbol
                            && *name == input
                        {
                            flags.sensitive |= derived.sensitive;
                            flags.known &= derived.known;
                            flags.nullable |= derived.nullable;
                        }
                    }
                }
                for (index, derived) in outputs {
                    let Some(decl) = self
                        .modules
                        .get_mut(dir)
                        .and_then(|module| module.decls.get_mut(index))
                    else {
                        continue;
                    };
                    if let Symbol::Output { flags, .. } = &mut decl.symbol {
                        *flags = derived;
                    }
                    if derived.sensitive {
                        decl.block.body.set("sensitive", Expr::fixed("true"));
                    }
                }
            }
        }
    }

    /// Regenerates or removes each expression that has a dangling reference.
    pub(super) fn repair(&mut self, rng: &mut Rng) {
        let dirs: Vec<String> = self.modules.keys().cloned().collect();
        for dir in dirs.iter().rev() {
            for index in 0..self.modules[dir].decls.len() {
                let mut refs = self.scope(dir, index);
                let decl = &self.modules[dir].decls[index];
                add_repetition_refs(&decl.symbol, &mut refs);
                let mut block = decl.block.clone();
                let known: BTreeSet<&str> = refs.iter().map(|reference| reference.text.as_str()).collect();
                repair_body(&mut block.body, &known, &refs, rng);
                if let Some(decl) = self
                    .modules
                    .get_mut(dir)
                    .and_then(|module| module.decls.get_mut(index))
                {
                    decl.block = block;
                }
            }
        }
        self.propagate_flags();
    }

    /// Returns the `main.tf` of each module, by path.
    pub(super) fn files(&self) -> BTreeMap<String, Body> {
        let mut files = BTreeMap::new();
        for (dir, module) in &self.modules {
            let mut required = Block::new("required_providers", &[]);
            let aliases = if dir.is_empty() || module.aliases.is_empty() {
                String::new()
            } else {
                format!(", configuration_aliases = [{}]", module.aliases.join(", "))
            };
            for name in ["kiln", "kilnv5"] {
                let aliases = if name == "kiln" { &*aliases } else { "" };
                let source = format!("{{ source = \"forge.test/studio/{name}\"{aliases} }}");
                required = required.with(name, Expr::fixed(source));
            }
            let mut body = Body(vec![Item::Block(
                Block::new("terraform", &[]).with_block(required),
            )]);
            body.0
                .extend(module.decls.iter().map(|decl| Item::Block(decl.block.clone())));
            let name = if dir.is_empty() {
                "main.tf".to_owned()
            } else {
                format!("{dir}/main.tf")
            };
            files.insert(name, body);
        }
        files
    }
}

/// Derives the flags of an expression from its text and its references.
fn expr_flags(expr: &Expr, refs: &[Ref]) -> ValueFlags {
    let mut out = DEFAULT_FLAGS;
    out.sensitive = expr.text.contains("sensitive(");
    out.nullable = expr.text.contains("null") || expr.uses.iter().any(|used| used == &expr.text);
    let mut nullable = false;
    for used in &expr.uses {
        if let Some(reference) = refs.iter().find(|reference| reference.text == *used) {
            out.sensitive |= reference.sensitive;
            out.known &= reference.known;
            nullable |= reference.nullable;
        }
    }
    out.nullable &= nullable || expr.text.contains("null");
    out
}

/// Adds the references to one attribute: for individual instances, and for all instances as a collection.
fn add_instance_refs(
    address: &str,
    suffix: &str,
    ty: Ty,
    repeat: &Repeat,
    flags: ValueFlags,
    refs: &mut Vec<Ref>,
) {
    let mut add = |text: String, ty: Ty| {
        refs.push(Ref {
            text,
            ty,
            sensitive: flags.sensitive,
            known: flags.known,
            nullable: flags.nullable,
        });
    };
    match repeat {
        // `marks` is a set, so convert it to the list that the generator expects.
        Repeat::One if suffix == ".marks" => add(format!("tolist({address}{suffix})"), ty),
        _ if suffix == ".marks" => {}
        Repeat::One => add(format!("{address}{suffix}"), ty),
        Repeat::Count(_) | Repeat::Counted => {
            if let Repeat::Count(count) = repeat {
                for index in 0..*count {
                    add(format!("{address}[{index}]{suffix}"), ty);
                }
            }
            if ty == Ty::Text && !flags.nullable {
                add(format!("({address}[*]{suffix})"), Ty::List);
            }
            if suffix == ".id" {
                add(format!("length({address})"), Ty::Number);
            }
        }
        Repeat::Each(_) | Repeat::Keyed => {
            if let Repeat::Each(keys) = repeat {
                for key in keys {
                    add(format!("{address}[{key:?}]{suffix}"), ty);
                }
            }
            if ty == Ty::Text && !flags.nullable {
                add(format!("{{ for k, v in {address} : k => v{suffix} }}"), Ty::Map);
                add(format!("[for v in {address} : v{suffix}]"), Ty::List);
            }
            if suffix == ".id" {
                add(format!("keys({address})"), Ty::List);
            }
        }
    }
}

/// Adds `count.index`, or `each.key` and `each.value`, which are valid only inside the block itself.
pub(super) fn add_repetition_refs(symbol: &Symbol, refs: &mut Vec<Ref>) {
    let (Symbol::Resource { repeat, .. } | Symbol::Call { repeat, .. }) = symbol else {
        return;
    };
    let own: &[(&str, Ty)] = match repeat {
        Repeat::One => &[],
        Repeat::Count(_) | Repeat::Counted => &[("count.index", Ty::Number)],
        Repeat::Each(_) | Repeat::Keyed => &[("each.key", Ty::Text), ("each.value", Ty::Text)],
    };
    refs.extend(own.iter().map(|(text, ty)| Ref {
        text: (*text).to_owned(),
        ty: *ty,
        sensitive: false,
        known: true,
        nullable: false,
    }));
}

fn repair_body(body: &mut Body, known: &BTreeSet<&str>, refs: &[Ref], rng: &mut Rng) {
    for item in &mut body.0 {
        match item {
            Item::Attribute(_, expr) => {
                let is_dangling = expr.uses.iter().any(|used| {
                    !known.contains(used.as_str()) && !used.starts_with("self.") && !used.starts_with("it.")
                });
                if is_dangling && expr.ty != Ty::Fixed {
                    let mut generator = ExprGenerator {
                        rng,
                        scope: refs,
                        plain: false,
                    };
                    *expr = generator.expr(expr.ty);
                    if expr.ty == Ty::Condition && expr.uses.is_empty() {
                        expr.text = "terraform.workspace != \"nobody\"".to_owned();
                    }
                } else if is_dangling {
                    // Empty text marks the attribute for removal below.
                    expr.text.clear();
                }
            }
            Item::Block(block) => repair_body(&mut block.body, known, refs, rng),
        }
    }
    body.0
        .retain(|item| !matches!(item, Item::Attribute(_, expr) if expr.text.is_empty()));
}
