//! Generates configuration for objects that are imported into undeclared resources.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_plan_instance.go`.

pub(super) mod hcl;
pub(crate) mod locate;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_port::Provider;
use ashlar_value::Value;

use self::hcl::ValueKind;
use crate::{
    model::{Importing, Plan},
    runtime::{DecodedObject, Instance, into_result, locate_optional},
};

/// The text of the generated block for each instance.
pub(crate) type GeneratedBlocks = BTreeMap<ResourceInstance, Arc<str>>;

/// The contents of the generated file, or `None` if the plan generated no configuration.
pub fn generated_file(plan: &Plan) -> Option<String> {
    if plan.generated.is_empty() {
        return None;
    }

    let mut text = String::from(
        "# Generated from imported objects. Review these blocks before adding them to your configuration.\n",
    );
    for (address, block) in &plan.generated {
        let change = plan.changes.iter().find(|change| change.address == *address);
        let from = match change.and_then(|change| change.importing.as_ref()) {
            Some(Importing::Id(id)) => id.as_str().map_or_else(String::new, |id| format!(" {id:?}")),
            Some(Importing::Identity(_)) | None => String::new(),
        };
        text.push_str(&format!("\n# Imported{from}.\n{block}\n"));
    }
    Some(text)
}

pub(crate) fn generation_warning() -> Diag {
    let detail = "Ashlar generated configuration from the attributes of the imported objects. Review it \
        before you apply or commit it.";
    Diag::warning("Config generation is experimental", detail)
}

/// Returns the configuration that the provider generates or, if it lacks that capability, the object's state.
pub(super) async fn config_source(
    instance: &Instance<'_, '_>,
    provider: &dyn Provider,
    imported: &DecodedObject,
) -> Result<(Value, ValueKind), Diags> {
    let Instance { engine, address, .. } = instance;
    let (state, _) = imported.value.clone().unmark_deep();
    let capabilities = engine.schemas.get(&instance.provider.provider);
    if !capabilities.is_some_and(|capabilities| capabilities.generate_resource_config) {
        return Ok((state, ValueKind::State));
    }

    let response = engine
        .with_permit(provider.generate_config(&address.resource.resource.kind, &state))
        .await;
    into_result(locate_optional(response.diags, None, address))?;

    let Some(config) = response.value.filter(Value::is_wholly_known) else {
        let detail = format!(
            "The provider returned a missing or unknown configuration for {address}. Report this bug \
             to the provider's developers."
        );
        return Err(Diag::error("Provider produced invalid config", detail).into());
    };
    Ok((config, ValueKind::Config))
}

/// The block's `provider` argument, unless the resource type implies it.
pub(super) fn provider_argument(address: &ResourceInstance, provider: &ProviderConfig) -> Option<String> {
    let local = &provider.provider.name;
    match &provider.alias {
        Some(alias) => Some(format!("{local}.{alias}")),
        None if address.resource.resource.implied_provider() == &**local => None,
        None => Some(local.to_string()),
    }
}

pub(super) fn block_text(address: &ResourceInstance, body: &str) -> String {
    let resource = &address.resource.resource;
    format!(
        "resource \"{}\" \"{}\" {{\n{body}}}",
        resource.kind, resource.name
    )
}

/// Parses a generated body as a resource block.
pub(super) fn parse_block(
    address: &ResourceInstance,
    provider: &ProviderConfig,
    body: &str,
) -> Result<ResourceConfig, Diags> {
    let resource = &address.resource.resource;
    let text = block_text(address, body) + "\n";
    let files = vec![("generated.tf".into(), text.into())];
    let dialect = ashlar_value::Dialect::Terraform;
    let (tree, errors) = ashlar_config::load(files, dialect, &BTreeMap::new(), &mut (), &mut Sources::new());

    match tree.root().resources.get(resource) {
        Some(config) if !errors.has_errors() => Ok(ResourceConfig {
            provider_config: provider.clone(),
            ..config.clone()
        }),
        _ => Err(without_ranges(errors)),
    }
}

/// Removes source ranges, which refer to temporary text that the user cannot see.
fn without_ranges(diags: Diags) -> Diags {
    diags.map(|mut diag| {
        diag.subject = None;
        diag
    })
}
