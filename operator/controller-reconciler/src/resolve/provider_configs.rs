//! Reads and resolves the ProviderConfigs and ClusterProviderConfigs of a Workspace.
//!
//! The operator reads them and their Secrets with its own permissions, so that an author needs no access to those Secrets.

use std::collections::BTreeSet;

use ashlar_addr::Provider;
use ashlar_api::{
    ClusterProviderConfig, InputKind, KeyRef, ProviderConfig, ProviderConfigKind, ProviderConfigRef,
    ProviderConfigSpec, WorkspaceSpec,
};
use ashlar_controller_model::settings::inputs::{InputError, ProviderInputs, RunInputs};
use ashlar_policy::selects;
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client, ResourceExt};

use super::{
    credentials,
    objects::{ReadError, ReferencedObjects, key_reference},
    variables::env_var,
};
use crate::cluster::{decisions::policies::namespace_key, watches::index::ObjectKey};

/// A configuration that the Workspace's namespace may use, and the objects that it references.
pub(crate) struct SharedConfig {
    pub(super) key: ObjectKey,
    pub(super) spec: ProviderConfigSpec,
    pub(super) objects: ReferencedObjects,
    /// Whether its credentials may be passed to a Job. Only a ClusterProviderConfig can forbid that.
    allows_jobs: bool,
}

impl SharedConfig {
    pub(super) fn without_objects(namespace: &str, name: &str, spec: ProviderConfigSpec) -> Self {
        Self {
            key: ObjectKey::new(ProviderConfigKind::ProviderConfig.as_str(), namespace, name),
            spec,
            objects: ReferencedObjects::empty(namespace),
            allows_jobs: true,
        }
    }
}

/// One result for each entry of `spec.providers.configRefs`, in order.
pub(crate) type SharedConfigs = Vec<Result<SharedConfig, InputError>>;

/// Reads the configurations of one Workspace.
pub(crate) struct ConfigReader<'a> {
    pub(crate) client: &'a Client,
    pub(crate) namespace: &'a str,
    pub(crate) operator_namespace: &'a str,
    /// Registers a watch. It is called before each object is read.
    pub(crate) watch: &'a (dyn Fn(ObjectKey) + Sync),
}

impl ConfigReader<'_> {
    pub(crate) async fn read_all(&self, spec: &WorkspaceSpec) -> Result<SharedConfigs, ReadError> {
        let mut configs = Vec::new();
        for reference in spec.providers.iter().flat_map(|providers| &providers.config_refs) {
            configs.push(self.read(reference).await?);
        }
        Ok(configs)
    }

    /// The inner error explains why the Workspace cannot use the configuration. The outer one is a failed request.
    async fn read(
        &self,
        ProviderConfigRef { kind, name }: &ProviderConfigRef,
    ) -> Result<Result<SharedConfig, InputError>, ReadError> {
        let is_local = *kind == ProviderConfigKind::ProviderConfig;
        let key = ObjectKey::new(kind.as_str(), if is_local { self.namespace } else { "" }, name);
        (self.watch)(key.clone());

        if is_local {
            self.read_local(key).await
        } else {
            self.read_cluster_wide(key).await
        }
    }

    async fn read_local(&self, key: ObjectKey) -> Result<Result<SharedConfig, InputError>, ReadError> {
        let api = Api::<ProviderConfig>::namespaced(self.client.clone(), self.namespace);
        let Some(config) = api.get_opt(&key.name).await.map_err(ReadError::of(&key))? else {
            return Ok(Err(unavailable(key, "does not exist")));
        };

        let objects = read_objects(self.client, self.namespace, &config.spec, self.watch).await?;
        Ok(Ok(SharedConfig {
            key,
            spec: config.spec,
            objects,
            allows_jobs: true,
        }))
    }

    /// The objects that a ClusterProviderConfig references are in the operator's namespace.
    async fn read_cluster_wide(&self, key: ObjectKey) -> Result<Result<SharedConfig, InputError>, ReadError> {
        let api = Api::<ClusterProviderConfig>::all(self.client.clone());
        let Some(config) = api.get_opt(&key.name).await.map_err(ReadError::of(&key))? else {
            return Ok(Err(unavailable(key, "does not exist")));
        };

        let namespace_key = namespace_key(self.namespace);
        (self.watch)(namespace_key.clone());
        let namespace = Api::<Namespace>::all(self.client.clone())
            .get_metadata(self.namespace)
            .await
            .map_err(ReadError::of(&namespace_key))?;
        if selects(&config.spec.namespace_selector, namespace.labels()) != Ok(true) {
            let problem = "does not select this namespace. An administrator must label the namespace or change spec.namespaceSelector";
            return Ok(Err(unavailable(key, problem)));
        }

        let spec = config.spec.config;
        let objects = read_objects(self.client, self.operator_namespace, &spec, self.watch).await?;
        Ok(Ok(SharedConfig {
            key,
            spec,
            objects,
            allows_jobs: config.spec.allow_jobs,
        }))
    }
}

