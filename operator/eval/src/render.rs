//! Templates held as text: what `templatefile` and `templatestring` render.
//!
//! A template sees its own variables and nothing else of the module. Source: Terraform `makeRenderTemplateFunc`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::Sources;
use ashlar_funcs::FuncError;
use ashlar_syntax::{Expr, is_identifier, parse_template};
use ashlar_value::{Dialect, Marks, Value, describe};

use crate::{
    evaluate::{Eval, Functions, evaluate_plain},
    finder,
    forms::{arg_error, call_error},
};

/// A parsed template with the text it came from.
pub(crate) struct Template {
    pub(crate) expr: Expr,
    sources: Sources,
    /// The marks of the template text, which error details can quote.
    marks: Marks,
}

/// Parses a template; the error tells the first fault and its place.
pub(crate) fn parse(name: &str, text: &str, marks: Marks) -> Result<Template, String> {
    let mut sources = Sources::new();
    let file = sources.add(name, text);
    let (expr, diags) = parse_template(&sources, file);
    match diags.iter().find(|diag| diag.is_error()) {
        Some(diag) => Err(told(diag, &sources, marks)),
        None => Ok(Template { expr, sources, marks }),
    }
}

/// Renders a template with the variables of a known, unmarked map or object.
pub(crate) fn run(
    template: &Template,
    vars: &Value,
    vars_marks: Marks,
    caller: &Eval<'_>,
    functions: Functions,
) -> Result<Value, FuncError> {
    let _redaction = caller.redact(vars_marks.union(template.marks));
    let names = template
        .bind(vars, caller.inherited.get())
        .map_err(|why| arg_error(1, why))?;
    let (value, diags) = evaluate_plain(&template.expr, names, caller, functions);
    match (diags.iter().find(|diag| diag.is_error()), caller.dialect()) {
        (Some(diag), _) => Err(call_error(told(diag, &template.sources, template.marks))),
        (None, Dialect::Terraform) if value.is_null() => {
            Err(call_error("the template result must not be null"))
        }
        (None, _) => Ok(value),
    }
}

impl Template {
    /// Returns the variables by name, or the first reason that they do not fit this template.
    fn bind<'v>(&self, vars: &'v Value, marks: Marks) -> Result<&'v BTreeMap<Arc<str>, Value>, String> {
        let names = vars
            .as_entries()
            .ok_or("the template variables must be a map or an object")?;
        let invalid = names.keys().filter(|name| !is_identifier(name)).map(|name| {
            let why = "a name must start with a letter and contain only letters, digits and underscores";
            format!(
                "invalid template variable name {}: {why}",
                describe::string(name, marks)
            )
        });
        let used = finder::traversals(&self.expr)
            .into_iter()
            .map(|traversal| &traversal.root);
        let unset = used.filter(|root| !names.contains_key(&root.name)).map(|root| {
            let (name, place) = (
                describe::string(&root.name, self.marks),
                at(root.span, &self.sources),
            );
            format!("the template uses the variable {name}, which is not set{place}")
        });
        invalid.chain(unset).next().map_or(Ok(names), Err)
    }
}

fn told(diag: &ashlar_diag::Diag, sources: &Sources, marks: Marks) -> String {
    let place = diag.subject.map_or_else(String::new, |span| at(span, sources));
    let detail = describe::redacted(diag.detail.trim_end_matches('.'), marks);
    format!("{}: {detail}{place}", diag.summary)
}

fn at(span: ashlar_diag::Span, sources: &Sources) -> String {
    sources.place(span).map_or_else(String::new, |place| {
        format!(" (at {}:{},{})", place.file, place.start.line, place.start.column)
    })
}
