//! The calls for existing objects: state upgrades, moves, imports and configuration generation.

use std::collections::HashMap;

use ashlar_port::{
    Deferred, ImportKey, ImportRequest, ImportedObject, MoveRequest, MovedObject, UpgradeRequest,
};
use ashlar_value::Value;

use super::{ValueResult, capabilities, context::Call};
use crate::{
    proto::{
        tfplugin::{self, RawState},
        wire,
    },
    rpc::Plugin,
};

fn json_state(json: &[u8]) -> RawState {
    RawState {
        json: json.to_vec(),
        flatmap: HashMap::new(),
    }
}

/// Converts a state from Terraform 0.11 or earlier, which is stored as a flat JSON map of strings.
fn flatmap_state(json: &[u8]) -> RawState {
    RawState {
        json: Vec::new(),
        flatmap: serde_json::from_slice(json).unwrap_or_default(),
    }
}

impl Plugin {
    pub(crate) async fn try_upgrade_state(&self, input: &UpgradeRequest<'_>) -> ValueResult<Option<Value>> {
        let mut call = Call::new(self, "UpgradeResourceState");
        let (loaded, types) = call.resource_types(input.kind).await?;
        let request = tfplugin::upgrade_resource_state::Request {
            type_name: input.kind.to_owned(),
            version: input.version,
            raw_state: Some(if input.is_flat {
                flatmap_state(input.json)
            } else {
                json_state(input.json)
            }),
        };

        let response = call.check(self.client.upgrade_state(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let value = call.decode(response.upgraded_state, &types.object);
        call.finish(self.report_secrets(loaded.resource_block(input.kind), value))
    }

    pub(crate) async fn try_upgrade_identity(
        &self,
        input: &UpgradeRequest<'_>,
    ) -> ValueResult<Option<Value>> {
        let mut call = Call::new(self, "UpgradeResourceIdentity");
        let (_, types) = call.resource_types(input.kind).await?;
        let request = tfplugin::upgrade_resource_identity::Request {
            type_name: input.kind.to_owned(),
            version: input.version,
            raw_identity: Some(json_state(input.json)),
        };

        let response = call.check(self.client.upgrade_identity(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let value = call.decode_identity(response.upgraded_identity, &types);
        call.finish(value)
    }

    pub(crate) async fn try_move(&self, input: &MoveRequest<'_>) -> ValueResult<MovedObject> {
        let mut call = Call::new(self, "MoveResourceState");
        let (loaded, types) = call.resource_types(input.kind).await?;
        let request = tfplugin::move_resource_state::Request {
            source_provider_address: input.source_provider.to_owned(),
            source_type_name: input.source_kind.to_owned(),
            source_schema_version: input.version,
            source_state: Some(json_state(input.json)),
            target_type_name: input.kind.to_owned(),
            source_private: input.private.to_vec(),
            source_identity: input.identity.map(|(_, json)| json_state(json)),
            source_identity_schema_version: input.identity.map_or(0, |(version, _)| version),
        };

        let response = call.check(self.client.move_state(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let moved = call.decode(response.target_state, &types.object);
        let value = MovedObject {
            state: self.report_secrets(loaded.resource_block(input.kind), moved),
            private: response.target_private,
            identity: call.decode_identity(response.target_identity, &types),
        };
        call.finish(value)
    }

    pub(crate) async fn try_import(
        &self,
        input: &ImportRequest<'_>,
    ) -> ValueResult<(Vec<ImportedObject>, Option<Deferred>)> {
        let mut call = Call::new(self, "ImportResourceState");
        let (loaded, types) = call.resource_types(input.kind).await?;

        let (id, identity) = match input.of {
            ImportKey::Id(id) => (id.to_owned(), None),
            ImportKey::Identity(identity) => (String::new(), Some(identity)),
        };
        let request = tfplugin::import_resource_state::Request {
            type_name: input.kind.to_owned(),
            id,
            client_capabilities: capabilities(input.deferral_allowed),
            identity: call.encode_identity(identity, &types)?,
        };

        let response = call.check(self.client.import(request).await)?;
        call.diags = wire::diags(response.diagnostics);

        let mut objects = Vec::new();
        for object in response.imported_resources {
            // An import can return objects of other types, so each is decoded with its own schema.
            let Some(types) = loaded.resource(&object.type_name) else {
                return Err(self.provider_bug(format!(
                    "responded to ImportResourceState with an object of type {:?}, which is not in its schema",
                    object.type_name
                )));
            };
            let imported = call.decode(object.state, &types.object);
            let state = self.report_secrets(loaded.resource_block(&object.type_name), imported);
            objects.push(ImportedObject {
                kind: object.type_name,
                state,
                private: object.private,
                identity: call.decode_identity(object.identity, &types),
            });
        }

        let value = (objects, wire::deferred(response.deferred));
        call.finish(value)
    }

    pub(crate) async fn try_generate_config(&self, kind: &str, state: &Value) -> ValueResult<Option<Value>> {
        let mut call = Call::new(self, "GenerateResourceConfig");
        let (_, types) = call.resource_types(kind).await?;
        let request = tfplugin::generate_resource_config::Request {
            type_name: kind.to_owned(),
            state: call.encode(state, &types.object)?,
        };

        let response = call.check(self.client.generate_config(request).await)?;
        call.diags = wire::diags(response.diagnostics);
        let value = call.decode(response.config, &types.object);
        call.finish(value)
    }
}
