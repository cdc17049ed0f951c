//! Evaluates a case and compares the result with its record.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, FileId, Sources, Span};
use ashlar_eval::{
    Variable, VariableInput, evaluate, evaluate_constant, evaluate_for_console, reference_errors,
};
use ashlar_syntax::{Body, Expr, parse_expression, parse_file};
use ashlar_value::{Mark, Value};
use serde_json::{Map, Value as Json, json};

use crate::{
    expressions::{
        Case, InputSource,
        compare::compare,
        module::{Base, Module, Phase},
        shape,
    },
    report::{Mismatch, Verdict},
};

const HEAD: &str = "locals {\n  subject = ";

/// The result of evaluating a case.
struct Outcome {
    value: Option<Value>,
    /// The output of a console case.
    text: Option<String>,
    diags: Diags,
    sources: Sources,
    main: FileId,
}

pub(crate) fn check_case(base: &Base, case: &Case) -> Verdict {
    let outcome = if case.group == "console" {
        console(base, case)
    } else {
        plan(base, case)
    };
    let got = to_record(base, case, &outcome);
    let expected = &case.result;
    if let Some(used) = compare(expected, &got) {
        Ok(used)
    } else {
        let details: String = outcome
            .diags
            .iter()
            .map(|diag| format!("\n           {diag}"))
            .collect();
        Err(Mismatch::new(
            format!("{expected}\n           {}", case.expr.escape_debug()),
            format!("{got}{details}"),
        ))
    }
}

fn plan(base: &Base, case: &Case) -> Outcome {
    let mut sources = Sources::new();
    let main = sources.add("main.tf", format!("{HEAD}{}\n}}\n", case.expr));
    let (body, mut diags) = parse_file(&sources, main);
    let locals = {
        let text: String = case
            .locals
            .iter()
            .map(|(name, text)| format!("  {name} = {text}\n"))
            .collect();
        let file = sources.add("locals.tf", format!("locals {{\n{text}}}\n"));
        let (body, new_diags) = parse_file(&sources, file);
        diags.extend(new_diags);
        entries(&body)
    };
    let value = run(base, case, &locals, subject(&body), &mut sources, &mut diags);
    Outcome {
        value,
        text: None,
        diags,
        sources,
        main,
    }
}

/// Reads the variables, validates, and then plans. Stops after the first stage that reports an error.
fn run(
    base: &Base,
    case: &Case,
    locals: &BTreeMap<Arc<str>, Expr>,
    subject: Option<Expr>,
    sources: &mut Sources,
    diags: &mut Diags,
) -> Option<Value> {
    let variables = Variables::read(case, sources, diags)?;
    let subject = subject.filter(|_| !diags.has_errors())?;
    let mut value = None;
    for phase in [Phase::Validate, Phase::Plan] {
        let mut module = Module::new(base, phase, locals.clone());
        variables.set(&mut module, diags);
        if diags.has_errors() {
            return None;
        }
        diags.extend(reference_errors::self_referencing_local("subject", &subject));
        if diags.has_errors() {
            return None;
        }
        let (got, new_diags) = evaluate(&subject, &module);
        diags.extend(module.local_diags());
        diags.extend(new_diags);
        if diags.has_errors() {
            return None;
        }
        value = Some(got);
    }
    value
}

fn entries(body: &Body) -> BTreeMap<Arc<str>, Expr> {
    let items = body.blocks_of("locals").flat_map(|block| &block.body.attributes);
    items
        .map(|item| (item.name.name.clone(), item.expr.clone()))
        .collect()
}

fn subject(body: &Body) -> Option<Expr> {
    entries(body).remove("subject")
}

/// The variables that a case declares, the base variables that it may override, and their input values.
struct Variables {
    declared: BTreeMap<Arc<str>, Variable>,
    base: BTreeMap<Arc<str>, Variable>,
    given: BTreeMap<Arc<str>, VariableInput>,
}

