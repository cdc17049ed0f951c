//! Tests file confinement and memory limits by calling built-in functions.

use std::os::unix::fs::symlink;

use ashlar_diag::{Diags, Sources};
use ashlar_eval::{MapScope, evaluate};
use ashlar_syntax::parse_expression;
use ashlar_value::{Dialect, Value};

use super::*;

/// The default memory limit.
const MEMORY_LIMIT: usize = 1 << 30;

fn confined(directory: &Path) -> RunFiles {
    RunFiles {
        plan_timestamp: "2026-01-01T00:00:00Z".to_owned(),
        ..RunFiles::confined_to(directory)
    }
}

fn run(text: &str, files: &RunFiles, dialect: Dialect) -> (Value, Diags) {
    let mut sources = Sources::new();
    let file = sources.add("test", text);
    let (expr, mut diags) = parse_expression(&sources, file);
    let scope = MapScope::with_caps::<&str>([], files.clone()).in_dialect(dialect);
    let (value, errors) = evaluate(&expr, &scope);
    diags.extend(errors);
    (value, diags)
}

/// Every function that accesses a single file.
const READERS: [&str; 10] = [
    "file",
    "filebase64",
    "filebase64sha256",
    "filebase64sha512",
    "fileexists",
    "filemd5",
    "filesha1",
    "filesha256",
    "filesha512",
    "templatefile",
];

fn call(function: &str, path: &str) -> String {
    let vars = if function == "templatefile" { ", {}" } else { "" };
    format!("{function}({path:?}{vars})")
}

