//! Checks structs and enums: their fields, variants, literals, matches and `impl` blocks.

use anyhow::{Result, bail};
use rustdoc_types::{Generics, ItemEnum, StructKind, Type, VariantKind};

use super::api::Definition;
use super::assertion::{Assertion, Frame};
use super::paths::if_exported;
use super::syntax::{Printer, Scope};
use super::{functions, traits};

pub(super) fn checks<'a>(
    printer: Printer<'_, 'a>,
    path: &str,
    item: Definition<'a>,
    generics: &Generics,
) -> Result<Vec<Assertion>> {
    let scope = printer.scope(generics)?;
    let self_type = scope.apply(path);
    let printer = Printer {
        self_type: &self_type,
        ..printer
    };

    let mut assertions = match item.item.inner {
        ItemEnum::Enum(_) => variants(printer, &scope, path, item)?,
        _ => fields(printer, &scope, path, item)?,
    };
    for inherent in item.impls().into_iter().filter(|block| block.trait_.is_none()) {
        assertions.extend(functions::members(printer, item, inherent)?);
    }
    assertions.extend(traits::implemented(printer, item)?);
    Ok(assertions)
}

/// Reads each field of a struct. Also writes a literal, if the struct may not grow and another crate can construct it.
fn fields<'a>(
    printer: Printer<'_, 'a>,
    scope: &Scope,
    path: &str,
    item: Definition<'a>,
) -> Result<Vec<Assertion>> {
    let signature = scope.signature(&format!("value: {}", printer.self_type));
    let frame = Frame::Statements {
        signature: signature.clone(),
    };
    let statements = read_fields(printer, "value", item)?.into_iter();
    let mut assertions: Vec<_> = statements.map(|statement| frame.assert(statement)).collect();

    // The literal moves the fields, so it has its own function.
    if is_closed(item) && !printer.api.may_grow(item) {
        let literal = constructor(path, item, |field| format!("value.{field}"));
        assertions.push(Frame::PLAIN_FUNCTION.assert(format!("{signature} {{ let _ = {literal}; }}")));
    }
    Ok(assertions)
}

/// Also reads the fields of a field whose type is not exported, because no other check names them.
fn read_fields<'a>(printer: Printer<'_, 'a>, value: &str, item: Definition<'a>) -> Result<Vec<String>> {
    let mut statements = Vec::new();

    for field in item.fields() {
        let place = format!("{value}.{}", field.name());
        statements.push(field_type(printer, field, &format!("&{place}"))?);

        if let ItemEnum::StructField(Type::ResolvedPath(ty)) = &field.item.inner
            && printer.api.primary_path(field.owner, ty.id).is_none()
            && let [inner] = field.children([&ty.id])[..]
        {
            statements.extend(read_fields(printer, &place, inner)?);
        }
    }

    Ok(statements)
}

/// Matches the variants of an enum, and reads each of their fields.
fn variants<'a>(
    printer: Printer<'_, 'a>,
    scope: &Scope,
    path: &str,
    item: Definition<'a>,
) -> Result<Vec<Assertion>> {
    let may_grow = printer.api.may_grow(item);
    let mut patterns = Vec::new();
    let mut statements = Vec::new();

    for variant in item.variants() {
        let path = format!("{path}::{}", variant.name());

        if is_closed(variant) && (!may_grow || is_unit(variant)) {
            patterns.push(constructor(&path, variant, |_| "_".to_owned()));
        } else {
            patterns.push(format!("{path} {{ .. }}"));
        }

        for field in variant.fields() {
            let pattern = format!("{path} {{ {}: field, .. }}", field.name());
            let statement = field_type(printer, field, "field")?;
            statements.push(format!("if let {pattern} = value {{ {statement} }}"));
        }
    }

    if may_grow || item.is_non_exhaustive() {
        statements.extend(
            patterns
                .iter()
                .map(|pattern| format!("if let {pattern} = value {{}}")),
        );
    } else {
        statements.push(exhaustive_match(patterns));
    }

    let signature = scope.signature(&format!("value: &{}", printer.self_type));
    let frame = Frame::Statements { signature };
    Ok(statements
        .into_iter()
        .map(|statement| frame.assert(statement))
        .collect())
}

/// Sorts the patterns, so that reordering the variants does not produce a new assertion.
fn exhaustive_match(mut patterns: Vec<String>) -> String {
    if patterns.is_empty() {
        return "match *value {}".to_owned();
    }

    patterns.sort();
    format!("match value {{ {} => {{}} }}", patterns.join(" | "))
}

/// Checks the type behind a reference to a field. A raw pointer is exact, because `Deref` coercions do not apply to it.
fn field_type(printer: Printer<'_, '_>, field: Definition<'_>, reference: &str) -> Result<String> {
    let ItemEnum::StructField(ty) = &field.item.inner else {
        bail!("{} is not a field", field.name());
    };

    Ok(match if_exported(printer.ty(ty))? {
        Some(ty) => format!("let _: *const {ty} = {reference};"),
        None => format!("let _ = {reference};"),
    })
}

/// Whether another crate can list all fields of a struct or variant.
fn is_closed(item: Definition<'_>) -> bool {
    let all_public = match &item.item.inner {
        ItemEnum::Struct(definition) => match &definition.kind {
            StructKind::Unit => true,
            StructKind::Tuple(fields) => fields.iter().all(Option::is_some),
            StructKind::Plain {
                has_stripped_fields, ..
            } => !has_stripped_fields,
        },
        _ => true,
    };
    all_public && !item.is_non_exhaustive()
}

fn is_unit(item: Definition<'_>) -> bool {
    match &item.item.inner {
        ItemEnum::Struct(definition) => definition.kind == StructKind::Unit,
        ItemEnum::Variant(definition) => definition.kind == VariantKind::Plain,
        _ => false,
    }
}

/// A literal or pattern that lists all fields, in the form of the declaration. Named fields are sorted.
fn constructor(path: &str, item: Definition<'_>, value: impl Fn(&str) -> String) -> String {
    let mut names: Vec<_> = item.fields().into_iter().map(Definition::name).collect();
    if is_unit(item) {
        path.to_owned()
    } else if names.first() == Some(&"0") {
        let values: Vec<_> = names.into_iter().map(value).collect();
        format!("{path}({})", values.join(", "))
    } else {
        names.sort_unstable();
        let values: Vec<_> = names
            .into_iter()
            .map(|name| format!("{name}: {}", value(name)))
            .collect();
        format!("{path} {{ {} }}", values.join(", "))
    }
}