impl Variables {
    /// Reads the declarations and input values. Returns `None` if there are errors.
    fn read(case: &Case, sources: &mut Sources, diags: &mut Diags) -> Option<Self> {
        let file = sources.add("variables.tf", case.variables.clone().unwrap_or_default());
        let (body, new_diags) = parse_file(sources, file);
        diags.extend(new_diags);
        let mut declared: BTreeMap<Arc<str>, Variable> = BTreeMap::new();
        for block in body.blocks_of("variable") {
            if let Some(extra) = block.labels.get(1) {
                diags.push(Diag::error("Extraneous label for variable", "One label.").at(extra.span));
                continue;
            }
            let (variable, new_diags) = Variable::read(block);
            diags.extend(new_diags);
            let Some(variable) = variable else { continue };
            if declared.contains_key(&variable.name) {
                diags.push(
                    Diag::error("Duplicate variable declaration", "Declared already.").at(variable.declared),
                );
            }
            declared.insert(variable.name.clone(), variable);
        }
        if diags.has_errors() {
            return None;
        }
        let base = base_variables(sources);
        let given = read_inputs(case, &declared, &base, sources, diags);
        for (name, variable) in &declared {
            if variable.default.is_none() && !given.contains_key(name) {
                let detail = format!("{name} is not set.");
                diags.push(Diag::error("No value for required variable", detail).at(variable.declared));
            }
        }
        (!diags.has_errors()).then_some(Self {
            declared,
            base,
            given,
        })
    }

    /// Assigns the variables and runs their validation rules. During validation, only their types are known.
    fn set(&self, module: &mut Module<'_>, diags: &mut Diags) {
        if module.phase == Phase::Validate {
            module.forget_values();
        }
        for variable in self.base.values().chain(self.declared.values()) {
            let given = self.given.get(&variable.name);
            if given.is_none() && !self.declared.contains_key(&variable.name) {
                continue;
            }
            if module.phase == Phase::Validate {
                let value = Value::unknown(variable.ty.without_optional());
                module.set(variable.name.clone(), variable.marked(value));
                for rule in &variable.validations {
                    diags.extend(rule.validate_early(module, variable.declared));
                }
                continue;
            }
            let (value, new_diags) = variable.value(given);
            let failed = new_diags.has_errors();
            diags.extend(new_diags);
            module.set(variable.name.clone(), variable.marked(value));
            if !failed {
                let span = given.and_then(|given| given.place).unwrap_or(variable.declared);
                for rule in &variable.validations {
                    diags.extend(rule.validate_variable(module, span));
                }
            }
        }
    }
}

/// The variables of the base context that cases override.
fn base_variables(sources: &mut Sources) -> BTreeMap<Arc<str>, Variable> {
    let text = "variable \"str\" {\n  type = string\n  default = \"text\"\n}\nvariable \"names\" {\n  type = list(string)\n  \
                default = [\"ann\", \"bob\", \"cy\"]\n}\nvariable \"any\" {\n  type = any\n  default = { a = 1, b = [\"x\"] \
                }\n}\nvariable \"none\" {\n  type = string\n  default = null\n}\nvariable \"secret\" {\n  type = string\n  \
                sensitive = true\n  default = \"s3cr3t\"\n}\n";
    let file = sources.add("base.tf", text);
    let (body, _) = parse_file(sources, file);
    let read = body
        .blocks_of("variable")
        .filter_map(|block| Variable::read(block).0);
    read.map(|variable| (variable.name.clone(), variable)).collect()
}

fn read_inputs(
    case: &Case,
    declared: &BTreeMap<Arc<str>, Variable>,
    base: &BTreeMap<Arc<str>, Variable>,
    sources: &mut Sources,
    diags: &mut Diags,
) -> BTreeMap<Arc<str>, VariableInput> {
    let mut given = BTreeMap::new();
    let inputs_from = |via: InputSource| case.inputs.iter().filter(move |(_, input)| input.via == via);
    let text: String = inputs_from(InputSource::Tfvars)
        .map(|(name, input)| format!("{name} = {}\n", input.text))
        .collect();
    let file = sources.add("terraform.tfvars", text);
    let (body, new_diags) = parse_file(sources, file);
    diags.extend(new_diags);
    for item in &body.attributes {
        let (value, new_diags) = evaluate_constant(&item.expr);
        let failed = new_diags.has_errors();
        diags.extend(new_diags);
        if !failed {
            given.insert(
                item.name.name.clone(),
                VariableInput {
                    value,
                    place: Some(item.expr.span),
                },
            );
        }
    }
    for (name, input) in inputs_from(InputSource::Arg) {
        if let Some(variable) = declared.get(&**name).or_else(|| base.get(&**name)) {
            let (value, new_diags) = variable.parse_text(&input.text, sources);
            let failed = new_diags.has_errors();
            diags.extend(new_diags);
            if !failed {
                given.insert(variable.name.clone(), VariableInput { value, place: None });
            }
        }
    }
    given
}

