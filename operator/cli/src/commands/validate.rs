//! `ashlar validate`: checks a configuration and its child modules against the provider schemas, without planning.

use std::process::ExitCode;

use ashlar_config::LoadOptions;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_runner::{ValidateOutcome, read_config_files, validate_with};
use serde_json::{Value as Json, json};

use crate::{
    args::ValidateArgs,
    local::{backend, inputs, packages::ModuleDownloads, workdir::Workdir},
    ui::{Printer, diagnostic_json::diagnostic},
};

pub(crate) async fn run(args: &ValidateArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    let workdir = Workdir::open(&args.root, printer)?;
    let dir = &workdir.path;
    let mut sources = Sources::new();

    // `limits` has the diagnostics for valid constructs that Ashlar ignores or cannot plan.
    let ValidateOutcome { diags, limits } = match read_config_files(dir, "", args.language.dialect) {
        Ok(files) => {
            let (variables, variable_diags) = inputs::collect_variables(dir, &args.values, &mut sources)?;
            let downloads = ModuleDownloads::open(dir, &args.download, printer)?;
            let packages = Some(downloads.packages.clone());
            let mut validated = validate_with(
                &workdir.settings,
                dir.clone(),
                files,
                &variables,
                packages,
                LoadOptions::new(args.language.dialect, args.version.check()),
                &mut sources,
            )
            .await;

            // Variable values are used only to select modules and providers, but their files must still parse.
            validated.diags.extend(variable_diags);
            validated.limits = backend::without_unused_warning(validated.limits, dir, args.root.backend_args);
            downloads.save(!validated.diags.has_errors())?;
            validated
        }
        Err(error) => {
            let detail = format!("Cannot read directory {}: {error}.", dir.display());
            ValidateOutcome {
                diags: Diag::error("Failed to read module directory", detail).into(),
                limits: Diags::new(),
            }
        }
    };

    if args.json {
        printer.result(&format!("{:#}\n", result_json(&diags, &sources)));
    } else {
        printer.diags(&diags, &sources);
    }
    if diags.has_errors() {
        return Ok(ExitCode::FAILURE);
    }
    if !args.json {
        printer.result(if diags.is_empty() {
            "The configuration is valid.\n"
        } else {
            "The configuration is valid, but has warnings.\n"
        });
        if !limits.is_empty() {
            printer.note("Planning this configuration with Ashlar will report:");
            printer.diags(&limits, &sources);
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Behavior reference: Terraform `internal/command/views/validate.go`.
fn result_json(diags: &Diags, sources: &Sources) -> Json {
    let errors = diags.iter().filter(|diag| diag.is_error()).count();
    json!({
        "format_version": "1.0",
        "valid": errors == 0,
        "error_count": errors,
        "warning_count": diags.len() - errors,
        "diagnostics": diags.iter().map(|diag| diagnostic(diag, sources)).collect::<Vec<_>>(),
    })
}
