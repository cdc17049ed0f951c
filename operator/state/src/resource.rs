//! One resource of the state file: its instances, and the objects they have.
//!
//! Shared by the state file and the journal, whose outcomes hold a resource with just one object.

use std::{borrow::Cow, sync::Arc};

use ashlar_addr::{
    AbsResource, DeposedKey, InstanceKey, Mode, ModuleInstance, Provider, ProviderConfig, Resource,
    ResourceInstance,
};
use ashlar_diag::{Diag, Diags};
use ashlar_value::{Path, PathStep, Type, json};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use crate::{
    Identity, Object, ResourceState, State, Status,
    file::{INVALID, unwritable},
    layout,
    shared::{BadList, SharedAddresses},
    wire::{self, Dependencies, Instance, Raw, Step},
};

const INVALID_INSTANCE: &str = "Invalid resource instance metadata in state";
/// Longer than any address or key a file may hold, so that hostile ones end in no diagnostic.
const MAX_SHOWN: usize = 500;

/// Adds what the file says of a resource.
pub(crate) fn read_into<'a>(
    state: &mut State,
    found: &wire::Resource<'a>,
    shared: &mut SharedAddresses<'a>,
    diags: &mut Diags,
) {
    let Some((address, provider)) = diags.take(read_address(found, shared)) else {
        return;
    };
    // Kept though it may stay empty: Terraform leaves such resources behind when a run fails.
    let held = state.resources.entry(address.clone());
    let held = held.or_insert_with(|| ResourceState {
        provider,
        instances: Default::default(),
    });
    for instance in &found.instances {
        let Some((key, deposed, object)) = diags.take(read_instance(&address, instance, shared)) else {
            continue;
        };
        let Some(provider_key) = diags.take(read_provider_key(&address, &held.provider, instance)) else {
            continue;
        };
        let held = held.instances.entry(key.clone()).or_default();
        held.provider_key = provider_key;
        let twice = match deposed {
            None => held.current.replace(Arc::new(object)).is_some(),
            Some(deposed) => held.deposed.insert(deposed, Arc::new(object)).is_some(),
        };
        if twice {
            let which = deposed
                .map(|key| format!(" (deposed object {key})"))
                .unwrap_or_default();
            diags.push(
                Diag::error(
                    "Duplicate resource instance in state",
                    format!(
                        "The state file contains {address}{key}{which} more than once. Remove the \
                        duplicate entry."
                    ),
                )
                .about(address.instance(key)),
            );
        }
    }
}

fn read_address(
    found: &wire::Resource<'_>,
    shared: &mut SharedAddresses<'_>,
) -> Result<(AbsResource, ProviderConfig), Diags> {
    let mode = match &*found.mode {
        "managed" => Mode::Managed,
        "data" => Mode::Data,
        other => {
            return Err(Diag::error(
                "Invalid resource mode in state",
                format!(
                    "Resource {:?} in the state file has the invalid mode {:?}. The mode must be \
                     \"managed\" or \"data\".",
                    shown(&format!("{}.{}", found.kind, found.name)),
                    shown(other)
                ),
            )
            .into());
        }
    };
    let module: ModuleInstance = found.module.parse().map_err(|_| {
        Diag::error(
            INVALID,
            format!(
                "The state file contains an invalid module address: {:?}.",
                shown(&found.module)
            ),
        )
    })?;
    let address = Resource::new(mode, shared.kind(&found.kind), &*found.name).within(module);
    // A name that is no name would make an address that cannot be read back, from a journal or a command line.
    if address.to_string().parse::<ResourceInstance>().ok() != Some(address.instance(InstanceKey::None)) {
        return Err(Diag::error(
            INVALID,
            format!(
                "The state file contains an invalid resource address: {:?}.",
                shown(&address.to_string())
            ),
        )
        .into());
    }
    // Where provider configurations are repeated, only the instances say which they have.
    let own = found
        .instances
        .iter()
        .find_map(|instance| instance.provider.as_ref());
    let written = own.unwrap_or(&found.provider);
    if let Some(provider) = shared.providers.get(&**written) {
        return Ok((address, provider.clone()));
    }
    let provider = read_provider(&address, written)?.whole();
    shared.providers.insert(written.to_string(), provider.clone());
    Ok((address, provider))
}

