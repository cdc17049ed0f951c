//! Generates `resource` and `data` blocks with their arguments, nested blocks and meta-arguments.

use super::{
    case::{Block, Body, Expr, Item},
    configuration::{Declaration, Repeat, Symbol, add_repetition_refs},
    exprs::{ExprGenerator, Ref},
    kinds::{ResourceType, Ty, Usage},
};
use crate::rng::Rng;

/// Chooses the `count` or `for_each` of a new block.
pub(super) fn repeat(rng: &mut Rng) -> Repeat {
    match rng.below(20) {
        0..=11 => Repeat::One,
        12..=14 => Repeat::Count(1 + rng.below(3)),
        15..=17 => Repeat::Each(keys(rng)),
        18 => Repeat::Counted,
        _ => Repeat::Keyed,
    }
}

/// Chooses one or two `for_each` keys.
pub(super) fn keys(rng: &mut Rng) -> Vec<String> {
    let mut keys: Vec<String> = ["p", "q", "r s"].iter().map(|key| (*key).to_owned()).collect();
    keys.remove(rng.below(3));
    if rng.percent(40) {
        keys.pop();
    }
    keys
}

/// Replaces the `count` or `for_each` argument of a block.
pub(super) fn set_repeat(body: &mut Body, repeat: &Repeat, generator: &mut ExprGenerator<'_>) {
    body.remove("count");
    body.remove("for_each");
    match repeat {
        Repeat::One => {}
        Repeat::Count(count) => body.set("count", Expr::fixed(count.to_string())),
        Repeat::Each(keys) => {
            let mut uses = Vec::new();
            let text = if generator.rng.percent(50) {
                let keys: Vec<String> = keys.iter().map(|key| format!("{key:?}")).collect();
                format!("toset([{}])", keys.join(", "))
            } else {
                let mut items = Vec::new();
                for key in keys {
                    let value = generator.expr(Ty::Text);
                    uses.extend(value.uses);
                    items.push(format!("{key:?} = {}", value.text));
                }
                format!("{{ {} }}", items.join(", "))
            };
            body.set("for_each", Expr::referring(text, uses));
        }
        Repeat::Counted => {
            let value = generator.expr(Ty::List);
            body.set(
                "count",
                Expr::referring(format!("length({})", value.text), value.uses),
            );
        }
        Repeat::Keyed => {
            let value = generator.expr(Ty::Map);
            body.set("for_each", Expr::referring(value.text, value.uses));
        }
    }
}

/// Builds a `name` expression that is unique to each instance.
pub(super) fn object_name(dir: &str, name: &str, repeat: &Repeat) -> Expr {
    let prefix = if dir.is_empty() { "" } else { "${var.prefix}-" };
    let suffix = match repeat {
        Repeat::One => "",
        Repeat::Count(_) | Repeat::Counted => "-${count.index}",
        Repeat::Each(_) | Repeat::Keyed => "-${each.key}",
    };
    Expr::fixed(format!("\"{prefix}{name}{suffix}\""))
}

/// Generates a `resource` or `data` block of the given type.
pub(super) fn resource(
    dir: &str,
    kind: &'static ResourceType,
    name: &str,
    scope: &[Ref],
    aliases: &[String],
    rng: &mut Rng,
) -> Declaration {
    let block_type = if kind.data { "data" } else { "resource" };
    let mut block = Block::new(block_type, &[kind.name, name]);
    let repeat = repeat(rng);
    if kind.provider == "kiln"
        && rng.percent(25)
        && let Some(alias) = aliases.get(rng.below(aliases.len()))
    {
        block.body.set("provider", Expr::fixed(alias.clone()));
    }
    set_repeat(
        &mut block.body,
        &repeat,
        &mut ExprGenerator {
            rng,
            scope,
            plain: true,
        },
    );
    if kind.in_world {
        block.body.set("name", object_name(dir, name, &repeat));
    }
    let symbol = Symbol::Resource {
        kind,
        name: name.to_owned(),
        repeat,
    };
    let mut refs = scope.to_vec();
    add_repetition_refs(&symbol, &mut refs);
    let mut generator = ExprGenerator {
        rng,
        scope: &refs,
        plain: false,
    };
    for attribute in kind.attributes {
        let percent = match attribute.usage {
            Usage::Required => 100,
            Usage::Optional => 35,
            Usage::OptionalComputed => 30,
            Usage::Rare => 2,
            Usage::Computed => 0,
        };
        if generator.rng.percent(percent) {
            let value = if attribute.usage == Usage::Required {
                generator.required_string()
            } else {
                generator.optional(attribute.ty)
            };
            block.body.set(attribute.name, value);
        }
    }
    if kind.has_rack_blocks {
        add_rack_blocks(&mut block.body, kind, &mut generator);
    }
    if generator.rng.percent(10) {
        depends_on(&mut block.body, scope, generator.rng);
    }
    lifecycle(&mut block.body, kind, &mut generator);
    Declaration { symbol, block }
}

