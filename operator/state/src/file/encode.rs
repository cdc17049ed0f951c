//! Converts resources and objects to their representation in the state file and the journal.

use std::borrow::Cow;

use ashlar_addr::{AbsResource, DeposedKey, InstanceKey, ProviderConfig, ResourceInstance};
use ashlar_diag::Diags;
use ashlar_value::{Path, PathStep, Type, json};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use super::error::encoding_error;
use super::wire::{self, Dependencies, Instance, Raw, Step};
use crate::{Object, ResourceState, Status, private};

/// Converts a resource to its state file representation.
pub(crate) fn to_wire<'a>(
    module: String,
    address: &'a AbsResource,
    stored: &'a ResourceState,
) -> Result<wire::Resource<'a>, Diags> {
    let mut instances = Vec::with_capacity(stored.instances.len());
    // If any instance has a provider key, the provider's address is stored in each instance, and not in the resource.
    let keyed = stored
        .instances
        .values()
        .any(|instance| instance.provider_key != InstanceKey::None);

    for (key, instance) in &stored.instances {
        let provider = keyed.then(|| stored.provider_of(key));
        for (deposed, object) in instance.objects() {
            let encoded = instance_to_wire(key, deposed, provider.as_ref(), object);
            instances.push(encoded.ok_or_else(|| encoding_error(&format!("an object of {address}{key}")))?);
        }
    }

    let provider = (!keyed).then_some(&stored.provider);
    Ok(resource_to_wire(module, address, provider, instances))
}

fn resource_to_wire<'a>(
    module: String,
    address: &'a AbsResource,
    provider: Option<&ProviderConfig>,
    instances: Vec<Instance<'a>>,
) -> wire::Resource<'a> {
    wire::Resource {
        module: module.into(),
        mode: address.resource.mode.as_str().into(),
        kind: Cow::Borrowed(&address.resource.kind),
        name: Cow::Borrowed(&address.resource.name),
        provider: provider.map(ToString::to_string).unwrap_or_default().into(),
        instances,
    }
}

/// Converts one object. Returns `None` if the file cannot represent it.
pub(super) fn instance_to_wire<'a>(
    key: &InstanceKey,
    deposed: Option<DeposedKey>,
    provider: Option<&ProviderConfig>,
    object: &'a Object,
) -> Option<Instance<'a>> {
    let index_key = match key {
        InstanceKey::None => None,
        InstanceKey::Wildcard => return None,
        InstanceKey::Int(index) => Some(serde_json::to_vec(index).ok()?),
        InstanceKey::String(name) => Some(serde_json::to_vec(&**name).ok()?),
    };
    let sensitive = object
        .sensitive
        .iter()
        .map(path_to_wire)
        .collect::<Option<Vec<_>>>()?;

    let (attributes, attributes_flat) = if object.is_flat {
        (None, Some(serde_json::from_slice(&object.attributes).ok()?))
    } else {
        (Some(Raw::borrowed(&object.attributes).ok()?), None)
    };
    let identity_version = object.identity.as_ref().map_or(0, |identity| identity.version);
    let identity = match &object.identity {
        Some(identity) if !identity.json.is_empty() => Some(Raw::borrowed(&identity.json).ok()?),
        _ => None,
    };

    let (unconfirmed, private) = private::split(&object.private);

    Some(Instance {
        index_key: index_key.map(Raw::owned).transpose().ok()?,
        status: (object.status == Status::Tainted).then_some("tainted".into()),
        deposed: deposed.map(|key| key.to_string().into()),
        provider: provider.map(|provider| provider.to_string().into()),
        schema_version: u64::try_from(object.schema_version).ok()?,
        attributes,
        attributes_flat,
        sensitive_attributes: Some(sensitive),
        identity_schema_version: u64::try_from(identity_version).ok()?,
        identity,
        private: (!private.is_empty()).then(|| STANDARD.encode(private).into()),
        dependencies: (!object.dependencies.is_empty()).then_some(Dependencies::Parsed(&object.dependencies)),
        create_before_destroy: object.create_before_destroy,
        skip_destroy: object.skip_destroy,
        ashlar_unconfirmed_update: unconfirmed.map(Raw::borrowed).transpose().ok()?,
    })
}

fn path_to_wire(path: &Path) -> Option<Vec<Step<'static>>> {
    path.0
        .iter()
        .map(|step| {
            let (kind, value) = match step {
                PathStep::Attr(name) => ("get_attr", serde_json::to_vec(&**name).ok()?),
                PathStep::Index(key) => ("index", json::encode(key, &Type::Dynamic).ok()?),
            };
            Some(Step {
                kind: kind.into(),
                value: Raw::owned(value).ok()?,
            })
        })
        .collect()
}

/// Encodes an object for a journal record, as a self-contained resource in state file format.
pub fn encode_journal_object(
    address: &ResourceInstance,
    deposed: Option<DeposedKey>,
    provider: &ProviderConfig,
    object: &Object,
) -> Result<Vec<u8>, Diags> {
    let error = || Diags::from(encoding_error(&format!("an object of {address}")));
    let keyed = provider.key != InstanceKey::None;
    let instance_provider = keyed.then_some(provider);
    let instance = instance_to_wire(&address.key, deposed, instance_provider, object).ok_or_else(error)?;

    let module = address.resource.module.to_string();
    let resource_provider = (!keyed).then_some(provider);
    let resource = resource_to_wire(module, &address.resource, resource_provider, vec![instance]);
    serde_json::to_vec(&resource).map_err(|_| error())
}
