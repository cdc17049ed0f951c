//! Checks structs and enums: their fields, variants, literals, matches and `impl` blocks.

use anyhow::{Result, bail};
use rustdoc_types::{Generics, ItemEnum, StructKind, Type, VariantKind};

use super::api::Definition;
use super::checks::{Detail, block, function, typed};
use super::syntax::{Printer, Scope};
use super::{functions, traits};

pub(super) fn checks<'a>(
    printer: Printer<'_, 'a>,
    path: &str,
    item: Definition<'a>,
    generics: &Generics,
    detail: Detail,
) -> Result<String> {
    let scope = printer.scope(generics)?;
    if let Some(primary) = printer.api.primary_path(item.owner, item.item.id)
        && primary != path
    {
        return Ok(same_type(&scope, path, &scope.apply(primary)));
    }
    let self_type = scope.apply(path);
    let printer = Printer {
        self_type: &self_type,
        ..printer
    };
    let frozen = detail == Detail::Full && !printer.api.may_grow(item);
    let mut code = match item.item.inner {
        ItemEnum::Enum(_) => variants(printer, &scope, path, item, detail, frozen)?,
        _ => fields(printer, &scope, path, item, detail, frozen)?,
    };
    for inherent in item.impls().into_iter().filter(|block| block.trait_.is_none()) {
        let members = functions::members(printer, item, inherent, detail)?;
        // Blocks for different type arguments can have members of the same name.
        code += &if scope.types.is_empty() {
            members
        } else {
            block(&members)
        };
    }
    if detail == Detail::Full {
        code += &traits::implemented(printer, item)?;
    }
    Ok(code)
}

/// Checks that an alias or re-export denotes `target`.
pub(super) fn same_type(scope: &Scope, path: &str, target: &str) -> String {
    let parameter = format!("value: std::marker::PhantomData<{}>", scope.apply(path));
    let statement = format!("let _: std::marker::PhantomData<{target}> = value;\n");
    function("same_type", scope, &parameter, &statement)
}

/// Reads each field of a struct. Also writes a literal, if the struct is `frozen` and another crate can construct it.
fn fields<'a>(
    printer: Printer<'_, 'a>,
    scope: &Scope,
    path: &str,
    item: Definition<'a>,
    detail: Detail,
    frozen: bool,
) -> Result<String> {
    let mut statements = read_fields(printer, "value", item, detail)?;
    if frozen && is_closed(item) {
        let literal = constructor(path, item, |field| format!("value.{field}"));
        statements += &format!("let _ = {literal};\n");
    }
    Ok(function(
        "fields",
        scope,
        &format!("value: {}", printer.self_type),
        &statements,
    ))
}

/// Also reads the fields of a field whose type is not exported, because no other check names them.
fn read_fields<'a>(
    printer: Printer<'_, 'a>,
    value: &str,
    item: Definition<'a>,
    detail: Detail,
) -> Result<String> {
    let mut statements = String::new();
    for field in item.fields() {
        let place = format!("{value}.{}", field.name());
        statements += &field_type(printer, field, &format!("&{place}"), detail)?;
        if let ItemEnum::StructField(Type::ResolvedPath(ty)) = &field.item.inner
            && printer.api.primary_path(field.owner, ty.id).is_none()
            && let [inner] = field.children([&ty.id])[..]
        {
            statements += &read_fields(printer, &place, inner, detail)?;
        }
    }
    Ok(statements)
}

/// Matches each variant of an enum. The match is exhaustive if the enum is `frozen` and another crate can omit `_`.
fn variants<'a>(
    printer: Printer<'_, 'a>,
    scope: &Scope,
    path: &str,
    item: Definition<'a>,
    detail: Detail,
    frozen: bool,
) -> Result<String> {
    let mut arms = String::new();
    for variant in item.variants() {
        let path = format!("{path}::{}", variant.name());
        let pattern = if is_closed(variant) && (frozen || is_unit(variant)) {
            constructor(&path, variant, |field| format!("f_{field}"))
        } else {
            let fields = variant.fields().into_iter();
            let fields: String = fields
                .map(|field| format!("{0}: f_{0}, ", field.name()))
                .collect();
            format!("{path} {{ {fields}.. }}")
        };
        let mut statements = String::new();
        for field in variant.fields() {
            statements += &field_type(printer, field, &format!("f_{}", field.name()), detail)?;
        }
        arms += &format!("{pattern} => {{\n{statements}}}\n");
    }
    if !frozen || item.is_non_exhaustive() {
        arms += "_ => {}\n";
    }
    let parameter = format!("value: &{}", printer.self_type);
    Ok(function(
        "variants",
        scope,
        &parameter,
        &format!("match value {{\n{arms}}}\n"),
    ))
}

/// Checks the type behind a reference to a field. A raw pointer is exact, because `Deref` coercions do not apply to it.
fn field_type(
    printer: Printer<'_, '_>,
    field: Definition<'_>,
    reference: &str,
    detail: Detail,
) -> Result<String> {
    let ItemEnum::StructField(ty) = &field.item.inner else {
        bail!("{} is not a field", field.name());
    };
    typed(detail, &format!("let _ = {reference};\n"), || {
        Ok(format!("let _: *const {} = {reference};\n", printer.ty(ty)?))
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

/// A literal or pattern that lists all fields, in the form of the declaration.
fn constructor(path: &str, item: Definition<'_>, value: impl Fn(&str) -> String) -> String {
    let names: Vec<_> = item.fields().into_iter().map(Definition::name).collect();
    if is_unit(item) {
        path.to_owned()
    } else if names.first() == Some(&"0") {
        let values: Vec<_> = names.into_iter().map(value).collect();
        format!("{path}({})", values.join(", "))
    } else {
        let values: Vec<_> = names
            .into_iter()
            .map(|name| format!("{name}: {}", value(name)))
            .collect();
        format!("{path} {{ {} }}", values.join(", "))
    }
}
