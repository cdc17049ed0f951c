//! Converts a Terragrunt unit to a Workspace manifest. `render` has Terragrunt evaluate the unit, and `trace`
//! determines which of the resulting values can be printed in the manifest.
//!
//! A *unit* is a directory with a `terragrunt.hcl`. A value is *public*, and is printed, only if it can be traced to
//! committed files. Any other value may be a secret, and is *withheld*. In its place, the Workspace gets a reference to
//! a Secret, a placeholder, or a required variable. That prevents a plan until the user supplies the value.
//!
//! | Module | Purpose |
//! |---|---|
//! | `render`, `placeholders` | Running `terragrunt render`, with stand-ins for the outputs of dependencies |
//! | `trace`, `provenance`, `vocabulary` | Determining where each value comes from, and so whether it is public |
//! | `unit` | The rendered values together with their provenance |
//! | `redact` | Finding the withheld parts of a string |
//! | `source`, `remote_state` | `spec.source` and `spec.state.backend` |
//! | `workdir`, `generate` | `spec.source.extraFiles`: the files that Terragrunt copies and generates |
//! | `inputs`, `variables` | The value of each variable, and its entry in `spec.variables` or `spec.env` |
//! | `advice`, `paths` | Notes about what is not converted, and helpers for paths |

mod advice;
mod generate;
mod inputs;
mod paths;
mod placeholders;
mod provenance;
mod redact;
mod remote_state;
mod render;
mod source;
mod system;
#[cfg(test)]
mod tests;
mod trace;
mod unit;
mod variables;
mod vocabulary;
mod workdir;

use std::{env, path::Path};

use anyhow::ensure;
use ashlar_config::is_config;
use ashlar_diag::Sources;
use ashlar_syntax::Body;
use ashlar_value::Dialect;
use serde_json::{Value as Json, json};

use self::{
    inputs::{Inputs, Precedence},
    paths::{AUTOINCLUDE_FILE, CONFIG_FILE, JSON_CONFIG_FILE},
    unit::Unit,
    workdir::Workdir,
};
use super::{
    checkout::Checkout,
    environment::Environment,
    evidence::{Basis, Choice, Evidence},
    module::RootModule,
    note::Note,
    stack::Stack,
    survey::DialectChoice,
};

/// Whether the directory is a unit that Terragrunt runs. A `terragrunt.hcl` can also be a shared file that only exists
/// for other units to include.
pub(super) fn is_unit(checkout: &Checkout) -> bool {
    if !checkout.tracks(CONFIG_FILE) {
        return checkout.tracks(JSON_CONFIG_FILE);
    }

    let body =
        |file: &str| trace::parse(&checkout.directory.join(file), &mut Sources::new()).unwrap_or_default();
    let has_include = |body: &Body| body.blocks_of("include").next().is_some();
    let own = body(CONFIG_FILE);
    // A file with an `include` block is a unit, because Terragrunt does not allow an included file to have one.
    if has_include(&own) {
        return true;
    }

    let suffix = format!("/{CONFIG_FILE}");
    let nested: Vec<_> = checkout.files().filter(|file| file.ends_with(&suffix)).collect();
    if nested.is_empty() {
        return true;
    }

    // This directory has other units below it, which may include its file. It counts as a unit only if it has a module,
    // and none of the nested units has an `include` block.
    let has_source = [own, body(AUTOINCLUDE_FILE)]
        .iter()
        .flat_map(|body| body.blocks_of("terraform"))
        .any(|block| block.body.attribute("source").is_some());
    let has_module = has_source
        || checkout
            .own_files()
            .any(|file| is_config(file, Dialect::OpenTofu));
    has_module && !nested.iter().any(|file| has_include(&body(file)))
}

/// Renders a unit, and converts it to a stack, which is the content of one Workspace.
///
/// `git` is `spec.source.git` for the checkout, and `secret` names the Secret for withheld inputs.
/// `has_workspace_option` is whether the user passed `--terraform-workspace`.
pub(super) fn convert(
    checkout: &Checkout,
    git: &Json,
    dialect: DialectChoice,
    notes: &mut Vec<Note>,
    secret: Option<&str>,
    has_workspace_option: bool,
) -> anyhow::Result<Stack> {
    ensure!(
        checkout.tracks(CONFIG_FILE) && paths::config_in(&checkout.directory).ends_with(CONFIG_FILE),
        "Secrets cannot be traced in {JSON_CONFIG_FILE}. Rewrite it as {CONFIG_FILE}, and remove it."
    );

    let context = trace::Context {
        unit: checkout,
        environment: &|name| match name {
            "PWD" => checkout.directory.to_str().map(str::to_owned),
            _ => env::var(name).ok(),
        },
        merges_autoincludes: true,
    };
    let rendered = render::render(checkout, &trace::trace(context))?;
    // The unit is traced again, because a command that ran during rendering may have written a file that the unit
    // reads.
    let mut trace = trace::trace(context);
    // The trace must merge exactly the files that Terragrunt has merged. Otherwise, it would attribute a secret in one
    // file to a literal in the other.
    if trace.has_autoinclude && !render::merges_autoincludes(checkout)? {
        trace = trace::trace(trace::Context {
            merges_autoincludes: false,
            ..context
        });
    }
    let unit = Unit {
        checkout,
        git,
        rendered,
        has_workspace_option,
        trace,
        ambient: env::vars_os()
            .filter_map(|(name, _)| name.into_string().ok())
            .collect(),
    };

    let program = env::var("TG_TF_PATH")
        .or_else(|_| env::var("TERRAGRUNT_TFPATH"))
        .unwrap_or_default();
    to_stack(&unit, with_program(dialect, &program), secret, notes)
}

