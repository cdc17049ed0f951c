//! Files are read and decoded a constant number of times, and every change is still seen.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use ashlar_diag::Diags;
use ashlar_funcs::{EmptyContext, FileCall, FileError, FileKind, FileVersion, FunctionContext};
use ashlar_value::Dialect;

use super::*;
use crate::{ExprCache, MapScope, Reference, Scope, evaluate, fixture};

/// One directory. Like a run, it rejects a result that differs from an earlier one.
#[derive(Default)]
struct Directory {
    files: Mutex<BTreeMap<String, String>>,
    version: AtomicUsize,
    results: Mutex<BTreeMap<Call, Option<Value>>>,
    /// The bytes that were read, created or compared.
    work: AtomicUsize,
    cache: ExprCache,
}

impl Directory {
    fn new(size: usize) -> Self {
        let rows = |row: fn(usize) -> String| String::from_iter((0..size).map(row));
        let json = rows(|i| format!("\"k{i}\": {{\"v\": \"{i}\"}},"));
        let directory = Self::default();
        directory.write("d.json", &format!("{{{json}\"\": null}}"));
        directory.write("d.yaml", &rows(|i| format!("k{i}: {{v: '{i}'}}\n")));
        directory.write("d.csv", &format!("k,v\n{}", rows(|i| format!("k{i},{i}\n"))));
        directory.write("all.tpl", "%{ for k, v in data }${k}: '${v.v}'\n%{ endfor }");
        directory.write(
            "one.tpl",
            "${{ for r in csvdecode(file(\"d.csv\")) : r.k => r }[key].v}",
        );
        (0..size).for_each(|i| directory.write(&format!("{i}.txt"), ""));
        directory
    }

    fn write(&self, path: &str, text: &str) {
        self.files.lock().insert(path.to_owned(), text.to_owned());
        self.version.fetch_add(1, Relaxed);
    }

    /// Evaluates the expression for each instance. An error is returned as its text.
    fn evaluate(&self, expr: &ashlar_syntax::Expr, count: usize, tracks_files: bool) -> Vec<Value> {
        let instance = |index: usize| {
            let key = Value::string(format!("k{index}"));
            let value = Value::object([("file", Value::string("d.json")), ("key", key.clone())]);
            let names = MapScope::new([
                ("each", Value::object([("key", key), ("value", value)])),
                ("count", Value::object([("index", Value::number(index))])),
                ("path", Value::object([("module", Value::string("."))])),
            ]);
            match evaluate(expr, &Instance(names, self, tracks_files)) {
                (_, diags) if diags.has_errors() => Value::string(diags.to_string()),
                (value, _) => value,
            }
        };
        (0..count).map(instance).collect()
    }
}

impl FunctionContext for Directory {
    fn grant(&self, bytes: usize) -> bool {
        self.work.fetch_add(bytes, Relaxed);
        true
    }

    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        let text = self.files.lock().get(path).cloned().ok_or(FileError::Absent)?;
        self.grant(text.len());
        Ok(text.into_bytes())
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        self.grant(1);
        match path {
            "." => Ok(FileKind::Directory),
            _ if self.files.lock().contains_key(path) => Ok(FileKind::Regular),
            _ => Err(FileError::Absent),
        }
    }

    fn list_dir(&self, _: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        let files = self.files.lock();
        Ok(files
            .keys()
            .map(|name| (name.clone(), FileKind::Regular))
            .collect())
    }

    fn file_version(&self, _: &str) -> Option<FileVersion> {
        self.grant(1);
        Some(FileVersion::new([self.version.load(Relaxed) as u64; 5]))
    }

    fn list_links(&self, _: &str) -> Option<Vec<String>> {
        Some(Vec::new())
    }

    fn is_consistent(&self, call: FileCall<'_>) -> bool {
        self.grant(call.result.map_or(0, Value::weight) as usize);
        let result = call.result.map(|result| result.clone().unmark().0);
        let call = Call {
            function: call.function,
            args: call.args.to_vec(),
        };
        *self.results.lock().entry(call).or_insert_with(|| result.clone()) == result
    }

    fn cwd(&self) -> Result<String, FileError> {
        EmptyContext.cwd()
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
        None
    }
}

struct Instance<'a>(MapScope, &'a Directory, bool);

impl Scope for Instance<'_> {
    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        self.0.lookup(reference)
    }

    fn caps(&self) -> &dyn FunctionContext {
        self.1
    }

    fn tracks_files(&self) -> bool {
        self.2
    }

    fn cache(&self) -> Option<&ExprCache> {
        Some(&self.1.cache)
    }

    fn dialect(&self) -> Dialect {
        Dialect::Terraform
    }
}

