//! Lists the provider settings of a Workspace and of its provider configurations.

use ashlar_api::{CredentialFile, EnvVariable, InputKind, ValueSource, WorkspaceSpec};
use ashlar_controller_model::inputs::{ProviderSettings, Setting};
use serde_json::json;

use super::{
    objects::{ReferencedObjects, key_reference},
    provider_configs::SharedConfigs,
};

/// Call this after the inputs were resolved, because it skips references that cannot be read.
pub(super) fn list(
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
    configs: &SharedConfigs,
) -> ProviderSettings {
    let mut settings = ProviderSettings::from_iter(of_spec(&spec.env, &spec.credential_files, objects));
    if let Some(providers) = &spec.providers {
        let fields = [
            ("providers.kubeconfig", json!(providers.kubeconfig)),
            ("providers.sidecars", json!(providers.sidecars)),
        ];
        let set = fields.into_iter().filter(|(_, value)| !value.is_null());
        settings.extend(set.map(|(field, value)| (field.to_owned(), Setting::Value(value.to_string()))));
    }
    for config in configs.iter().flatten() {
        let own = of_spec(&config.spec.env, &config.spec.credential_files, &config.objects);
        let provider = (
            "provider".to_owned(),
            Setting::Value(config.spec.provider.clone()),
        );
        let qualify = |(field, setting)| (format!("{} {field}", config.key), setting);
        settings.extend(own.into_iter().chain([provider]).map(qualify));
    }
    settings
}

fn of_spec(
    env: &[EnvVariable],
    files: &[CredentialFile],
    objects: &ReferencedObjects,
) -> Vec<(String, Setting)> {
    let referenced = |source: &Option<ValueSource>| match key_reference(source.as_ref()?)? {
        (InputKind::Secret, key) => Some(Setting::SecretKey {
            name: key.name.clone(),
            key: key.key.clone(),
        }),
        (kind, key) => objects.text(kind, key).ok()?.map(Setting::Value),
    };
    let mut settings = Vec::new();
    for variable in env {
        let literal = variable.value.clone().map(Setting::Value);
        let setting = literal.or_else(|| referenced(&variable.value_from));
        settings.push((format!("env.{}", variable.name), setting));
    }
    for file in files {
        let field = format!("credentialFiles.{}", file.name);
        let token = file.service_account_token.as_ref();
        let audience = token.map(|token| token.audience.clone().unwrap_or_default());
        settings.extend([
            (format!("{field}.env"), file.env.clone().map(Setting::Value)),
            (
                format!("{field}.serviceAccountToken.env"),
                token.and_then(|token| token.env.clone()).map(Setting::Value),
            ),
            (format!("{field}.audience"), audience.map(Setting::Value)),
            (format!("{field}.content"), referenced(&file.value_from)),
        ]);
    }
    let set = settings
        .into_iter()
        .filter_map(|(field, setting)| Some((field, setting?)));
    set.collect()
}
