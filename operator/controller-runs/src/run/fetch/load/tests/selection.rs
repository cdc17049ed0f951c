//! Paths that pass through templates, scripts and directories.

use ashlar_runner::SourceView;

use super::*;
use crate::run::{
    fetch::error::MAX_BUNDLE_BYTES,
    inputs::workdir::{Snapshot, Workdirs},
};

const LAMBDA: &str = "lambda/src/index.js";

fn resource(body: &str) -> String {
    format!("resource \"a_b\" \"c\" {{\n{body}\n}}\n")
}

fn bundle(main: &str) -> Bundle {
    let source = Source::new(&[("app/main.tf", main)]);
    source.load(Ok(&[]), Scope::Readable).unwrap().bundle
}

#[test]
fn rendered_documents_are_decoded_despite_unknown_parts() {
    for (decoder, template) in [
        (
            "yamldecode",
            "dir: ${top}/lambda\nrole: ${role}\nother: ../teams.json\n",
        ),
        (
            "jsondecode",
            r#"{"dir": "${top}/lambda", "role": "${role}", "other": "../teams.json"}"#,
        ),
    ] {
        for top in ["\"${path.module}/..\"", "dirname(path.cwd)"] {
            let main = resource(&format!(
                "source_dir = {decoder}(templatefile(\"t\", {{ top = {top}, role = a_b.d.arn }})).dir"
            ));
            check(&[("app/main.tf", &main), ("app/t", template)], LAMBDA);
        }
    }
}

