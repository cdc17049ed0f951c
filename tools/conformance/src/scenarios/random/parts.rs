//! Generates a configuration and its top-level blocks.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::{
    case::{Block, Expr},
    configuration::{Configuration, DEFAULT_FLAGS, Declaration, Module, Symbol, add_repetition_refs},
    drift::value,
    exprs::{ExprGenerator, Ref},
    kinds::{RESOURCE_TYPES, Ty},
    resources::{condition, depends_on, object_name, repeat, resource, set_repeat},
};
use crate::rng::Rng;

/// The types of variables, locals and outputs. Repeated entries are chosen more often.
const VALUE_TYPES: [Ty; 8] = [
    Ty::Text,
    Ty::Text,
    Ty::Text,
    Ty::Number,
    Ty::Bool,
    Ty::List,
    Ty::Map,
    Ty::Any,
];

impl Configuration {
    /// Generates a complete configuration.
    pub(super) fn new(rng: &mut Rng) -> Self {
        let mut config = Self::default();
        config.modules.insert(String::new(), Module::default());
        for _ in 0..1 + rng.below(4) {
            config.add_variable("", rng);
        }
        config.add_providers(rng);
        let calls = [0, 0, 1, 1, 2][rng.below(5)];
        for _ in 0..calls {
            config.add_module(rng);
        }
        for _ in 0..3 + rng.below(5) {
            if rng.percent(20) {
                config.add_local("", rng);
            } else {
                config.add_resource("", rng);
            }
        }
        for _ in 0..calls {
            config.add_call("", rng);
            if rng.percent(60) {
                config.add_resource("", rng);
            }
        }
        for _ in 0..rng.below(4) {
            config.add_output("", rng);
        }
        if rng.percent(20) {
            config.add_check("", rng);
        }
        config.repair(rng);
        config
    }

    /// Generates `-var` values for some of the root module's variables.
    pub(super) fn variable_values(&self, rng: &mut Rng) -> BTreeMap<String, Json> {
        let mut values = BTreeMap::new();
        for decl in &self.modules[""].decls {
            if let Symbol::Variable { name, ty, .. } = &decl.symbol
                && matches!(ty, Ty::Text | Ty::Number | Ty::Bool)
                && rng.percent(12)
                && let Some(value) = value(*ty, rng)
            {
                values.insert(name.clone(), value);
            }
        }
        values
    }

    /// Returns a name that is unique in the configuration.
    pub(super) fn next_name(&mut self) -> String {
        self.name_count += 1;
        let letter = char::from(b'a' + u8::try_from((self.name_count - 1) % 26).unwrap_or(0));
        match (self.name_count - 1) / 26 {
            0 => letter.to_string(),
            round => format!("{letter}{round}"),
        }
    }

    fn decl_count(&self, dir: &str) -> usize {
        self.modules[dir].decls.len()
    }

    fn push(&mut self, dir: &str, symbol: Symbol, block: Block) {
        if let Some(module) = self.modules.get_mut(dir) {
            module.decls.push(Declaration { symbol, block });
        }
        self.propagate_flags();
    }

    /// Randomly adds a default and an aliased configuration of the `kiln` provider.
    fn add_providers(&mut self, rng: &mut Rng) {
        let scope = self.scope("", self.decl_count(""));
        let mut generator = ExprGenerator {
            rng,
            scope: &scope,
            plain: true,
        };
        let mut blocks = Vec::new();
        let mut aliases = Vec::new();
        if generator.rng.percent(40) {
            blocks.push(Block::new("provider", &["kiln"]).with("region", generator.expr(Ty::Text)));
        }
        if generator.rng.percent(40) {
            let block = Block::new("provider", &["kiln"]).with("alias", Expr::quoted("b"));
            blocks.push(block.with("region", generator.expr(Ty::Text)));
            aliases.push("kiln.b".to_owned());
        }
        for block in blocks {
            self.push("", Symbol::Other, block);
        }
        if let Some(module) = self.modules.get_mut("") {
            module.aliases = aliases;
        }
    }

