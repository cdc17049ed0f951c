//! Checks that another crate can implement the product's traits, and that the product's types keep their traits.

use anyhow::{Result, bail, ensure};
use rustdoc_types::{Function, Impl, ItemEnum, Path, Trait};

use super::api::Definition;
use super::checks::{Detail, function};
use super::functions::{call, has_type_parameters, impl_header, qualifiers};
use super::paths::Unexported;
use super::syntax::{Printer, Scope};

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
    detail: Detail,
) -> Result<String> {
    ensure!(
        definition.generics.params.is_empty(),
        "generic traits are not supported"
    );
    let mut methods = Vec::new();
    for member in item.children(&definition.items) {
        match &member.item.inner {
            ItemEnum::Function(method) => methods.push((member.name(), method)),
            other => bail!("unsupported kind of trait member: {:?}", other.item_kind()),
        }
    }
    if detail == Detail::Names {
        return names(printer, path, &methods);
    }

    let mut code = implementation(printer, "AllMethods", path, definition, &methods)?;
    if methods.iter().any(|(_, method)| method.has_body) {
        methods.retain(|(_, method)| !method.has_body);
        code += &implementation(printer, "RequiredMethods", path, definition, &methods)?;
    }
    if !definition.bounds.is_empty() {
        let bounds = printer.bounds(&definition.bounds)?;
        code += &format!("fn supertraits(value: impl {path}) -> impl {bounds} {{ value }}\n");
    }
    if definition.is_dyn_compatible {
        code += &format!("fn object(_: &dyn {path}) {{}}\n");
    }
    Ok(code + &implemented(printer, item)?)
}

fn names(printer: Printer<'_, '_>, path: &str, methods: &[(&str, &Function)]) -> Result<String> {
    let scope = Scope {
        types: vec!["This".to_owned()],
        predicates: vec![format!("This: {path}")],
        ..Scope::default()
    };
    let (mut statements, mut calls) = (String::new(), String::new());
    for (name, method) in methods {
        let path = format!("This::{name}");
        if has_type_parameters(method) {
            calls += &call(
                Printer {
                    self_type: "This",
                    ..printer
                },
                &scope,
                &path,
                method,
            )?;
        } else {
            statements += &format!("let _ = {path};\n");
        }
    }
    Ok(function("methods", &scope, "", &statements) + &calls)
}

/// Implements the trait for a type that has only the released supertraits, so that a new supertrait is an error.
fn implementation(
    printer: Printer<'_, '_>,
    name: &str,
    path: &str,
    definition: &Trait,
    methods: &[(&str, &Function)],
) -> Result<String> {
    let bounds = printer.bounds(&definition.bounds)?;
    let mut code = format!("struct {name}<T>(T);\nimpl<T> {path} for {name}<T>");
    if !bounds.is_empty() {
        code += &format!(" where Self: {bounds}");
    }
    code += " {\n";
    for (name, method) in methods {
        let scope = printer.scope(&method.generics)?;
        let parameters = method.sig.inputs.iter().map(|(name, ty)| {
            let pattern = if name == "self" { "self" } else { "_" };
            Ok(format!("{pattern}: {}", printer.ty(ty)?))
        });
        code += &format!(
            "{} fn {name}{}({}){}{} {{ unreachable!() }}\n",
            qualifiers(method),
            scope.parameters(),
            parameters.collect::<Result<Vec<_>>>()?.join(", "),
            printer.output(method.sig.output.as_ref())?,
            scope.where_clause(),
        );
    }
    Ok(code + "}\n")
}

/// Traits that one type implements under the same conditions.
struct Group {
    scope: Scope,
    self_type: String,
    bounds: Vec<String>,
}

/// Checks the trait implementations of a type, or the implementations of a trait.
pub(super) fn implemented<'a>(printer: Printer<'_, 'a>, item: Definition<'a>) -> Result<String> {
    let mut groups: Vec<Group> = Vec::new();
    for implementation in item.impls() {
        let Some(path) = &implementation.trait_ else {
            continue;
        };
        if IGNORED.contains(&path.path.as_str()) {
            continue;
        }
        let printed = impl_header(printer, implementation).and_then(|(scope, self_type)| {
            let named = Printer {
                self_type: &self_type,
                elided: Some("'static"),
                ..printer
            };
            let bound = bound(named, item, path, implementation)?;
            Ok((scope, self_type, bound))
        });
        let (scope, self_type, bound) = match printed {
            // Another crate cannot name this implementation.
            Err(error) if error.is::<Unexported>() => continue,
            printed => printed?,
        };
        let same_conditions = |group: &&mut Group| {
            group.self_type == self_type
                && group.scope.types == scope.types
                && group.scope.predicates == scope.predicates
        };
        match groups.iter_mut().find(same_conditions) {
            Some(group) => {
                group.bounds.push(bound);
                group.scope.lifetimes.extend(scope.lifetimes);
                group.scope.lifetimes.sort();
                group.scope.lifetimes.dedup();
            }
            None => groups.push(Group {
                scope,
                self_type,
                bounds: vec![bound],
            }),
        }
    }
    let checks = groups.iter().enumerate().map(|(index, group)| {
        format!(
            "fn traits_{index}{}(value: {}) -> impl {}{} {{ value }}\n",
            group.scope.parameters(),
            group.self_type,
            group.bounds.join(" + "),
            group.scope.where_clause(),
        )
    });
    Ok(checks.collect())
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
