//! Visits a resource that is imported but not declared: imports its object, generates its configuration and plans it.

use std::sync::Arc;

use ashlar_addr::{ConfigResource, ProviderConfig, ResourceInstance};
use ashlar_diag::Diags;

use super::{PlanWalk, results::Record};
use crate::{
    graph::import_resource,
    model::{Importing, Mode},
    planner::{
        generate::{block_text, config_source, hcl, locate, parse_block, provider_argument},
        imports,
    },
    runtime::{Expansion, Instance, Repetition},
};

impl PlanWalk<'_, '_> {
    /// Visits a resource that is the target of an `import` block, but has no `resource` block.
    pub(super) async fn visit_undeclared(
        &self,
        resource: &ConfigResource,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let is_ignored = match self.options.mode {
            Mode::Normal => false,
            Mode::Destroy => self.engine.hooks.destroy_ignores_imports() || self.uses_stored_value(resource),
            Mode::RefreshOnly => true,
        };
        if is_ignored {
            return Ok(Diags::new());
        }

        let tree = self.engine.tree;
        let mut blocks = tree.root().imports.iter();
        let import = blocks.find(|import| import_resource(import) == *resource);
        let Some((import, provider_config)) = import.zip(tree.provider_of_undeclared_import(resource)) else {
            return Ok(Diags::new());
        };

        // The import's target counts as a declared resource, so it cannot also be the source of a `moved` block.
        let addresses = self.engine.values.resource_addresses(resource).into_iter();
        records.extend(addresses.map(|(_, address)| Record::Expansion(address, Expansion::Single)));
        if self.inputs.generate.is_none() || self.options.mode == Mode::Destroy {
            return Err(imports::undeclared_error(import).into());
        }

        // No target can be in the state already. An undeclared resource with objects in the state is an *orphan*, and
        // is not visited here.
        let is_managed = |_: &ResourceInstance| false;
        let targets = imports::targets(
            self.engine,
            resource,
            &provider_config,
            &self.options.selection,
            is_managed,
        )?;
        let mut diags = Diags::new();
        for (address, importing) in &targets.known {
            if self.options.selection.includes(address) {
                let planned = self.generate_and_plan(address, importing, &provider_config, records);
                diags.extend(planned.await?);
            }
        }
        Ok(diags)
    }

    /// Imports one object, generates its block, and plans the object with that block.
    async fn generate_and_plan(
        &self,
        address: &ResourceInstance,
        importing: &Importing,
        provider_config: &ProviderConfig,
        records: &mut Vec<Record>,
    ) -> Result<Diags, Diags> {
        let schema = self
            .engine
            .resource_schema(&provider_config.provider, &address.resource.resource)?;
        let provider = self.engine.provider(provider_config)?;

        // The import has no configuration yet, so it uses an empty block.
        let empty = parse_block(address, provider_config, "")?;
        let instance = Instance {
            engine: self.engine,
            address: address.clone(),
            module: self.engine.values.root().clone(),
            config: &empty,
            provider: provider_config.clone(),
            schema,
            repetition: Repetition::default(),
            dependencies: Arc::default(),
            create_before_destroy: false,
        };
        let (imported, mut diags) = instance.import(&*provider, importing).await?;

        // The block is generated twice. `written_body` is for the user's file, and may need a `provider` argument.
        // `body` is planned, and needs none because `parse_block` sets the provider directly.
        let (value, kind) = config_source(&instance, &*provider, &imported).await?;
        let body = hcl::body(&schema.block, &value, kind, None);
        let provider_argument = provider_argument(address, provider_config);
        let written_body = hcl::body(&schema.block, &value, kind, provider_argument.as_deref());
        let text = block_text(address, &written_body);
        // The block is written even if it is invalid, so that the user can correct it.
        records.push(Record::Generated(address.clone(), text.as_str().into()));

        let config = &parse_block(address, provider_config, &body)?;
        // Diagnostics refer to the planned block, but must show the line numbers of the written one.
        let located = |diags| locate::in_block(diags, address, &block_text(address, &body), &text);
        let instance = Instance { config, ..instance };
        let triggered = Ok(false);
        let absent = false;
        let outcome = instance
            .plan_managed(
                None,
                Some(importing),
                Some(imported),
                self.options,
                triggered,
                absent,
            )
            .await
            .map_err(located)?;
        let (_, new_diags) = self
            .record_outcome(&instance, outcome, records)
            .map_err(located)?;
        diags.extend(located(new_diags));
        Ok(diags)
    }
}
