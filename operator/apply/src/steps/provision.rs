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
use ashlar_value::{Mark, Marks, Value, schema::Block};

use super::context::ApplyContext;
use crate::state_writer::Effects;

impl ApplyContext<'_> {
    /// Runs the creation-time provisioners. Their errors are returned in `Ok`. `Err` means that the object could not be
    /// encoded.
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
            let run = self.provision(&instance.address, provisioner, connection, &scope);
            diags.extend(run.await);
            if diags.has_errors() {
                return Ok(diags);
            }
        }

        let object = to_object(created, instance.schema)?;
        self.state_writer
            .record_outcome(
                &instance.address,
                None,
                &instance.provider,
                Some(object),
                Effects::External,
            )
            .await?;
        Ok(diags)
    }

    /// Runs the destroy-time provisioners of the resource, or of its `removed` block. They cannot refer to other
    /// objects.
    pub(super) async fn run_destroy_provisioners(&self, change: &Change, value: &Value) -> Diags {
        let mut diags = Diags::new();
        let resource = change.address.resource.config();
        let tree = self.engine.tree;
        let (member, provisioners, connection) = if let Some(config) = tree.resource(&resource)
            && let Some(member) = tree.members.get(&resource.module)
        {
            (member, &config.provisioners, config.connection.as_ref())
        } else if let Some((member, removed)) = tree.removed(&resource) {
            (member, &removed.provisioners, removed.connection.as_ref())
        } else {
            return diags;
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
            let run = self.provision(&change.address, provisioner, connection, &scope);
            diags.extend(run.await);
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
        let kind = &provisioner.kind;
        let Some(schema) = provisioner_schema(kind) else {
            let detail =
                format!("Provisioner {kind:?} is not supported. Use local-exec, remote-exec or file.");
            return Diag::error("Missing required provisioner plugin", detail)
                .at(provisioner.kind_span)
                .into();
        };

        let mut diags = Diags::new();
        let mut evaluate = |body: &Body, schema: &Block| {
            let (value, new_diags) = decode_block(body, schema, scope);
            self.engine.report_arguments(schema, &value);
            diags.extend(new_diags);
            (!diags.has_errors()).then_some(value)
        };
        let Some(arguments) = evaluate(&provisioner.body, schema) else {
            return diags;
        };
        let connection = match provisioner.effective_connection(resource_connection) {
            Some(body) => evaluate(&body, connection_schema()),
            None => Some(Value::null(connection_schema().ty())),
        };
        let Some(connection) = connection else {
            return diags;
        };

        if arguments.is_wholly_known() && connection.is_wholly_known() {
            let run = self.run_provisioner(address, provisioner, &arguments, &connection);
            diags.extend(run.await);
        } else {
            let detail = format!(
                "The {kind} provisioner of {address} refers to values that are still unknown during apply."
            );
            diags.push(Diag::error("Configuration contains unknown value", detail).at(provisioner.header));
        }
        diags
    }

    /// Runs a provisioner within the limit on parallelism, and reports its progress. `arguments` and `connection` must
    /// be wholly known, and must still have their marks.
    ///
    /// After a stop request, a destroy-time provisioner is skipped. A creation-time provisioner is not skipped here.
    async fn run_provisioner(
        &self,
        address: &ResourceInstance,
        provisioner: &Provisioner,
        arguments: &Value,
        connection: &Value,
    ) -> Diags {
        let _permit = self.engine.permit().await;
        if provisioner.on_destroy && self.stop.is_set() {
            return Diags::new();
        }

        let kind = &provisioner.kind;
        let progress = self.engine.progress;
        let placeholder = output_placeholder(arguments.marks_deep());
        let report_output = |line: &str| {
            progress.tell(Event::ProvisionerSays {
                address: address.clone(),
                provisioner: kind.clone(),
                line: placeholder.as_deref().unwrap_or(line).to_owned(),
            });
        };
        let request = ProvisionRequest {
            kind,
            config: &unmarked(arguments),
            connection: &unmarked(connection),
            is_secret: placeholder.is_some(),
            hearer: &report_output,
        };

        progress.tell(Event::Provisioning {
            address: address.clone(),
            provisioner: kind.clone(),
        });
        let reported = self.provisioners.provision(request).await;
        let diags = locate_all(reported, &provisioner.body, address);
        let failed = diags.has_errors();
        progress.tell(Event::Provisioned {
            address: address.clone(),
            provisioner: kind.clone(),
            failed,
        });

        if failed && provisioner.tolerated {
            Diags::new()
        } else {
            diags
        }
    }
}

/// The text that replaces each output line, or `None` if arguments with these marks are not secret.
fn output_placeholder(marks: Marks) -> Option<String> {
    let names = match (marks.contains(Mark::Sensitive), marks.contains(Mark::Ephemeral)) {
        (true, true) => "sensitive, ephemeral",
        (true, false) => "sensitive",
        (false, true) => "ephemeral",
        (false, false) => return None,
    };
    Some(format!("(output suppressed due to {names} value in config)"))
}
