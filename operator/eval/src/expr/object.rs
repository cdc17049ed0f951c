//! Object constructors, and the strings and objects of JSON syntax.
//!
//! The marks of the keys apply to the whole object. In native syntax, the last of several equal keys wins. An unknown
//! key makes the object and its type unknown.
//!
//! Behavior reference: HCL `ObjectConsExpr`, `ObjectConsKeyExpr` and `json/structure.go`.

use std::collections::BTreeMap;

use ashlar_diag::{Diag, Diags};
use ashlar_syntax::{ExprKind, JsonObject, JsonString, ObjectItem, ObjectKey};
use ashlar_value::{Marks, Value, describe};

use super::evaluator::Evaluator;
use super::resolve::{Frame, RootNames};
use super::string_conversion::StringConversion;

impl Evaluator<'_> {
    pub(crate) fn object(&self, items: &[ObjectItem], frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let mut marks = Marks::NONE;
        let field = |item: &ObjectItem| {
            let key = match self.object_key(&item.key, frame, diags) {
                Some(key) => {
                    let (key, key_marks) = key.unmark();
                    marks = marks.union(key_marks);
                    StringConversion::of_nullable(&key)
                }
                None => StringConversion::Unknown,
            };
            let value = self.expr(&item.value, frame, diags);
            if let Some(error) = key_error(&key, item) {
                diags.push(error);
            }
            (key, value)
        };

        let fields: Vec<_> = items.iter().map(field).collect();
        object_from(fields, marks)
    }

    /// Returns `None` if the key has errors.
    fn object_key(&self, key: &ObjectKey, frame: &Frame<'_>, diags: &mut Diags) -> Option<Value> {
        match (&key.expr.kind, key.keyword()) {
            (ExprKind::Traversal(word), Some(_)) => Some(Value::shared_string(&word.root.name)),
            (_, Some(literal)) => Some(Value::string(literal)),
            (ExprKind::Traversal(_), None) if !key.forced => {
                let detail = "This key could be a reference or literal text. Write (a.b) for the value of a.b, or \
                    \"a.b\" for the text itself.";
                diags.push(Diag::error("Ambiguous attribute key", detail).at(key.expr.span));
                None
            }
            _ => self.try_expr(&key.expr, frame, diags),
        }
    }
}

/// Builds an object with the marks of its keys. Unless every key is known, even the type of the result is unknown.
pub(crate) fn object_from(
    fields: impl IntoIterator<Item = (StringConversion, Value)>,
    key_marks: Marks,
) -> Value {
    let named = fields.into_iter().map(|field| match field {
        (StringConversion::Known(name), value) => Some((name, value)),
        _ => None,
    });
    let attributes: Option<BTreeMap<_, _>> = named.collect();
    attributes.map_or_else(Value::dynamic, |attributes| {
        Value::object_of(attributes).with_marks(key_marks)
    })
}

fn key_error(key: &StringConversion, item: &ObjectItem) -> Option<Diag> {
    match key {
        StringConversion::Known(_) | StringConversion::Unknown => None,
        StringConversion::Null => {
            Some(Diag::error("Null value as key", "An object key must not be null.").at(item.value.span))
        }
        StringConversion::Invalid(reason) => {
            let detail = format!("An object key must be a string: {reason}.");
            Some(Diag::error("Incorrect key type", detail).at(item.key.expr.span))
        }
    }
}

impl Evaluator<'_> {
    /// In a constant, a JSON string is literal text. Elsewhere it is a template.
    pub(crate) fn json_string(&self, string: &JsonString, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let template = match self.root {
            RootNames::Constant => Ok(None),
            RootNames::Module { .. } | RootNames::Plain { .. } => string.template(),
        };
        match template {
            Ok(None) => Value::string(string.text()),
            Ok(Some(expr)) => self.expr(expr, frame, diags),
            Err(errors) => {
                diags.extend(errors.iter().cloned());
                Value::dynamic()
            }
        }
    }

    /// Unlike in native syntax, the keys must be unique.
    pub(crate) fn json_object(&self, object: &JsonObject, frame: &Frame<'_>, diags: &mut Diags) -> Value {
        let mut fields = BTreeMap::new();
        let mut marks = Marks::NONE;
        for item in &object.items {
            let (key, key_marks) = self.expr(&item.key, frame, diags).unmark();
            let key = StringConversion::of(&key);
            let value = self.expr(&item.value, frame, diags);
            marks = marks.union(key_marks);

            match self.json_key_error(&key, marks, &fields) {
                Some(error) => diags.push(error.at(item.key.span)),
                None => {
                    fields.insert(key, value);
                }
            }
        }
        object_from(fields, marks)
    }

    /// Explains why a property cannot be added to `fields`. The object is built without such properties.
    fn json_key_error(
        &self,
        key: &StringConversion,
        marks: Marks,
        fields: &BTreeMap<StringConversion, Value>,
    ) -> Option<Diag> {
        let invalid = |reason: &str| {
            Diag::error(
                "Invalid object key expression",
                format!("An object key must be a string: {reason}."),
            )
        };

        match key {
            StringConversion::Null => Some(invalid("the key is null")),
            StringConversion::Invalid(reason) => Some(invalid(reason)),
            StringConversion::Known(name) if fields.contains_key(key) => {
                // The message must not reveal a sensitive key. An enclosing construct may have removed the key's marks,
                // so those marks count too. The keys of a constant are literal source text, so they inherit none.
                let inherited = match self.root {
                    RootNames::Constant => Marks::NONE,
                    _ => self.inherited.get(),
                };
                let name = describe::string(name, marks.union(inherited));
                let detail = format!("The key {name} appears more than once in this object.");
                Some(Diag::error("Duplicate object attribute", detail))
            }
            StringConversion::Known(_) | StringConversion::Unknown => None,
        }
    }
}