fn read_provider(address: &AbsResource, written: &str) -> Result<ProviderConfig, Diags> {
    let parsed = written.parse().ok().or_else(|| read_legacy_provider(written));
    parsed.ok_or_else(|| {
        Diag::error(
            INVALID,
            format!(
                "{address} has the invalid provider address {:?} in the state file. Use the form \
                 provider[\"HOST/NAMESPACE/TYPE\"].",
                shown(written)
            ),
        )
        .about(address)
        .into()
    })
}

/// Reads `[MODULE.]provider.TYPE[.ALIAS]`, the form of Terraform 0.12 and earlier.
fn read_legacy_provider(written: &str) -> Option<ProviderConfig> {
    let mut rest = written;
    while let Some(call) = rest.strip_prefix("module.") {
        rest = call.split_once('.')?.1;
    }
    let module = written.strip_suffix(rest)?;
    let local = rest.strip_prefix("provider.")?;
    let (name, alias) = local.split_at(local.find('.').unwrap_or(local.len()));
    let source = match name {
        "terraform" => Provider::builtin().to_string(),
        name => format!("{}/{name}", Provider::LEGACY_NAMESPACE),
    };
    format!("{module}provider[\"{source}\"]{alias}").parse().ok()
}

/// Which of a repeated provider configuration an instance has.
fn read_provider_key(
    address: &AbsResource,
    of_resource: &ProviderConfig,
    found: &Instance<'_>,
) -> Result<InstanceKey, Diags> {
    let Some(written) = found.provider.as_deref().filter(|written| !written.is_empty()) else {
        return Ok(InstanceKey::None);
    };
    let provider = read_provider(address, written)?;
    if provider.whole() == *of_resource {
        return Ok(provider.key);
    }
    let detail = format!(
        "Instances of {address} use different provider configurations in the state file: {of_resource} \
         and {provider}. Only the provider instance key may differ within a resource."
    );
    Err(Diag::error("Provider instance field conflict in state", detail)
        .about(address)
        .into())
}

pub(crate) fn shown(text: &str) -> &str {
    let mut end = text.len().min(MAX_SHOWN);
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    &text[..end]
}

