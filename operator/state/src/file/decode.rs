//! Validates and decodes a resource from the state file or from a journal record.

use std::sync::Arc;

use ashlar_addr::{
    AbsResource, ConfigResource, DeposedKey, InstanceKey, Mode, ModuleInstance, Provider, ProviderConfig,
    Resource, ResourceInstance,
};
use ashlar_diag::{Diag, Diags};
use ashlar_value::{Path, PathStep, Type, json};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use super::address_cache::{AddressCache, DependencyError};
use super::error::{INVALID_FORMAT, truncate};
use super::wire::{self, Instance, Raw, Step};
use crate::{Identity, Object, ResourceState, State, Status, layout, private};

const INVALID_INSTANCE: &str = "Invalid resource instance metadata in state";

/// Decodes a resource and adds it to the state.
pub(crate) fn read_into<'a>(
    state: &mut State,
    entry: &wire::Resource<'a>,
    cache: &mut AddressCache<'a>,
    diags: &mut Diags,
) {
    let Some((address, provider)) = diags.take(read_address(entry, cache)) else {
        return;
    };

    // A resource without instances is retained, because Terraform writes such resources after a failed run.
    let stored = state.resources.entry(address.clone());
    let stored = stored.or_insert_with(|| ResourceState::new(provider));

    for instance in &entry.instances {
        let Some((key, deposed, object)) = diags.take(read_instance(&address, instance, cache)) else {
            continue;
        };
        let Some(provider_key) = diags.take(read_provider_key(&address, &stored.provider, instance)) else {
            continue;
        };

        let slot = stored.instances.entry(key.clone()).or_default();
        slot.provider_key = provider_key;
        let is_duplicate = match deposed {
            None => slot.current.replace(Arc::new(object)).is_some(),
            Some(deposed) => slot.deposed.insert(deposed, Arc::new(object)).is_some(),
        };
        if is_duplicate {
            let suffix = deposed
                .map(|key| format!(" (deposed object {key})"))
                .unwrap_or_default();
            let detail = format!(
                "The state file contains {address}{key}{suffix} more than once. Remove the duplicate entry."
            );
            let diag = Diag::error("Duplicate resource instance in state", detail);
            diags.push(diag.or_address(address.instance(key)));
        }
    }
}

fn read_address(
    entry: &wire::Resource<'_>,
    cache: &mut AddressCache<'_>,
) -> Result<(AbsResource, ProviderConfig), Diags> {
    let mode = match &*entry.mode {
        "managed" => Mode::Managed,
        "data" => Mode::Data,
        other => {
            return Err(Diag::error(
                "Invalid resource mode in state",
                format!(
                    "Resource {:?} in the state file has the invalid mode {:?}. The mode must be \
                     \"managed\" or \"data\".",
                    truncate(&format!("{}.{}", entry.kind, entry.name)),
                    truncate(other)
                ),
            )
            .into());
        }
    };

    let invalid_address = |kind: &str, text: &str| {
        let text = truncate(text);
        let detail = format!("The state file contains an invalid {kind} address: {text:?}.");
        Diag::error(INVALID_FORMAT, detail)
    };
    let module = entry.module.parse::<ModuleInstance>();
    let module = module.map_err(|_| invalid_address("module", &entry.module))?;
    let address = Resource::new(mode, cache.kind(&entry.kind), &*entry.name).within(module);
    // Reject invalid names, whose addresses could not be parsed from a journal or a command line.
    let reparsed = address.to_string().parse::<ResourceInstance>().ok();
    if reparsed != Some(address.instance(InstanceKey::None)) {
        return Err(invalid_address("resource", &address.to_string()).into());
    }

    // If the provider configuration uses `for_each`, its address is stored in the instances.
    let instance_provider = entry
        .instances
        .iter()
        .find_map(|instance| instance.provider.as_ref());
    let text = instance_provider.unwrap_or(&entry.provider);
    if let Some(provider) = cache.providers.get(&**text) {
        return Ok((address, provider.clone()));
    }

    let provider = read_provider(&address, text)?.without_key();
    cache.providers.insert(text.to_string(), provider.clone());
    Ok((address, provider))
}

fn read_provider(address: &AbsResource, text: &str) -> Result<ProviderConfig, Diags> {
    let parsed = text.parse().ok().or_else(|| read_legacy_provider(text));
    parsed.ok_or_else(|| {
        Diag::error(
            INVALID_FORMAT,
            format!(
                "{address} has the invalid provider address {:?} in the state file. Use the form \
                 provider[\"HOST/NAMESPACE/TYPE\"].",
                truncate(text)
            ),
        )
        .or_address(address)
        .into()
    })
}

