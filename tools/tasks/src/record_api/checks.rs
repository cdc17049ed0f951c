//! Writes the checks for one crate: an import of each exported path, and a block of code for each item.

use std::collections::BTreeSet;

use anyhow::{Context, Result, bail};
use rustdoc_types::ItemEnum;

use super::api::{Api, Definition};
use super::paths::Unexported;
use super::syntax::{Printer, Scope};
use super::{functions, traits, types};

/// How much of the API the checks fix.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    /// Paths, methods, associated constants, fields and variants.
    Names,
    /// Also signatures, field types, implemented traits, struct literals, exhaustive matches and trait implementations.
    Full,
}

/// The unformatted source of the module that checks the named crate.
pub(super) fn of_crate(api: &Api<'_>, name: &str, detail: Detail) -> Result<String> {
    let prefix = format!("{name}::");
    let (mut imports, mut blocks) = (BTreeSet::new(), String::new());
    for (path, item) in api.exports.iter().filter(|(path, _)| path.starts_with(&prefix)) {
        imports.insert(format!("use {path} as _;\n"));
        let variants: Vec<_> = item
            .variants()
            .iter()
            .map(|variant| format!("{} as _", variant.name()))
            .collect();
        if !variants.is_empty() {
            imports.insert(format!("use {path}::{{{}}};\n", variants.join(", ")));
        }
        let code = of_item(api, path, *item, detail).with_context(|| format!("cannot record {path}"))?;
        if !code.is_empty() {
            blocks += &format!("\n// {path}\n{}", block(&code));
        }
    }
    Ok(String::from_iter(imports) + &blocks)
}

fn of_item<'a>(api: &Api<'a>, path: &str, item: Definition<'a>, detail: Detail) -> Result<String> {
    let printer = Printer {
        api,
        owner: item.owner,
        self_type: "Self",
        elided: None,
    };
    match &item.item.inner {
        ItemEnum::Struct(definition) => types::checks(printer, path, item, &definition.generics, detail),
        ItemEnum::Enum(definition) => types::checks(printer, path, item, &definition.generics, detail),
        ItemEnum::Trait(definition) => traits::checks(printer, path, item, definition, detail),
        ItemEnum::Module(_) | ItemEnum::Macro(_) => Ok(String::new()),
        ItemEnum::Function(function) => typed(detail, "", || {
            functions::call(printer, &Scope::default(), path, function)
        }),
        ItemEnum::Constant { type_, .. } => typed(detail, "", || {
            Ok(format!("const _: {} = {path};\n", printer.ty(type_)?))
        }),
        ItemEnum::Static(value) => typed(detail, "", || {
            Ok(format!(
                "const _: *const {} = &raw const {path};\n",
                printer.ty(&value.type_)?
            ))
        }),
        ItemEnum::TypeAlias(alias) => typed(detail, "", || {
            let scope = printer.scope(&alias.generics)?;
            Ok(types::same_type(&scope, path, &printer.ty(&alias.type_)?))
        }),
        other => bail!("unsupported kind of item: {:?}", other.item_kind()),
    }
}

/// Returns the check that spells out types, or `name_only` if the record has no types or a type is not exported.
pub(super) fn typed(
    detail: Detail,
    name_only: &str,
    check: impl FnOnce() -> Result<String>,
) -> Result<String> {
    if detail == Detail::Names {
        return Ok(name_only.to_owned());
    }
    check().or_else(|error| {
        let unexported = error.downcast::<Unexported>()?;
        Ok(format!(
            "// Only the name is checked, because {unexported}.\n{name_only}"
        ))
    })
}

/// Gives items their own namespace.
pub(super) fn block(items: &str) -> String {
    format!("const _: () = {{\n{items}}};\n")
}

/// A function that contains the statements, or nothing if there are none.
pub(super) fn function(name: &str, scope: &Scope, parameters: &str, statements: &str) -> String {
    if statements.is_empty() {
        return String::new();
    }
    format!(
        "fn {name}{}({parameters}){} {{\n{statements}}}\n",
        scope.parameters(),
        scope.where_clause()
    )
}
