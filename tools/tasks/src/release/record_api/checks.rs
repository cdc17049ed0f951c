//! Derives the assertions for each exported path, according to the kind of its item.

use anyhow::{Context, Result, bail};
use rustdoc_types::ItemEnum;

use super::api::{Api, Definition};
use super::assertion::{Assertion, Frame};
use super::paths::if_exported;
use super::record::Assertions;
use super::syntax::{Printer, Scope};
use super::{functions, traits, types};

pub(super) fn of_release(api: &Api<'_>) -> Result<Assertions> {
    let mut release = Assertions::new();

    for (path, item) in &api.exports {
        let printer = Printer {
            api,
            owner: item.owner,
            self_type: "Self",
            elided: None,
            substitutions: &[],
        };
        let assertions = of_path(printer, path, *item).with_context(|| format!("cannot record {path}"))?;
        release.entry(path.clone()).or_default().extend(assertions);
    }

    Ok(release)
}

fn of_path<'a>(printer: Printer<'_, 'a>, path: &str, item: Definition<'a>) -> Result<Vec<Assertion>> {
    // A type alias has no importable variants, so every path of an enum needs these assertions.
    let imports = Frame::Variants {
        path: path.to_owned(),
    };
    let variants = item.variants().into_iter();
    let mut assertions: Vec<_> = variants.map(|variant| imports.assert(variant.name())).collect();

    match alias(printer, path, item)? {
        Some(alias) => assertions.push(alias),
        None => assertions.extend(of_item(printer, path, item)?),
    }
    Ok(assertions)
}

/// Equates a further path of a type or trait with its primary path, whose assertions then apply to both.
fn alias<'a>(printer: Printer<'_, 'a>, path: &str, item: Definition<'a>) -> Result<Option<Assertion>> {
    let primary = printer.api.primary_path(item.owner, item.item.id);
    let Some(primary) = primary.filter(|primary| *primary != path) else {
        return Ok(None);
    };

    let (keyword, generics) = match &item.item.inner {
        ItemEnum::Struct(definition) => ("", &definition.generics),
        ItemEnum::Enum(definition) => ("", &definition.generics),
        ItemEnum::TypeAlias(definition) => ("", &definition.generics),
        ItemEnum::Trait(definition) if definition.is_dyn_compatible => ("dyn ", &definition.generics),
        _ => return Ok(None),
    };

    let scope = printer.scope(generics)?;
    let [path, primary] = [path, primary].map(|path| format!("{keyword}{}", scope.apply(path)));
    Ok(Some(Frame::Alias.assert(same_type(&scope, &path, &primary))))
}

fn of_item<'a>(printer: Printer<'_, 'a>, path: &str, item: Definition<'a>) -> Result<Vec<Assertion>> {
    let assertion = match &item.item.inner {
        ItemEnum::Struct(definition) => return types::checks(printer, path, item, &definition.generics),
        ItemEnum::Enum(definition) => return types::checks(printer, path, item, &definition.generics),
        ItemEnum::Trait(definition) => return traits::checks(printer, path, item, definition),
        ItemEnum::Module(_) | ItemEnum::Macro(_) => None,
        ItemEnum::Function(function) => {
            if_exported(functions::call(printer, &Scope::default(), path, function))?
        }
        ItemEnum::Constant { type_, .. } => {
            let ty = if_exported(printer.ty(type_))?;
            ty.map(|ty| Frame::Constant.assert(format!("{ty} = {path}")))
        }
        ItemEnum::Static(value) => {
            let ty = if_exported(printer.ty(&value.type_))?;
            ty.map(|ty| Frame::Constant.assert(format!("*const {ty} = &raw const {path}")))
        }
        ItemEnum::TypeAlias(alias) => {
            let scope = printer.scope(&alias.generics)?;
            let target = if_exported(printer.ty(&alias.type_))?;
            target.map(|target| Frame::PLAIN_FUNCTION.assert(same_type(&scope, &scope.apply(path), &target)))
        }
        other => bail!("unsupported kind of item: {:?}", other.item_kind()),
    };
    Ok(Vec::from_iter(assertion))
}

/// A function that compiles only if the types are equal. `PhantomData` prevents coercions.
fn same_type(scope: &Scope, left: &str, right: &str) -> String {
    let signature = scope.signature(&format!("value: std::marker::PhantomData<{left}>"));
    format!("{signature} {{ let _: std::marker::PhantomData<{right}> = value; }}")
}
