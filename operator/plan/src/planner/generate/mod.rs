//! Generates configuration for objects that are imported into undeclared resources.
//!
//! Behavior reference: Terraform `internal/terraform/node_resource_plan_instance.go`.

mod hcl;
pub(crate) mod locate;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{ConfigResource, ProviderConfig, ResourceInstance};
use ashlar_config::{Import, ResourceConfig};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_port::Provider;
use ashlar_value::{Value, schema::Schema};

use crate::{
    Plan,
    model::{Importing, Mode},
    planner::walk::PlanWalk,
    runtime::{
        engine::Engine,
        imports,
        instance::{Instance, Live},
        provider_diags::place_in,
        values::Repetition,
    },
};

/// The text of the generated block for each instance.
pub(crate) type Generated = BTreeMap<ResourceInstance, Arc<str>>;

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

pub(crate) fn remark() -> Diag {
    let detail = "Ashlar generated configuration from the attributes of the imported objects. Review it \
        before you apply or commit it.";
    Diag::warning("Config generation is experimental", detail)
}

impl<'a> PlanWalk<'_, 'a> {
    /// Visits a resource that is imported into but not declared.
    pub(crate) async fn visit_made_up(&self, resource: &ConfigResource) -> Result<Diags, Diags> {
        if self.options.mode != Mode::Normal {
            return Ok(Diags::new());
        }
        let tree = self.engine.tree;
        let own = |import: &&Import| import.resource == (resource.module.clone(), resource.resource.clone());
        let Some((import, provider_config)) = tree
            .root()
            .imports
            .iter()
            .find(own)
            .zip(tree.provider_of_made_up(resource))
        else {
            return Ok(Diags::new());
        };
        if !self.generates {
            return Err(imports::undeclared(import).into());
        }
        let targets = imports::targets(self.engine, resource, &provider_config, |_| false)?;
        let mut diags = Diags::new();
        for (address, of) in targets
            .known
            .iter()
            .filter(|(address, _)| self.options.selection.takes(address))
        {
            diags.extend(self.make_up(address, of, &provider_config).await?);
        }
        Ok(diags)
    }

    async fn make_up(
        &self,
        address: &ResourceInstance,
        of: &Importing,
        provider_config: &ProviderConfig,
    ) -> Result<Diags, Diags> {
        let schema = self
            .engine
            .resource_schema(&provider_config.provider, &address.resource.resource)?;
        let provider = self.engine.provider(provider_config)?;
        let empty = read(address, provider_config, "")?;
        let (found, mut diags) = self
            .made_up(address, &empty, schema)
            .import(&*provider, of)
            .await?;
        let of_object = configured(self.engine, &*provider, provider_config, address, &found).await?;
        let written = |named: Option<&str>| {
            let (value, is_state) = &of_object;
            hcl::body(&schema.block, value, *is_state, named)
        };
        let body = written(None);
        let text = block(address, &written(named(address, provider_config).as_deref()));
        // The block is written even if it is invalid, so that the user can correct it.
        crate::lock(&self.found)
            .generated
            .insert(address.clone(), text.as_str().into());
        let config = read(address, provider_config, &body)?;
        let located = |diags| locate::in_block(diags, address, &block(address, &body), &text);
        let instance = self.made_up(address, &config, schema);
        let outcome = instance
            .plan_managed(None, Some(of), Some(found), self.options, Ok(false), false)
            .await
            .map_err(located)?;
        let (_, remarks) = self.keep(&instance, outcome).map_err(located)?;
        diags.extend(located(remarks));
        Ok(diags)
    }

    fn made_up<'i>(
        &'i self,
        address: &ResourceInstance,
        config: &'i ResourceConfig,
        schema: &'i Schema,
    ) -> Instance<'i, 'a> {
        Instance {
            engine: self.engine,
            address: address.clone(),
            module: self.engine.values.root().clone(),
            config,
            provider: config.provider_config.clone(),
            schema,
            repetition: Repetition::default(),
            dependencies: Arc::default(),
            create_before_destroy: false,
        }
    }
}

/// Returns the configuration that the provider generates or, if it lacks that capability, the object's state. The flag
/// is true for the state.
async fn configured(
    engine: &Engine<'_>,
    provider: &dyn Provider,
    provider_config: &ProviderConfig,
    address: &ResourceInstance,
    found: &Live,
) -> Result<(Value, bool), Diags> {
    let (state, _) = found.value.clone().unmark_deep();
    let offers = engine.schemas.get(&provider_config.provider);
    if !offers.is_some_and(|offers| offers.generate_resource_config) {
        return Ok((state, true));
    }
    let answer = {
        let _permit = engine.permit().await;
        provider
            .generate_config(&address.resource.resource.kind, &state)
            .await
    };
    let diags = place_in(answer.diags, None, address);
    if diags.has_errors() {
        return Err(diags);
    }
    let config = answer.value.filter(Value::is_wholly_known);
    config.map(|config| (config, false)).ok_or_else(|| {
        let detail = format!(
            "The provider returned a missing or unknown configuration for {address}. Report this bug \
                 to the provider's developers."
        );
        Diag::error("Provider produced invalid config", detail).into()
    })
}

/// The block's `provider` argument, unless the resource type implies it.
fn named(address: &ResourceInstance, provider: &ProviderConfig) -> Option<String> {
    let local = &provider.provider.name;
    match &provider.alias {
        Some(alias) => Some(format!("{local}.{alias}")),
        None if address.resource.resource.implied_provider() == &**local => None,
        None => Some(local.to_string()),
    }
}

fn block(address: &ResourceInstance, body: &str) -> String {
    let resource = &address.resource.resource;
    format!(
        "resource \"{}\" \"{}\" {{\n{body}}}",
        resource.kind, resource.name
    )
}

/// Parses a generated body as a resource block.
fn read(address: &ResourceInstance, provider: &ProviderConfig, body: &str) -> Result<ResourceConfig, Diags> {
    let resource = &address.resource.resource;
    let text = format!(
        "resource \"{}\" \"{}\" {{\n{body}}}\n",
        resource.kind, resource.name
    );
    let files = vec![("generated.tf".into(), text.into())];
    let dialect = ashlar_value::Dialect::Terraform;
    let (tree, faults) = ashlar_config::load(files, dialect, &BTreeMap::new(), &mut (), &mut Sources::new());
    match tree.root().resources.get(resource) {
        Some(config) if !faults.has_errors() => Ok(ResourceConfig {
            provider_config: provider.clone(),
            ..config.clone()
        }),
        _ => Err(nowhere(faults)),
    }
}

/// Removes source ranges, which refer to temporary text that the user cannot see.
fn nowhere(diags: Diags) -> Diags {
    diags.map(|mut diag| {
        diag.subject = None;
        diag
    })
}