/// Returns a source directory with files, a pipe and links that escape it, and the directory that those links target.
fn bundle() -> (tempfile::TempDir, tempfile::TempDir) {
    let (bundle, outside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let at = |name: &str| bundle.path().join(name);
    std::fs::write(outside.path().join("secret"), "s3cr3t").unwrap();
    std::fs::write(at("ok"), "fine").unwrap();
    std::fs::create_dir(at("x")).unwrap();
    std::fs::write(at("x/ok"), "fine").unwrap();
    symlink("ok", at("inner")).unwrap();
    symlink(outside.path().join("secret"), at("link")).unwrap();
    symlink(outside.path(), at("dir")).unwrap();
    symlink("dir", at("dir2")).unwrap();
    symlink("..", at("up")).unwrap();
    symlink(outside.path().join("nothing"), at("lost")).unwrap();
    symlink("/dev/zero", at("zero")).unwrap();
    let mode = rustix::fs::Mode::RUSR | rustix::fs::Mode::WUSR;
    rustix::fs::mknodat(rustix::fs::CWD, at("pipe"), rustix::fs::FileType::Fifo, mode, 0).unwrap();
    (bundle, outside)
}

#[test]
fn functions_read_files_inside_the_source() {
    let (bundle, _outside) = bundle();
    let files = confined(bundle.path());
    let absolute = bundle.path().join("ok").display().to_string();
    for function in READERS {
        for path in ["ok", "./ok", "x/ok", "inner", &absolute] {
            let (value, diags) = run(&call(function, path), &files, Dialect::Terraform);
            assert!(
                !diags.has_errors() && value.is_known(),
                "{function}({path}): {diags}"
            );
        }
    }
}

#[test]
fn functions_reject_outside_paths_and_special_files() {
    let (bundle, outside) = bundle();
    let files = confined(bundle.path());
    let absolute = outside.path().join("secret").display().to_string();
    let sibling = format!("../{}/secret", outside.path().file_name().unwrap().display());
    let paths = [
        "../secret",
        &sibling,
        "x/../../secret",
        "link",
        "dir/secret",
        "dir2/secret",
        "up/etc/passwd",
        "dir/nothing",
        "lost",
        "x",
        "zero",
        "pipe",
        "/dev/zero",
        "/etc/passwd",
        "~",
        "~/secret",
        "~root/secret",
        &absolute,
    ];
    for function in READERS {
        for path in paths {
            let (value, diags) = run(&call(function, path), &files, Dialect::Terraform);
            assert!(diags.has_errors(), "{function}({path}) gives {value:?}");
            assert!(!diags.to_string().contains("s3cr3t"), "{diags}");
        }
    }
}

#[test]
fn a_nested_root_module_is_confined_to_the_whole_source() {
    let (bundle, outside) = bundle();
    let files = RunFiles {
        folder: bundle.path().join("x"),
        ..confined(bundle.path())
    };
    let sibling = outside.path().file_name().unwrap().display().to_string();
    let check = |path: &str, is_allowed: bool| {
        let (value, diags) = run(&call("file", path), &files, Dialect::Terraform);
        assert_eq!(!diags.has_errors(), is_allowed, "{path}: {value:?} {diags}");
    };
    for path in ["ok", "../ok", "../x/ok", "../x/../inner"] {
        check(path, true);
    }
    for path in [
        "../link",
        "../dir/secret",
        "../up/ok",
        "../../etc/passwd",
        &format!("../../{sibling}/secret"),
    ] {
        check(path, false);
    }
}

#[test]
fn fileset_stays_inside_the_source() {
    let (bundle, outside) = bundle();
    let files = confined(bundle.path());
    let check = |text: &str, expected: Option<&[&str]>| {
        let (value, diags) = run(text, &files, Dialect::Terraform);
        let names: Option<Vec<String>> = (!diags.has_errors()).then(|| {
            let names = value.as_items().unwrap().iter();
            names.map(|name| name.as_str().unwrap().to_string()).collect()
        });
        let expected = expected.map(|expected| expected.iter().map(ToString::to_string).collect::<Vec<_>>());
        assert_eq!(names, expected, "{text}: {diags}");
    };
    check("fileset(\".\", \"**\")", Some(&["inner", "ok", "x/ok"]));
    check("fileset(\"x\", \"*\")", Some(&["ok"]));
    for text in [
        "fileset(\"..\", \"**\")".to_owned(),
        "fileset(\".\", \"../*\")".to_owned(),
        "fileset(\"x\", \"../../*\")".to_owned(),
        "fileset(\"dir\", \"*\")".to_owned(),
        "fileset(\"/etc\", \"*\")".to_owned(),
        format!("fileset({:?}, \"*\")", outside.path().display().to_string()),
    ] {
        check(&text, None);
    }
    // `fileset` does not expand a tilde, as in Terraform.
    check("fileset(\"~\", \"*\")", Some(&[]));
}

#[test]
fn path_functions_do_not_access_files() {
    let (bundle, _outside) = bundle();
    let files = confined(bundle.path());
    let directory = bundle.path().display();
    for (text, expected) in [
        ("abspath(\"/etc/x/../y\")", "/etc/y".to_owned()),
        ("abspath(\"x/a\")", format!("{directory}/x/a")),
        ("pathexpand(\"a/~\")", "a/~".to_owned()),
    ] {
        let (value, diags) = run(text, &files, Dialect::Terraform);
        assert_eq!(value, Value::string(expected), "{text}: {diags}");
    }
    // A confined run has no home directory.
    for text in [
        "pathexpand(\"~\")",
        "pathexpand(\"~/a\")",
        "pathexpand(\"~root/a\")",
    ] {
        assert!(run(text, &files, Dialect::Terraform).1.has_errors(), "{text}");
    }
}

#[test]
fn only_a_confined_run_limits_file_size() {
    let bundle = tempfile::tempdir().unwrap();
    let file = std::fs::File::create(bundle.path().join("large")).unwrap();
    file.set_len(MAX_FILE_BYTES + 1).unwrap();
    let mut files = confined(bundle.path());
    for function in READERS.into_iter().filter(|function| *function != "fileexists") {
        files.budget.resume();
        let (_, diags) = run(&call(function, "large"), &files, Dialect::Terraform);
        assert!(diags.to_string().contains("larger than"), "{function}: {diags}");
    }
    files.confines = None;
    files.budget.resume();
    let (_, diags) = run(&call("filemd5", "large"), &files, Dialect::Terraform);
    assert!(!diags.has_errors(), "{diags}");
}

#[test]
fn confined_and_local_runs_have_the_same_memory_limit() {
    let directory = tempfile::tempdir().unwrap();
    let (files, mut local) = (confined(directory.path()), confined(directory.path()));
    local.confines = None;
    for files in [files, local] {
        assert!(files.grant(MEMORY_LIMIT / 2) && files.grant(MEMORY_LIMIT / 2) && !files.grant(1));
        assert_eq!(files.largest(), MEMORY_LIMIT as u64 / 8);
    }
}

#[test]
fn one_call_cannot_take_all_memory() {
    let directory = tempfile::tempdir().unwrap();
    let million = "format(\"%1000000s\", \"\")";
    for text in [
        format!("replace({million}, \" \", format(\"%10000s\", \"\"))"),
        format!("replace({million}, \"/ /\", format(\"%10000s\", \"\"))"),
        format!("replace({million}, \"/.+/\", join(\"\", [for i in range(1000) : \"$0\"]))"),
        format!("join({million}, range(1000))"),
        format!("format(join(\"\", [for i in range(1000) : \"%[1]s\"]), {million})"),
        format!("formatlist(\"%[1]s%[2]s\", range(1000), {million})"),
        "formatlist(\"%1000000s\", range(1000))".to_owned(),
        "indent(1000000, join(\"\\n\", range(1000)))".to_owned(),
        "setproduct(range(1024), range(1024), range(1024))".to_owned(),
        "[for i in range(1000) : [for j in range(1000) : format(\"%1000s\", i)]]".to_owned(),
        "[for i in range(1000) : [for j in range(1000) : j]]".to_owned(),
        format!("[for i in range(100) : split(\"\", {million})]"),
        format!("[for i in range(100) : regexall(\".\", {million})]"),
        format!("regex(join(\"\", [for i in range(9) : \"(\"], [\".*\"], [for i in range(9) : \")\"]), {million})"),
        "[for i in range(20) : jsondecode(\"[${join(\",\", [for i in range(100) : join(\",\", range(1000))])}]\")]".to_owned(),
        "[for i in range(20) : yamldecode(\"[${join(\",\", [for i in range(10) : join(\",\", range(1000))])}]\")]".to_owned(),
        "[for i in range(40) : csvdecode(join(\"\\n\", [for i in range(1000) : \"a,b,c,d,e,f,g\"]))]".to_owned(),
        // The value is small while its parts are shared, but its JSON encoding exceeds the limit.
        "[for a in [range(1024)] : [for b in [[a, a, a, a, a, a, a, a, a, a]] : [for c in [[b, b, b, b, b, b, b, b, b, b]] : \
         [for d in [[c, c, c, c, c, c, c, c, c, c]] : jsonencode([d, d, d, d, d, d, d, d, d, d])]]]]"
            .to_owned(),
        "try(setproduct(range(1024), range(1024), range(1024)), 1)".to_owned(),
        "templatestring(\"%{ for i in range(1024) }%{ for j in range(1024) }xxxxxxxxxxxxxxxxxxxx%{ endfor }%{ endfor }\", {})".to_owned(),
        "base64gunzip(base64gzip(join(\"\", [for i in range(20) : format(\"%1000000s\", \"\")])))".to_owned(),
    ] {
        let files = confined(directory.path());
        files.grant(MEMORY_LIMIT - (4 << 20));
        let (_, diags) = run(&text, &files, Dialect::OpenTofu);
        let is_reported = diags.iter().any(|diag| {
            ["Module uses too much memory", "Expression takes too long"].contains(&&*diag.summary)
        });
        assert!(is_reported, "{text}: {diags}");
    }
}

#[test]
fn an_omitted_directory_is_an_error_instead_of_absent() {
    let (bundle, _outside) = bundle();
    std::fs::create_dir_all(bundle.path().join("x/in")).unwrap();
    let files = RunFiles {
        folder: bundle.path().join("x"),
        held: vec!["x".into(), "lib".into()],
        ..confined(bundle.path())
    };
    let assert_denied = |text: &str| {
        let (value, diags) = run(text, &files, Dialect::Terraform);
        assert!(diags.has_errors(), "{text} gives {value:?}");
        assert!(
            diags.to_string().contains("outside the directories"),
            "{text}: {diags}"
        );
    };
    let absolute = bundle.path().join("ok").display().to_string();
    for function in READERS {
        for path in [
            "../ok",
            "../lost",
            "in/../../ok",
            "../xx/ok",
            "\\u002e\\u002e/ok",
            &absolute,
        ] {
            assert_denied(&call(function, path).replace("\\\\u", "\\u"));
        }
    }
    for text in [
        "fileset(\"..\", \"**\")",
        "fileset(\"../y\", \"*\")",
        "fileset(\".\", \"../*\")",
        "fileset(\".\", \"../y/lost\")",
        "fileset(\".\", \"in/../../y/*\")",
        "fileset(\".\", \"*/../../y/lost\")",
    ] {
        assert_denied(text);
    }
    for text in [
        "file(\"ok\")",
        "file(\"in/../ok\")",
        "fileexists(\"../lib/lost\")",
        "fileset(\"../lib\", \"*\")",
    ] {
        let (value, diags) = run(text, &files, Dialect::Terraform);
        assert!(!diags.has_errors() && value.is_known(), "{text}: {diags}");
    }
}

#[test]
fn a_file_that_the_run_did_not_receive_ends_the_run() {
    let (bundle, _outside) = bundle();
    std::fs::create_dir_all(bundle.path().join("x")).unwrap();
    let large = File::create(bundle.path().join("x/large")).unwrap();
    large.set_len(MAX_FILE_BYTES + 1).unwrap();
    let mut view = SourceView::default();
    view.add_path("x");
    view.add_path("optional");
    view.add_search("o*");
    view.omit("x/module", crate::Omission::Submodule);
    let check = |text: &str| {
        let files = RunFiles {
            folder: bundle.path().join("x"),
            held: view.encode().into_iter().map(PathBuf::from).collect(),
            ..confined(bundle.path())
        };
        let (value, diags) = run(text, &files, Dialect::Terraform);
        assert_eq!(
            diags.has_errors(),
            files.budget.check().is_err(),
            "{text}: {diags}"
        );
        if diags.has_errors() {
            Err(diags.to_string())
        } else {
            Ok(value)
        }
    };
    for (path, remedy) in [("../other", "local value"), ("module/a", "recurseSubmodules")] {
        let calls = READERS.iter().map(|function| call(function, path));
        for call in calls.chain([format!("fileset({path:?}, \"*\")")]) {
            for text in [
                format!("try({call}, 1)"),
                format!("can({call})"),
                format!("true ? null : {call}"),
            ] {
                let error = check(&text).unwrap_err();
                assert!(error.contains(path) && error.contains(remedy), "{text}: {error}");
            }
        }
    }
    assert!(check("can(filemd5(\"large\"))").unwrap_err().contains("64 MiB"));
    for text in [
        "file(sensitive(\"../secret\"))",
        "fileset(\"..\", sensitive(\"secret*\"))",
    ] {
        assert!(!check(text).unwrap_err().contains("secret"), "{text}");
    }
    for text in [
        "can(file(\"../ok\"))",
        "fileexists(\"large\")",
        "!can(file(\"../optional\"))",
        "!fileexists(\"lost\")",
        "!can(file(\"/etc/passwd\"))",
        "contains(fileset(\"..\", \"o*\"), \"ok\")",
    ] {
        assert_eq!(check(text), Ok(Value::bool(true)), "{text}");
    }
}

#[test]
fn a_watch_ends_with_any_change_to_its_result() {
    let directory = tempfile::tempdir().unwrap();
    let at = |name: &str| directory.path().join(name);
    for name in ["added", "linked", "outside"] {
        std::fs::create_dir(at(name)).unwrap();
        std::fs::write(at(name).join("x"), "").unwrap();
    }
    symlink("../outside/x", at("linked/link")).unwrap();
    for name in ["edited", "replaced", "other"] {
        std::fs::write(at(name), [b'a'; 8192]).unwrap();
    }
    let files = confined(directory.path());
    let watch = |function, args: &[&str]| {
        let builtin = ashlar_funcs::find(function, Dialect::Terraform).unwrap();
        let args = Vec::from_iter(args.iter().map(Value::string));
        // A new file has no version yet.
        let attempt = |_| {
            std::thread::sleep(std::time::Duration::from_millis(10));
            ashlar_funcs::FileWatch::call(builtin, &args, &files, ashlar_value::Marks::NONE).1
        };
        (0..1000).find_map(attempt).unwrap()
    };
    let watches = [
        watch("file", &["edited"]),
        watch("filemd5", &["replaced"]),
        watch("fileset", &["added", "**"]),
        watch("fileset", &["linked", "*"]),
        watch("fileset", &["missing", "*"]),
    ];
    let check = |changed: usize| {
        let unchanged = watches.iter().map(|watch| watch.is_unchanged(&files));
        assert!(
            unchanged.eq((0..watches.len()).map(|index| index >= changed)),
            "{changed}"
        );
    };
    check(0);
    let modified = at("edited").metadata().unwrap().modified().unwrap();
    std::fs::write(at("edited"), [b'b'; 8192]).unwrap();
    File::open(at("edited")).unwrap().set_modified(modified).unwrap();
    check(1);
    std::fs::rename(at("other"), at("replaced")).unwrap();
    check(2);
    std::fs::write(at("added/y"), "").unwrap();
    check(3);
    std::fs::remove_file(at("outside/x")).unwrap();
    check(4);
    std::fs::create_dir(at("missing")).unwrap();
    check(5);
}
