//! The memory limit applies to the values that are in use.

use std::{collections::BTreeMap, fs};

use ashlar_diag::{Diags, Sources};
use ashlar_plan::Options;
use ashlar_port::{NoProgress, Record, RunStore, StopFlag};
use ashlar_runner::{ApplyRequest, GracePeriods, Modules, PlanRequest, apply, plan};
use ashlar_state::State;
use async_trait::async_trait;

use crate::settings;

/// A string of 100 KB that differs for each `@`. Forty of them reach the limit of 4 MiB.
const LARGE: &str = r#"format("%100000s", @)"#;

struct NoStore;

#[async_trait]
impl RunStore for NoStore {
    async fn journal(&self, _: Vec<Record>) -> Result<(), Diags> {
        Ok(())
    }

    async fn save(&self, _: Vec<u8>, _: usize) -> Result<(), Diags> {
        Ok(())
    }
}

/// Plans and applies a root module with other `files`. Returns the number of created objects, or the error summaries.
async fn run(root: &str, files: &[(&str, &str)]) -> Result<usize, Vec<String>> {
    let directory = tempfile::tempdir().unwrap();
    fs::create_dir(directory.path().join("m")).unwrap();
    for (name, text) in files {
        fs::write(directory.path().join(name), text).unwrap();
    }
    let mut settings = settings(directory.path());
    settings.evaluation.limits.memory_bytes = 4 << 20;
    let check = |diags: &Diags| {
        let errors = diags.iter().filter(|diag| diag.is_error());
        let errors = Vec::from_iter(errors.map(|diag| diag.summary.to_string()));
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    };
    let request = PlanRequest {
        files: vec![("main.tf".into(), root.into())],
        modules: Modules::Beside,
        inputs: BTreeMap::new(),
        sources: Sources::new(),
        env: Vec::new(),
        options: Options::default(),
        state: State::default(),
        folder: directory.path().to_owned(),
        confines: None,
        held: Vec::new(),
        upgrade: false,
        generate: None,
    };
    let planned = plan(&settings, request, &NoProgress).await;
    check(&planned.diags)?;
    let request = ApplyRequest {
        plan: &planned.plan.unwrap().1,
        inputs: BTreeMap::new(),
        sources: Sources::new(),
        env: Vec::new(),
        folder: directory.path().to_owned(),
        confines: None,
        held: Vec::new(),
        store: &NoStore,
        stop: &StopFlag::new(),
        patience: GracePeriods::default(),
    };
    let applied = apply(&settings, request, &NoProgress).await;
    check(&applied.diags)?;
    Ok(applied.state.unwrap().objects().count())
}

/// Runs `child` in 100 module instances. In it, `LARGE(x)` stands for [`LARGE`], and `var.i` is the index.
async fn run_instances(child: &str) -> Result<usize, Vec<String>> {
    let root = "module \"m\" {\nsource = \"./m\"\ncount = 100\ni = count.index\n}";
    let mut child = format!("variable \"i\" {{}}\n{child}\n");
    for key in ["var.i", "j", "terraform_data.a.id"] {
        child = child.replace(&format!("LARGE({key})"), &LARGE.replace('@', key));
    }
    run(root, &[("m/main.tf", &child), ("t.tpl", "${text}${text}")]).await
}

fn resource(name: &str, body: &str) -> String {
    format!("resource \"terraform_data\" \"{name}\" {{\n{body}\n}}\n")
}

fn condition(kind: &str, condition: &str) -> String {
    format!("{kind} {{\ncondition = {condition}\nerror_message = \"x${{LARGE(var.i)}}\"\n}}")
}

#[tokio::test(flavor = "multi_thread")]
async fn each_instance_looks_up_its_entry_in_a_file() {
    let entries =
        Vec::from_iter((0..1200).map(|i| format!("\"key-{i:04}\": {{\"v\": \"the value of {i:04}\"}}")));
    let body = "for_each = jsondecode(file(\"d.json\"))\ninput = jsondecode(file(\"d.json\"))[each.key].v";
    let data = format!("{{{}}}", entries.join(","));
    assert_eq!(run(&resource("a", body), &[("d.json", &data)]).await, Ok(1200));
}

#[tokio::test(flavor = "multi_thread")]
async fn temporary_values_do_not_add_up() {
    let holds = "startswith(LARGE(var.i), \" \")";
    let loop_ = "[for j in range(100) : startswith(LARGE(j), \" \")]";
    for child in [
        resource("a", &format!("input = {holds}")),
        resource("a", "") + &resource("b", "input = startswith(LARGE(terraform_data.a.id), \" \")"),
        resource(
            "a",
            &format!("lifecycle {{\n{}\n}}", condition("precondition", holds)),
        ),
        format!(
            "variable \"v\" {{\ndefault = 1\n{}\n}}",
            condition("validation", "var.v == 1")
        ),
        format!("locals {{ a = {holds} }}"),
        "locals { a = { large = LARGE(var.i), small = [var.i] }.small }".to_owned(),
        "locals { a = true ? \"\" : \"x${LARGE(var.i)}\" }".to_owned(),
        "locals { a = templatefile(\"t.tpl\", { text = LARGE(var.i) }) == \"\" }".to_owned(),
        format!("locals {{ a = {loop_} }}"),
    ] {
        assert_eq!(run_instances(&child).await.err(), None, "{child}");
    }
    // Each of these expressions caches its last inputs.
    let cached = |index| format!("a{index} = [for s in [LARGE(var.i)] : [startswith(s, \" \")][0]]\n");
    let child = format!("locals {{\n{}}}", String::from_iter((0..8).map(cached)));
    assert_eq!(run_instances(&child).await, Ok(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn retained_values_add_up() {
    let failed = condition("assert", "var.i < 0");
    for child in [
        "locals { a = LARGE(var.i) }".to_owned(),
        "locals { a = [for s in [LARGE(var.i)] : [s, s]] }".to_owned(),
        "locals { a = { (LARGE(var.i)) = 1 } }".to_owned(),
        "locals { a = { large = [LARGE(var.i)] }.large[0] }".to_owned(),
        "locals { a = true ? null : [for j in range(1000) : var.i] }".to_owned(),
        "locals { a = [for j in range(100) : LARGE(j)] }".to_owned(),
        "output \"a\" { value = LARGE(var.i) }".to_owned(),
        resource("a", "input = LARGE(var.i)"),
        resource("a", "input = true ? null : [for j in range(1000) : var.i]"),
        resource("a", "") + &resource("b", "input = LARGE(terraform_data.a.id)"),
        format!("check \"c\" {{\n{failed}\n}}"),
    ] {
        let expected = vec!["Module uses too much memory".to_owned()];
        assert_eq!(run_instances(&child).await, Err(expected), "{child}");
    }
}