/// Reads `[MODULE.]provider.TYPE[.ALIAS]`, the form of Terraform 0.12 and earlier.
fn read_legacy_provider(text: &str) -> Option<ProviderConfig> {
    let mut rest = text;
    while let Some(call) = rest.strip_prefix("module.") {
        rest = call.split_once('.')?.1;
    }
    let module = text.strip_suffix(rest)?;

    let local = rest.strip_prefix("provider.")?;
    let (name, alias) = local.split_at(local.find('.').unwrap_or(local.len()));
    let source = match name {
        "terraform" => Provider::builtin().to_string(),
        name => format!("{}/{name}", Provider::LEGACY_NAMESPACE),
    };
    format!("{module}provider[\"{source}\"]{alias}").parse().ok()
}

/// Reads the `for_each` key of an instance's provider configuration.
fn read_provider_key(
    address: &AbsResource,
    resource_provider: &ProviderConfig,
    entry: &Instance<'_>,
) -> Result<InstanceKey, Diags> {
    let Some(text) = entry.provider.as_deref().filter(|text| !text.is_empty()) else {
        return Ok(InstanceKey::None);
    };

    let provider = read_provider(address, text)?;
    if provider.without_key() == *resource_provider {
        return Ok(provider.key);
    }

    let detail = format!(
        "Expected one provider block for all of {address}, but found both {resource_provider} and {provider}. \
         Edit the state file so that its \"provider\" fields agree, apart from their keys."
    );
    Err(Diag::error("Provider instance field conflict in state", detail)
        .or_address(address)
        .into())
}

fn read_instance<'a>(
    address: &AbsResource,
    entry: &Instance<'a>,
    cache: &mut AddressCache<'a>,
) -> Result<(InstanceKey, Option<DeposedKey>, Object), Diags> {
    let key = match &entry.index_key {
        None => InstanceKey::None,
        Some(raw) => read_key(raw.text()).ok_or_else(|| {
            let detail =
                format!("{address} has an instance key that is neither a whole number nor a string.");
            Diag::error(INVALID_INSTANCE, detail).or_address(address)
        })?,
    };
    let reader = InstanceReader {
        name: address.instance(key.clone()),
        entry,
    };

    let status = reader.status()?;
    let deposed = reader.deposed()?;
    let mut private = reader.private()?;
    if let Some(record) = &entry.ashlar_unconfirmed_update {
        private = private::join(&reader.compact(Some(record))?, &private);
    }
    let sensitive = reader.sensitive_paths()?;
    let dependencies = reader.dependencies(cache)?;
    let identity = reader.identity()?;
    let flat = reader.flat_attributes();

    let object = Object {
        schema_version: reader.version(entry.schema_version)?,
        attributes: reader.compact(entry.attributes.as_ref().or(flat.as_ref()))?,
        is_flat: flat.is_some(),
        sensitive,
        private,
        status,
        dependencies,
        create_before_destroy: entry.create_before_destroy,
        skip_destroy: entry.skip_destroy,
        identity,
    };
    Ok((key, deposed, object))
}

/// Decodes one version in the record of an unconfirmed update.
pub(super) fn read_version(entry: &Instance<'_>) -> Option<Object> {
    // The address appears only in errors, which are discarded.
    let address: ResourceInstance = "unconfirmed.update".parse().ok()?;
    let (_, _, object) = read_instance(&address.resource, entry, &mut AddressCache::default()).ok()?;
    Some(object)
}

/// Decodes the fields of one instance, and names the instance in its errors.
struct InstanceReader<'e, 'a> {
    name: ResourceInstance,
    entry: &'e Instance<'a>,
}

