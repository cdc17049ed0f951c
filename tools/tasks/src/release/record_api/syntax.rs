//! Prints rustdoc's types, bounds and generics as Rust source, with paths that another crate can use.

use anyhow::{Result, bail};
use rustdoc_types::{
    AssocItemConstraintKind, Crate, FunctionSignature, GenericArg, GenericArgs, GenericBound,
    GenericParamDef, GenericParamDefKind, Generics, Id, Path, PreciseCapturingArg, Term, TraitBoundModifier,
    Type, WherePredicate,
};

use super::api::Api;
use super::paths::public_path;
use super::type_aliases;

/// Prints the types of one crate.
#[derive(Clone, Copy)]
pub(super) struct Printer<'p, 'a> {
    pub(super) api: &'p Api<'a>,
    pub(super) owner: &'a Crate,
    /// The replacement for `Self`.
    pub(super) self_type: &'p str,
    /// The name to give to elided lifetimes.
    pub(super) elided: Option<&'p str>,
    /// The text for each generic parameter of the type alias that is being expanded.
    pub(super) substitutions: &'p [(&'p str, String)],
}

/// The generic parameters and `where` predicates that are in scope.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Scope {
    pub(super) lifetimes: Vec<String>,
    /// The type and const parameters, such as `T` and `const N: usize`. Bounds are among the predicates.
    pub(super) types: Vec<String>,
    pub(super) predicates: Vec<String>,
}

impl Scope {
    /// For example, `<'a, T>`.
    pub(super) fn parameters(&self) -> String {
        angle_brackets(&[self.lifetimes.as_slice(), &self.types].concat())
    }

    /// The type and const parameters as arguments, such as `T` and `N`.
    pub(super) fn type_arguments(&self) -> Vec<String> {
        let names = self
            .types
            .iter()
            .filter_map(|parameter| parameter.split(':').next());
        names
            .map(|name| name.trim_start_matches("const ").to_owned())
            .collect()
    }

    /// Applies a type to the parameters: `Path<'a, T>`.
    pub(super) fn apply(&self, path: &str) -> String {
        format!(
            "{path}{}",
            angle_brackets(&[self.lifetimes.clone(), self.type_arguments()].concat())
        )
    }

    /// For example, `::<T>`.
    pub(super) fn turbofish(&self) -> String {
        prefixed("::", angle_brackets(&self.type_arguments()))
    }

    pub(super) fn where_clause(&self) -> String {
        prefixed(" where ", self.predicates.join(", "))
    }

    /// The signature of a function without a result, after its name: `<T>(value: T) where T: Send`.
    pub(super) fn signature(&self, parameters: &str) -> String {
        format!("{}({parameters}){}", self.parameters(), self.where_clause())
    }

    pub(super) fn join(&self, inner: &Self) -> Self {
        Self {
            lifetimes: [self.lifetimes.as_slice(), &inner.lifetimes].concat(),
            types: [self.types.as_slice(), &inner.types].concat(),
            predicates: [self.predicates.as_slice(), &inner.predicates].concat(),
        }
    }
}

