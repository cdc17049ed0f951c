//! Checks functions, methods and associated constants.
//!
//! The check of a function has the released signature and calls the function. It accepts a signature that has become more
//! general, as a released caller would.

use anyhow::{Result, bail};
use rustdoc_types::{Function, Impl, ItemEnum, Type};

use super::api::Definition;
use super::assertion::{Assertion, Frame};
use super::paths::if_exported;
use super::syntax::{Printer, Scope};

/// Names the lifetimes that an `impl` header elides.
const IMPL_LIFETIME: &str = "'outer";
/// Names the lifetime of `&self`, because a free function has other elision rules than a method.
const SELF_LIFETIME: &str = "'this";

/// The generics of an `impl` block, and the type that it is for.
pub(super) fn impl_header(printer: Printer<'_, '_>, block: &Impl) -> Result<(Scope, String)> {
    let self_type = Printer {
        elided: Some(IMPL_LIFETIME),
        ..printer
    }
    .ty(&block.for_)?;
    let mut scope = Printer {
        self_type: &self_type,
        ..printer
    }
    .scope(&block.generics)?;
    if self_type.contains(IMPL_LIFETIME) {
        scope.lifetimes.push(IMPL_LIFETIME.to_owned());
    }
    Ok((scope, self_type))
}

/// Checks the public members of an inherent `impl` block.
pub(super) fn members<'a>(
    printer: Printer<'_, 'a>,
    item: Definition<'a>,
    block: &'a Impl,
) -> Result<Vec<Assertion>> {
    let (scope, self_type) = impl_header(printer, block)?;
    let printer = Printer {
        self_type: &self_type,
        ..printer
    };
    let statements = Frame::Statements {
        signature: scope.signature(""),
    };

    let mut assertions = Vec::new();
    for member in item.children(&block.items) {
        let path = format!("<{self_type}>::{}", member.name());
        let typed = match &member.item.inner {
            // The name alone does not compile, because the compiler cannot infer the type arguments without a call.
            ItemEnum::Function(method) if has_type_parameters(method) => {
                Some(call(printer, &scope, &path, method)?)
            }
            ItemEnum::Function(method) => if_exported(call(printer, &scope, &path, method))?,
            ItemEnum::AssocConst { type_, .. } => {
                let ty = if_exported(printer.ty(type_))?;
                ty.map(|ty| statements.assert(format!("let _: {ty} = {path};")))
            }
            other => bail!("unsupported kind of member: {:?}", other.item_kind()),
        };
        assertions.push(typed.unwrap_or_else(|| statements.assert(format!("let _ = {path};"))));
    }
    Ok(assertions)
}

fn has_type_parameters(function: &Function) -> bool {
    let mut parameters = function.generics.params.iter();
    parameters.any(|parameter| !parameter.name.starts_with('\''))
}

/// A function that has the signature of `callee` and calls it by `path`. `outer` holds the generics of its `impl` block.
pub(super) fn call(
    printer: Printer<'_, '_>,
    outer: &Scope,
    path: &str,
    callee: &Function,
) -> Result<Assertion> {
    let own = printer.scope(&callee.generics)?;
    let mut scope = outer.join(&own);
    let borrowed = Printer {
        elided: Some(SELF_LIFETIME),
        ..printer
    };
    let borrows_self = matches!(
        callee.sig.inputs.first(),
        Some((name, Type::BorrowedRef { lifetime: None, .. })) if name == "self"
    );
    let output = if borrows_self { borrowed } else { printer }.output(callee.sig.output.as_ref())?;
    let returns_borrow = output.contains(SELF_LIFETIME);
    if returns_borrow {
        scope.lifetimes.push(SELF_LIFETIME.to_owned());
    }

    let (mut parameters, mut arguments) = (Vec::new(), Vec::new());
    for (index, (_, ty)) in callee.sig.inputs.iter().enumerate() {
        let printer = if index == 0 && returns_borrow {
            borrowed
        } else {
            printer
        };
        parameters.push(format!("a{index}: {}", printer.ty(ty)?));
        arguments.push(format!("a{index}"));
    }

    let text = format!(
        "{}({}){output}{} {{ {path}{}({}){} }}",
        scope.parameters(),
        parameters.join(", "),
        scope.where_clause(),
        own.turbofish(),
        arguments.join(", "),
        if callee.header.is_async { ".await" } else { "" },
    );
    let qualifiers = qualifiers(callee).to_owned();
    Ok(Frame::Function { qualifiers }.assert(text))
}

/// The text before `fn`.
pub(super) fn qualifiers(function: &Function) -> &'static str {
    match (function.header.is_const, function.header.is_async) {
        (true, _) => "const ",
        (_, true) => "async ",
        _ => "",
    }
}
