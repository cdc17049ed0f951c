//! The cache changes the amount of work, but never a result.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use ashlar_diag::Diags;
use ashlar_funcs::{EmptyContext, FileError, FileKind, FunctionContext};
use ashlar_value::{Dialect, Marks, Type};

use super::*;
use crate::{MapScope, Reference, Scope, evaluate, fixture};

/// Counts the bytes that expressions create. Files and random values differ on each call.
#[derive(Default)]
struct Counters {
    bytes: AtomicUsize,
    calls: AtomicUsize,
}

impl FunctionContext for Counters {
    fn grant(&self, bytes: usize) -> bool {
        self.bytes.fetch_add(bytes, Relaxed);
        true
    }

    fn read_file(&self, _: &str) -> Result<Vec<u8>, FileError> {
        Ok(self.calls.fetch_add(1, Relaxed).to_string().into_bytes())
    }

    fn file_kind(&self, _: &str) -> Result<FileKind, FileError> {
        Ok(FileKind::Regular)
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        EmptyContext.list_dir(path)
    }

    fn cwd(&self) -> Result<String, FileError> {
        Ok("/".to_owned())
    }

    fn home(&self) -> Result<String, FileError> {
        EmptyContext.home()
    }

    fn timestamp(&self) -> Option<String> {
        None
    }

    fn plan_timestamp(&self) -> Option<String> {
        None
    }

    fn random(&self) -> Option<[u8; 16]> {
        Some((self.calls.fetch_add(1, Relaxed) as u128).to_be_bytes())
    }
}

struct Instance<'a> {
    names: MapScope,
    counters: &'a Counters,
    cache: Option<&'a ExprCache>,
}

impl Scope for Instance<'_> {
    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        self.names.lookup(reference)
    }

    fn caps(&self) -> &dyn FunctionContext {
        self.counters
    }

    fn cache(&self) -> Option<&ExprCache> {
        self.cache
    }

    fn dialect(&self) -> Dialect {
        Dialect::Terraform
    }
}

fn locals(size: usize, id: impl Fn(usize) -> Value) -> Value {
    let item = |index| Value::object([("id", id(index))]);
    Value::object([
        ("list", Value::tuple((0..size).map(item).collect())),
        (
            "map",
            Value::object((0..size).map(|index| (format!("k{index}"), item(index)))),
        ),
        ("template", Value::string("${uuid()}")),
    ])
}

fn known(size: usize) -> Value {
    locals(size, |index| Value::string(format!("id{index}")))
}

/// Evaluates one instance for each of the `locals`. Returns the results with their diagnostics, and the bytes created.
fn run(text: &str, locals: &[Value], cache: Option<&ExprCache>) -> (Vec<(Value, String)>, usize) {
    let (expr, counters) = (fixture::expr(text), Counters::default());
    let results = locals.iter().enumerate().map(|(index, local)| {
        let count = Value::object([("index", Value::number(index))]);
        let names = MapScope::new([("local", local.clone()), ("count", count)]);
        let (value, diags) = evaluate(
            &expr,
            &Instance {
                names,
                counters: &counters,
                cache,
            },
        );
        (value, diags.to_string())
    });
    (results.collect(), counters.bytes.load(Relaxed))
}

#[track_caller]
fn check_unchanged(text: &str, locals: &[Value]) {
    let cached = run(text, locals, Some(&ExprCache::default())).0;
    assert_eq!(cached, run(text, locals, None).0, "{text}");
}

const IDIOMS: &[&str] = &[
    "element(local.list[*].id, count.index)",
    "(local.list[*].id)[count.index]",
    "values(local.map)[count.index]",
    "keys(local.map)[count.index]",
    "element(concat(local.list[*].id, [\"\"]), count.index)",
    "contains(keys(local.map), \"k${count.index}\")",
    "index(keys(local.map), \"k${count.index}\")",
    "try({ for k, v in local.map : upper(k) => v }[\"K${count.index}\"], null)",
    "count.index % 2 == 0 ? element(local.list[*].id, count.index) : null",
    "length(count.index % 2 == 0 ? local.map : {})",
    "length(count.index % 2 == 0 ? [] : local.list)",
];

#[test]
fn results_and_diagnostics_are_unchanged() {
    let secret = |index: usize| Value::number(index).with_marks(Marks::SENSITIVE);
    let others = [
        "[for item in local.list : \"${item.id}${count.index}\"]",
        "local.list[*].missing",
        "[keys(local.map), 1e99999]",
        "try(local.map.k1.missing, keys(local.map))",
    ];
    for local in [
        known(300),
        locals(300, secret),
        locals(300, |_| Value::unknown(Type::String)),
    ] {
        for text in IDIOMS.iter().chain(&others) {
            check_unchanged(text, &vec![local.clone(); 8]);
        }
    }
}

#[test]
fn impure_calls_are_repeated() {
    for call in [
        "uuid()",
        "file(\"a\")",
        "templatefile(\"a\", {})",
        "templatestring(local.template, {})",
    ] {
        let text = format!("[keys(local.map), {call}][1]");
        let (results, _) = run(&text, &vec![known(300); 5], Some(&ExprCache::default()));
        assert!(results.windows(2).all(|pair| pair[0].0 != pair[1].0), "{call}");
    }
}

#[test]
fn a_result_is_not_reused_after_an_input_changes() {
    let partial = locals(300, |index| {
        if index == 0 {
            Value::string("id0")
        } else {
            Value::dynamic()
        }
    });
    let marked = known(300).with_marks(Marks::SENSITIVE);
    let stages = [partial, known(300), marked.clone().unmark().0, marked];
    let sequence: Vec<Value> = stages.into_iter().flat_map(|stage| vec![stage; 4]).collect();
    for text in IDIOMS {
        check_unchanged(text, &sequence);
    }
}

#[test]
fn iterators_and_splat_elements_are_inputs() {
    let numbers = Value::tuple((0..5).map(Value::number).collect());
    for text in [
        "[for i in range(5) : [for item in local.list : i][0]]",
        "[for i in range(5) : [for item in local.list : { i = i }]][*][*].i",
    ] {
        let (value, _) = run(text, &[known(300)], None).0.remove(0);
        let first = |item: &Value| item.as_items().map_or(item, |items| &items[0]).clone();
        assert_eq!(
            Value::tuple(value.as_items().unwrap().iter().map(first).collect()),
            numbers,
            "{text}"
        );
    }
}

#[test]
fn work_is_linear_in_the_number_of_instances() {
    for text in IDIOMS {
        let bytes = |size| run(text, &vec![known(size); size], Some(&ExprCache::default())).1;
        assert!(bytes(1200) < 5 * bytes(300), "{text}");
    }
}

#[test]
fn work_is_linear_in_the_number_of_iterations() {
    let text = "[for i, item in local.list : element(local.list[*].id, i)]";
    let bytes = |size| run(text, &[known(size)], None).1;
    assert!(bytes(1200) < 5 * bytes(300));
}

#[test]
fn a_result_that_is_needed_once_is_not_retained() {
    let cache = ExprCache::default();
    run(
        "[for item in local.list : count.index]",
        &vec![known(300); 20],
        Some(&cache),
    );
    let retained = cache.entries.read(|entries| {
        let [Entry::Results(Results(results))] = entries.by_key.values().collect::<Vec<_>>()[..] else {
            return None;
        };
        Some(Vec::from_iter(
            results.iter().map(|earlier| earlier.result.is_some()),
        ))
    });
    assert_eq!(retained, Some(vec![false; MAX_RESULTS]));
}
