//! Random edits to a configuration between two steps.

use serde_json::Value as Json;

use super::{
    case::{Block, Expr, Item},
    configuration::{Configuration, Declaration, Repeat, Symbol, add_repetition_refs},
    exprs::ExprGenerator,
    kinds::{ResourceType, Usage},
    moves::moved,
    resources::{add_rack_blocks, keys, lifecycle, object_name, repeat, set_repeat},
};
use crate::rng::Rng;

impl Configuration {
    /// Makes one random edit. If it adds an `import` block, may return the world edit that creates the object to
    /// import.
    pub(super) fn edit(&mut self, rng: &mut Rng) -> Option<Json> {
        let dirs: Vec<String> = self.modules.keys().cloned().collect();
        // Favour the root module: it receives at least half of the edits.
        let dir = match rng.percent(50) {
            true => String::new(),
            false => dirs[rng.below(dirs.len())].clone(),
        };
        let mut world_edit = None;
        match rng.below(32) {
            0..=8 => self.change_argument(&dir, rng),
            9 | 10 => {
                self.add_resource(&dir, rng);
                if rng.percent(40) {
                    self.add_output(&dir, rng);
                }
            }
            11 | 12 => self.remove(&dir, rng),
            13 | 14 => self.rename(&dir, rng),
            15..=17 => self.change_repeat(&dir, rng),
            18 | 19 => self.change_lifecycle(&dir, rng),
            20 | 21 => self.change_value(&dir, rng),
            22 | 23 => self.change_call(&dir, rng),
            24 => self.add_or_remove_output(&dir, rng),
            25 => self.change_provider(&dir, rng),
            26 => self.change_type(&dir, rng),
            27 => self.move_into_module(rng),
            28 | 29 => world_edit = self.import(rng),
            30 => self.add_check(&dir, rng),
            _ => self.change_region(rng),
        }
        self.repair(rng);
        world_edit
    }

    /// Returns the index of a random declaration that satisfies the predicate.
    pub(super) fn pick(
        &self,
        dir: &str,
        rng: &mut Rng,
        predicate: impl Fn(&Declaration) -> bool,
    ) -> Option<usize> {
        let decls = self.modules[dir].decls.iter().enumerate();
        let found: Vec<usize> = decls
            .filter(|(_, decl)| predicate(decl))
            .map(|(index, _)| index)
            .collect();
        rng.pick(&found)
    }

    pub(super) fn decl_mut(&mut self, dir: &str, index: usize) -> Option<&mut Declaration> {
        self.modules.get_mut(dir)?.decls.get_mut(index)
    }

    pub(super) fn pick_resource(
        &self,
        dir: &str,
        rng: &mut Rng,
    ) -> Option<(usize, &'static ResourceType, String, Repeat)> {
        let index = self.pick(dir, rng, |decl| matches!(decl.symbol, Symbol::Resource { .. }))?;
        match &self.modules[dir].decls[index].symbol {
            Symbol::Resource { kind, name, repeat } => Some((index, kind, name.clone(), repeat.clone())),
            _ => None,
        }
    }

    pub(super) fn add_other(&mut self, block: Block) {
        self.add_other_in("", block);
    }

    pub(super) fn add_other_in(&mut self, dir: &str, block: Block) {
        if let Some(module) = self.modules.get_mut(dir) {
            module.decls.push(Declaration {
                symbol: Symbol::Other,
                block,
            });
        }
    }

    fn change_argument(&mut self, dir: &str, rng: &mut Rng) {
        let Some((index, kind, ..)) = self.pick_resource(dir, rng) else {
            return;
        };
        let mut refs = self.scope(dir, index);
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        add_repetition_refs(&decl.symbol, &mut refs);
        let mut generator = ExprGenerator {
            rng,
            scope: &refs,
            plain: false,
        };
        if kind.has_rack_blocks && generator.rng.percent(50) {
            let is_rack = |item: &Item| matches!(item, Item::Block(block) if block.kind != "lifecycle");
            if generator.rng.percent(50) {
                decl.block.body.0.retain(|item| !is_rack(item));
            } else if let Some(last) = decl.block.body.0.iter().rposition(is_rack) {
                decl.block.body.0.remove(last);
            }
            if generator.rng.percent(70) {
                add_rack_blocks(&mut decl.block.body, kind, &mut generator);
                // The schema allows only one `frame` block.
                let mut frames = 0;
                decl.block.body.0.retain(|item| {
                    let is_frame = matches!(item, Item::Block(block) if block.kind == "frame");
                    frames += usize::from(is_frame);
                    !is_frame || frames == 1
                });
            }
            return;
        }
        let settable: Vec<_> = kind
            .attributes
            .iter()
            .filter(|attribute| !matches!(attribute.usage, Usage::Computed | Usage::Rare))
            .collect();
        let Some(attribute) = generator.rng.pick(&settable) else {
            return;
        };
        if attribute.usage != Usage::Required
            && decl.block.body.get(attribute.name).is_some()
            && generator.rng.percent(25)
        {
            decl.block.body.remove(attribute.name);
        } else {
            let value = if attribute.usage == Usage::Required {
                generator.required_string()
            } else {
                generator.expr(attribute.ty)
            };
            decl.block.body.set(attribute.name, value);
        }
    }