    /// Adds a child module with variables, resources and outputs. [`Self::add_call`] adds the calls to it.
    fn add_module(&mut self, rng: &mut Rng) {
        let dir = format!("m{}", self.modules.len());
        let aliases = if rng.percent(25) {
            vec!["kiln.x".to_owned()]
        } else {
            Vec::new()
        };
        self.modules.insert(
            dir.clone(),
            Module {
                decls: Vec::new(),
                aliases,
            },
        );
        let prefix = Block::new("variable", &["prefix"]).with("type", Expr::fixed("string"));
        let symbol = Symbol::Variable {
            name: "prefix".to_owned(),
            ty: Ty::Text,
            flags: DEFAULT_FLAGS,
        };
        self.push(&dir, symbol, prefix);
        for _ in 0..rng.below(3) {
            self.add_variable(&dir, rng);
        }
        for _ in 0..1 + rng.below(3) {
            self.add_resource(&dir, rng);
        }
        if rng.percent(25) {
            self.add_local(&dir, rng);
        }
        if self.modules.len() > 2 && rng.percent(50) {
            self.add_call(&dir, rng);
        }
        for _ in 0..1 + rng.below(2) {
            self.add_output(&dir, rng);
        }
    }

    pub(super) fn add_variable(&mut self, dir: &str, rng: &mut Rng) {
        let name = self.next_name();
        let ty = if rng.percent(10) {
            Ty::OptionalObject
        } else {
            rng.pick(&VALUE_TYPES).unwrap_or(Ty::Text)
        };
        let constraint = match ty {
            Ty::Number => "number",
            Ty::Bool => "bool",
            Ty::List => "list(string)",
            Ty::Map => "map(string)",
            Ty::Any => "any",
            Ty::OptionalObject => "object({ size = optional(number, 3), tags = optional(map(string), {}) })",
            _ => "string",
        };
        let mut generator = ExprGenerator {
            rng,
            scope: &[],
            plain: true,
        };
        let mut block = Block::new("variable", &[&name])
            .with("type", Expr::fixed(constraint))
            .with("default", generator.constant(ty));
        if rng.percent(8) {
            block = block.with("sensitive", Expr::fixed("true"));
        }
        if rng.percent(8) {
            block = block.with("nullable", Expr::fixed("false"));
        }
        if rng.percent(10) {
            let own = [Ref {
                text: format!("var.{name}"),
                ty,
                sensitive: false,
                known: true,
                nullable: false,
            }];
            let mut generator = ExprGenerator {
                rng,
                scope: &own,
                plain: false,
            };
            let condition = generator.expr(Ty::Condition);
            if !condition.uses.is_empty() {
                let validation = Block::new("validation", &[])
                    .with("condition", Expr::referring(condition.text, Vec::new()))
                    .with("error_message", Expr::quoted("Because of its value."));
                block = block.with_block(validation);
            }
        }
        self.push(
            dir,
            Symbol::Variable {
                name,
                ty,
                flags: DEFAULT_FLAGS,
            },
            block,
        );
    }

    pub(super) fn add_local(&mut self, dir: &str, rng: &mut Rng) {
        let name = self.next_name();
        let ty = rng.pick(&VALUE_TYPES).unwrap_or(Ty::Text);
        let scope = self.scope(dir, self.decl_count(dir));
        let value = ExprGenerator {
            rng,
            scope: &scope,
            plain: false,
        }
        .expr(ty);
        let block = Block::new("locals", &[]).with(&name, value);
        self.push(dir, Symbol::Local { name, ty }, block);
    }

    pub(super) fn add_output(&mut self, dir: &str, rng: &mut Rng) {
        let name = self.next_name();
        let scope = self.scope(dir, self.decl_count(dir));
        let ty = rng.pick(&VALUE_TYPES).unwrap_or(Ty::Text);
        let mut generator = ExprGenerator {
            rng,
            scope: &scope,
            plain: false,
        };
        let mut block = Block::new("output", &[&name]).with("value", generator.expr(ty));
        if generator.rng.percent(7)
            && let Some(condition) = condition("precondition", &mut generator)
        {
            block = block.with_block(condition);
        }
        self.push(
            dir,
            Symbol::Output {
                name,
                ty,
                flags: DEFAULT_FLAGS,
            },
            block,
        );
    }

