//! Reads the projects of `atlantis.yaml`.
//!
//! Behavior reference: Atlantis, `server/core/runtime/plan_step_runner.go` and its documentation of custom workflows.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use ashlar_value::Dialect;
use serde_json::Value as Json;

use super::script::{self, Script};
use crate::{
    create::{checkout::Checkout, evidence::Evidence, glob, note::Note},
    generated::relative_path,
};

pub(super) const FILE: &str = "atlantis.yaml";

/// One state of a root module. A field is `None` if the file does not determine it, as when the server defines the workflow.
#[derive(Clone)]
pub(in crate::create) struct Project {
    pub(in crate::create) directory: String,
    pub(in crate::create) name: Option<String>,
    /// The value of the project's field. A workflow with its own commands may not use it.
    pub(in crate::create) workspace: String,
    pub(in crate::create) selects_workspace: bool,
    pub(in crate::create) variable_files: Option<Vec<String>>,
    /// The values of `-backend-config`.
    pub(in crate::create) backend: Option<Vec<String>>,
    pub(super) dialect: Option<Dialect>,
    /// The commands, arguments and environment variables of its plan.
    pub(super) script: Rc<Script>,
}

impl Project {
    pub(in crate::create) fn evidence() -> Evidence {
        Evidence::declared(FILE)
    }
}

pub(super) fn read(top: &Checkout, notes: &mut Vec<Note>) -> Vec<Project> {
    if !top.tracks(FILE) {
        return Vec::new();
    }
    // The parser's error is omitted, because it can quote a credential.
    let Some(config) = top
        .read(FILE)
        .ok()
        .and_then(|text| serde_saphyr::from_str::<Json>(&text).ok())
    else {
        notes.push(Note::need(
            format!("a valid {FILE}"),
            format!("{FILE} is not valid YAML, so its projects were not used. Correct it, or pass their settings as options."),
        ));
        return Vec::new();
    };

    let mut projects = Vec::new();
    for project in config["projects"].as_array().into_iter().flatten() {
        let directory = relative_path("", project["dir"].as_str().unwrap_or_default());
        let pattern = directory.replace("**/", "*").replace("**", "*");
        let gap = if directory.contains("**") { ".*" } else { "[^/]*" };
        let Some(pattern) = glob::compile(pattern.split('*'), gap) else {
            continue;
        };

        let workflow = &config["workflows"][project["workflow"].as_str().unwrap_or("default")];
        let roots = top
            .repository
            .modules
            .iter()
            .filter(|path| pattern.is_match(path));
        if roots.clone().next().is_none() {
            notes.push(Note::info(format!(
                "{FILE} has a project in {directory}, where Git tracks no module."
            )));
        }
        projects.extend(roots.map(|path| convert(&top.at(path), project, workflow)));
    }
    projects
}

/// The steps of a workflow's plan.
#[derive(Default)]
struct Steps {
    /// The custom commands, and the arguments of the built-in steps.
    commands: Vec<String>,
    environment: BTreeMap<String, String>,
    /// Whether a command computes environment variables that can add arguments.
    computes_arguments: bool,
    has_built_in_init: bool,
    has_built_in_plan: bool,
}

impl Steps {
    fn read(workflow: &Json) -> Self {
        let Some(list) = workflow["plan"]["steps"].as_array() else {
            // Atlantis uses its default steps. Without a workflow in this file, the server may add arguments to them.
            return Self {
                has_built_in_init: true,
                has_built_in_plan: true,
                ..Self::default()
            };
        };

        let mut steps = Self::default();
        for step in list {
            let is = |name: &str| step == name || step.get(name).is_some();
            steps.has_built_in_init |= is("init");
            steps.has_built_in_plan |= is("plan");
            for name in ["init", "plan"] {
                let arguments = step[name]["extra_args"].as_array().into_iter().flatten();
                steps
                    .commands
                    .push(Vec::from_iter(arguments.filter_map(Json::as_str)).join(" "));
            }
            steps.commands.extend(
                step["run"]
                    .as_str()
                    .or(step["run"]["command"].as_str())
                    .map(str::to_owned),
            );
            steps.computes_arguments |= is("multienv");
            if let Some(name) = step["env"]["name"].as_str() {
                let value = step["env"]["value"].as_str();
                steps.computes_arguments |= value.is_none() && name.starts_with("TF_CLI_ARGS");
                steps
                    .environment
                    .insert(name.to_owned(), value.unwrap_or("$UNKNOWN").to_owned());
            }
        }
        steps
    }

