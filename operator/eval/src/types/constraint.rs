//! Parses type constraints: the `type` argument of a block, and the second argument of `convert`.
//!
//! Type keywords are not evaluated, so they are not references.
//!
//! Behavior reference: HCL `ext/typeexpr`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_syntax::{Call, Expr, ExprKind, ObjectItem};
use ashlar_value::{ObjectAttr, ObjectType, Type, Value, convert};

use super::defaults::Defaults;

const INVALID: &str = "Invalid type specification";

/// Limits the nesting of types, so that no input can overflow the stack.
const MAX_DEPTH: u32 = 100;

/// Evaluates the default of an optional attribute. It is a parameter because the evaluator itself parses constraints.
type Evaluate = fn(&Expr) -> (Value, Diags);

/// A type, and the defaults of its optional attributes.
type Constraint = (Type, Option<Defaults>);

pub(crate) fn parse_constraint(expr: &Expr, evaluate: Evaluate) -> Result<Constraint, Diags> {
    let mut diags = Diags::new();
    let inner = constructor_in_json(expr);
    let (ty, defaults) = parse(inner.as_ref().unwrap_or(expr), 0, evaluate, &mut diags);
    if diags.has_errors() {
        Err(diags)
    } else {
        Ok((ty, defaults))
    }
}

/// Parses a type constructor inside a JSON string.
fn constructor_in_json(expr: &Expr) -> Option<Expr> {
    let (inner, errors) = expr.parse_json_string()?;
    let is_call = errors.is_empty() && as_call(&inner).is_some();
    is_call.then_some(Expr {
        span: expr.span,
        ..inner
    })
}

fn invalid_type(detail: impl Into<String>, span: Span) -> Diag {
    Diag::error(INVALID, detail).at(span)
}

/// A type keyword or constructor name.
enum Keyword {
    Simple(Type),
    Collection(fn(Type) -> Type),
    Tuple,
    Object,
}

impl Keyword {
    fn parse(keyword: &str) -> Option<Self> {
        Some(match keyword {
            "any" => Self::Simple(Type::Dynamic),
            "bool" => Self::Simple(Type::Bool),
            "number" => Self::Simple(Type::Number),
            "string" => Self::Simple(Type::String),
            "list" => Self::Collection(Type::list),
            "map" => Self::Collection(Type::map),
            "set" => Self::Collection(Type::set),
            "tuple" => Self::Tuple,
            "object" => Self::Object,
            _ => return None,
        })
    }

    /// Describes the arguments that the keyword requires.
    fn usage(&self, name: &str) -> String {
        let argument = match self {
            Self::Simple(_) => return format!("The type {name} takes no arguments."),
            Self::Collection(_) => "its element type as one argument, as in list(string)",
            Self::Tuple => "its element types as one argument, as in tuple([string, number])",
            Self::Object => "its attribute types as one argument, as in object({ name = string })",
        };
        format!("The {name} type requires {argument}.")
    }
}

fn report(diags: &mut Diags, diag: Diag) -> Constraint {
    diags.push(diag);
    (Type::Dynamic, None)
}

/// Returns the call, unless it is enclosed in parentheses.
fn as_call(expr: &Expr) -> Option<&Call> {
    match &expr.kind {
        ExprKind::Call(call) => Some(call),
        _ => None,
    }
}

/// Parses a constraint. An invalid one is reported and counts as `any`.
fn parse(expr: &Expr, depth: u32, evaluate: Evaluate, diags: &mut Diags) -> Constraint {
    if depth >= MAX_DEPTH {
        let detail = format!("Types can be nested at most {MAX_DEPTH} levels deep.");
        return report(diags, invalid_type(detail, expr.span));
    }

    let arguments = as_call(expr).map(|call| &*call.args);
    match (keyword_name(expr).and_then(Keyword::parse), arguments) {
        (Some(Keyword::Simple(ty)), None) => (ty, None),
        (Some(Keyword::Collection(wrap)), Some([element])) => {
            let (element, defaults) = parse(element, depth + 1, evaluate, diags);
            (wrap(element), defaults.map(Defaults::of_elements))
        }
        (Some(Keyword::Tuple), Some([argument])) if let ExprKind::Tuple { items, .. } = &argument.kind => {
            let (types, defaults): (Vec<_>, Vec<_>) = items
                .iter()
                .map(|item| parse(item, depth + 1, evaluate, diags))
                .unzip();
            let defaults = (0..)
                .zip(defaults)
                .filter_map(|(index, defaults)| Some((index, defaults?)));
            (Type::tuple(types), Defaults::of_tuple(defaults.collect()))
        }
        (Some(Keyword::Object), Some([argument])) if let ExprKind::Object { items, .. } = &argument.kind => {
            object(items, expr.span, depth + 1, evaluate, diags)
        }
        _ => report(diags, constraint_error(expr)),
    }
}