fn unavailable(key: ObjectKey, problem: &str) -> InputError {
    let message = format!("{key} {problem}.");
    InputError::missing_from(key, message)
}

fn key_references(spec: &ProviderConfigSpec) -> Vec<(InputKind, &KeyRef)> {
    let variables = spec.env.iter().map(|variable| &variable.value_from);
    let sources = variables.chain(spec.credential_files.iter().map(|file| &file.value_from));
    sources.flatten().filter_map(key_reference).collect()
}

async fn read_objects(
    client: &Client,
    namespace: &str,
    spec: &ProviderConfigSpec,
    watch: &(dyn Fn(ObjectKey) + Sync),
) -> Result<ReferencedObjects, ReadError> {
    let mut names = BTreeSet::new();
    for (kind, key) in key_references(spec) {
        watch(ObjectKey::new(kind.as_str(), namespace, &key.name));
        names.insert((kind, &*key.name));
    }
    ReferencedObjects::read_data(client, namespace, names).await
}

/// Returns the first problem that would stop any Workspace that uses the configuration. Its references are in `namespace`.
pub async fn check(
    client: &Client,
    namespace: &str,
    spec: &ProviderConfigSpec,
    watch: &(dyn Fn(ObjectKey) + Sync),
) -> Result<Option<InputError>, ReadError> {
    let objects = read_objects(client, namespace, spec, watch).await?;
    Ok(validate(spec, &objects).err())
}

fn validate(spec: &ProviderConfigSpec, objects: &ReferencedObjects) -> Result<(), InputError> {
    provider_address(spec)?;
    for (kind, key) in key_references(spec) {
        objects.text(kind, key)?;
    }

    // Whether there is a ServiceAccount for tokens depends on the Workspace, so assume that there is one.
    let account = String::new();
    credentials::files(&spec.credential_files, &spec.env, Some(&account), objects)?;
    Ok(())
}

fn provider_address(spec: &ProviderConfigSpec) -> Result<String, InputError> {
    match spec.provider.parse::<Provider>() {
        Ok(provider) => Ok(provider.to_string()),
        Err(_) => Err(InputError::Invalid(
            "spec.provider is not a provider source address, such as hashicorp/aws.".to_owned(),
        )),
    }
}

/// Adds the environment and the credential files of each configuration to `inputs`.
pub(super) fn add(
    inputs: &mut RunInputs,
    workspace: &WorkspaceSpec,
    configs: &SharedConfigs,
) -> Result<(), InputError> {
    for config in configs {
        let config = config.as_ref().map_err(Clone::clone)?;
        let resolved =
            resolve(inputs, workspace, config).map_err(|error| error.within_object(&config.key))?;
        inputs.providers.push(resolved);
    }
    Ok(())
}

/// Resolves the environment and the credential files of one configuration, and adds its secrets to `inputs.redactor`.
fn resolve(
    inputs: &mut RunInputs,
    workspace: &WorkspaceSpec,
    config: &SharedConfig,
) -> Result<ProviderInputs, InputError> {
    let SharedConfig { spec, objects, .. } = config;
    let invalid = |message: &str| InputError::Invalid(message.to_owned());

    let provider = provider_address(spec)?;
    if inputs.providers.iter().any(|other| other.provider == provider) {
        return Err(invalid(
            "An earlier entry of spec.providers.configRefs is for the same provider. Remove one of them.",
        ));
    }
    if inputs.sidecars.contains(&provider) {
        return Err(invalid(
            "Its provider is a sidecar, which cannot receive credentials from a run. Set spec.providers.sidecars to a list without it.",
        ));
    }
    if inputs.job.is_some() && !config.allows_jobs {
        return Err(invalid(
            "It does not allow Jobs. Ask an administrator to set its spec.allowJobs, or set spec.execution.mode to InProcess.",
        ));
    }

    let mut env = Vec::new();
    for variable in &spec.env {
        env.extend(env_var(&mut inputs.redactor, variable, objects)?);
    }
    let account = workspace.service_account_name.as_ref();
    let files = credentials::files(&spec.credential_files, &spec.env, account, objects)?;
    Ok(ProviderInputs { provider, env, files })
}
