//! Checks the built-in functions against their documented examples and against results recorded from Terraform.

use ashlar_diag::Sources;
use ashlar_eval::{MapScope, evaluate};
use ashlar_funcs::{FileError, FileKind, FunctionContext};
use ashlar_syntax::parse_expression;
use ashlar_value::{Dialect, Value};

/// A function context with no files, a fixed time and fixed random bytes.
struct FixedContext;

impl FunctionContext for FixedContext {
    fn read_file(&self, _path: &str) -> Result<Vec<u8>, FileError> {
        Err(FileError::Absent)
    }

    fn file_kind(&self, _path: &str) -> Result<FileKind, FileError> {
        Err(FileError::Absent)
    }

    fn list_dir(&self, _path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        Err(FileError::Absent)
    }

    fn cwd(&self) -> Result<String, FileError> {
        Ok("/work".to_owned())
    }

    fn home(&self) -> Result<String, FileError> {
        Ok(["", "home", "someone"].join("/"))
    }

    fn timestamp(&self) -> Option<String> {
        Some("2026-01-02T03:04:05Z".to_owned())
    }

    fn plan_timestamp(&self) -> Option<String> {
        Some("2026-01-02T03:04:00Z".to_owned())
    }

    fn random(&self) -> Option<[u8; 16]> {
        Some([7; 16])
    }
}

#[test]
fn examples_are_true() {
    let (mut failures, mut count) = (Vec::new(), 0);
    for dialect in Dialect::ALL {
        for builtin in ashlar_funcs::all().filter(|builtin| builtin.is_in(dialect)) {
            for example in builtin.examples {
                count += 1;
                let mut sources = Sources::new();
                let file = sources.add(builtin.name, *example);
                let (expr, mut diags) = parse_expression(&sources, file);
                let scope = MapScope::with_caps::<&str>([], FixedContext).in_dialect(dialect);
                let (value, errors) = evaluate(&expr, &scope);
                diags.extend(errors);
                if value.unmark_deep().0 != Value::bool(true) {
                    failures.push(format!("{dialect}: {example}: {diags:?}"));
                }
            }
        }
    }
    assert!(failures.is_empty(), "not true:\n{}", failures.join("\n"));
    assert!(count > 300, "only {count} examples");
}

/// `recorded/record.py` generates the sample and records Terraform's results.
#[test]
fn results_match_terraform_byte_for_byte() {
    let sample = include_str!("recorded/sample.txt");
    assert!(sample.lines().count() >= 100);
    for line in sample.lines() {
        let (expected, text) = line.split_once(' ').unwrap();
        let mut sources = Sources::new();
        let file = sources.add("sample", format!("md5({text})"));
        let (value, diags) = evaluate(&parse_expression(&sources, file).0, &MapScope::empty());
        assert_eq!(value, Value::string(expected), "{text}: {diags}");
    }
}
