//! Runs the creation-time and destroy-time provisioners of an object.
//!
//! Behavior reference: Terraform `node_resource_abstract_instance.go`.

use ashlar_addr::ResourceInstance;
use ashlar_config::{Provisioner, connection_schema, provisioner_schema};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Scope, decode_block};
use ashlar_plan::{
    Change, Repetition,
    instance::{DecodedObject, Instance, stored::to_object},
    provider_diags::locate_all,
    unmarked,
};
use ashlar_port::{Event, ProvisionRequest};
use ashlar_syntax::Body;
use ashlar_value::{Mark, Value};

use super::context::ApplyContext;

impl ApplyContext<'_> {
    /// Runs the creation-time provisioners. Their errors are returned in `Ok`; `Err` means that encoding the object
    /// failed.
    ///
    /// Crash safety: the object is already recorded as tainted, and becomes ready only after all provisioners succeed.
    pub(super) async fn run_create_provisioners(
        &self,
        instance: &Instance<'_, '_>,
        created: &DecodedObject,
    ) -> Result<Diags, Diags> {
        let scope = instance
            .module
            .instance_scope(instance.repetition.clone(), Some(created.value.clone()))
            .with_changing_files();
        let config = instance.config;
        let mut diags = Diags::new();
        for provisioner in config.provisioners.iter().filter(|block| !block.on_destroy) {
            let connection = config.connection.as_ref();
            diags.extend(
                self.provision(&instance.address, provisioner, connection, &scope)
                    .await,
            );
            if diags.has_errors() {
                return Ok(diags);
            }
        }
        let object = to_object(created, instance.schema)?;
        self.state_writer
            .record_outcome(&instance.address, None, &instance.provider, Some(object), true)
            .await?;
        Ok(diags)
    }

    /// Runs the destroy-time provisioners of the resource, or of its `removed` block. They cannot refer to other
    /// objects.
    pub(super) async fn run_destroy_provisioners(&self, change: &Change, value: &Value) -> Diags {
        let mut diags = Diags::new();
        let resource = change.address.resource.config();
        let tree = self.engine.tree;
        let declared = tree.resource(&resource).zip(tree.members.get(&resource.module));
        let (member, provisioners, connection) = match (declared, tree.removed(&resource)) {
            (Some((config, member)), _) => (member, &config.provisioners, config.connection.as_ref()),
            (None, Some((member, removed))) => (member, &removed.provisioners, removed.connection.as_ref()),
            (None, None) => return diags,
        };
        if !provisioners.iter().any(|block| block.on_destroy) {
            return diags;
        }
        let module = self
            .engine
            .values
            .empty_module(member, change.address.resource.module.clone());
        let repetition = Repetition::of_key(&change.address.key);
        let scope = module
            .instance_scope(repetition, Some(value.clone()))
            .with_changing_files();
        for provisioner in provisioners.iter().filter(|block| block.on_destroy) {
            diags.extend(
                self.provision(&change.address, provisioner, connection, &scope)
                    .await,
            );
            if diags.has_errors() {
                break;
            }
        }
        diags
    }

    /// Runs one provisioner. With `on_failure = continue`, a failure of the provisioner itself is ignored.
    async fn provision(
        &self,
        address: &ResourceInstance,
        provisioner: &Provisioner,
        resource_connection: Option<&Body>,
        scope: &dyn Scope,
    ) -> Diags {
        let Some(schema) = provisioner_schema(&provisioner.kind) else {
            let detail = format!(
                "Provisioner {:?} is not supported. Use local-exec, remote-exec or file.",
                &*provisioner.kind
            );
            let diag = Diag::error("Missing required provisioner plugin", detail);
            return diag.at(provisioner.kind_span).into();
        };
        let (config, mut diags) = decode_block(&provisioner.body, schema, scope);
        self.engine.report_arguments(schema, &config);
        let mut connection = Value::null(connection_schema().ty());
        if !diags.has_errors()
            && let Some(body) = provisioner.effective_connection(resource_connection)
        {
            let (value, errors) = decode_block(&body, connection_schema(), scope);
            self.engine.report_arguments(connection_schema(), &value);
            connection = value;
            diags.extend(errors);
        }
        if diags.has_errors() {
            return diags;
        }
        if !config.is_wholly_known() || !connection.is_wholly_known() {
            let detail = format!(
                "The {} provisioner of {address} refers to values that are still unknown during apply.",
                &*provisioner.kind
            );
            diags.push(Diag::error("Configuration contains unknown value", detail).at(provisioner.header));
            return diags;
        }
        let output_placeholder = output_placeholder(&config);
        let kind = &provisioner.kind;
        let report = |event| self.engine.progress.tell(event);
        let report_output = |line: &str| {
            report(Event::ProvisionerSays {
                address: address.clone(),
                provisioner: kind.clone(),
                line: output_placeholder.unwrap_or(line).to_owned(),
            });
        };
        let request = ProvisionRequest {
            kind,
            config: &unmarked(&config),
            connection: &unmarked(&connection),
            is_secret: output_placeholder.is_some(),
            hearer: &report_output,
        };
        let provisioner_diags = {
            let _permit = self.engine.permit().await;
            // After a stop request the deletion will not start, so its provisioners must not run. Those of a new object
            // do.
            if provisioner.on_destroy && self.stop.is_set() {
                return diags;
            }
            report(Event::Provisioning {
                address: address.clone(),
                provisioner: kind.clone(),
            });
            self.provisioners.provision(request).await
        };
        let located = locate_all(provisioner_diags, &provisioner.body, address);
        let failed = located.has_errors();
        report(Event::Provisioned {
            address: address.clone(),
            provisioner: kind.clone(),
            failed,
        });
        if !(failed && provisioner.tolerated) {
            diags.extend(located);
        }
        diags
    }
}

/// The text that replaces each output line if an argument is sensitive or ephemeral, since the output may contain it.
fn output_placeholder(config: &Value) -> Option<&'static str> {
    let (_, marks) = config.clone().unmark_deep_with_paths();
    let has = |mark| marks.iter().any(|(_, marks)| marks.contains(mark));
    match (has(Mark::Sensitive), has(Mark::Ephemeral)) {
        (true, true) => Some("(output suppressed due to sensitive, ephemeral value in config)"),
        (true, false) => Some("(output suppressed due to sensitive value in config)"),
        (false, true) => Some("(output suppressed due to ephemeral value in config)"),
        (false, false) => None,
    }
}