fn console(base: &Base, case: &Case) -> Outcome {
    let mut sources = Sources::new();
    let main = sources.add("<console-input>", case.expr.as_str());
    let (expr, mut diags) = parse_expression(&sources, main);
    let module = Module::new(base, Phase::Console, BTreeMap::new());
    let mut text = None;
    if !diags.has_errors() {
        let (shown, new_diags) = evaluate_for_console(&expr, &module);
        diags.extend(new_diags);
        text = Some(format!("{shown}\n"));
    }
    Outcome {
        value: None,
        text,
        diags,
        sources,
        main,
    }
}

/// Converts an outcome to the format of the records.
fn to_record(base: &Base, case: &Case, outcome: &Outcome) -> Json {
    let errors: Vec<&Diag> = outcome.diags.iter().filter(|diag| diag.is_error()).collect();
    if let Some((first, rest)) = errors.split_first() {
        let mut out = Map::new();
        out.insert("error".into(), error(case, first, outcome));
        if !rest.is_empty() {
            // A record lists each error once, even if it occurred for several elements.
            let mut more: Vec<Json> = Vec::new();
            for diag in rest {
                let next = error(case, diag, outcome);
                let is_duplicate = |known: &Json| is_same_error(case, known, &next);
                if !is_duplicate(&out["error"]) && !more.iter().any(is_duplicate) {
                    more.push(next);
                }
            }
            if !more.is_empty() {
                out.insert("more_errors".into(), Json::Array(more));
            }
        }
        // Some records also have the total number of errors, including duplicates.
        if case.result.get("errors").is_some() {
            out.insert("errors".into(), json!(errors.len()));
        }
        return Json::Object(out);
    }
    if let Some(text) = &outcome.text {
        return json!({"console": text.replace("\r\n", "\n")});
    }
    let Some(value) = &outcome.value else {
        return json!("nothing");
    };
    if value.marks_deep().contains(Mark::Ephemeral) {
        return json!({"ephemeral": true});
    }
    let cwd = base.files.root.to_string_lossy();
    replace_cwd(&shape::write(value), &cwd)
}

fn replace_cwd(json: &Json, cwd: &str) -> Json {
    match json {
        Json::String(text) => json!(text.replace(cwd, "<cwd>")),
        Json::Array(items) => items.iter().map(|item| replace_cwd(item, cwd)).collect(),
        Json::Object(entries) => entries
            .iter()
            .map(|(name, item)| (name.clone(), replace_cwd(item, cwd)))
            .collect(),
        other => other.clone(),
    }
}

fn error(case: &Case, diag: &Diag, outcome: &Outcome) -> Json {
    let mut out = Map::new();
    out.insert("summary".into(), json!(diag.summary));
    if case.group == "console" {
        return Json::Object(out);
    }
    let name = |span: Span| {
        outcome
            .sources
            .get(span.file)
            .map(|source| source.name.to_string())
    };
    match diag.subject {
        Some(span) if span.file == outcome.main => {
            let (start, end) = (i64::from(span.start), i64::from(span.end));
            // Terraform's JSON diagnostics give an empty range one byte.
            let end = if end == start { end + 1 } else { end };
            let head = i64::try_from(HEAD.len()).unwrap_or(0);
            out.insert("span".into(), json!([start - head, end - head]));
        }
        Some(span) => {
            out.insert("in".into(), json!(name(span)));
        }
        None => {}
    }
    out.insert("detail".into(), json!(diag.detail));
    Json::Object(out)
}

/// In a record that has an error count, errors that differ only in their detail are duplicates.
fn is_same_error(case: &Case, a: &Json, b: &Json) -> bool {
    let counted = case.result.get("errors").is_some();
    let parts: &[&str] = if counted {
        &["summary", "span", "in"]
    } else {
        &["summary", "span", "in", "detail"]
    };
    parts.iter().all(|part| a.get(*part) == b.get(*part))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exception::edited;

    #[test]
    fn repeated_errors_are_merged_only_at_the_same_position() {
        let case = |result: Json| -> Case {
            serde_json::from_value(json!({"id": "", "group": "", "expr": "", "result": result})).unwrap()
        };
        let (counted, uncounted) = (case(json!({"errors": 2})), case(json!({})));
        let error = json!({"summary": "a", "span": [0, 1], "detail": "x"});
        assert!(is_same_error(&counted, &error, &edited(&error, "/detail", "y")));
        assert!(!is_same_error(
            &uncounted,
            &error,
            &edited(&error, "/detail", "y")
        ));
        assert!(!is_same_error(&counted, &error, &edited(&error, "/span/1", 2)));
    }
}