/// Adds random `frame`, `bar` and `peg` blocks.
pub(super) fn add_rack_blocks(body: &mut Body, kind: &ResourceType, generator: &mut ExprGenerator<'_>) {
    if generator.rng.percent(50) {
        let mut frame = Block::new("frame", &[]).with("material", generator.required_string());
        if generator.rng.percent(40) {
            frame = frame.with("finish", generator.expr(Ty::Text));
        }
        body.0.push(Item::Block(frame));
    }
    for _ in 0..generator.rng.below(3) {
        let mut bar = Block::new("bar", &[]).with("key", generator.required_string());
        if generator.rng.percent(50) {
            bar = bar.with("length", generator.optional(Ty::Number));
        }
        for _ in 0..generator.rng.below(3) {
            bar = bar.with_block(Block::new("clip", &[]).with("size", generator.expr(Ty::Number)));
        }
        body.0.push(Item::Block(bar));
    }
    if generator.rng.percent(40) && kind.provider == "kiln" {
        let list = generator.expr(Ty::List);
        let key = Expr::referring("peg.value", Vec::new());
        let content = Block::new("content", &[]).with("key", key);
        let for_each = Expr {
            text: format!("toset({})", list.text),
            uses: list.uses,
            ty: Ty::Fixed,
        };
        let dynamic = Block::new("dynamic", &["peg"])
            .with("for_each", for_each)
            .with_block(content);
        body.0.push(Item::Block(dynamic));
    } else {
        for _ in 0..generator.rng.below(3) {
            let mut peg = Block::new("peg", &[]).with("key", generator.required_string());
            if generator.rng.percent(40) {
                peg = peg.with("depth", generator.expr(Ty::Number));
            }
            body.0.push(Item::Block(peg));
        }
    }
}

/// Adds random `lifecycle` arguments and conditions.
pub(super) fn lifecycle(body: &mut Body, kind: &ResourceType, generator: &mut ExprGenerator<'_>) {
    if !kind.data {
        if generator.rng.percent(25) {
            body.get_or_insert_block("lifecycle")
                .set("create_before_destroy", Expr::fixed("true"));
        }
        if generator.rng.percent(10) {
            let settable: Vec<&str> = kind
                .attributes
                .iter()
                .filter(|attribute| attribute.usage != Usage::Computed)
                .map(|attribute| attribute.name)
                .collect();
            let text = match settable.get(generator.rng.below(settable.len() + 1)) {
                Some(name) => format!("[{name}]"),
                None => "all".to_owned(),
            };
            body.get_or_insert_block("lifecycle")
                .set("ignore_changes", Expr::fixed(text));
        }
        if generator.rng.percent(3) {
            body.get_or_insert_block("lifecycle")
                .set("prevent_destroy", Expr::fixed("true"));
        }
        if generator.rng.percent(10) {
            let managed = |reference: &&Ref| {
                let is_resource =
                    reference.text.starts_with("kiln") || reference.text.starts_with("terraform_data");
                is_resource && !reference.text.contains(['*', '('])
            };
            let candidates: Vec<&Ref> = generator.scope.iter().filter(managed).collect();
            if let Some(reference) = generator.rng.pick(&candidates) {
                let value = Expr::referring(format!("[{}]", reference.text), vec![reference.text.clone()]);
                body.get_or_insert_block("lifecycle")
                    .set("replace_triggered_by", value);
            }
        }
    }
    if generator.rng.percent(8)
        && let Some(block) = condition("precondition", generator)
    {
        body.get_or_insert_block("lifecycle").0.push(Item::Block(block));
    }
    if generator.rng.percent(8) {
        let self_refs: Vec<Ref> = kind
            .attributes
            .iter()
            .filter(|attribute| matches!(attribute.usage, Usage::Computed | Usage::OptionalComputed))
            .map(|attribute| Ref {
                text: format!("self.{}", attribute.name),
                ty: attribute.ty,
                sensitive: attribute.sensitive,
                known: false,
                nullable: false,
            })
            .collect();
        let mut generator = ExprGenerator {
            rng: generator.rng,
            scope: &self_refs,
            plain: false,
        };
        if let Some(block) = condition("postcondition", &mut generator) {
            body.get_or_insert_block("lifecycle").0.push(Item::Block(block));
        }
    }
}

/// Generates a condition block. Returns `None` if the condition has no references, which Terraform rejects.
pub(super) fn condition(kind: &str, generator: &mut ExprGenerator<'_>) -> Option<Block> {
    let condition = generator.expr(Ty::Condition);
    if condition.uses.is_empty() {
        return None;
    }
    let block = Block::new(kind, &[]).with("condition", condition);
    Some(block.with("error_message", generator.expr(Ty::Message)))
}

/// Sets `depends_on` to a random resource or module call in scope.
pub(super) fn depends_on(body: &mut Body, scope: &[Ref], rng: &mut Rng) {
    let candidates: Vec<&Ref> = scope
        .iter()
        .filter(|reference| reference.ty == Ty::Fixed)
        .collect();
    if let Some(reference) = rng.pick(&candidates) {
        let value = Expr::referring(format!("[{}]", reference.text), vec![reference.text.clone()]);
        body.set("depends_on", value);
    }
}
