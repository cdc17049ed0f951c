//! Lists the *provider settings* of a Workspace and of its provider configurations. These are the fields that affect
//! providers, such as environment variables and credential files.

use ashlar_api::{CredentialFile, EnvVariable, InputKind, ValueSource, WorkspaceSpec};
use ashlar_controller_model::settings::inputs::{ProviderSettings, Setting};
use serde_json::json;

use super::{
    objects::{ReferencedObjects, key_reference},
    provider_configs::SharedConfigs,
};

/// Lists the settings by the path of their field, such as `env.AWS_REGION`. A value from a Secret appears only as the
/// names of the Secret and its key.
///
/// This function silently skips a reference that cannot be read. Call it after resolving the inputs, which reports such
/// references.
pub(super) fn list(
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
    configs: &SharedConfigs,
) -> ProviderSettings {
    let mut settings: ProviderSettings = of_spec(&spec.env, &spec.credential_files, objects)
        .into_iter()
        .collect();
    if let Some(providers) = &spec.providers {
        let fields = [
            ("providers.kubeconfig", json!(providers.kubeconfig)),
            ("providers.sidecars", json!(providers.sidecars)),
        ];
        for (field, value) in fields {
            if !value.is_null() {
                settings.insert(field.to_owned(), Setting::Value(value.to_string()));
            }
        }
    }

    // The settings of a provider configuration are qualified with its name.
    for config in configs.iter().flatten() {
        let mut own = of_spec(&config.spec.env, &config.spec.credential_files, &config.objects);
        own.push((
            "provider".to_owned(),
            Setting::Value(config.spec.provider.clone()),
        ));
        for (field, setting) in own {
            settings.insert(format!("{} {field}", config.key), setting);
        }
    }
    settings
}

/// The settings that have a value, by the path of their field.
pub(super) fn of_spec(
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
    let mut add = |field: String, setting: Option<Setting>| {
        if let Some(setting) = setting {
            settings.push((field, setting));
        }
    };

    for variable in env {
        let literal = variable.value.clone().map(Setting::Value);
        let setting = literal.or_else(|| referenced(&variable.value_from));
        add(format!("env.{}", variable.name), setting);
    }
    for file in files {
        let field = format!("credentialFiles.{}", file.name);
        let token = file.service_account_token.as_ref();
        let token_env = token.and_then(|token| token.env.clone());
        let audience = token.map(|token| token.audience.clone().unwrap_or_default());

        add(format!("{field}.env"), file.env.clone().map(Setting::Value));
        add(
            format!("{field}.serviceAccountToken.env"),
            token_env.map(Setting::Value),
        );
        add(format!("{field}.audience"), audience.map(Setting::Value));
        add(format!("{field}.content"), referenced(&file.value_from));
    }
    settings
}