fn read_instance<'a>(
    address: &AbsResource,
    found: &Instance<'a>,
    shared: &mut SharedAddresses<'a>,
) -> Result<(InstanceKey, Option<DeposedKey>, Object), Diags> {
    let fault = |detail: String| Diag::error(INVALID_INSTANCE, detail).about(address);
    let key = match &found.index_key {
        None => InstanceKey::None,
        Some(raw) => read_key(raw.text()).ok_or_else(|| {
            fault(format!(
                "{address} has an instance key that is neither a whole number nor a string."
            ))
        })?,
    };
    let name = address.instance(key.clone());
    let fault = |detail: String| Diag::error(INVALID_INSTANCE, detail).about(&name);
    let flat = found
        .attributes_flat
        .as_ref()
        .filter(|_| found.attributes.is_none());
    let flat = flat.and_then(|flat| Raw::owned(serde_json::to_vec(flat).ok()?).ok());
    let status = match found.status.as_deref() {
        None | Some("") => Status::Ready,
        Some("tainted") => Status::Tainted,
        Some(other) => {
            return Err(fault(format!("{name} has the unknown status {:?}.", shown(other))).into());
        }
    };
    let deposed = match found.deposed.as_deref() {
        None | Some("") => None,
        Some(text) => Some(text.parse().map_err(|_| {
            fault(format!(
                "{name} has a deposed object with the invalid key {:?}.",
                shown(text)
            ))
        })?),
    };
    let json = |raw: Option<&Raw<'_>>| -> Result<Arc<[u8]>, Diags> {
        let text = raw.map_or("{}", |raw| raw.text());
        layout::compact(text)
            .map(Arc::from)
            .ok_or_else(|| fault(format!("The attributes of {name} are nested too deeply.")).into())
    };
    let version = |version: u64| -> Result<i64, Diags> {
        i64::try_from(version)
            .map_err(|_| fault(format!("{name} has a schema version that is out of range.")).into())
    };
    let private = STANDARD
        .decode(found.private.as_deref().unwrap_or_default())
        .map_err(|_| fault(format!("The \"private\" field of {name} is not valid base64.")))?;
    let sensitive = found
        .sensitive_attributes
        .iter()
        .flatten()
        .map(|steps| read_path(steps));
    let sensitive = sensitive.collect::<Option<Vec<Path>>>().ok_or_else(|| {
        Diag::error(
            "Unsupported path step",
            format!("The \"sensitive_attributes\" field of {name} contains an invalid path."),
        )
        .about(&name)
    })?;
    let dependencies = match found.dependencies.as_ref().map(|list| shared.dependencies(list)) {
        None => Arc::default(),
        Some(Ok(dependencies)) => dependencies,
        Some(Err(BadList::NotStrings)) => {
            let detail = format!(
                "The \"dependencies\" field of {name} must be a list of strings. Correct the file or restore it from a backup."
            );
            return Err(Diag::error(INVALID, detail).about(&name).into());
        }
        Some(Err(BadList::InvalidAddress)) => {
            let detail =
                format!("The \"dependencies\" field of {name} contains an invalid resource address.");
            return Err(fault(detail).into());
        }
    };
    let identity_version = version(found.identity_schema_version)?;
    let identity = match &found.identity {
        Some(raw) => Some(Identity {
            version: identity_version,
            json: json(Some(raw))?,
        }),
        None if identity_version != 0 => Some(Identity {
            version: identity_version,
            json: Arc::default(),
        }),
        None => None,
    };
    let object = Object {
        schema_version: version(found.schema_version)?,
        attributes: json(found.attributes.as_ref().or(flat.as_ref()))?,
        is_flat: flat.is_some(),
        sensitive,
        private: if private.is_empty() {
            Arc::default()
        } else {
            private.into()
        },
        status,
        dependencies,
        create_before_destroy: found.create_before_destroy,
        skip_destroy: found.skip_destroy,
        identity,
    };
    Ok((key, deposed, object))
}

/// A number, which may be written as a float (`1.0`), or a string.
fn read_key(json: &str) -> Option<InstanceKey> {
    if json.starts_with('"') {
        return serde_json::from_str::<String>(json)
            .ok()
            .map(|key| InstanceKey::String(key.into()));
    }
    let whole = |number: f64| {
        let exact = number.fract() == 0.0 && number.abs() < 9_007_199_254_740_992.0;
        #[expect(clippy::cast_possible_truncation, reason = "checked to be whole and in range")]
        exact.then_some(number as i64)
    };
    json.parse()
        .ok()
        .or_else(|| json.parse().ok().and_then(whole))
        .map(InstanceKey::Int)
}

fn read_path(steps: &[Step<'_>]) -> Option<Path> {
    steps
        .iter()
        .map(|step| match &*step.kind {
            "get_attr" => serde_json::from_str::<String>(step.value.text())
                .ok()
                .map(|name| PathStep::Attr(name.into())),
            "index" => json::decode(step.value.text().as_bytes(), &Type::Dynamic)
                .ok()
                .map(PathStep::Index),
            _ => None,
        })
        .collect()
}

/// A resource as the file has it.
pub(crate) fn to_wire<'a>(
    module: String,
    address: &'a AbsResource,
    held: &'a ResourceState,
) -> Result<wire::Resource<'a>, Diags> {
    let mut instances = Vec::with_capacity(held.instances.len());
    let keyed = held
        .instances
        .values()
        .any(|instance| instance.provider_key != InstanceKey::None);
    for (key, instance) in &held.instances {
        let provider = keyed.then(|| held.provider_of(key));
        let current = instance.current.iter().map(|object| (None, object));
        let deposed = instance
            .deposed
            .iter()
            .map(|(deposed, object)| (Some(*deposed), object));
        for (deposed, object) in current.chain(deposed) {
            let written = instance_to_wire(key, deposed, provider.as_ref(), object);
            instances.push(written.ok_or_else(|| unwritable(&format!("an object of {address}{key}")))?);
        }
    }
    let provider = (!keyed).then_some(&held.provider);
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

