//! Configurations that exceed an evaluation limit fail with one error that names the block, the number and the flag.

use std::process::Command;

use crate::fixtures::{ASHLAR, project_with_child, write_file};

/// A root module, and the child module `./m`.
struct Project(tempfile::TempDir);

impl Project {
    fn new(root: &str, child: &str) -> Self {
        let directory = project_with_child(root, child);
        write_file(&directory.path().join("m/leaf/main.tf"), "locals {}");
        Self(directory)
    }

    /// Returns whether the command succeeded, and its output on one line.
    fn run(&self, arguments: &str) -> (bool, String) {
        let output = Command::new(ASHLAR)
            .current_dir(self.0.path())
            .args(arguments.split(' '))
            .arg("--no-color")
            .env("XDG_CACHE_HOME", self.0.path().join("cache"))
            .output()
            .unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        (
            output.status.success(),
            Vec::from_iter(text.split_whitespace()).join(" "),
        )
    }

    #[track_caller]
    fn succeeds(&self, arguments: &str) {
        let (success, text) = self.run(arguments);
        assert!(success, "{text}");
    }

    #[track_caller]
    fn fails(&self, arguments: &str, expected: &[&str]) {
        let (success, text) = self.run(arguments);
        assert!(!success && text.matches("Error:").count() == 1, "{text}");
        for part in expected {
            assert!(text.contains(part), "{part:?} is missing from {text}");
        }
    }
}

fn resource(name: &str, arguments: &[&str]) -> String {
    format!(
        "resource \"terraform_data\" \"{name}\" {{\n{}\n}}\n",
        arguments.join("\n")
    )
}

fn call(source: &str, argument: &str) -> String {
    format!("module \"m\" {{\nsource = \"./{source}\"\n{argument}\n}}\n")
}

/// Locals `v0` to `v{last}`. In `step`, `@` stands for the previous one.
fn chain(first: &str, step: &str, last: usize) -> String {
    let local = |index: usize| {
        format!(
            "v{index} = {}\n",
            step.replace('@', &format!("local.v{}", index - 1))
        )
    };
    format!(
        "locals {{\nv0 = {first}\n{}}}\n",
        String::from_iter((1..=last).map(local))
    )
}

const LARGE: &str = "locals { large = format(\"%300000s\", \"\") }\n";

#[test]
fn a_huge_count_fails_with_the_default_limits() {
    let count = "count = 100000000";
    let data = format!("data \"terraform_remote_state\" \"a\" {{\n{count}\nbackend = \"local\"\n}}");
    for (root, block) in [
        (resource("a", &[count]), "terraform_data.a"),
        (data, "data.terraform_remote_state.a"),
        (call("m", count), "module.m"),
    ] {
        let expected = format!("{block} adds 100000000");
        Project::new(&root, "locals {}").fails("plan", &[&expected, "--max-instances"]);
    }
}

#[test]
fn instances_add_up_across_blocks_modules_and_imports() {
    let each = "for_each = toset([\"a\", \"b\", \"c\"])";
    let import = format!("import {{\n{each}\nto = terraform_data.a[each.key]\nid = each.key\n}}\n");
    for (root, child, total) in [
        (
            resource("a", &[each]) + &resource("b", &["count = 2"]),
            String::new(),
            5,
        ),
        (call("m", each), resource("a", &[]), 6),
        (call("m", each), call("leaf", "count = 4"), 15),
        (resource("a", &[each]) + &import, String::new(), 6),
    ] {
        let project = Project::new(&root, &child);
        let expected = format!("total of {total}. The limit is {}.", total - 1);
        project.fails(&format!("plan --max-instances {}", total - 1), &[&expected]);
        project.succeeds(&format!("apply --auto-approve --max-instances {total}"));
        project.succeeds(&format!("destroy --auto-approve --max-instances {total}"));
    }
}

#[test]
fn a_shared_value_counts_each_time_it_is_planned() {
    let output = |index| format!("output \"o{index}\" {{ value = local.large }}\n");
    let many = resource("a", &["count = 4"]);
    for (root, child, block) in [
        (
            resource("a", &["count = 4", "input = local.large"]),
            "",
            "terraform_data.a increases",
        ),
        (String::from_iter((0..4).map(output)), "", "output.o"),
        (
            call("m", "for_each = toset([local.large])"),
            &*many,
            "terraform_data.a increases",
        ),
    ] {
        let project = Project::new(&format!("{LARGE}{root}"), child);
        project.fails("plan --max-planned-mib 1", &[block, "1 MiB", "--max-planned-mib"]);
        project.succeeds("plan --max-planned-mib 2");
    }
}