fn to_stack(
    unit: &Unit,
    dialect: DialectChoice,
    secret: Option<&str>,
    notes: &mut Vec<Note>,
) -> anyhow::Result<Stack> {
    let (mut source, module) = source::convert(unit, notes);
    let mut workdir = Workdir::new(module);
    workdir.copy_unit(unit, notes);
    let extracted = generate::convert(unit, &mut workdir, notes)?;
    let backend_type = remote_state::select(unit, &mut workdir, notes);
    let mut inputs = Inputs::collect(unit, &mut workdir, notes);
    for (name, provenance) in extracted.variables {
        inputs.set(&name, Json::Null, provenance, Precedence::AboveFiles);
    }

    let dialect = with_program(
        dialect,
        unit.rendered["terraform_binary"].as_str().unwrap_or_default(),
    );
    let mut module = match &workdir.module {
        Some(checkout) => RootModule::read(checkout, &workdir.files, dialect, notes)?,
        None => RootModule::from_extra_files(&workdir.files, dialect)?,
    };
    // Each *guard* is a required variable that stands for a withheld file. If the module seems to have no backend
    // block, the block may be in such a file.
    if !workdir.guards.is_empty() && module.backend.is_none() {
        module.backend = remote_state::generated_type(unit).map(str::to_owned);
    }

    let backend = remote_state::convert(unit, backend_type, extracted.backend, &mut module, notes);
    let dependencies = unit.dependencies(notes);
    let secret = secret.map_or_else(
        || format!("{}-inputs", unit.workspace_name(unit.checkout)),
        str::to_owned,
    );
    let writer = variables::Writer {
        unit,
        dependencies: &dependencies,
        secret: &secret,
        dialect: module.dialect,
    };
    let (variables, env) = writer.write(&mut inputs, &mut workdir, notes);

    module.required_variables.retain(|name| {
        !inputs.values.contains_key(name) && !inputs.in_files.contains(name) && !workdir.guards.contains(name)
    });
    advice::note_unseen_inputs(unit, notes);
    advice::advise(unit, &dependencies, notes);

    if !workdir.files.is_empty() {
        source["extraFiles"] = json!(workdir.files);
    }
    let workspace = inputs
        .terraform_workspace
        .as_ref()
        .map(|_| Choice::TerraformWorkspace);
    let choices = [Some(Choice::Backend), Some(Choice::VariableFiles), workspace];
    Ok(Stack {
        scripts: Vec::new(),
        checkout: workdir.module.unwrap_or_else(|| unit.checkout.clone()),
        module,
        source,
        environment: Environment {
            evidence: choices
                .into_iter()
                .flatten()
                .map(|choice| (choice, Evidence::declared("Terragrunt")))
                .collect(),
            variable_files: inputs.variable_files,
            backend,
            terraform_workspace: inputs.terraform_workspace,
        },
        variables,
        env,
        depends_on: dependencies
            .workspaces
            .iter()
            .map(|name| json!({"name": name}))
            .collect(),
    })
}

/// The dialect of the program that Terragrunt is configured to run, unless `choice` is declared already.
fn with_program(choice: DialectChoice, program: &str) -> DialectChoice {
    match dialect_of(program).filter(|_| choice.evidence.basis != Basis::Declared) {
        Some(dialect) => DialectChoice::new(dialect, Evidence::declared("Terragrunt")),
        None => choice,
    }
}

fn dialect_of(program: &str) -> Option<Dialect> {
    let name = Path::new(program).file_name()?.to_str()?;
    let dialects = [("tofu", Dialect::OpenTofu), ("terraform", Dialect::Terraform)];
    dialects
        .into_iter()
        .find_map(|(word, dialect)| name.contains(word).then_some(dialect))
}