    fn remove(&mut self, dir: &str, rng: &mut Rng) {
        let Some((index, kind, name, _)) = self.pick_resource(dir, rng) else {
            return;
        };
        if let Some(module) = self.modules.get_mut(dir) {
            module.decls.remove(index);
        }
        if !kind.data && rng.percent(35) {
            let destroy = if rng.percent(50) { "true" } else { "false" };
            let rule = Block::new("lifecycle", &[]).with("destroy", Expr::fixed(destroy));
            let from = Expr::fixed(format!("{}.{name}", kind.name));
            self.add_other_in(
                dir,
                Block::new("removed", &[]).with("from", from).with_block(rule),
            );
        }
    }

    fn change_repeat(&mut self, dir: &str, rng: &mut Rng) {
        let Some((index, kind, name, old)) = self.pick_resource(dir, rng) else {
            return;
        };
        let new = match (&old, rng.percent(60)) {
            (Repeat::Count(_), true) => Repeat::Count(rng.below(4)),
            (Repeat::Each(_), true) => Repeat::Each(keys(rng)),
            _ => repeat(rng),
        };
        let scope = self.scope(dir, index);
        let mut generator = ExprGenerator {
            rng,
            scope: &scope,
            plain: true,
        };
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        set_repeat(&mut decl.block.body, &new, &mut generator);
        if kind.in_world {
            let mut object = object_name(dir, &name, &new);
            // Sometimes retain the first instance's object name, so that the move needs no other change.
            if let (Repeat::One, Repeat::Each(keys), true) = (&old, &new, generator.rng.percent(50)) {
                let (one, many) = (object_name(dir, &name, &old).text, object.text);
                object = Expr::fixed(format!("each.key == {:?} ? {one} : {many}", keys[0]));
            }
            decl.block.body.set("name", object);
        }
        if let Symbol::Resource { repeat, .. } = &mut decl.symbol {
            *repeat = new.clone();
        }
        let first = |repeat: &Repeat| match repeat {
            Repeat::One => Some(String::new()),
            Repeat::Count(0) => None,
            Repeat::Count(_) => Some("[0]".to_owned()),
            Repeat::Each(keys) => keys.first().map(|key| format!("[{key:?}]")),
            Repeat::Counted | Repeat::Keyed => None,
        };
        if let (Some(from), Some(to)) = (first(&old), first(&new))
            && from != to
            && !kind.data
            && rng.percent(60)
        {
            let address = format!("{}.{name}", kind.name);
            let block = moved(format!("{address}{from}"), format!("{address}{to}"));
            self.add_other_in(dir, block);
        }
    }

    fn change_lifecycle(&mut self, dir: &str, rng: &mut Rng) {
        let Some((index, kind, ..)) = self.pick_resource(dir, rng) else {
            return;
        };
        let mut refs = self.scope(dir, index);
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        add_repetition_refs(&decl.symbol, &mut refs);
        decl.block
            .body
            .0
            .retain(|item| !matches!(item, Item::Block(block) if block.kind == "lifecycle"));
        let mut generator = ExprGenerator {
            rng,
            scope: &refs,
            plain: false,
        };
        lifecycle(&mut decl.block.body, kind, &mut generator);
    }