impl Printer<'_, '_> {
    pub(super) fn ty(self, ty: &Type) -> Result<String> {
        Ok(match ty {
            Type::ResolvedPath(path) => self.path(path)?,
            Type::Generic(name) if name == "Self" => self.self_type.to_owned(),
            Type::Primitive(name) if name == "never" => "!".to_owned(),
            Type::Primitive(name) => name.clone(),
            Type::Generic(name) => self.substitute(name),
            Type::Tuple(elements) if elements.len() == 1 => format!("({},)", self.ty(&elements[0])?),
            Type::Tuple(elements) => format!("({})", self.list(elements)?),
            Type::Slice(element) => format!("[{}]", self.ty(element)?),
            Type::Array { type_, len } => format!("[{}; {len}]", self.ty(type_)?),
            Type::BorrowedRef {
                lifetime,
                is_mutable,
                type_,
            } => {
                let lifetime = self.lifetime(lifetime.as_deref().unwrap_or("'_"));
                let lifetime = if lifetime == "'_" {
                    ""
                } else {
                    &format!("{lifetime} ")
                };
                let mutable = if *is_mutable { "mut " } else { "" };
                let target = self.ty(type_)?;
                if matches!(**type_, Type::DynTrait(_) | Type::ImplTrait(_)) && target.contains('+') {
                    format!("&{lifetime}{mutable}({target})")
                } else {
                    format!("&{lifetime}{mutable}{target}")
                }
            }
            Type::DynTrait(object) => {
                let traits = object.traits.iter();
                let mut bounds = traits
                    .map(|bound| Ok(binder(&bound.generic_params) + &self.path(&bound.trait_)?))
                    .collect::<Result<Vec<_>>>()?;
                bounds.extend(object.lifetime.as_deref().map(|name| self.lifetime(name)));
                format!("dyn {}", bounds.join(" + "))
            }
            Type::ImplTrait(bounds) => format!("impl {}", self.bounds(bounds)?),
            Type::FunctionPointer(pointer) => {
                let FunctionSignature { inputs, output, .. } = &pointer.sig;
                let call = self.call(inputs.iter().map(|(_, ty)| ty), output.as_ref())?;
                format!("{}fn{call}", binder(&pointer.generic_params))
            }
            Type::QualifiedPath {
                name,
                args: None,
                self_type,
                trait_,
            } => {
                // rustdoc leaves the trait's name empty if the source omits it, as in `T::Item`.
                match trait_.as_ref().filter(|path| !path.path.is_empty()) {
                    Some(path) => format!("<{} as {}>::{name}", self.ty(self_type)?, self.path(path)?),
                    None => format!("<{}>::{name}", self.ty(self_type)?),
                }
            }
            other => bail!("unsupported type: {other:?}"),
        })
    }