fn instance_to_wire<'a>(
    key: &InstanceKey,
    deposed: Option<DeposedKey>,
    provider: Option<&ProviderConfig>,
    object: &'a Object,
) -> Option<Instance<'a>> {
    let index_key = match key {
        InstanceKey::None => None,
        InstanceKey::Wildcard => return None,
        InstanceKey::Int(at) => Some(serde_json::to_vec(at).ok()?),
        InstanceKey::String(name) => Some(serde_json::to_vec(&**name).ok()?),
    };
    let sensitive = object
        .sensitive
        .iter()
        .map(path_to_wire)
        .collect::<Option<Vec<_>>>()?;
    let identity = object.identity.as_ref();
    Some(Instance {
        index_key: index_key.map(Raw::owned).transpose().ok()?,
        status: (object.status == Status::Tainted).then_some("tainted".into()),
        deposed: deposed.map(|key| key.to_string().into()),
        provider: provider.map(|provider| provider.to_string().into()),
        schema_version: u64::try_from(object.schema_version).ok()?,
        attributes: (!object.is_flat)
            .then(|| Raw::borrowed(&object.attributes))
            .transpose()
            .ok()?,
        attributes_flat: object
            .is_flat
            .then(|| serde_json::from_slice(&object.attributes))
            .transpose()
            .ok()?,
        sensitive_attributes: Some(sensitive),
        identity_schema_version: identity.map_or(Some(0), |identity| u64::try_from(identity.version).ok())?,
        identity: identity
            .filter(|identity| !identity.json.is_empty())
            .map(|identity| Raw::borrowed(&identity.json))
            .transpose()
            .ok()?,
        private: (!object.private.is_empty()).then(|| STANDARD.encode(&object.private).into()),
        dependencies: (!object.dependencies.is_empty()).then_some(Dependencies::Parsed(&object.dependencies)),
        create_before_destroy: object.create_before_destroy,
        skip_destroy: object.skip_destroy,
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

/// One object as the state file writes its resource, for the journal. Reading it back needs nothing else.
pub fn outcome_object(
    address: &ResourceInstance,
    deposed: Option<DeposedKey>,
    provider: &ProviderConfig,
    object: &Object,
) -> Result<Vec<u8>, Diags> {
    let fault = || Diags::from(unwritable(&format!("an object of {address}")));
    let keyed = provider.key != InstanceKey::None;
    let own = keyed.then_some(provider);
    let instance = instance_to_wire(&address.key, deposed, own, object).ok_or_else(fault)?;
    let module = address.resource.module.to_string();
    let of_resource = (!keyed).then_some(provider);
    let resource = resource_to_wire(module, &address.resource, of_resource, vec![instance]);
    serde_json::to_vec(&resource).map_err(|_| fault())
}

/// Reads what [`outcome_object`] wrote.
pub fn read_outcome_object(
    json: &[u8],
) -> Result<(ResourceInstance, Option<DeposedKey>, ProviderConfig, Object), Diags> {
    let broken = || {
        Diags::from(Diag::error(
            INVALID,
            "The journal of an earlier run contains an object that cannot be decoded. Compare the journal \
             with the state before you remove it.",
        ))
    };
    let resource: wire::Resource<'_> = serde_json::from_slice(json).map_err(|_| broken())?;
    let [instance] = resource.instances.as_slice() else {
        return Err(broken());
    };
    let shared = &mut SharedAddresses::default();
    let (address, provider) = read_address(&resource, shared)?;
    let (key, deposed, object) = read_instance(&address, instance, shared)?;
    let provider = provider.with_key(read_provider_key(&address, &provider, instance)?);
    Ok((address.instance(key), deposed, provider, object))
}
