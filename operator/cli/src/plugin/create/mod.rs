//! `kubectl ashlar create`: prints a `PlanOnly` Workspace for a root module in a Git checkout.
//!
//! No output quotes a file's content, the credentials in a URL, or a rejected value. Options that can contain a credential
//! therefore have no clap parser, whose errors repeat the value.

mod backend;
mod checkout;
mod credentials;
mod environment;
mod module;
mod name;
mod source;
#[cfg(test)]
mod tests;

use std::path::PathBuf;

use anyhow::ensure;
use ashlar_api::{Workspace, escape_line};
use ashlar_value::Dialect;
use kube::{Client, Resource};
use serde_json::{Value as Json, json};

use self::{checkout::Checkout, environment::Environment, module::RootModule};
use super::{
    generated::{compact, render, workspace_violations},
    names,
};
use crate::{manifest::bullets, ui::Printer};

#[derive(clap::Args)]
pub(super) struct Args {
    /// Directory of the root module.
    #[arg(value_name = "DIR", default_value = ".")]
    directory: PathBuf,
    /// Name of the Workspace. Defaults to the directory and the environment, as in `network-prod`.
    #[arg(long, value_parser = names::parse)]
    name: Option<String>,
    /// Language dialect: terraform or opentofu. By default, it is detected from the configuration and the lock file.
    #[arg(long)]
    dialect: Option<Dialect>,
    #[command(flatten)]
    environment: environment::EnvironmentArgs,
    #[command(flatten)]
    source: source::SourceArgs,
    #[command(flatten)]
    credentials: credentials::CredentialArgs,
}

pub(super) async fn run(
    client: impl Future<Output = anyhow::Result<Client>>,
    namespace: Option<&str>,
    mut args: Args,
    printer: &Printer,
) -> anyhow::Result<()> {
    args.credentials.read_keys(client).await?;
    let (workspace, notes) = generate(&args, namespace)?;
    printer.result(&render(&workspace));
    let name = workspace["metadata"]["name"].as_str().unwrap_or_default();
    let scope = namespace.map(|name| format!("-n {name} ")).unwrap_or_default();
    printer.note(&format!(
        "Workspace {name} only plans. After you apply the manifest, run: kubectl ashlar plan \
             {scope}{name}"
    ));
    for note in notes {
        printer.note(&escape_line(&format!("  - {note}")));
    }
    Ok(())
}

/// Returns the Workspace, and one line for each thing that is missing or was assumed.
fn generate(args: &Args, namespace: Option<&str>) -> anyhow::Result<(Json, Vec<String>)> {
    let mut notes = Vec::new();
    let checkout = Checkout::open(&args.directory)?;
    let module = RootModule::read(&checkout, args.dialect, &mut notes)?;
    let source = source::describe(&checkout, &args.source, &mut notes)?;
    let environment = Environment::select(&checkout, &module, &args.environment, &mut notes)?;
    let credentials = &args.credentials;
    let env = credentials.env()?;

    let mut unset = module.unset_variables(&checkout, &environment.variable_files)?;
    unset.retain(|name| !env.contains_key(&format!("TF_VAR_{name}")));
    if !unset.is_empty() {
        let advice = match credentials.vars_from.is_empty() {
            true => "Pass --var-file or --vars-from, or add spec.variables.",
            false => "The Secrets in --vars-from must have these keys.",
        };
        notes.push(format!(
            "No file sets these required variables: {}. {advice}",
            unset.join(", ")
        ));
    }
    let state = environment.backend.state(&module, &mut notes);
    let supplied = backend::Supplied {
        namespace,
        env: &env,
        has_provider_config: !credentials.provider_config.is_empty(),
    };
    notes.extend(environment.backend.missing(&checkout, &module, &supplied)?);
    notes.extend(credentials.missing(&module, &env));

    let url = source["git"]["url"].as_str().unwrap_or_default();
    let name = match &args.name {
        Some(name) => name.clone(),
        None => name::derive(&checkout, url, &environment)?,
    };
    let variables_from = credentials
        .vars_from
        .iter()
        .map(|name| json!({"kind": "Secret", "name": name}));
    let spec = compact([
        ("mode", json!("PlanOnly")),
        ("dialect", json!(module.dialect.name())),
        ("source", source),
        ("terraformWorkspace", json!(environment.terraform_workspace)),
        ("variableFiles", json!(environment.variable_files)),
        ("variablesFrom", variables_from.collect()),
        ("state", state),
        ("env", env.into_values().collect()),
        ("serviceAccountName", json!(credentials.service_account)),
        ("credentialFiles", credentials.files()),
        ("providers", credentials.providers()),
    ]);
    let metadata = compact([("name", json!(name)), ("namespace", json!(namespace))]);
    let workspace = json!({
        "apiVersion": Workspace::api_version(&()), "kind": "Workspace", "metadata": metadata, "spec": spec,
    });
    let violations = workspace_violations(&workspace);
    ensure!(
        violations.is_empty(),
        "The Workspace would be invalid:{}",
        bullets(&violations)
    );
    Ok((workspace, notes))
}
