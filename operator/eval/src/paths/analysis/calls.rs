//! Records the paths of filesystem functions, and reads the files whose content can lead to further paths.
//!
//! This is the part of the path analysis that handles function calls. Each argument is a set of possible values,
//! [`Values`]. For example, `file(yamldecode(file("app.yaml")).script)` records `app.yaml`, reads and decodes it, and
//! then records the path in its `script` key.

use std::collections::BTreeSet;

use ashlar_diag::Sources;
use ashlar_funcs::{FunctionContext, Purity, clean_path};
use ashlar_syntax::{Call, ExprKind, parse_template};
use ashlar_value::{Dialect, Value};

use super::{Analysis, Scope};
use crate::paths::{
    strings::{self, combinations, concatenate},
    values::{TOP, Text, Values},
};

/// The analysis treats the content of a larger file as unknown.
const MAX_FILE_BYTES: usize = 1 << 20;

impl Analysis<'_> {
    pub(super) fn call(&mut self, call: &Call, scope: &Scope<'_>) -> Values {
        if let Some(joined) = self.join(call, scope) {
            return joined;
        }

        let mut args = self.all(&call.args, scope);
        if call.expand_last
            && let Some(last) = args.last_mut()
        {
            *last = last.elements();
        }

        let Some(builtin) = ashlar_funcs::find(&call.name.name, scope.dialect) else {
            // This can be a provider's function, which can read any path that it receives.
            let result = Values::transformed(&args);
            self.pass(&result);
            return result;
        };

        let arg = |index: usize| args.get(index).cloned().unwrap_or_default();
        match builtin.name {
            "fileset" => self.search(&arg(0), &arg(1)),
            "file" => self.read(&arg(0)),
            "templatefile" => {
                let templates = self.read(&arg(0));
                self.render(&templates, &arg(1), scope)
            }
            "templatestring" => self.render(&arg(0), &arg(1), scope),
            _ if builtin.purity == Purity::Files => {
                self.record(&arg(0));
                Values::unknown()
            }
            _ => strings::call(&self.context, builtin, &args),
        }
    }

    /// Evaluates a call of `join` with a literal list. [`Values`] does not track the order of elements, but here the
    /// syntax shows it. Returns `None` for any other call.
    fn join(&mut self, call: &Call, scope: &Scope<'_>) -> Option<Values> {
        let ("join", [separator, list]) = (&*call.name.name, &call.args[..]) else {
            return None;
        };
        let ExprKind::Tuple { items, .. } = &list.kind else {
            return None;
        };

        let separator = self.expr(separator, scope);
        let items = self.all(items, scope).into_iter();
        let parts: Vec<Values> = items.flat_map(|item| [separator.clone(), item]).skip(1).collect();
        Some(concatenate(&self.context, &parts))
    }

    /// Records paths that a function reads or tests.
    fn record(&mut self, paths: &Values) {
        self.uses
            .files
            .extend(paths.texts().iter().map(|path| path.text.clone()));
    }

    /// Records the paths, and returns the possible contents of their files.
    fn read(&mut self, paths: &Values) -> Values {
        self.record(paths);
        Values::union(paths.texts().iter().map(|path| self.file_content(path)))
    }

    fn file_content(&self, path: &Text) -> Values {
        if !path.is_known() || self.context.is_exhausted() {
            return Values::unknown();
        }
        let Ok(bytes) = self.context.read_file(&clean_path(&path.text)) else {
            return Values::default();
        };
        let Ok(text) = String::from_utf8(bytes) else {
            return Values::unknown();
        };

        let is_granted = self.context.grant(text.len().min(MAX_FILE_BYTES));
        if !is_granted || text.len() > MAX_FILE_BYTES {
            return Values::unknown();
        }
        let is_from_file = true;
        Values::of_value(&Value::string(text), is_from_file)
    }

    /// Records the patterns of a `fileset` call, and returns the possible file names.
    fn search(&mut self, directories: &Values, patterns: &Values) -> Values {
        let all = combinations(&self.context, &[directories.clone(), patterns.clone()]);
        Values::union(all.iter().map(|args| match &args[..] {
            [directory, pattern] => self.search_once(directory, pattern),
            _ => Values::unknown(),
        }))
    }

    fn search_once(&mut self, directory: &Text, pattern: &Text) -> Values {
        let start = if directory.text.is_empty() {
            "."
        } else {
            &directory.text
        };
        self.uses.searches.insert(format!("{start}/{}", pattern.text));

        // `TOP` is the placeholder for the absolute path of the source's top directory.
        let is_in_source = !directory.text.starts_with('/') || directory.text.starts_with(TOP);
        if !is_in_source || !directory.is_known() || !pattern.is_known() {
            return Values::unknown();
        }

        let args = [Value::string(&*directory.text), Value::string(&*pattern.text)];
        let names = ashlar_funcs::find("fileset", Dialect::Terraform)
            .and_then(|fileset| ashlar_funcs::call(fileset, &args, &self.context).ok());
        let is_from_file = false;
        names.map_or_else(Values::unknown, |names| Values::of_value(&names, is_from_file))
    }

    /// The possible results of rendering any of the templates.
    fn render(&mut self, templates: &Values, variables: &Values, scope: &Scope<'_>) -> Values {
        let mut scope = Scope::new(scope.module, scope.dialect);
        for name in variables.keys().texts() {
            let values = self
                .context
                .visit(variables.clone())
                .index(&Values::text(&name.text));
            scope.names.push((name.text.to_string(), values));
        }

        Values::union(templates.texts().iter().map(|template| {
            let mut sources = Sources::new();
            let file = sources.add("template", template.text.clone());
            let rendered = self.expr(&parse_template(&sources, file).0, &scope);
            let rendered = rendered.all_texts();
            let paths = if template.is_from_file {
                self.inserted_paths(&rendered, variables)
            } else {
                Vec::new()
            };
            let texts = rendered.into_iter().map(|text| Text {
                is_from_file: text.is_from_file || template.is_from_file,
                ..text
            });
            Values::of_texts(texts.chain(paths))
        }))
    }

    /// Returns the paths that template variables insert into a rendered file. The analysis treats the rendered text as
    /// a document and not as a path, so the inserted paths are returned as separate strings. Only variables that can
    /// lead out of a directory count; see `Text::can_leave`.
    ///
    /// A template can extend a path, as in `${top}/lambda`. The result therefore has each word of the rendered text
    /// that contains a variable's value. If no word contains the value, the result has the value itself.
    fn inserted_paths(&self, rendered: &BTreeSet<Text>, variables: &Values) -> Vec<Text> {
        let is_separator = |c: char| c.is_whitespace() || "\"'`=,;".contains(c);
        let words = rendered.iter().flat_map(|text| text.text.split(is_separator));
        let words: BTreeSet<Text> = words.map(Text::new).filter(Text::can_leave).collect();
        let bytes = words.iter().map(|word| word.text.len()).sum();

        let mut paths = Vec::new();
        for variable in variables.all_texts().into_iter().filter(Text::can_leave) {
            if !self.context.grant(bytes) {
                break;
            }
            let count = paths.len();
            let containing = words.iter().filter(|word| word.text.contains(&*variable.text));
            paths.extend(containing.cloned());
            if paths.len() == count {
                paths.push(variable);
            }
        }
        paths
    }
}