/// The keyword, or the name of the called constructor.
fn keyword_name(expr: &Expr) -> Option<&str> {
    expr.keyword().or(as_call(expr).map(|call| &*call.name.name))
}

/// Returns the error for an expression that is not a valid constraint.
fn constraint_error(expr: &Expr) -> Diag {
    let Some(name) = keyword_name(expr) else {
        let detail = "Expected string, number, bool, any or a type constructor such as list(string).";
        return invalid_type(detail, expr.span);
    };

    match (Keyword::parse(name), as_call(expr)) {
        (Some(keyword), None) => invalid_type(keyword.usage(name), expr.span),
        (Some(keyword), Some(call)) => {
            let parentheses = call.open.to(call.close);
            let (subject, context) = match (&keyword, &*call.args) {
                (Keyword::Simple(_), _) => (parentheses, None),
                (_, []) => (parentheses, Some(parentheses)),
                (Keyword::Object, [argument]) => (argument.span, Some(expr.span)),
                (_, [argument]) => (argument.span, None),
                (_, [_, extra]) => (extra.span, Some(parentheses)),
                (_, [_, extra, .., last]) => (extra.span.to(last.span), Some(parentheses)),
            };
            Diag {
                context,
                ..invalid_type(keyword.usage(name), subject)
            }
        }
        (None, Some(call)) if name == "optional" => invalid_type(
            "The optional modifier is allowed only on the attributes of an object type.",
            call.name.span,
        ),
        (None, Some(_)) => invalid_type(
            format!("Unknown type constructor {name:?}. Use list, set, map, tuple or object."),
            expr.span,
        ),
        (None, None) => invalid_type(
            format!(
                "Unknown type {name:?}. Use string, number, bool, any or a constructor such as list(string)."
            ),
            expr.span,
        ),
    }
}

fn object(
    items: &[ObjectItem],
    context: Span,
    depth: u32,
    evaluate: Evaluate,
    diags: &mut Diags,
) -> Constraint {
    let mut members: BTreeMap<Arc<str>, AttributeConstraint> = BTreeMap::new();
    for item in items {
        let key_error = |detail: &str| invalid_type(detail, item.key.expr.span).with_context(context);
        match item.key.keyword() {
            Some(name) if members.contains_key(name) => {
                let detail = format!("The attribute {name:?} appears more than once in this object type.");
                diags.push(key_error(&detail));
            }
            Some(name) => {
                if let Some(member) = AttributeConstraint::parse(&item.value, depth, evaluate, diags) {
                    members.insert(name.into(), member);
                }
            }
            None => {
                let detail = "Each key of an object type must be an unquoted attribute name.";
                diags.push(key_error(detail));
            }
        }
    }

    let attrs = members.iter().map(|(name, member)| ObjectAttr {
        name: name.clone(),
        ty: member.ty.clone(),
        optional: member.optional,
    });
    let ty = Type::Object(Arc::new(ObjectType::new(attrs)));

    let values = members
        .iter()
        .filter_map(|(name, member)| Some((name.clone(), member.default.clone()?)))
        .collect();
    let nested = members
        .into_iter()
        .filter_map(|(name, member)| Some((name, member.nested?)));
    (ty, Defaults::of_object(values, nested.collect()))
}

/// An attribute of an object type: `TYPE`, `optional(TYPE)` or `optional(TYPE, DEFAULT)`.
struct AttributeConstraint {
    ty: Type,
    optional: bool,
    default: Option<Value>,
    /// The defaults inside `ty`.
    nested: Option<Defaults>,
}