    pub(super) fn add_check(&mut self, dir: &str, rng: &mut Rng) {
        let name = self.next_name();
        let scope = self.scope(dir, self.decl_count(dir));
        let mut generator = ExprGenerator {
            rng,
            scope: &scope,
            plain: false,
        };
        let Some(condition) = condition("assert", &mut generator) else {
            return;
        };
        let mut block = Block::new("check", &[&name]).with_block(condition);
        if generator.rng.percent(30) {
            let scoped = Block::new("data", &["kiln_echo", &name]).with("input", generator.required_string());
            block = block.with_block(scoped);
        }
        self.push(dir, Symbol::Other, block);
    }

    /// Adds a `module` block, if there is a module that this one can call.
    pub(super) fn add_call(&mut self, dir: &str, rng: &mut Rng) {
        let others: Vec<String> = self
            .modules
            .keys()
            // A child module calls only modules that were generated before it, which prevents cycles.
            .filter(|other| !other.is_empty() && (dir.is_empty() || other.as_str() < dir))
            .cloned()
            .collect();
        let Some(called) = others.get(rng.below(others.len())).cloned() else {
            return;
        };
        let name = self.next_name();
        let scope = self.scope(dir, self.decl_count(dir));
        let repeat = repeat(rng);
        let path_prefix = if dir.is_empty() { "./" } else { "../" };
        let source = Expr::quoted(&format!("{path_prefix}{called}"));
        let mut block = Block::new("module", &[&name]).with("source", source);
        let mut generator = ExprGenerator {
            rng,
            scope: &scope,
            plain: true,
        };
        set_repeat(&mut block.body, &repeat, &mut generator);
        block.body.set("prefix", object_name(dir, &name, &repeat));
        if !self.modules[&called].aliases.is_empty() {
            let mut available = vec!["kiln".to_owned()];
            available.extend(self.modules[dir].aliases.iter().cloned());
            let chosen = &available[generator.rng.below(available.len())];
            let providers = format!("{{ kiln = kiln, kilnv5 = kilnv5, kiln.x = {chosen} }}");
            block.body.set("providers", Expr::fixed(providers));
        }
        let symbol = Symbol::Call {
            name,
            dir: called.clone(),
            repeat,
        };
        let mut refs = scope.clone();
        add_repetition_refs(&symbol, &mut refs);
        let mut generator = ExprGenerator {
            rng,
            scope: &refs,
            plain: false,
        };
        for decl in &self.modules[&called].decls {
            if let Symbol::Variable { name, ty, .. } = &decl.symbol
                && name != "prefix"
                && generator.rng.percent(70)
            {
                let value = generator.expr(*ty);
                block.body.set(name, value);
            }
        }
        if generator.rng.percent(10) {
            depends_on(&mut block.body, &scope, generator.rng);
        }
        self.push(dir, symbol, block);
    }

    /// Adds a managed resource or a data source, choosing its type by weight.
    pub(super) fn add_resource(&mut self, dir: &str, rng: &mut Rng) {
        let name = self.next_name();
        let total: usize = RESOURCE_TYPES.iter().map(|kind| kind.weight).sum();
        let mut remaining = rng.below(total);
        let found = RESOURCE_TYPES.iter().find(|kind| {
            let is_chosen = remaining < kind.weight;
            remaining = remaining.saturating_sub(kind.weight);
            is_chosen
        });
        let Some(kind) = found else { return };
        let scope = self.scope(dir, self.decl_count(dir));
        let aliases = &self.modules[dir].aliases;
        let decl = resource(dir, kind, &name, &scope, aliases, rng);
        self.push(dir, decl.symbol, decl.block);
    }
}