    /// All commands and arguments, with the values of the variables that are known.
    fn text(&self) -> String {
        let variables = self
            .environment
            .iter()
            .filter(|(name, _)| name.starts_with("TF_"));
        let variables = variables.map(|(name, value)| format!("{name}= {value}"));
        let commands = self
            .commands
            .iter()
            .flat_map(|command| command.lines())
            .filter(|line| !script::is_comment(line.trim()));
        let mut text = Vec::from_iter(variables.chain(commands.map(str::to_owned))).join("\n");
        // In reverse order, `$NAME_LONG` is replaced before `$NAME`.
        for (name, value) in self.environment.iter().rev() {
            text = text
                .replace(&format!("${{{name}}}"), value)
                .replace(&format!("${name}"), value);
        }
        text
    }
}

fn convert(root: &Checkout, project: &Json, workflow: &Json) -> Project {
    let name = project["name"].as_str();
    let workspace = project["workspace"].as_str().unwrap_or("default");
    let mut steps = Steps::read(workflow);
    let known = [
        ("WORKSPACE", Some(workspace)),
        ("PROJECT_NAME", name),
        ("REPO_REL_DIR", Some(&*root.path)),
        ("DIR", Some(".")),
    ];
    steps.environment.extend(
        known
            .into_iter()
            .filter_map(|(name, value)| Some((name.to_owned(), value?.to_owned()))),
    );
    let text = steps.text();

    let values = |of_backend: bool| {
        let options = script::options(&text).into_iter();
        Vec::from_iter(
            options
                .filter(|(is_backend, _)| *is_backend == of_backend)
                .map(|(_, value)| value),
        )
    };
    let mut variable_files = values(false);
    let automatic = format!("env/{workspace}.tfvars");
    if steps.has_built_in_plan && root.tracks(&automatic) {
        variable_files.push(automatic);
    }

    // No values mean that none are passed only if the file defines the step. A custom command may call a script that adds some.
    let declared = |values: Vec<String>, is_built_in: bool| {
        let is_known =
            |value: &String| !value.contains(['$', '`']) && (value.contains('=') || root.tracks(value));
        let is_complete = !values.is_empty() || (is_built_in && !workflow.is_null());
        (is_complete && !steps.computes_arguments && values.iter().all(is_known)).then_some(values)
    };
    let script = Script::parse(FILE, &text, &BTreeSet::new());
    let selections = ["workspace select", "workspace new", "TF_WORKSPACE"];
    let selects = |line: &str| selections.iter().any(|words| line.contains(words));
    let names_workspace = |line: &str| {
        line.split([' ', '=', '"', '\'', ';'])
            .any(|word| word == workspace)
    };
    let selects_workspace = if script.selects_workspace {
        text.lines().filter(|line| selects(line)).all(names_workspace)
    } else {
        steps.has_built_in_plan
    };

    Project {
        script: Rc::new(script),
        directory: root.path.clone(),
        name: name.map(str::to_owned),
        workspace: workspace.to_owned(),
        selects_workspace,
        variable_files: declared(variable_files, steps.has_built_in_plan),
        backend: declared(values(true), steps.has_built_in_init),
        dialect: project["terraform_distribution"]
            .as_str()
            .and_then(|name| name.parse().ok()),
    }
}
