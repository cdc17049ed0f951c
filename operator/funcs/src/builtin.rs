//! The definition of a built-in function: its signature, documentation and implementation.

use ashlar_value::{Dialect, Marks, Type, Value};

use crate::{Args, EmptyContext, FuncError};

/// A built-in function.
pub struct Builtin {
    /// The name used in expressions.
    pub name: &'static str,
    /// The description in the manual.
    pub doc: &'static str,
    /// The dialect that this definition is restricted to, or `None` if it applies to both.
    pub only: Option<Dialect>,
    /// The positional parameters.
    pub params: &'static [Param],
    /// The parameter for any additional arguments.
    pub variadic: Option<Param>,
    /// The type of the result.
    pub result: TypeRule,
    /// Whether the result is guaranteed not to be null, even while it is unknown.
    pub not_null: bool,
    /// The external inputs that the result depends on.
    pub purity: Purity,
    /// Example expressions for the manual. Each must evaluate to true.
    pub examples: &'static [&'static str],
    /// The implementation.
    pub code: Code,
}

impl Builtin {
    /// Whether this definition applies to the dialect.
    pub fn is_in(&self, dialect: Dialect) -> bool {
        self.only.is_none_or(|only| only == dialect)
    }

    /// The result type when all arguments are unknown. As in Terraform, it is dynamic if the function needs the
    /// concrete type of an `any` argument.
    pub fn result_type(&self) -> Type {
        let params: Vec<&Param> = self.params.iter().chain(&self.variadic).collect();
        let needs_type = params.iter().any(|param| param.ty == Ty::Any && !param.dynamic);
        if needs_type && matches!(self.code, Code::Run(_)) {
            return Type::Dynamic;
        }

        match self.result {
            TypeRule::Is(ty) => ty.to_type(),
            TypeRule::By(rule) => {
                let values: Vec<Value> = params
                    .iter()
                    .map(|param| Value::unknown(param.ty.to_type()))
                    .collect();
                let marks = vec![Marks::NONE; values.len()];
                rule(&Args::new(&values, &marks, &EmptyContext)).unwrap_or(Type::Dynamic)
            }
        }
    }

    /// The parameter that receives the argument at `index`.
    pub fn param(&self, index: usize) -> Option<&Param> {
        self.params.get(index).or(self.variadic.as_ref())
    }
}

/// Defaults for a pure function whose result is never null.
pub(crate) const PURE: Builtin = Builtin {
    name: "",
    doc: "",
    only: None,
    params: &[],
    variadic: None,
    result: TypeRule::Is(Ty::Any),
    not_null: true,
    purity: Purity::Pure,
    examples: &[],
    code: Code::Form,
};

/// Like [`PURE`], for a function that returns a string.
pub(crate) const RETURNS_STRING: Builtin = Builtin {
    result: TypeRule::Is(Ty::String),
    ..PURE
};

/// A function parameter.
///
/// By default, a null argument is an error, and an unknown value or type makes the result unknown without running the
/// implementation. Marks, including nested ones, move from the argument to the result. Each flag disables one of these
/// rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Param {
    /// The name used in diagnostics.
    pub name: &'static str,
    /// The type that the argument is converted to.
    pub ty: Ty,
    /// Whether the implementation accepts null.
    pub null: bool,
    /// Whether the implementation accepts unknown values.
    pub unknown: bool,
    /// Whether the implementation accepts values of unknown type.
    pub dynamic: bool,
    /// Whether the implementation receives marked values. It must then propagate the marks to its result.
    pub marked: bool,
}

/// A parameter of any type.
pub(crate) const fn any(name: &'static str) -> Param {
    param(name, Ty::Any)
}

/// A string parameter.
pub(crate) const fn text(name: &'static str) -> Param {
    param(name, Ty::String)
}

/// A number parameter.
pub(crate) const fn number(name: &'static str) -> Param {
    param(name, Ty::Number)
}

pub(crate) const fn param(name: &'static str, ty: Ty) -> Param {
    Param {
        name,
        ty,
        null: false,
        unknown: false,
        dynamic: false,
        marked: false,
    }
}

impl Param {
    pub(crate) const fn allow_null(self) -> Self {
        Self { null: true, ..self }
    }

    pub(crate) const fn allow_unknown(self) -> Self {
        Self {
            unknown: true,
            ..self
        }
    }

    pub(crate) const fn allow_dynamic(self) -> Self {
        Self {
            dynamic: true,
            ..self
        }
    }

    pub(crate) const fn allow_marked(self) -> Self {
        Self { marked: true, ..self }
    }
}

/// A subset of [`Type`] that can be written in constants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ty {
    /// `any`
    Any,
    /// `bool`
    Bool,
    /// `number`
    Number,
    /// `string`
    String,
    /// `list(…)`
    List(&'static Ty),
    /// `set(…)`
    Set(&'static Ty),
    /// `map(…)`
    Map(&'static Ty),
}

impl Ty {
    /// Converts to the equivalent [`Type`].
    pub fn to_type(self) -> Type {
        match self {
            Ty::Any => Type::Dynamic,
            Ty::Bool => Type::Bool,
            Ty::Number => Type::Number,
            Ty::String => Type::String,
            Ty::List(element) => Type::list(element.to_type()),
            Ty::Set(element) => Type::set(element.to_type()),
            Ty::Map(element) => Type::map(element.to_type()),
        }
    }
}

/// Determines the type of a function's result.
#[derive(Clone, Copy)]
pub enum TypeRule {
    /// A fixed type.
    Is(Ty),
    /// Computes the type from arguments that may be unknown, and rejects those that are already invalid. It is called
    /// only if the implementation does not run, so the implementation must perform the same checks.
    By(fn(&Args<'_>) -> Result<Type, FuncError>),
}

/// The external inputs that a function's result depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purity {
    /// The result depends only on the arguments.
    Pure,
    /// Files, which must be the same when planning and applying.
    Files,
    /// The time of the plan.
    PlanTime,
    /// The clock or randomness: unknown while planning.
    Impure,
}

/// The implementation of a function.
#[derive(Clone, Copy)]
pub enum Code {
    /// A function of the evaluated arguments.
    Run(fn(&Args<'_>) -> Result<Value, FuncError>),
    /// A special form, such as `try` or `templatefile`, which the evaluator implements because it evaluates
    /// expressions.
    Form,
}
