//! Parses and renders the text of a template for `templatefile` and `templatestring`.
//!
//! A template can refer only to its own variables.
//!
//! Behavior reference: Terraform `makeRenderTemplateFunc`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diags, Sources};
use ashlar_funcs::FuncError;
use ashlar_syntax::{Expr, is_identifier, parse_template};
use ashlar_value::{Dialect, Marks, Value, describe};

use super::errors::{arg_error, call_error};
use crate::expr::{
    evaluator::{Evaluator, FunctionSet},
    resolve::Frame,
};
use crate::reference::find::traversals;

/// A parsed template with the text it came from.
pub(crate) struct Template {
    pub(crate) expr: Expr,
    sources: Sources,
    /// The marks of the template text, which error details can quote.
    marks: Marks,
}

impl Template {
    /// Parses a template. The error describes the first syntax error and its location.
    pub(crate) fn parse(name: &str, text: &str, marks: Marks) -> Result<Template, String> {
        let mut sources = Sources::new();
        let file = sources.add(name, text);
        let (expr, diags) = parse_template(&sources, file);
        match diags.iter().find(|diag| diag.is_error()) {
            Some(diag) => Err(format_error(diag, &sources, marks)),
            None => Ok(Template { expr, sources, marks }),
        }
    }

    /// Renders a template with the variables of a known, unmarked map or object.
    pub(crate) fn render(
        &self,
        vars: &Value,
        vars_marks: Marks,
        caller: &Evaluator<'_>,
        functions: FunctionSet,
    ) -> Result<Value, FuncError> {
        let _redaction = caller.redact(vars_marks.union(self.marks));
        let names = self
            .bind(vars, caller.inherited.get())
            .map_err(|reason| arg_error(1, reason))?;
        let (eval, mut diags) = (caller.for_template(names, functions), Diags::new());
        let value = eval.expr(&self.expr, &Frame::EMPTY, &mut diags);
        match (diags.iter().find(|diag| diag.is_error()), caller.dialect()) {
            (Some(diag), _) => Err(call_error(format_error(diag, &self.sources, self.marks))),
            (None, Dialect::Terraform) if value.is_null() => {
                Err(call_error("the template result must not be null"))
            }
            (None, _) => Ok(value),
        }
    }

    /// Returns the variables by name, or the first reason that they do not fit this template.
    fn bind<'v>(&self, vars: &'v Value, marks: Marks) -> Result<&'v BTreeMap<Arc<str>, Value>, String> {
        let names = vars
            .as_entries()
            .ok_or("the template variables must be a map or an object")?;
        let invalid = names.keys().filter(|name| !is_identifier(name)).map(|name| {
            let reason = "it is not an identifier";
            format!(
                "a template cannot refer to the key {}: {reason}",
                describe::string(name, marks)
            )
        });
        let used = traversals(&self.expr)
            .into_iter()
            .map(|traversal| &traversal.root);
        let unset = used.filter(|root| !names.contains_key(&root.name)).map(|root| {
            let name = describe::string(&root.name, self.marks);
            let location = format_location(root.span, &self.sources);
            format!("the template uses the variable {name}, which is not set{location}")
        });
        invalid.chain(unset).next().map_or(Ok(names), Err)
    }
}

fn format_error(diag: &ashlar_diag::Diag, sources: &Sources, marks: Marks) -> String {
    let location = diag
        .subject
        .map_or_else(String::new, |span| format_location(span, sources));
    let detail = describe::redacted(diag.detail.trim_end_matches('.'), marks);
    format!("{}: {detail}{location}", diag.summary)
}

fn format_location(span: ashlar_diag::Span, sources: &Sources) -> String {
    sources.place(span).map_or_else(String::new, |location| {
        format!(
            " (at {}:{},{})",
            location.file, location.start.line, location.start.column
        )
    })
}
