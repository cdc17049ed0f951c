//! The definition of a built-in function: its signature, documentation and implementation.
//!
//! Each module in `families` has a table of these definitions. An entry sets the fields that are specific to its
//! function, and takes the others from a constant such as [`PURE`]:
//!
//! ```text
//! Builtin {
//!     name: "trimspace",
//!     doc: "Removes white space from both ends of a string.",
//!     params: &[text("str")],
//!     examples: &[r#"trimspace(" a ") == "a""#],
//!     code: Code::Run(|args| Ok(Value::string(args.text(0)?.trim()))),
//!     ..RETURNS_STRING
//! }
//! ```
//!
//! Three terms recur. A value is *unknown* if only the apply determines it. It is *dynamic* if not even its type is
//! known, which also holds for a plain `null`. A *mark* flags a value as sensitive, ephemeral or deprecated.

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

    /// Returns the type of the result when nothing is known about the arguments but their declared types.
    pub fn result_type(&self) -> Type {
        let params: Vec<&Param> = self.params.iter().chain(&self.variadic).collect();

        // Only the declared types are known, so the argument of an `any` parameter is dynamic. As in Terraform, a
        // dynamic argument makes the result dynamic too, unless the parameter has the `dynamic` flag. The evaluator
        // does not apply this rule to special forms (`Code::Form`).
        let rejects_dynamic_argument = params.iter().any(|param| param.ty == Ty::Any && !param.dynamic);
        if rejects_dynamic_argument && matches!(self.code, Code::Run(_)) {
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

/// The default fields for a table entry: a pure function of both dialects, whose result is never null.
///
/// An entry must set `name` and `doc`. It must also set `code`, unless it is a special form, which the evaluator
/// implements. The default is [`Code::Form`] only because that variant needs no implementation.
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
/// The four flags state which special arguments the implementation handles itself. If a flag is false,
/// [`call`](crate::call()) handles that case instead:
///
/// | Flag | Argument | Effect if the flag is false |
/// |---|---|---|
/// | `null` | Null | The call fails |
/// | `unknown` | Unknown | The implementation does not run, and the result is unknown |
/// | `dynamic` | Of unknown type | The implementation does not run, and the result is unknown and has no known type |
/// | `marked` | Marked, at any depth | The marks are removed from the argument and added to the result |
///
/// A known collection that contains unknown elements counts as known.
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

/// A parameter whose flags are all false. The `allow_` methods set them.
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

/// The type of a parameter or result in a table. A [`Type`] allocates its element type, so a constant cannot contain a
/// collection type. This enum uses static references instead, and has no objects or tuples.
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

/// Determines the type of a function's result when the implementation does not run, because an argument is unknown.
#[derive(Clone, Copy)]
pub enum TypeRule {
    /// A fixed type.
    Is(Ty),
    /// A function that computes the type from the arguments, and rejects those that are already known to be invalid.
    ///
    /// A call runs either this function or the implementation, never both. The implementation must therefore perform the
    /// same checks itself.
    By(fn(&Args<'_>) -> Result<Type, FuncError>),
}

/// The external inputs that a function's result depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purity {
    /// The result depends only on the arguments.
    Pure,
    /// The result depends on files, which must be the same when planning and applying.
    Files,
    /// The result depends on the time at which the plan was created.
    PlanTime,
    /// The result depends on the current time or on randomness, so it is unknown while planning.
    Impure,
}

/// The implementation of a function.
#[derive(Clone, Copy)]
pub enum Code {
    /// A function of the evaluated arguments.
    Run(fn(&Args<'_>) -> Result<Value, FuncError>),
    /// A *special form*, such as `try` or `templatefile`. It evaluates expressions itself, so `ashlar-eval` implements
    /// it, and the table holds only its signature and documentation.
    Form,
}
