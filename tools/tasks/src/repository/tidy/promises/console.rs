//! Finds the console's access rules in the manual, and its routes and kinds of credentials in its source.
//!
//! The manual states the rules. The other two are the places where new code could evade them.

use anyhow::{Context, Result};
use syn::visit::{self, Visit};
use syn::{Expr, ExprCall, ExprMethodCall, Item};

use super::promise::{Definition, Kind, Place};
use super::violation::{Problem, Violation};

const HEADING: &str = "### Access rules";
/// The column titles, and the line below them.
const HEADER_ROWS: usize = 2;
const CREDENTIALS: &str = "Credentials";
/// The functions and methods of axum that take a handler.
const METHODS: [&str; 8] = ["any", "delete", "get", "head", "options", "patch", "post", "put"];

/// The rows of the table in the section on access rules.
pub(super) fn rules(path: &str, text: &str) -> Vec<Result<Definition, Violation>> {
    let section = (1..)
        .zip(text.lines())
        .skip_while(|(_, line)| *line != HEADING)
        .skip(1)
        .take_while(|(_, line)| !line.starts_with('#'));
    let rows = section
        .filter(|(_, line)| line.starts_with('|'))
        .skip(HEADER_ROWS);

    let define = |(number, row)| {
        let place = Place::line(path, number);
        match rule_name(row) {
            Some(name) => Ok(Definition::new(Kind::Console, name, place)),
            None => Err(Problem::UnnamedConsoleRule.at(place)),
        }
    };
    rows.map(define).collect()
}

fn rule_name(row: &str) -> Option<&str> {
    let cell = row.split('|').nth(1)?.trim();
    let name = cell.strip_prefix('`')?.strip_suffix('`')?;

    (!name.is_empty() && !name.contains([' ', ','])).then_some(name)
}

/// The handlers in the file's calls of `route`. A function is named as it is written, and any other handler after the file.
pub(super) fn routes(path: &str, text: &str) -> Result<Vec<Definition>> {
    if !path.ends_with(".rs") {
        return Ok(Vec::new());
    }

    let mut finder = RouteFinder {
        path,
        is_in_route: false,
        definitions: Vec::new(),
    };
    finder.visit_file(&parse(path, text)?);

    Ok(finder.definitions)
}

/// The variants of the enum `Credentials`.
pub(super) fn credentials(path: &str, text: &str) -> Result<Vec<Definition>> {
    let mut definitions = Vec::new();

    for item in parse(path, text)?.items {
        if let Item::Enum(declaration) = item
            && declaration.ident == CREDENTIALS
        {
            for variant in declaration.variants {
                let place = Place::line(path, variant.ident.span().start().line);
                definitions.push(Definition::new(
                    Kind::Credentials,
                    &variant.ident.to_string(),
                    place,
                ));
            }
        }
    }

    Ok(definitions)
}

fn parse(path: &str, text: &str) -> Result<syn::File> {
    syn::parse_file(text).with_context(|| format!("cannot parse {path}"))
}

struct RouteFinder<'a> {
    path: &'a str,
    /// Whether the visitor is in the arguments of a call of `route`.
    is_in_route: bool,
    definitions: Vec<Definition>,
}

impl RouteFinder<'_> {
    /// Records the handler if the callee is one such as `get`. Returns whether it did.
    fn record(&mut self, callee: &syn::Ident, argument: Option<&Expr>) -> bool {
        let takes_handler = self.is_in_route && METHODS.iter().any(|method| callee == method);
        let Some(handler) = argument.filter(|_| takes_handler) else {
            return false;
        };

        self.define(function_name(handler), callee);
        true
    }

    fn define(&mut self, function: Option<String>, callee: &syn::Ident) {
        let file = self.path.trim_start_matches(Kind::Route.source());
        let name = function.as_deref().unwrap_or(file);
        let place = Place::line(self.path, callee.span().start().line);

        self.definitions.push(Definition::new(Kind::Route, name, place));
    }
}

impl Visit<'_> for RouteFinder<'_> {
    fn visit_expr_call(&mut self, call: &ExprCall) {
        if let Expr::Path(callee) = &*call.func
            && let Some(last) = callee.path.segments.last()
            && self.record(&last.ident, call.args.first())
        {
            return;
        }

        visit::visit_expr_call(self, call);
    }

    fn visit_expr_method_call(&mut self, call: &ExprMethodCall) {
        self.visit_expr(&call.receiver);
        if self.record(&call.method, call.args.first()) {
            return;
        }

        let is_route = call.method == "route" || call.method == "route_service";
        let was_in_route = self.is_in_route;
        let count = self.definitions.len();

        self.is_in_route |= is_route;
        for argument in &call.args {
            self.visit_expr(argument);
        }
        self.is_in_route = was_in_route;

        // The handler is a service, or was wrapped elsewhere.
        if is_route && self.definitions.len() == count {
            self.define(None, &call.method);
        }
    }
}

fn function_name(handler: &Expr) -> Option<String> {
    let Expr::Path(function) = handler else {
        return None;
    };
    let segments = function
        .path
        .segments
        .iter()
        .map(|segment| segment.ident.to_string());

    Some(Vec::from_iter(segments).join("::"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_handler_of_a_route_is_found() {
        let text = r#"fn router() -> Router {
            let title = titles.get(key);
            Router::new()
                .route("/", get(fleet::inbox))
                .route(PATH, routing::get(plan::show).post(plan::decide))
                .nest("/a", Router::new().route("/healthz", get(async || headers.get(name))))
                .route("/b", handlers)
        }"#;

        let found = routes("operator/console/src/server.rs", text).unwrap();

        let names = Vec::from_iter(found.iter().map(|definition| &definition.promise.name));
        assert_eq!(
            names,
            [
                "fleet::inbox",
                "plan::show",
                "plan::decide",
                "server.rs",
                "server.rs"
            ]
        );
    }

    #[test]
    fn each_row_of_the_section_needs_a_name() {
        let other = "| A |\n|---|\n| `other` |";
        let text = format!("{other}\n{HEADING}\n| Name |\n|---|\n| `session` |\n| Reads |\n## Next\n{other}");

        let found = rules("a.md", &text).into_iter();

        let names = Vec::from_iter(found.map(|result| result.map(|definition| definition.promise.name)));
        let unnamed = Problem::UnnamedConsoleRule.at(Place::line("a.md", 8));
        assert_eq!(names, [Ok("session".to_owned()), Err(unnamed)]);
    }
}