    /// Changes the default of a variable or the value of a local.
    fn change_value(&mut self, dir: &str, rng: &mut Rng) {
        let has_value = |decl: &Declaration| match &decl.symbol {
            Symbol::Variable { name, .. } => name != "prefix",
            Symbol::Local { .. } => true,
            _ => false,
        };
        let Some(index) = self.pick(dir, rng, has_value) else {
            return;
        };
        let refs = self.scope(dir, index);
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        let (name, ty, scope) = match &decl.symbol {
            Symbol::Variable { ty, .. } => ("default".to_owned(), *ty, &[][..]),
            Symbol::Local { name, ty } => (name.clone(), *ty, &refs[..]),
            _ => return,
        };
        let mut generator = ExprGenerator {
            rng,
            scope,
            plain: false,
        };
        let value = match &decl.symbol {
            Symbol::Variable { .. } => generator.constant(ty),
            _ => generator.expr(ty),
        };
        decl.block.body.set(&name, value);
    }

    fn change_call(&mut self, dir: &str, rng: &mut Rng) {
        let Some(index) = self.pick(dir, rng, |decl| matches!(decl.symbol, Symbol::Call { .. })) else {
            self.add_call(dir, rng);
            return;
        };
        if rng.percent(15) {
            let Some(module) = self.modules.get_mut(dir) else {
                return;
            };
            let decl = module.decls.remove(index);
            if let (Symbol::Call { name, .. }, true) = (&decl.symbol, rng.percent(30)) {
                let rule = Block::new("lifecycle", &[]).with("destroy", Expr::fixed("false"));
                let from = Expr::fixed(format!("module.{name}"));
                self.add_other_in(
                    dir,
                    Block::new("removed", &[]).with("from", from).with_block(rule),
                );
            }
            return;
        }
        let refs = self.scope(dir, index);
        let mut called = Vec::new();
        if let Symbol::Call { dir, .. } = &self.modules[dir].decls[index].symbol {
            for decl in &self.modules[dir].decls {
                if let Symbol::Variable { name, ty, .. } = &decl.symbol
                    && name != "prefix"
                {
                    called.push((name.clone(), *ty));
                }
            }
        }
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        if rng.percent(40)
            && let Symbol::Call {
                name, repeat: old, ..
            } = &mut decl.symbol
        {
            let new = repeat(rng);
            let (name, before) = (name.clone(), old.clone());
            *old = new.clone();
            let mut generator = ExprGenerator {
                rng,
                scope: &refs,
                plain: true,
            };
            set_repeat(&mut decl.block.body, &new, &mut generator);
            decl.block.body.set("prefix", object_name(dir, &name, &new));
            if let (Repeat::One, Repeat::Count(1..), true) = (&before, &new, rng.percent(60)) {
                self.add_other_in(dir, moved(format!("module.{name}"), format!("module.{name}[0]")));
            }
        } else if !called.is_empty() {
            let (name, ty) = &called[rng.below(called.len())];
            let value = ExprGenerator {
                rng,
                scope: &refs,
                plain: false,
            }
            .expr(*ty);
            decl.block.body.set(name, value);
        }
    }

    fn add_or_remove_output(&mut self, dir: &str, rng: &mut Rng) {
        if rng.percent(50) {
            self.add_output(dir, rng);
        } else if let Some(index) = self.pick(dir, rng, |decl| matches!(decl.symbol, Symbol::Output { .. }))
            && let Some(module) = self.modules.get_mut(dir)
        {
            module.decls.remove(index);
        }
    }

    fn change_provider(&mut self, dir: &str, rng: &mut Rng) {
        let Some((index, kind, ..)) = self.pick_resource(dir, rng) else {
            return;
        };
        let alias = self.modules[dir].aliases.first().cloned();
        let Some(decl) = self.decl_mut(dir, index) else {
            return;
        };
        if decl.block.body.get("provider").is_some() {
            decl.block.body.remove("provider");
        } else if let (Some(alias), "kiln") = (alias, kind.provider) {
            decl.block.body.set("provider", Expr::fixed(alias));
        }
    }

    fn change_region(&mut self, rng: &mut Rng) {
        let Some(index) = self.pick("", rng, |decl| decl.block.kind == "provider") else {
            return;
        };
        let refs = self.scope("", index);
        let Some(decl) = self.decl_mut("", index) else {
            return;
        };
        let mut generator = ExprGenerator {
            rng,
            scope: &refs,
            plain: true,
        };
        let region = generator.expr(super::kinds::Ty::Text);
        decl.block.body.set("region", region);
    }
}
