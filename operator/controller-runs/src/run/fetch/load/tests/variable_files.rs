//! Which variable and backend files enter a bundle and its digest.

use ashlar_runner::SourceView;

use super::*;

fn source(root: &'static str, main: &str) -> Source {
    let mut source = Source::new(&[]);
    source.root = root;
    source.listed.variables = vec!["envs/prod.tfvars".to_owned()];
    source.listed.backend = vec!["envs/prod.tfbackend".to_owned()];
    for (path, text) in [
        ("main.tf", main),
        ("envs/prod.tfvars", ""),
        ("read.sh", "cat envs/$1.tfvars"),
    ] {
        write(&source.directory.path().join(root), path, text);
    }
    source
}

fn is_covered(source: &Source, path: &str) -> bool {
    let before = source.digest(&[]);
    write(&source.directory.path().join(source.root), path, "edited = 1");
    source.digest(&[]) != before
}

#[test]
fn only_listed_and_automatic_files_enter_the_digest() {
    let reads_outside = r#"output "x" { value = file("../teams.json") }"#;
    for source in [source(".", ""), source("app", ""), source("app", reads_outside)] {
        for (path, expected) in [
            ("envs/dev.tfvars", false),
            ("envs/dev.tfbackend", false),
            ("envs/prod.tfvars", true),
            ("envs/prod.tfbackend", true),
            ("a.auto.tfvars", true),
        ] {
            assert_eq!(is_covered(&source, path), expected, "{} {path}", source.root);
        }
        let bundle = source.load(Ok(&[]), Scope::Readable).unwrap().bundle;
        let view = SourceView::decode(&bundle.directory_paths()).unwrap();
        let path = ashlar_config::source::clean(&format!("{}/envs/dev.tfvars", source.root));
        assert!(!bundle.files.contains_key(&path) && view.check_absent(&path).is_err());
    }
}

#[test]
fn an_unlisted_file_stays_if_the_configuration_may_read_it() {
    for (argument, expected) in [
        (r#"x = file("${path.module}/envs/dev.tfvars")"#, true),
        (r#"x = fileset(path.cwd, "envs/*")"#, true),
        (r#"x = "envs/${a_b.c.id}.tfvars""#, true),
        ("source_dir = path.module", true),
        (r#"program = ["sh", "read.sh"]"#, true),
        (r#"program = ["date"]"#, false),
        (r#"x = ["", a_b.c.id, file("read.sh")]"#, false),
    ] {
        for root in [".", "app"] {
            let source = source(root, &format!("data \"a_b\" \"d\" {{ {argument} }}"));
            assert_eq!(
                is_covered(&source, "envs/dev.tfvars"),
                expected,
                "{root} {argument}"
            );
        }
    }
}

#[test]
fn a_listed_file_outside_the_module_selects_further_paths() {
    let mut source = Source::new(&[
        (
            "app/main.tf",
            "variable \"list\" {}\noutput \"x\" { value = file(var.list) }",
        ),
        ("envs/prod.tfvars", "list = \"../teams.json\""),
        ("envs/prod.hcl", ""),
        ("envs/dev.tfvars", ""),
    ]);
    source.listed.variables = vec!["../envs/prod.tfvars".to_owned()];
    source.listed.backend = vec!["../envs/prod.hcl".to_owned()];
    assert_eq!(
        source.selected(Ok(&[])),
        "envs/prod.hcl envs/prod.tfvars teams.json"
    );
}