#[test]
fn the_words_of_a_document_that_cannot_be_decoded_are_paths() {
    let main = resource(r#"source_dir = jsondecode(templatefile("t", { size = a_b.d.size })).dir"#);
    let template = r#"{"dir": "../lambda", "size": ${size}}"#;
    check(&[("app/main.tf", &main), ("app/t", template)], LAMBDA);
}

#[test]
fn providers_receive_the_paths_in_template_variables() {
    let main = resource(r#"content = templatefile("t", { src = "${path.module}/../lambda" })"#);
    for template in [
        "zip -r out.zip ${src} # ../README.md",
        "echo ${base64encode(src)}",
    ] {
        check(&[("app/main.tf", &main), ("app/t", template)], LAMBDA);
    }
}

#[test]
fn directories_that_a_path_passes_through_exist() {
    let bundle = bundle(&resource(r#"source_dir = "../shared/../absent/../lambda""#));
    let base = tempfile::tempdir().unwrap();
    let workdirs = Workdirs::new(base.path().to_owned(), None);
    let workdir = workdirs
        .prepare(Path::new("w"), "uid", &Snapshot::of(&bundle))
        .unwrap();
    let root = workdir.root(&bundle);
    assert!(root.join("../shared/../lambda/src/index.js").is_file());
    assert_eq!(fs::read_dir(root.join("../shared")).unwrap().count(), 0);
    assert!(!root.join("../absent").exists());
}

#[test]
fn scripts_can_climb_in_several_steps() {
    for (script, text) in [
        (
            "tools/ci/build.py",
            r#"os.path.join(dirname(__file__), "..", "..", "src")"#,
        ),
        ("tools/ci/build.py", r#"HERE / ".." / ".." / "src""#),
        ("tools/ci/build.sh", "cd ..\ncd ..\nzip -r out.zip src\n"),
        ("infra/prod/build.sh", "cd ..\ncd ..\nzip -r out.zip src\n"),
        (
            "infra/prod/build.sh",
            "cd \"$(dirname \"$0\")/..\"\ncat ../src/a\n",
        ),
    ] {
        let main = resource(&format!("program = [\"../../{script}\"]"));
        let mut source = Source::new(&[("infra/prod/main.tf", &main), (script, text), ("src/a", "")]);
        source.root = "infra/prod";
        let bundle = source.load(Ok(&[]), Scope::Readable).unwrap().bundle;
        assert!(bundle.files.contains_key("src/a"), "{script}: {text}");
    }
}

#[test]
fn a_script_of_a_module_can_leave_it() {
    let main = resource(r#"program = ["sh", "own.sh"]"#);
    for (text, want) in [
        ("cd \"$(dirname \"$0\")/..\"", "everything"),
        ("cd a/b\ncd ..\ncd ..\n", ""),
        ("cd a\ncd ..\ncd ..\n", "everything"),
        ("join(here, '..', 'lambda')", LAMBDA),
    ] {
        check(&[("app/main.tf", &main), ("app/own.sh", text)], want);
    }
}

#[test]
fn guesses_are_dropped_if_they_select_too_much() {
    for (body, script, want) in [
        (
            r#"program = ["sh", "own.sh"]"#,
            "echo ../\ncat ../teams.json",
            Some("teams.json"),
        ),
        (r#"program = ["sh", "own.sh"]"#, "echo ../large", Some("")),
        (
            "pattern = \"../\"\nfile = \"../teams.json\"",
            "",
            Some("teams.json"),
        ),
        (r#"description = "Blocks ../ in URLs""#, "", Some("")),
        (r#"context = "${path.module}/../""#, "", None),
        (
            "provisioner \"local-exec\" { command = \"cd .. && make\" }",
            "",
            None,
        ),
    ] {
        let source = Source::new(&[("app/main.tf", &resource(body)), ("app/own.sh", script)]);
        let large = fs::File::create(source.directory.path().join("large")).unwrap();
        large.set_len(MAX_BUNDLE_BYTES + 1).unwrap();
        match want {
            Some(want) => {
                assert_eq!(source.selected(Ok(&[])), want, "{body}");
                let loaded = source.load(Ok(&[]), Scope::Readable).unwrap();
                assert!(loaded.bundle.is_reduced, "{body}");
            }
            None => {
                let result = source.load(Ok(&[]), Scope::Readable);
                assert!(matches!(result, Err(FetchError::TooLarge(_))), "{body}");
            }
        }
    }
}

#[test]
fn a_function_receives_a_directory_without_its_contents() {
    let main = r#"
        variable "f" { default = "" }
        output "x" { value = var.f != "" ? file("${path.module}/../${var.f}") : null }
    "#;
    check_main(main, "");
    let bundle = bundle("output \"x\" { value = fileexists(\"../lambda/src\") }\n");
    assert_eq!(Vec::from_iter(bundle.files.keys()), ["app/main.tf"]);
    assert_eq!(
        Vec::from_iter(SourceView::directories_in(&bundle.directories)),
        ["lambda/src"]
    );
}

#[test]
fn packaged_code_does_not_start_in_the_root_module() {
    let code = [
        ("lambda/pkg/a.py", "from .. import x"),
        ("lambda/src/index.js", "path.join(__dirname, '..')"),
    ];
    let main = resource(r#"source_dir = "../lambda""#);
    check(
        &[("app/main.tf", &main), code[0], code[1]],
        "lambda/pkg/a.py lambda/src/index.js",
    );
    let main = resource(r#"script = "../tools/ci/a.sh""#);
    check(
        &[("app/main.tf", &main), ("tools/ci/a.sh", "cat ../teams.json")],
        "teams.json tools/ci/a.sh",
    );
}

#[test]
fn an_unknown_pattern_selects_its_directory() {
    let bundle = bundle("output \"x\" { value = fileset(\"../shared\", data.a_b.c.pattern) }\n");
    assert_eq!(Vec::from_iter(bundle.directories), ["\0view", "app", "shared"]);
}

#[test]
fn the_terraform_workspace_is_known() {
    let main = "output \"x\" { value = file(\"${path.module}/../${terraform.workspace}.yaml\") }\n";
    check(
        &[("app/main.tf", main), ("prod.yaml", ""), ("test.yaml", "")],
        "prod.yaml",
    );
}

#[test]
fn a_provider_requirement_selects_its_file_despite_a_version_pin() {
    let main = r#"terraform {
      required_version = "~> 1.9.0"
      required_providers { a = { source = file("../shared/a.txt") } }
    }"#;
    check(&[("app/main.tf", main)], "shared/a.txt");
}
