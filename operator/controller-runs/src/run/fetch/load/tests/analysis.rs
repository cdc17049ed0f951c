//! The files that the analysis of a configuration selects.

use super::*;

#[test]
fn functions_select_only_the_files_that_they_can_access() {
    for (value, want) in [
        (r#"file("${path.module}/../shared/a.txt")"#, "shared/a.txt"),
        (
            r#"try(filesha256("../teams.json"), file("../absent"))"#,
            "teams.json",
        ),
        (r#"fileexists("${dirname(path.cwd)}/teams.json")"#, "teams.json"),
        (r#"file(abspath("${path.root}/../shared/a.txt"))"#, "shared/a.txt"),
        (
            r#"file(format("%s/../%s/%[3]s.txt", path.module, "shared", "b"))"#,
            "shared/b.txt",
        ),
        (
            r#"file(join("/", [path.module, "..", "teams.json"]))"#,
            "teams.json",
        ),
        (r#"file(replace("__/teams.json", "_", "."))"#, "teams.json"),
        (
            r#"file(yamldecode(file("../shared/paths.yaml")).teams)"#,
            "shared/paths.yaml teams.json",
        ),
        (
            r#"file(lookup({ a = "../teams.json", b = "../README.md" }, "a", ""))"#,
            "teams.json",
        ),
        (
            r#"file(data.a_b.c.d ? "../teams.json" : "../README.md")"#,
            "README.md teams.json",
        ),
        (
            r#"[for name in ["a"] : file("../shared/${name}.txt")]"#,
            "shared/a.txt",
        ),
        (
            r#"file("../shared/${a_b.c.id}.txt")"#,
            "shared/a.txt shared/b.txt",
        ),
        (r#"file("../${a_b.c.id}/stack.json")"#, "stack/stack.json"),
        (r#"file("../${a_b.c.id}")"#, "everything"),
        (r#"file("../${null}")"#, ""),
        (r#"file(a_b.c.id)"#, ""),
        (r#"fileset("..", "*.{json,txt}")"#, "teams.json"),
        (
            r#"[for f in fileset(path.module, "../*/stack.json") : file(f)]"#,
            "stack/stack.json",
        ),
        (
            r#"fileset("${dirname(path.cwd)}/lambda", "**")"#,
            "lambda/src/index.js",
        ),
        (r#"fileset("../shared", "${a_b.c.id}*")"#, SHARED),
        (r#"file("../../outside")"#, ""),
        (r#""see ../README.md, or cd ..""#, ""),
    ] {
        check_main(&format!("output \"x\" {{ value = {value} }}\n"), want);
    }
}

#[test]
fn every_kind_of_block_is_analyzed() {
    for block in [
        "check \"c\" {\n assert {\n condition = path.module != \"\" && CALL\n error_message = \"x\"\n }\n}",
        "variable \"v\" {\n validation {\n condition = var.v && CALL\n error_message = \"x\"\n }\n}",
        "resource \"a_b\" \"c\" {\n lifecycle {\n postcondition {\n condition = self.a && CALL\n error_message = \"x\"\n }\n }\n}",
        "resource \"a_b\" \"c\" {\n provisioner \"local-exec\" {\n when = destroy\n command = CALL\n }\n}",
        "resource \"a_b\" \"c\" {\n count = CALL ? 1 : 0\n}",
        "resource \"a_b\" \"c\" {\n dynamic \"d\" {\n for_each = [\"teams\"]\n content {\n e = file(\"../${d.value}.json\")\n }\n }\n}",
        "data \"a_b\" \"c\" {\n for_each = toset([\"teams\"])\n d = file(\"../${each.key}.json\")\n}",
        "provider \"a\" {\n b = CALL\n}",
        "resource \"a_b\" \"c\" {}\nimport {\n to = a_b.c\n id = CALL\n}",
    ] {
        check_main(
            &format!("{}\n", block.replace("CALL", "fileexists(\"../teams.json\")")),
            "teams.json",
        );
    }
    let json = r#"{"resource": {"a_b": {"c": {"d": "${file(\"../teams.json\")}",
        "dynamic": {"e": {"for_each": ["a"], "content": {"f": "../shared/${e.value}.txt"}}}}}}}"#;
    let base = "resource \"a_b\" \"c\" {\n g = file(\"../README.md\")\n}\n";
    check(&[("app/main.tf.json", json)], "shared/a.txt teams.json");
    check(
        &[("app/main.tf", base), ("app/override.tf.json", json)],
        "README.md shared/a.txt teams.json",
    );
}

#[test]
fn paths_follow_variables_modules_and_templates() {
    let main = "variable \"list\" { default = \"../README.md\" }\noutput \"x\" { value = file(var.list) }\n";
    check_main(main, "README.md");
    let source = Source::new(&[
        ("app/main.tf", main),
        ("app/terraform.tfvars", "list = \"../teams.json\"\n"),
    ]);
    assert_eq!(source.selected(Ok(&[])), "teams.json");
    assert_eq!(
        source.selected(Ok(&[("list", "../shared/a.txt")])),
        "shared/a.txt"
    );
    assert_eq!(source.selected(Err(())), "teams.json");

    let main = r#"
        locals { top = "${path.module}/.." }
        module "m" {
          source   = "../modules/m"
          for_each = { one = { name = "a" } }
          in       = { top = local.top, name = each.value.name }
        }
        output "x" { value = templatefile("t.tpl", { path = module.m["one"].path }) }
    "#;
    let module = r#"
        variable "in" { type = object({ top = string, name = string, in = optional(string, "shared") }) }
        output "text" { value = file("${var.in.top}/${var.in.in}/${var.in.name}.txt") }
        output "path" { value = "${path.module}/../../teams.json" }
    "#;
    let template = "%{ if path != \"\" }${file(path)}%{ endif }";
    check(
        &[
            ("app/main.tf", main),
            ("app/t.tpl", template),
            ("modules/m/main.tf", module),
        ],
        "shared/a.txt teams.json",
    );
}

#[test]
fn providers_receive_the_paths_in_their_arguments() {
    for (body, want) in [
        (
            r#"source_dir = "${path.module}/../lambda""#,
            "lambda/src/index.js",
        ),
        (r#"paths = [{ a = abspath("../teams.json") }]"#, "teams.json"),
        (r#"query = jsonencode({ file = "../teams.json" })"#, "teams.json"),
        (r#"args = ["--file=../teams.json"]"#, "teams.json"),
        (r#"context = "..""#, "everything"),
        (
            r#"output_path = "../stack/new.zip""#,
            "stack/main.tf stack/stack.json",
        ),
        (r#"output_path = "../new.zip""#, ""),
        (r#"program = ["sh", "${path.module}/../scripts/run.sh"]"#, SCRIPTS),
        (r#"program = ["sh", "own.sh"]"#, "teams.json"),
        (r#"chart = "../chart""#, "chart/Chart.yaml lambda/src/index.js"),
        (r#"user_data = file("own.sh")"#, ""),
        (
            "provisioner \"local-exec\" { command = \"sh ../scripts/run.sh x\" }",
            SCRIPTS,
        ),
        (
            "provisioner \"local-exec\" { command = \"cat ../shared/*.txt\" }",
            SHARED,
        ),
        (
            "provisioner \"local-exec\" { command = \"cd .. && make\" }",
            "everything",
        ),
        (
            "provisioner \"local-exec\" { command = \"cd a/b && cat ../../../teams.json\" }",
            "teams.json",
        ),
        (
            "provisioner \"local-exec\" {\n working_dir = \"a\"\n command = \"cat ../../teams.json\"\n}",
            "teams.json",
        ),
    ] {
        let main = format!("resource \"a_b\" \"c\" {{\n{body}\n}}\n");
        let files = [
            ("app/main.tf", &*main),
            ("app/own.sh", "cat ../teams.json\ncd build\ncd ..\n"),
            ("chart/Chart.yaml", "repository: file://../lambda"),
        ];
        check(&files, want);
    }
}

#[test]
fn paths_can_be_declared() {
    check_main(
        "locals { source_files = [\"${path.module}/../lambda\"] }\n",
        "lambda/src/index.js",
    );
    check_main("# Needs \"${path.module}/../shared\".\n", SHARED);
    check_main("# See ../README.md. Ports 1..10, and so on..\n", "");
}

#[test]
fn a_configuration_that_cannot_be_analyzed_receives_everything() {
    let locals = |count: usize, value: &str| {
        let line = |n: usize| {
            format!(
                "  l{n} = {}\n",
                value.replace("NEXT", &format!("local.l{}", n + 1))
            )
        };
        format!(
            "locals {{\n{}  l{count} = \"x\"\n}}\n",
            (0..count).map(line).collect::<String>()
        )
    };
    let check = move || {
        check_main("output {", "everything");
        check_main(&locals(2000, "NEXT"), "everything");
        check_main(&locals(100, "\"${NEXT}${NEXT}\""), "everything");
        check_main(&locals(100, "{ a = NEXT, b = NEXT }"), "everything");
        let conditions = "%{ if a_b.c.d }one%{ else }another%{ endif } line\n".repeat(300);
        check_main(
            &format!(
                "resource \"a_b\" \"c\" {{\n d = <<EOT\n{conditions}cat ../teams.json\n{conditions}EOT\n}}\n"
            ),
            "teams.json",
        );
    };
    let thread = std::thread::Builder::new().stack_size(ashlar_runner::THREAD_STACK);
    thread.spawn(check).unwrap().join().unwrap();
}

#[test]
fn only_selected_omissions_are_recorded() {
    let main = "output \"x\" { value = [file(\"../shared/link\"), fileset(\"../vendor\", \"**\")] }\n";
    let submodules =
        "[submodule \"a\"]\npath = vendor/a\nurl = a\n[submodule \"b\"]\npath = theme\nurl = b\n";
    let source = Source::new(&[("app/main.tf", main), (".gitmodules", submodules)]);
    for link in ["shared/link", "shared/other"] {
        symlink("/", source.directory.path().join(link)).unwrap();
    }
    let view = source.load(Ok(&[]), Scope::Readable).unwrap().bundle.directories;
    let want = [
        "\0entry shared/link",
        "\0search vendor/**",
        "\0submodule vendor/a",
        "\0view",
        "app",
        "shared/link",
    ];
    assert_eq!(Vec::from_iter(view), want);
}