    pub(super) fn path(self, path: &Path) -> Result<String> {
        let name = match self.api.foreign_path(self.owner, path.id)? {
            Some(definition) => public_path(definition),
            None => match self.api.primary_path(self.owner, path.id) {
                Some(name) => name.to_owned(),
                None => return type_aliases::expand(self, path),
            },
        };
        let arguments = match path.args.as_deref() {
            None => String::new(),
            Some(GenericArgs::Parenthesized { inputs, output }) => self.call(inputs, output.as_ref())?,
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let args = args.iter().map(|argument| match argument {
                    GenericArg::Lifetime(name) => Ok(self.lifetime(name)),
                    GenericArg::Type(ty) => self.ty(ty),
                    GenericArg::Const(constant) => Ok(constant.expr.clone()),
                    GenericArg::Infer => Ok("_".to_owned()),
                });
                let constraints = constraints.iter().map(|constraint| {
                    let name = &constraint.name;
                    match &constraint.binding {
                        AssocItemConstraintKind::Equality(Term::Type(ty)) => {
                            Ok(format!("{name} = {}", self.ty(ty)?))
                        }
                        AssocItemConstraintKind::Constraint(bounds) => {
                            Ok(format!("{name}: {}", self.bounds(bounds)?))
                        }
                        other => bail!("unsupported constraint: {other:?}"),
                    }
                });
                angle_brackets(&args.chain(constraints).collect::<Result<Vec<_>>>()?)
            }
            Some(other) => bail!("unsupported generic arguments: {other:?}"),
        };
        Ok(name + &arguments)
    }

    pub(super) fn bounds(self, bounds: &[GenericBound]) -> Result<String> {
        let bounds = bounds.iter().map(|bound| match bound {
            GenericBound::TraitBound {
                trait_,
                generic_params,
                modifier,
            } => {
                let maybe = if *modifier == TraitBoundModifier::Maybe {
                    "?"
                } else {
                    ""
                };
                Ok(format!("{}{maybe}{}", binder(generic_params), self.path(trait_)?))
            }
            GenericBound::Outlives(name) => Ok(self.lifetime(name)),
            GenericBound::Use(captured) => {
                let names = captured.iter().map(|argument| match argument {
                    PreciseCapturingArg::Lifetime(name) => self.lifetime(name),
                    PreciseCapturingArg::Param(name) => name.clone(),
                });
                Ok(format!("use<{}>", names.collect::<Vec<_>>().join(", ")))
            }
        });
        Ok(bounds.collect::<Result<Vec<_>>>()?.join(" + "))
    }

    pub(super) fn scope(self, generics: &Generics) -> Result<Scope> {
        let mut scope = Scope::default();
        let mut constraints = Vec::new();
        for GenericParamDef { name, kind } in &generics.params {
            match kind {
                GenericParamDefKind::Lifetime { .. } if name == "'_" => {}
                GenericParamDefKind::Lifetime { outlives } => {
                    scope.lifetimes.push(name.clone());
                    constraints.push((name.clone(), outlives.join(" + ")));
                }
                // An `impl Trait` argument, which is printed in place.
                GenericParamDefKind::Type {
                    is_synthetic: true, ..
                } => {}
                GenericParamDefKind::Type { bounds, .. } => {
                    scope.types.push(name.clone());
                    constraints.push((name.clone(), self.bounds(bounds)?));
                }
                GenericParamDefKind::Const { type_, .. } => {
                    scope.types.push(format!("const {name}: {}", self.ty(type_)?))
                }
            }
        }
        for predicate in &generics.where_predicates {
            constraints.push(match predicate {
                WherePredicate::BoundPredicate {
                    type_,
                    bounds,
                    generic_params,
                } => (binder(generic_params) + &self.ty(type_)?, self.bounds(bounds)?),
                WherePredicate::LifetimePredicate { lifetime, outlives } => {
                    (lifetime.clone(), outlives.join(" + "))
                }
                other => bail!("unsupported predicate: {other:?}"),
            });
        }
        let constraints = constraints.into_iter().filter(|(_, bounds)| !bounds.is_empty());
        scope.predicates = constraints
            .map(|(subject, bounds)| format!("{subject}: {bounds}"))
            .collect();
        Ok(scope)
    }

    /// For example, ` -> T`.
    pub(super) fn output(self, output: Option<&Type>) -> Result<String> {
        output.map_or(Ok(String::new()), |ty| Ok(format!(" -> {}", self.ty(ty)?)))
    }

    /// The `(A, B) -> C` of a closure or function pointer, which has its own elided lifetimes.
    fn call<'t>(self, inputs: impl IntoIterator<Item = &'t Type>, output: Option<&Type>) -> Result<String> {
        let inner = Self { elided: None, ..self };
        Ok(format!("({}){}", inner.list(inputs)?, inner.output(output)?))
    }

    fn list<'t>(self, types: impl IntoIterator<Item = &'t Type>) -> Result<String> {
        let types = types.into_iter().map(|ty| self.ty(ty));
        Ok(types.collect::<Result<Vec<_>>>()?.join(", "))
    }

    pub(super) fn lifetime(self, name: &str) -> String {
        match self.elided {
            Some(elided) if name == "'_" => elided.to_owned(),
            _ => self.substitute(name),
        }
    }

    fn substitute(self, name: &str) -> String {
        let substitution = self
            .substitutions
            .iter()
            .find(|(parameter, _)| *parameter == name);
        substitution.map_or(name, |(_, text)| text).to_owned()
    }
}

/// The named types in a field's type, such as `Option` and `T` in `Option<T>`.
pub(super) fn referenced_items(ty: &Type) -> Vec<Id> {
    let Type::ResolvedPath(path) = ty else {
        return Vec::new();
    };
    let mut ids = vec![path.id];
    if let Some(GenericArgs::AngleBracketed { args, .. }) = path.args.as_deref() {
        for argument in args {
            if let GenericArg::Type(ty) = argument {
                ids.extend(referenced_items(ty));
            }
        }
    }
    ids
}

/// For example, `for<'a> `.
fn binder(parameters: &[GenericParamDef]) -> String {
    let names: Vec<_> = parameters
        .iter()
        .map(|parameter| parameter.name.clone())
        .collect();
    prefixed("for", angle_brackets(&names))
}

fn angle_brackets(items: &[String]) -> String {
    if items.is_empty() {
        String::new()
    } else {
        format!("<{}>", items.join(", "))
    }
}

/// Empty text stays empty.
pub(super) fn prefixed(prefix: &str, text: String) -> String {
    if text.is_empty() {
        text
    } else {
        format!("{prefix}{text}")
    }
}