/// Each returns the instance's index as a string.
const LOOKUPS: &[&str] = &[
    r#"jsondecode(file("d.json"))[each.key].v"#,
    r#"jsondecode(file("${path.module}/d.json"))[each.key].v"#,
    r#"jsondecode(file(lookup(each.value, "file")))[each.key].v"#,
    r#"nonsensitive(jsondecode(file(sensitive("d.json")))[each.key].v)"#,
    r#"jsondecode(base64decode(filebase64("d.json")))[each.key].v"#,
    r#"yamldecode(file("d.yaml"))[each.key].v"#,
    r#"csvdecode(file("d.csv"))[count.index].v"#,
    r#"{ for row in csvdecode(file("d.csv")) : row.k => row }[each.key].v"#,
    r#"(fileexists("d.csv") ? csvdecode(file("d.csv"))[*].v : [])[count.index]"#,
    r#"try(file("absent"), csvdecode(file("d.csv"))[*].v)[count.index]"#,
    r#"yamldecode(templatefile("all.tpl", { data = yamldecode(file("d.yaml")) }))[each.key]"#,
    r#"templatefile("one.tpl", { key = each.key })"#,
    r#"trimprefix("${filesha256("d.json")}${count.index}", filesha256("d.json"))"#,
    r#"contains(fileset(".", "*.txt"), "${count.index}.txt") ? tostring(count.index) : """#,
];

fn indexes(size: usize) -> Vec<Value> {
    (0..size).map(|index| Value::string(index.to_string())).collect()
}

#[test]
fn a_file_lookup_is_linear_in_the_number_of_instances() {
    for text in LOOKUPS {
        let work = |size| {
            let directory = Directory::new(size);
            assert_eq!(
                directory.evaluate(&fixture::expr(text), size, true),
                indexes(size),
                "{text}"
            );
            directory.work.load(Relaxed)
        };
        assert!(work(600) < 3 * work(300), "{text}");
    }
}

#[test]
fn a_file_lookup_is_linear_in_the_number_of_iterations() {
    for lookup in LOOKUPS {
        let work = |size| {
            let item = r#"{ key = "k${count.index}", value = { file = "d.json", index = count.index } }"#;
            let counts = format!("[for index in range({size}) : {{ index = index }}]");
            let text = format!("[for count in {counts} : [for each in [{item}] : {lookup}][0]]");
            let directory = Directory::new(size);
            let results = directory.evaluate(&fixture::expr(&text), 1, true);
            assert_eq!(results, [Value::tuple(indexes(size))], "{text}");
            directory.work.load(Relaxed)
        };
        assert!(work(600) < 3 * work(300), "{lookup}");
    }
}

#[test]
fn a_changed_file_is_read_again() {
    let lookup = r#"{ for row in csvdecode(file("d.csv")) : row.k => row }["k0"].v"#;
    for text in [lookup, r#"templatefile("one.tpl", { key = "k0" })"#] {
        let expr = fixture::expr(&format!("try({text}, \"fallback\")"));
        for tracks_files in [false, true] {
            let directory = Directory::new(300);
            directory.evaluate(&expr, 10, tracks_files);
            directory.write("other", "");
            assert_eq!(directory.evaluate(&expr, 1, tracks_files), [Value::string("0")]);
            directory.write("d.csv", "k,v\nk0,edited\n");
            let expected = if tracks_files {
                "inconsistent result"
            } else {
                "edited"
            };
            for result in directory.evaluate(&expr, 10, tracks_files) {
                assert!(result.as_str().unwrap().contains(expected), "{text}: {result:?}");
            }
        }
    }
}

#[test]
fn a_reused_result_has_the_marks_of_each_call() {
    let text = r#"issensitive(jsondecode(file(["d.json", sensitive("d.json")][count.index % 2])))"#;
    let alternating = Vec::from_iter((0..20).map(|index| Value::bool(index % 2 == 1)));
    assert_eq!(
        Directory::new(300).evaluate(&fixture::expr(text), 20, true),
        alternating
    );
}

#[test]
fn templatestring_does_not_reuse_the_file_reads_of_templatefile() {
    let from_file = r#"templatefile("one.tpl", { key = each.key })"#;
    let from_string = "can(templatestring(text, { key = each.key }))";
    let text = format!(r#"[for text in [file("one.tpl")] : [{from_file}, {from_string}]][0][1]"#);
    assert_eq!(
        Directory::new(300).evaluate(&fixture::expr(&text), 20, true),
        vec![Value::bool(false); 20]
    );
}

#[test]
fn a_template_is_parsed_once_and_a_file_that_is_used_once_is_not_retained() {
    let directory = Directory::new(20);
    let text =
        r#"[file("${count.index}.txt"), templatefile("all.tpl", { data = { (each.key) = { v = 1 } } })]"#;
    directory.evaluate(&fixture::expr(text), 20, true);
    let derived = directory
        .cache
        .files
        .0
        .read(|files| Some(Vec::from_iter(files.derived.values().map(Vec::len))));
    assert_eq!(derived, Some(vec![1]));
}