impl AttributeConstraint {
    /// Parses the type of an attribute. If `optional` has an invalid default or extra arguments, the attribute stays
    /// required. Returns `None` for `optional()`, which names no type.
    fn parse(expr: &Expr, depth: u32, evaluate: Evaluate, diags: &mut Diags) -> Option<Self> {
        let Some(modifier) = as_call(expr).filter(|call| &*call.name.name == "optional") else {
            return Some(Self::required(parse(expr, depth, evaluate, diags)));
        };
        let misuse =
            |detail: &str| invalid_type(detail, modifier.open.to(modifier.close)).with_context(expr.span);

        match &*modifier.args {
            [] => {
                diags.push(misuse(
                    "The optional modifier requires a type, as in optional(string).",
                ));
                None
            }
            [ty] => Some(Self {
                optional: true,
                ..Self::required(parse(ty, depth, evaluate, diags))
            }),
            [ty, default] => {
                let (value, errors) = evaluate(default);
                let is_valid = !errors.has_errors();
                diags.extend(errors);

                let mut attribute = Self::required(parse(ty, depth, evaluate, diags));
                if is_valid {
                    attribute.optional = true;
                    attribute.default = convert_default(&value, &attribute.ty, default.span, diags);
                }
                Some(attribute)
            }
            [ty, ..] => {
                let detail = "Remove the extra arguments. Write optional(TYPE) or optional(TYPE, DEFAULT).";
                diags.push(misuse(detail));
                Some(Self::required(parse(ty, depth, evaluate, diags)))
            }
        }
    }

    fn required((ty, nested): Constraint) -> Self {
        Self {
            ty,
            optional: false,
            default: None,
            nested,
        }
    }
}

fn convert_default(value: &Value, ty: &Type, span: Span, diags: &mut Diags) -> Option<Value> {
    match convert(value, ty) {
        Ok(value) => Some(value),
        Err(error) => {
            let detail = format!(
                "The default value does not match the attribute's type: {}.",
                error.message
            );
            diags.push(Diag::error("Invalid default value for optional attribute", detail).at(span));
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::fixture::{expr, summarize};
    use crate::type_constraint;
    use ashlar_value::{Value, convert};

    fn check(text: &str, expected: Result<&str, &str>) {
        match (type_constraint(&expr(text)), expected) {
            (Ok((ty, _)), Ok(expected)) => assert_eq!(ty.to_string(), expected, "{text}"),
            (Err(diags), Err(expected)) => assert_eq!(summarize(&diags, text)[0], expected, "{text}"),
            (actual, _) => panic!("{text}: {actual:?}"),
        }
    }

    #[test]
    fn constraints() {
        check("list(map(any))", Ok("list(map(any))"));
        check(
            "object({ a = string, b = optional(number, 1) })",
            Ok("object({a = string, b = optional(number)})"),
        );
        check("tuple([string, bool])", Ok("tuple([string, bool])"));
        check("list", Err("Invalid type specification @ list"));
        check("list(string, number)", Err("Invalid type specification @ number"));
        check("strng", Err("Invalid type specification @ strng"));
        check("string(1)", Err("Invalid type specification @ (1)"));
        check(
            "object({ \"a\" = string })",
            Err("Invalid type specification @ \"a\""),
        );
        check(
            "object({ a = optional(number, \"x\") })",
            Err("Invalid default value for optional attribute @ \"x\""),
        );
        check("optional(string)", Err("Invalid type specification @ optional"));
    }

    #[test]
    fn defaults_fill_what_is_missing_or_null() {
        let text = "list(object({ a = optional(string, \"d\"), b = optional(object({ c = \
            optional(number, 1) }), {}) }))";
        let (ty, defaults) = type_constraint(&expr(text)).unwrap();
        let input = Value::tuple(vec![
            Value::object([("a", Value::null(ashlar_value::Type::Dynamic))]),
            Value::object([
                ("a", Value::string("x")),
                ("b", Value::null(ashlar_value::Type::Dynamic)),
            ]),
        ]);
        let filled = convert(&defaults.unwrap().apply(&input), &ty).unwrap();
        let inner = || Value::object([("c", Value::number(1i64))]);
        let expected = vec![
            Value::object([("a", Value::string("d")), ("b", inner())]),
            Value::object([("a", Value::string("x")), ("b", inner())]),
        ];
        assert_eq!(filled.as_items().unwrap(), expected);
    }
}
