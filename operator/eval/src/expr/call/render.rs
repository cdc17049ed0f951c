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

use crate::expr::{
    evaluator::{Evaluator, FunctionSet},
    resolve::Frame,
};
use crate::reference::find::{node_count, traversals};
use crate::scope::cache::ExprCache;

/// The approximate size of a node in a syntax tree.
const NODE_BYTES: usize = 256;

/// The file name in the errors of `templatestring`.
pub(super) const STRING_TEMPLATE_NAME: &str = "<template>";

/// A parsed template with the text it came from.
pub(crate) struct Template {
    pub(crate) expr: Expr,
    sources: Sources,
    /// The marks of the template text, which error details can quote.
    marks: Marks,
    /// The results of the subexpressions, for later renderings.
    pub(crate) cache: ExprCache,
}

impl Evaluator<'_> {
    /// Parses a template, but only once for a file that is read repeatedly. The error describes the first syntax error
    /// and its location.
    pub(super) fn parse_template(
        &self,
        name: &str,
        text: &Arc<str>,
        marks: Marks,
    ) -> Result<Arc<Template>, String> {
        // The parsed template is cached under its text and this key. There are three kinds of caller: `templatestring`,
        // `templatefile`, and `read_template_early`, which passes no name. They name the template differently and allow
        // different functions, so each has its own key. The key omits a file's name, because the text and the marks
        // determine it.
        let derivation = match name {
            "" => ("unnamed template", marks),
            STRING_TEMPLATE_NAME => ("string template", marks),
            _ => ("template", marks),
        };

        let parse = || Template::parse(name, text, marks).map(Arc::new);
        let size =
            |template: &Arc<Template>| (2 * text.len() + NODE_BYTES * node_count(&template.expr)) as u64;
        self.file_cache()
            .derive(self.budget(), text, derivation, parse, size)
    }
}

impl Template {
    fn parse(name: &str, text: &str, marks: Marks) -> Result<Template, String> {
        let mut sources = Sources::new();
        let file = sources.add(name, text);
        let (expr, diags) = parse_template(&sources, file);
        match diags.iter().find(|diag| diag.is_error()) {
            Some(diag) => Err(format_error(diag, &sources, marks)),
            None => Ok(Template {
                expr,
                sources,
                marks,
                cache: ExprCache::default(),
            }),
        }
    }

    /// Evaluates the template. The caller must add the marks of the text and of `vars` to the result.
    pub(super) fn render(
        &self,
        eval: &Evaluator<'_>,
        vars: Value,
        functions: FunctionSet,
    ) -> Result<Value, FuncError> {
        let (vars, marks) = vars.unmark_deep();
        let _redaction = eval.redact(marks.union(self.marks));
        let names = self
            .bindings(&vars, eval.inherited.get())
            .map_err(|message| FuncError::argument(1, message))?;

        let mut diags = Diags::new();
        let inner = eval.for_template(names, functions, &self.cache);
        let result = inner.expr(&self.expr, &Frame::EMPTY, &mut diags);
        eval.total_work
            .update(|total| total.saturating_add(inner.total_work.get()));

        match (diags.iter().find(|diag| diag.is_error()), eval.dialect()) {
            (Some(error), _) => Err(FuncError::call(format_error(error, &self.sources, self.marks))),
            (None, Dialect::Terraform) if result.is_null() => {
                Err(FuncError::call("the template result must not be null"))
            }
            (None, _) => Ok(result),
        }
    }

    /// Returns the variables by name, or the reason that they do not suit this template.
    fn bindings<'v>(
        &self,
        vars: &'v Value,
        key_marks: Marks,
    ) -> Result<&'v BTreeMap<Arc<str>, Value>, String> {
        let names = vars
            .as_entries()
            .ok_or("the template variables must be a map or an object")?;

        if let Some(key) = names.keys().find(|key| !is_identifier(key)) {
            let key = describe::string(key, key_marks);
            return Err(format!(
                "a template cannot refer to the key {key}: it is not an identifier"
            ));
        }

        let mut roots = traversals(&self.expr)
            .into_iter()
            .map(|traversal| &traversal.root);
        if let Some(unset) = roots.find(|root| !names.contains_key(&root.name)) {
            let name = describe::string(&unset.name, self.marks);
            let location = format_location(unset.span, &self.sources);
            return Err(format!(
                "the template uses the variable {name}, which is not set{location}"
            ));
        }
        Ok(names)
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
    sources.resolve(span).map_or_else(String::new, |location| {
        format!(
            " (at {}:{},{})",
            location.file, location.start.line, location.start.column
        )
    })
}
