//! The providers and backends for which neither the module nor the Workspace has credentials.

use std::collections::BTreeSet;

use ashlar_port::is_credential_variable;

use super::{Checklist, usage::Configuration};
use crate::create::{
    answer::{Answer, asked, variable},
    note::Note,
    words::is_listed,
};

/// The providers that call no API, or that take their credentials in each resource.
const WITHOUT_CREDENTIALS: &str = "acme archive assert bcrypt cloudinit corefunc ct deepmerge environment external htpasswd http \
    ignition jq jsonnet local null pkcs12 random shell talos template terracurl terraform time tls toml util utils validation";

/// The providers that share credentials, or whose environment variables do not start with their name.
const FAMILIES: [Family; 17] = [
    family("aws awscc", "AWS_"),
    family("google google-beta", "GOOGLE_"),
    family("azurerm azapi azuread", "ARM_"),
    family("kubernetes helm kubectl", "KUBE_"),
    family("azuredevops", "AZDO_"),
    family("datadog", "DD_ DATADOG_"),
    family("ec", "EC_"),
    family("ibm", "IC_ IBMCLOUD_"),
    family("mongodbatlas", "MONGODB_ATLAS_"),
    family("newrelic", "NEW_RELIC_"),
    family("openstack", "OS_"),
    family("postgresql", "PG"),
    family("proxmox", "PROXMOX_ PM_"),
    family("scaleway", "SCW_"),
    family("sops", "SOPS_ AWS_ GOOGLE_ AZURE_"),
    family("tfe", "TFE_ TF_TOKEN_"),
    family("vault", "VAULT_ TERRAFORM_VAULT_"),
];

/// The first provider names the family. Both lists are separated by spaces.
struct Family {
    providers: &'static str,
    prefixes: &'static str,
}

const fn family(providers: &'static str, prefixes: &'static str) -> Family {
    Family { providers, prefixes }
}

/// The name of a provider's family, and the prefixes of its environment variables.
fn family_of(provider: &str) -> (String, Vec<String>) {
    match FAMILIES
        .iter()
        .find(|family| is_listed(family.providers, provider))
    {
        Some(family) => (
            family.providers.split(' ').next().unwrap_or(provider).to_owned(),
            family.prefixes.split(' ').map(str::to_owned).collect(),
        ),
        None => (provider.to_owned(), vec![variable(&[provider, ""])]),
    }
}

impl Checklist<'_> {
    pub(super) fn providers(&self) -> Vec<Note> {
        let module = &self.stack.module;
        let backend = match module.backend.as_deref() {
            Some("s3") => Some("aws"),
            Some("gcs") => Some("google"),
            Some("azurerm") => Some("azurerm"),
            _ => None,
        };
        let providers = module.usage.providers.iter().map(String::as_str);
        let providers =
            providers.filter(|name| !is_listed(WITHOUT_CREDENTIALS, name) && !self.is_configured(name));

        let mut families: BTreeSet<_> = providers.chain(backend).map(family_of).collect();
        families.retain(|(_, prefixes)| {
            let is_credential = |name: &String| is_credential_variable(name) || name == "AWS_ROLE_ARN";
            !self
                .env
                .keys()
                .any(|name| is_credential(name) && prefixes.iter().any(|prefix| name.starts_with(prefix)))
        });

        // The command does not read ProviderConfigs.
        if !families.is_empty() && !self.credentials.provider_config.is_empty() {
            let names = Vec::from_iter(families.into_iter().map(|(name, _)| name)).join(", ");
            return vec![Note::info(format!(
                "The ProviderConfigs must have the credentials for: {names}."
            ))];
        }
        let note = |(name, prefixes): (String, Vec<String>)| {
            let text = format!(
                "The Workspace has no credentials for {name}. Pass --env-from with a Secret of {}* variables, or \
                 --provider-config.",
                prefixes[0]
            );
            let answer = Answer::Secret(asked("--env-from", "", &variable(&["secret", "for", &name])));
            Note::need(format!("credentials: {name}"), text).answered_by(answer)
        };
        families.into_iter().map(note).collect()
    }

    /// Whether the module configures the provider, and each of its blocks has a credential.
    fn is_configured(&self, provider: &str) -> bool {
        let has_credential = |block: &Configuration| {
            block
                .arguments
                .iter()
                .any(|(path, terms)| is_credential_argument(path) && self.is_set(terms))
        };
        let configurations = &self.stack.module.usage.configurations;
        let mut blocks = configurations
            .iter()
            .filter(|block| block.provider == provider)
            .peekable();
        blocks.peek().is_some() && blocks.all(has_credential)
    }
}

fn is_credential_argument(path: &str) -> bool {
    let name = path.rsplit('.').next().unwrap_or(path);
    let is_setting = ["features.", "default_tags.", "ignore_tags."]
        .iter()
        .any(|start| path.starts_with(start))
        || ["skip_", "use_", "ca_", "cluster_ca_"]
            .iter()
            .any(|start| name.starts_with(start));
    let is_login =
        path.contains("exec.") || path.contains("auth") || is_listed("config_path config_paths", name);
    !is_setting && (is_login || is_credential_variable(name))
}
