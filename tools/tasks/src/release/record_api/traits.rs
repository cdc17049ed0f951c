//! Checks that another crate can implement the product's traits, and that the product's types keep their traits.

use anyhow::{Result, bail, ensure};
use rustdoc_types::{Function, Impl, ItemEnum, Path, Trait};

use super::api::Definition;
use super::assertion::{Assertion, Frame, Implementation};
use super::functions::{impl_header, qualifiers};
use super::paths::if_exported;
use super::syntax::{Printer, prefixed};

/// Traits that are unstable, that callers cannot rely on, or that concern only `catch_unwind`.
const IGNORED: &[&str] = &[
    "Drop",
    "Freeze",
    "RefUnwindSafe",
    "StructuralPartialEq",
    "TrivialClone",
    "UnsafeUnpin",
    "UnwindSafe",
];

pub(super) fn checks<'a>(
    printer: Printer<'_, 'a>,
    path: &str,
    item: Definition<'a>,
    definition: &'a Trait,
) -> Result<Vec<Assertion>> {
    ensure!(
        definition.generics.params.is_empty(),
        "generic traits are not supported"
    );

    // The implementing type has only the released supertraits, so that a new supertrait is an error.
    let supertraits = printer.bounds(&definition.bounds)?;
    let header = Implementation {
        path: path.to_owned(),
        where_clause: prefixed(" where Self: ", supertraits.clone()),
    };
    let mut assertions = implementations(printer, header, item.children(&definition.items))?;

    if !supertraits.is_empty() {
        let function = format!("(value: impl {path}) -> impl {supertraits} {{ value }}");
        assertions.push(Frame::PLAIN_FUNCTION.assert(function));
    }
    if definition.is_dyn_compatible {
        assertions.push(Frame::PLAIN_FUNCTION.assert(format!("(_: &dyn {path}) {{}}")));
    }

    assertions.extend(implemented(printer, item)?);
    Ok(assertions)
}

/// Implements the required methods of a trait. If the trait provides further methods, also implements all of them.
fn implementations(
    printer: Printer<'_, '_>,
    header: Implementation,
    members: Vec<Definition<'_>>,
) -> Result<Vec<Assertion>> {
    let mut all = Vec::new();
    let mut required = Vec::new();

    for member in members {
        let ItemEnum::Function(method) = &member.item.inner else {
            bail!(
                "unsupported kind of trait member: {:?}",
                member.item.inner.item_kind()
            );
        };
        let code = stub(printer, member.name(), method)?;
        if !method.has_body {
            required.push(code.clone());
        }
        all.push(code);
    }

    // Reordering the methods must not produce a new assertion.
    required.sort();
    let mut assertions = vec![Frame::RequiredMethods(header.clone()).assert(required.join("\n"))];

    if all.len() > required.len() {
        let frame = Frame::AllMethods(header);
        assertions.extend(all.into_iter().map(|method| frame.assert(method)));
    }
    Ok(assertions)
}

/// A method that has the released signature and never returns.
fn stub(printer: Printer<'_, '_>, name: &str, method: &Function) -> Result<String> {
    let scope = printer.scope(&method.generics)?;
    let parameters = method.sig.inputs.iter().map(|(name, ty)| {
        let pattern = if name == "self" { "self" } else { "_" };
        Ok(format!("{pattern}: {}", printer.ty(ty)?))
    });

    Ok(format!(
        "{}fn {name}{}({}){}{} {{ unreachable!() }}",
        qualifiers(method),
        scope.parameters(),
        parameters.collect::<Result<Vec<_>>>()?.join(", "),
        printer.output(method.sig.output.as_ref())?,
        scope.where_clause(),
    ))
}

/// Checks the trait implementations of a type, or the implementations of a trait.
pub(super) fn implemented<'a>(printer: Printer<'_, 'a>, item: Definition<'a>) -> Result<Vec<Assertion>> {
    let mut assertions = Vec::new();

    for block in item.impls() {
        if let Some(path) = &block.trait_
            && !IGNORED.contains(&path.path.as_str())
        {
            assertions.extend(if_exported(implements(printer, item, path, block))?);
        }
    }

    Ok(assertions)
}

/// Checks one implementation of the trait at `path`, under the conditions of its `impl` block.
fn implements<'a>(
    printer: Printer<'_, 'a>,
    item: Definition<'a>,
    path: &Path,
    block: &'a Impl,
) -> Result<Assertion> {
    let (scope, self_type) = impl_header(printer, block)?;
    let printer = Printer {
        self_type: &self_type,
        elided: Some("'static"),
        ..printer
    };

    let frame = Frame::Traits {
        signature: format!("{}(value: {self_type})", scope.parameters()),
        where_clause: scope.where_clause(),
    };
    Ok(frame.assert(bound(printer, item, path, block)?))
}

/// The implemented trait as a bound, with its associated types: `FromStr<Err = E>`.
fn bound<'a>(printer: Printer<'_, 'a>, item: Definition<'a>, path: &Path, block: &'a Impl) -> Result<String> {
    let name = printer.path(path)?;
    let mut associated = Vec::new();
    for member in item.children(&block.items) {
        if let ItemEnum::AssocType { type_: Some(ty), .. } = &member.item.inner {
            associated.push(format!("{} = {}", member.name(), printer.ty(ty)?));
        }
    }
    Ok(match (name.strip_suffix('>'), associated.join(", ")) {
        (_, associated) if associated.is_empty() => name,
        (Some(open), associated) => format!("{open}, {associated}>"),
        (None, associated) => format!("{name}<{associated}>"),
    })
}
