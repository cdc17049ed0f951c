//! Checks functions, methods and associated constants.
//!
//! The check of a function has the released signature and calls the function. It accepts a signature that has become more
//! general, as a released caller would.

use anyhow::{Result, bail};
use rustdoc_types::{Function, Impl, ItemEnum, Type};

use super::api::Definition;
use super::checks::{Detail, function, typed};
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
    detail: Detail,
) -> Result<String> {
    let (scope, self_type) = impl_header(printer, block)?;
    let printer = Printer {
        self_type: &self_type,
        ..printer
    };
    let mut code = String::new();
    for member in item.children(&block.items) {
        let path = format!("<{self_type}>::{}", member.name());
        let check_name = format!("name_{}", member.name().to_lowercase());
        let name_only = function(&check_name, &scope, "", &format!("let _ = {path};\n"));
        code += &match &member.item.inner {
            // Without a call, the compiler cannot infer the type arguments.
            ItemEnum::Function(method) if has_type_parameters(method) => {
                call(printer, &scope, &path, method)?
            }
            ItemEnum::Function(method) => typed(detail, &name_only, || call(printer, &scope, &path, method))?,
            ItemEnum::AssocConst { type_, .. } => typed(detail, &name_only, || {
                let statement = format!("let _: {} = {path};\n", printer.ty(type_)?);
                Ok(function(&check_name, &scope, "", &statement))
            })?,
            other => bail!("unsupported kind of member: {:?}", other.item_kind()),
        };
    }
    Ok(code)
}

pub(super) fn has_type_parameters(function: &Function) -> bool {
    let mut parameters = function.generics.params.iter();
    parameters.any(|parameter| !parameter.name.starts_with('\''))
}

/// A function that has the signature of `callee` and calls it by `path`. `outer` holds the generics of its `impl` block.
pub(super) fn call(printer: Printer<'_, '_>, outer: &Scope, path: &str, callee: &Function) -> Result<String> {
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
    Ok(format!(
        "{} fn call_{}{}({}){output}{} {{ {path}{}({}){} }}\n",
        qualifiers(callee),
        path.rsplit("::").next().unwrap_or(path),
        scope.parameters(),
        parameters.join(", "),
        scope.where_clause(),
        own.turbofish(),
        arguments.join(", "),
        if callee.header.is_async { ".await" } else { "" },
    ))
}

pub(super) fn qualifiers(function: &Function) -> &'static str {
    match (function.header.is_const, function.header.is_async) {
        (true, _) => "const",
        (_, true) => "async",
        _ => "",
    }
}