#[test]
fn values_that_become_known_are_limited_during_apply() {
    let input = "input = \"${terraform_data.first.id}${local.large}\"";
    let root = resource("first", &[]) + &resource("a", &["count = 8", input]) + LARGE;
    let project = Project::new(&root, "");
    project.succeeds("plan --max-planned-mib 1 --out plan");
    project.fails("apply --max-planned-mib 1 plan", &["terraform_data.a increases"]);
    assert!(project.run("state list").1.contains("terraform_data.first"));
    project.succeeds("apply --auto-approve --max-planned-mib 4");
}

#[test]
fn the_type_of_an_unknown_or_null_value_counts() {
    for condition in ["timestamp() == \"\"", "true"] {
        let value = format!("{condition} ? null : local.tuple");
        let tuple = "locals { tuple = [for i in range(1000) : i] }\n";
        let shared =
            resource("a", &["count = 20", "input = local.v"]) + tuple + &format!("locals {{ v = {value} }}");
        Project::new(&shared, "").fails("plan --max-planned-mib 1", &["terraform_data.a increases"]);
        let input = format!("input = {condition} ? null : [for i in range(1000) : count.index]");
        Project::new(&resource("a", &["count = 20", &input]), "")
            .fails("plan --max-evaluation-mib 1", &["--max-evaluation-mib"]);
    }
}

#[test]
fn expressions_have_a_memory_limit() {
    let output = |value: &str| format!("output \"o\" {{ value = {value} }}");
    let product = "length(setproduct(range(1000), range(1000), range(1000)))";
    let loops = "[for a in range(1000) : [for b in range(1000) : [for c in range(1000) : c]]]";
    let numbers = format!("[{}]", "0,".repeat(100));
    let constant = loops.replace("range(1000)", &numbers);
    let unknown = "timestamp() == \"\" ? [@, @] : [@, @]";
    for (root, block) in [
        (output(product), "In output \"o\""),
        (output(&format!("try({product}, 0)")), "In output \"o\""),
        (output(loops), "In output \"o\""),
        (
            output("[for a in range(1000) : [for b in range(1000) : b.x]]"),
            "In output \"o\"",
        ),
        (chain("\"x\"", "\"${@}${@}\"", 36), "In locals"),
        (chain("1", "[@, @]", 36), "In locals"),
        (chain("timestamp()", unknown, 60), "In locals"),
        (
            format!("variable \"v\" {{ default = {constant} }}"),
            "In variable \"v\"",
        ),
    ] {
        let (success, text) = Project::new(&root, "").run("plan --max-evaluation-mib 1");
        assert!(
            !success && text.contains(block) && text.contains("--max-evaluation-mib"),
            "{root}: {text}"
        );
    }
}

#[test]
fn module_instances_are_charged_for_their_copies_of_an_argument() {
    let project = |argument: &str| {
        let root = call("m", &format!("count = 50\nv = {argument}"));
        let locals = "locals { v = [for i in range(1000) : i] }";
        Project::new(&(root + locals), "variable \"v\" { type = list(list(string)) }")
    };
    project("[local.v, [count.index]]").fails(
        "plan --max-evaluation-mib 1",
        &["In module \"m\"", "--max-evaluation-mib"],
    );
    // Instances with the same argument share one copy.
    project("[local.v]").succeeds("plan --max-evaluation-mib 1");
}

#[test]
fn nesting_through_locals_is_limited() {
    let project = Project::new(&chain("1", "[@]", 600), "");
    project.fails("plan", &["513 levels", "--max-value-depth"]);
    project.succeeds("plan --max-value-depth 600");
    let unknown = chain("timestamp()", "timestamp() == \"\" ? [@] : [@]", 20);
    Project::new(&unknown, "").fails("plan --max-value-depth 10", &["11 levels"]);
}

#[test]
fn a_function_that_cannot_finish_in_time_is_not_started() {
    let project = Project::new(&resource("a", &["input = bcrypt(\"a\", 31)"]), "");
    project.fails("apply --auto-approve", &["30 s", "--max-evaluation-seconds"]);
}
