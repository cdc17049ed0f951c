//! The input digest, which covers everything in a spec that can change a plan.
//!
//! The digest hashes a list of *parts*, each of which is a label and a value. Variables and files use their names as
//! labels. Some fixed labels start with a null byte, so that they cannot equal such a name.
//!
//! The encoding is a stored format: changing it invalidates pending plans. An optional setting adds no part while it
//! has its default, so that introducing a setting leaves existing digests unchanged.

use ashlar_api::{Dialect, PlanSettings, RequiredVersion, WorkspaceSpec};
use ashlar_controller_model::{
    hash::canonical,
    run::request::SourceFiles,
    settings::{inputs::RunInputs, variables::value_parts},
};
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use super::sidecars::requested;

/// Computes the input digest: a keyed hash of the plan settings, files, variables, environment, backend settings and
/// apply identity.
pub(super) fn inputs_digest(
    spec: &WorkspaceSpec,
    files: &SourceFiles,
    inputs: &RunInputs,
    keys: &WorkspaceKeys,
) -> String {
    let backend = spec.backend();
    let backend_type = backend.and_then(|backend| backend.ty);
    let backend = backend.map(|backend| json!([backend.config_files, backend.config]).to_string());
    let identity = inputs
        .apply_identity
        .as_ref()
        .map(|identity| json!(identity).to_string());

    let mut values: Vec<_> = value_parts(&inputs.variables).collect();
    values.push((b"env", b""));
    values.extend(inputs.env_parts());
    values.extend(backend.iter().map(|text| (&b"\0backend"[..], text.as_bytes())));
    values.extend(backend_type.map(|ty| (&b"\0backend type"[..], ty.as_str().as_bytes())));
    values.extend(
        identity
            .iter()
            .map(|text| (&b"\0apply identity"[..], text.as_bytes())),
    );
    if spec.required_version == Some(RequiredVersion::Warn) {
        values.push((b"\0required version", b"Warn"));
    }
    digest(spec, files, values, keys)
}

/// A shorter digest of only what users edit to change resources. It covers neither credentials nor the values of other
/// Workspaces' outputs, so it stays the same when those change. `observe::drift` uses it to distinguish edits from
/// drift.
pub(super) fn edits_digest(
    spec: &WorkspaceSpec,
    files: &SourceFiles,
    inputs: &RunInputs,
    keys: &WorkspaceKeys,
) -> String {
    let mut variables = inputs.variables.clone();
    for variable in &spec.variables {
        let source = variable.value_from.as_ref();
        if source.is_some_and(|source| source.output_ref.is_some()) {
            variables.remove(&variable.name);
        }
    }
    let references = json!(spec.output_refs().collect::<Vec<_>>()).to_string();
    let env_variables = inputs
        .env_parts()
        .filter(|(name, _)| name.starts_with(b"TF_VAR_"));

    let mut values: Vec<_> = value_parts(&variables).collect();
    values.push((b"outputs", references.as_bytes()));
    values.extend(env_variables);
    format!("{:.16}", digest(spec, files, values, keys))
}

/// Hashes the settings of the spec, the files and `values`.
fn digest(
    spec: &WorkspaceSpec,
    files: &SourceFiles,
    values: Vec<(&[u8], &[u8])>,
    keys: &WorkspaceKeys,
) -> String {
    let settings = plan_settings(&spec.plan);
    let mut parts: Vec<(&[u8], &[u8])> = vec![
        (b"workspace", spec.terraform_workspace.as_bytes()),
        (b"dialect", dialect_tag(spec.dialect)),
        (b"plan", settings.as_bytes()),
    ];

    // Only the sidecars that the spec requests are an input. The sidecars that the operator offers need not be one,
    // because a plan already records the exact providers that created it.
    let sidecars = requested(spec).ok().flatten();
    let sidecars: Option<Vec<String>> =
        sidecars.map(|providers| providers.iter().map(ToString::to_string).collect());
    if let Some(sidecars) = &sidecars {
        parts.push((b"sidecars", b""));
        parts.extend(sidecars.iter().map(|provider| (provider.as_bytes(), &b""[..])));
    }

    if let Some(execution) = &spec.execution
        && let Some(image) = &execution.image
    {
        parts.push((b"image", image.as_bytes()));
    }

    let preserved: Vec<_> = spec
        .drift_detection
        .iter()
        .flat_map(|detection| &detection.ignore)
        .filter(|rule| rule.preserve)
        .map(|rule| json!(rule).to_string())
        .collect();
    for rule in &preserved {
        parts.push((b"preserve", rule.as_bytes()));
    }
    for name in &spec.variable_files {
        parts.push((b"variable file", name.as_bytes()));
    }

    parts.push((b"files", b""));
    match files {
        SourceFiles::Inline(bundle) => {
            for (name, bytes) in &bundle.files {
                parts.push((name.as_bytes(), bytes));
            }
        }
        SourceFiles::Fetched(_, fetched) => parts.push((b"\0fetched", fetched.config_digest.as_bytes())),
    }

    parts.push((b"values", b""));
    parts.extend(values);
    keys.keyed_hash(&canonical(parts))
}

pub(super) fn dialect_tag(dialect: Dialect) -> &'static [u8] {
    match dialect {
        Dialect::Terraform => b"Terraform",
        Dialect::OpenTofu => b"OpenTofu",
    }
}

fn plan_settings(plan: &PlanSettings) -> String {
    let mut settings = format!("{} {:?}", plan.refresh, plan.replace);
    if !(plan.targets.is_empty() && plan.exclude.is_empty()) {
        settings = format!("{settings} {:?} {:?}", plan.targets, plan.exclude);
    }
    if !plan.invoke.is_empty() {
        settings = format!("{settings} invoke {:?}", plan.invoke);
    }
    if plan.allow_deferral {
        settings.push_str(" deferral");
    }
    settings
}