impl<'a> InstanceReader<'_, 'a> {
    fn error(&self, summary: &'static str, detail: String) -> Diags {
        Diag::error(summary, detail).or_address(&self.name).into()
    }

    fn status(&self) -> Result<Status, Diags> {
        match self.entry.status.as_deref() {
            None | Some("") => Ok(Status::Ready),
            Some("tainted") => Ok(Status::Tainted),
            Some(other) => {
                let detail = format!(
                    "Expected the \"status\" field of {} to be \"tainted\" or absent, but found {:?}.",
                    self.name,
                    truncate(other)
                );
                Err(self.error(INVALID_INSTANCE, detail))
            }
        }
    }

    fn deposed(&self) -> Result<Option<DeposedKey>, Diags> {
        let text = self.entry.deposed.as_deref().unwrap_or_default();
        if text.is_empty() {
            return Ok(None);
        }

        text.parse().map(Some).map_err(|_| {
            let detail = format!(
                "Expected eight lowercase hex digits in the \"deposed\" field of {}, but found {:?}.",
                self.name,
                truncate(text)
            );
            self.error(INVALID_INSTANCE, detail)
        })
    }

    fn private(&self) -> Result<Arc<[u8]>, Diags> {
        match STANDARD.decode(self.entry.private.as_deref().unwrap_or_default()) {
            // An empty `Arc::default()` does not allocate, unlike a converted `Vec`.
            Ok(bytes) if bytes.is_empty() => Ok(Arc::default()),
            Ok(bytes) => Ok(bytes.into()),
            Err(_) => {
                let detail = format!("The \"private\" field of {} is not valid base64.", self.name);
                Err(self.error(INVALID_INSTANCE, detail))
            }
        }
    }

    fn sensitive_paths(&self) -> Result<Vec<Path>, Diags> {
        let paths = self.entry.sensitive_attributes.iter().flatten();
        let paths: Option<Vec<Path>> = paths.map(|steps| read_path(steps)).collect();
        paths.ok_or_else(|| {
            let name = &self.name;
            let detail = format!("The \"sensitive_attributes\" field of {name} contains an invalid path.");
            self.error("Unsupported path step", detail)
        })
    }

    fn dependencies(&self, cache: &mut AddressCache<'a>) -> Result<Arc<[ConfigResource]>, Diags> {
        let Some(list) = &self.entry.dependencies else {
            return Ok(Arc::default());
        };

        let name = &self.name;
        cache.dependencies(list).map_err(|error| match error {
            DependencyError::NotStrings => {
                let detail = format!(
                    "The \"dependencies\" field of {name} must be a list of strings. Correct the file or \
                     restore it from a backup."
                );
                self.error(INVALID_FORMAT, detail)
            }
            DependencyError::InvalidAddress => {
                let detail =
                    format!("The \"dependencies\" field of {name} contains an invalid resource address.");
                self.error(INVALID_INSTANCE, detail)
            }
        })
    }

    fn identity(&self) -> Result<Option<Identity>, Diags> {
        let version = self.version(self.entry.identity_schema_version)?;
        let json = match &self.entry.identity {
            Some(raw) => self.compact(Some(raw))?,
            None if version != 0 => Arc::default(),
            None => return Ok(None),
        };
        Ok(Some(Identity { version, json }))
    }

    /// The legacy `attributes_flat` field as JSON. It is used only if the instance has no `attributes` field.
    fn flat_attributes(&self) -> Option<Raw<'a>> {
        if self.entry.attributes.is_some() {
            return None;
        }

        let json = serde_json::to_vec(self.entry.attributes_flat.as_ref()?).ok()?;
        Raw::owned(json).ok()
    }

    fn version(&self, version: u64) -> Result<i64, Diags> {
        i64::try_from(version).map_err(|_| {
            let detail = format!("{} has a schema version that is out of range.", self.name);
            self.error(INVALID_INSTANCE, detail)
        })
    }

    /// Returns JSON in the compact layout. An absent field is an empty object.
    fn compact(&self, raw: Option<&Raw<'_>>) -> Result<Arc<[u8]>, Diags> {
        let text = raw.map_or("{}", |raw| raw.text());
        layout::compact(text).map(Arc::from).ok_or_else(|| {
            let detail = format!("The attributes of {} are nested too deeply.", self.name);
            self.error(INVALID_INSTANCE, detail)
        })
    }
}

/// Parses an instance key: a string, or a whole number, which may be written as a float (`1.0`).
fn read_key(json: &str) -> Option<InstanceKey> {
    /// 2^53, from which floats no longer represent every integer.
    const EXACT_LIMIT: f64 = 9_007_199_254_740_992.0;

    if json.starts_with('"') {
        let key: String = serde_json::from_str(json).ok()?;
        return Some(InstanceKey::String(key.into()));
    }
    if let Ok(index) = json.parse() {
        return Some(InstanceKey::Int(index));
    }

    let number: f64 = json.parse().ok()?;
    let is_whole = number.fract() == 0.0 && number.abs() < EXACT_LIMIT;
    #[expect(clippy::cast_possible_truncation, reason = "checked to be whole and in range")]
    is_whole.then_some(InstanceKey::Int(number as i64))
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

/// Decodes the output of [`encode_journal_object`].
pub fn decode_journal_object(
    json: &[u8],
) -> Result<(ResourceInstance, Option<DeposedKey>, ProviderConfig, Object), Diags> {
    let undecodable = || {
        Diags::from(Diag::error(
            INVALID_FORMAT,
            "The journal of an earlier run contains an object that cannot be decoded. Compare the journal \
             with the state before you remove it.",
        ))
    };
    let resource: wire::Resource<'_> = serde_json::from_slice(json).map_err(|_| undecodable())?;
    let [instance] = resource.instances.as_slice() else {
        return Err(undecodable());
    };

    let cache = &mut AddressCache::default();
    let (address, provider) = read_address(&resource, cache)?;
    let (key, deposed, object) = read_instance(&address, instance, cache)?;
    let provider = provider.with_key(read_provider_key(&address, &provider, instance)?);
    Ok((address.instance(key), deposed, provider, object))
}
