//! The stored form of resource changes, output changes and action invocations.

use std::collections::HashMap;

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_config::{LifecycleEvent, OnFailure, TriggerEvent};
use ashlar_diag::Diags;
use ashlar_value::{Type, Value};
use foldhash::fast::RandomState;
use serde::{Deserialize, Serialize};

use super::{
    convert::{decode_variant, encode_variant, parse, parse_cached},
    dependencies::{DependenciesWire, DependencyCache},
};
use crate::model::{
    Action, Caller, Change, DeferredChange, DeferredReason, Importing, Invocation, OutputChange, Reason,
    Trigger,
    encoding::{
        PathWire, ValueWire, corrupt_plan_error, decode_path, decode_type, decode_value, decode_value_as,
        encode_path, encode_value,
    },
};

#[derive(Serialize, Deserialize)]
pub(super) struct ChangeWire {
    address: String,
    deposed: Option<u32>,
    previous_address: Option<String>,
    importing: Option<ImportingWire>,
    provider: String,
    action: u8,
    reason: Option<u8>,
    before: ValueWire,
    after: ValueWire,
    replace_paths: Vec<PathWire>,
    #[serde(with = "serde_bytes")]
    private: Vec<u8>,
    before_identity: Option<ValueWire>,
    after_identity: Option<ValueWire>,
    depose_as: Option<u32>,
    dependencies: DependenciesWire,
    create_before_destroy: bool,
}

#[derive(Serialize, Deserialize)]
enum ImportingWire {
    Id(Box<ValueWire>),
    Identity(Box<ValueWire>),
}

#[derive(Serialize, Deserialize)]
pub(super) struct OutputWire {
    action: u8,
    before: ValueWire,
    after: ValueWire,
    /// Whether the output is sensitive before and after the change.
    sensitive: (bool, bool),
}

#[derive(Serialize, Deserialize)]
pub(super) struct InvocationWire {
    action: String,
    trigger: Option<TriggerWire>,
    provider: String,
    config: ValueWire,
    /// The *caller* is the resource instance and the event that cause the invocation. It is stored in `trigger` if
    /// possible, and otherwise here. Earlier releases reject a plan that has this extra element, so `None` is not
    /// written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    caller: Option<CallerWire>,
}

/// A caller that needs no feature beyond Terraform 1.15.
#[derive(Serialize, Deserialize)]
struct TriggerWire {
    resource: String,
    /// The index of the `action_trigger` block.
    block: usize,
    /// The index in its `actions` list.
    entry: usize,
    event: u8,
}

/// Any caller, including those that `TriggerWire` cannot describe.
#[derive(Serialize, Deserialize)]
struct CallerWire {
    resource: String,
    deposed: Option<u32>,
    block: usize,
    entry: usize,
    event: Option<u8>,
    on_failure: Option<u8>,
}

// A variant is stored as its index in one of these tables, so they may only be appended to.
const ACTIONS: [Action; 9] = [
    Action::NoOp,
    Action::Create,
    Action::Read,
    Action::Update,
    Action::DeleteThenCreate,
    Action::CreateThenDelete,
    Action::Delete,
    Action::Forget,
    Action::ForgetThenCreate,
];

const REASONS: [Reason; 16] = [
    Reason::ReplaceBecauseTainted,
    Reason::ReplaceBecauseCannotUpdate,
    Reason::ReplaceByRequest,
    Reason::ReplaceByTriggers,
    Reason::DeleteBecauseNoResourceConfig,
    Reason::DeleteBecauseWrongRepetition,
    Reason::DeleteBecauseCountIndex,
    Reason::DeleteBecauseEachKey,
    Reason::DeleteBecauseNoModule,
    Reason::DeleteBecauseNoMoveTarget,
    Reason::ReadBecauseCheckNested,
    Reason::ReadBecauseConfigUnknown,
    Reason::ReadBecauseDependencyPending,
    Reason::DeleteBecauseEnabledFalse,
    Reason::ForgotBecauseLifecycleDestroyInConfig,
    Reason::ForgotBecauseLifecycleDestroyInState,
];

pub(super) fn encode_change(change: &Change) -> Result<ChangeWire, Diags> {
    let Change {
        address,
        deposed,
        previous_address,
        importing,
        provider,
        action,
        reason,
        before,
        after,
        replace_paths,
        private,
        before_identity,
        after_identity,
        depose_as,
        dependencies,
        create_before_destroy,
    } = change;
    Ok(ChangeWire {
        address: address.to_string(),
        deposed: deposed.map(|key| key.0),
        previous_address: previous_address.as_ref().map(ToString::to_string),
        importing: match importing {
            None => None,
            Some(Importing::Id(id)) => Some(ImportingWire::Id(Box::new(encode_value(id)?))),
            Some(Importing::Identity(identity)) => {
                Some(ImportingWire::Identity(Box::new(encode_value(identity)?)))
            }
        },
        provider: provider.to_string(),
        action: encode_variant(&ACTIONS, action),
        reason: reason.map(|reason| encode_variant(&REASONS, &reason)),
        before: encode_value(before)?,
        after: encode_value(after)?,
        replace_paths: replace_paths.iter().map(encode_path).collect::<Result<_, _>>()?,
        private: private.to_vec(),
        before_identity: before_identity.as_ref().map(encode_value).transpose()?,
        after_identity: after_identity.as_ref().map(encode_value).transpose()?,
        depose_as: depose_as.map(|key| key.0),
        dependencies: DependenciesWire::Parsed(dependencies.clone()),
        create_before_destroy: *create_before_destroy,
    })
}

pub(super) fn encode_deferred(deferred: &DeferredChange) -> Result<(u8, ChangeWire), Diags> {
    Ok((
        encode_variant(&DeferredReason::ALL, &deferred.reason),
        encode_change(&deferred.change)?,
    ))
}

pub(super) fn decode_deferred((reason, wire): &(u8, ChangeWire)) -> Result<DeferredChange, Diags> {
    let address = ResourceInstance::parse_with_wildcards(&wire.address);
    let address = address.map_err(|error| corrupt_plan_error(&error.to_string()))?;
    Ok(DeferredChange {
        reason: decode_variant(&DeferredReason::ALL, *reason)?,
        change: ChangeDecoder::default().decode_at(address, wire)?,
    })
}

/// Decodes changes. Their repeated dependencies, providers and types are parsed once, and share memory.
#[derive(Default)]
pub(super) struct ChangeDecoder {
    dependencies: DependencyCache,
    providers: HashMap<String, ProviderConfig, RandomState>,
    /// Recently decoded types, by their JSON. Values of one type share its attribute names instead of copying them.
    types: HashMap<Vec<u8>, Type, RandomState>,
}

impl ChangeDecoder {
    /// The size at which the cache of types is cleared. That loses little: changes are sorted by address, so those with
    /// one type are usually close together.
    const MAX_TYPES: usize = 256;

    pub(super) fn decode(&mut self, wire: &ChangeWire) -> Result<Change, Diags> {
        self.decode_at(parse(&wire.address)?, wire)
    }

    fn decode_at(&mut self, address: ResourceInstance, wire: &ChangeWire) -> Result<Change, Diags> {
        let before = self.value(&wire.before)?;
        let after = if wire.after == wire.before {
            before.clone()
        } else {
            self.value(&wire.after)?
        };

        let mut identity = |wire: &Option<ValueWire>| wire.as_ref().map(|wire| self.value(wire)).transpose();
        let before_identity = identity(&wire.before_identity)?;
        let after_identity = if wire.after_identity == wire.before_identity {
            before_identity.clone()
        } else {
            identity(&wire.after_identity)?
        };

        Ok(Change {
            address,
            deposed: wire.deposed.map(ashlar_addr::DeposedKey),
            previous_address: wire.previous_address.as_deref().map(parse).transpose()?,
            importing: match &wire.importing {
                None => None,
                Some(ImportingWire::Id(id)) => Some(Importing::Id(decode_value(id)?)),
                Some(ImportingWire::Identity(identity)) => Some(Importing::Identity(decode_value(identity)?)),
            },
            provider: parse_cached(&mut self.providers, &wire.provider)?,
            action: decode_variant(&ACTIONS, wire.action)?,
            reason: wire
                .reason
                .map(|reason| decode_variant(&REASONS, reason))
                .transpose()?,
            before,
            after,
            replace_paths: wire
                .replace_paths
                .iter()
                .map(decode_path)
                .collect::<Result<_, _>>()?,
            private: wire.private.clone().into(),
            before_identity,
            after_identity,
            depose_as: wire.depose_as.map(ashlar_addr::DeposedKey),
            dependencies: self.dependencies.parse(&wire.dependencies)?,
            create_before_destroy: wire.create_before_destroy,
        })
    }

    fn value(&mut self, wire: &ValueWire) -> Result<Value, Diags> {
        if let Some(ty) = self.types.get(&wire.ty) {
            return decode_value_as(wire, ty);
        }

        if self.types.len() == Self::MAX_TYPES {
            self.types.clear();
        }
        let ty = self.types.entry(wire.ty.clone()).or_insert(decode_type(wire)?);
        decode_value_as(wire, ty)
    }
}

pub(super) fn encode_invocation(invocation: &Invocation) -> Result<InvocationWire, Diags> {
    let Invocation {
        action,
        trigger,
        provider,
        config,
    } = invocation;

    let caller = trigger.as_ref().map(Caller::from);
    let trigger = caller.as_ref().and_then(|caller| {
        let event = encode_variant(&TriggerEvent::ALL, &caller.basic_event()?);
        Some(TriggerWire {
            resource: caller.resource.to_string(),
            block: caller.block,
            entry: caller.entry,
            event,
        })
    });

    Ok(InvocationWire {
        action: action.to_string(),
        // The caller is stored in full only if `trigger` cannot describe it.
        caller: caller.filter(|_| trigger.is_none()).map(encode_caller),
        trigger,
        provider: provider.to_string(),
        config: encode_value(config)?,
    })
}

fn encode_caller(caller: Caller) -> CallerWire {
    CallerWire {
        resource: caller.resource.to_string(),
        deposed: caller.deposed.map(|key| key.0),
        block: caller.block,
        entry: caller.entry,
        event: caller
            .event
            .map(|event| encode_variant(LifecycleEvent::ALL, &event)),
        on_failure: caller
            .on_failure
            .map(|setting| encode_variant(OnFailure::ALL, &setting)),
    }
}

fn decode_caller(wire: &CallerWire) -> Result<Trigger, Diags> {
    let event = wire.event.map(|code| decode_variant(LifecycleEvent::ALL, code));
    let on_failure = wire.on_failure.map(|code| decode_variant(OnFailure::ALL, code));
    Ok(Trigger::from(Caller {
        resource: parse(&wire.resource)?,
        deposed: wire.deposed.map(ashlar_addr::DeposedKey),
        block: wire.block,
        entry: wire.entry,
        event: event.transpose()?,
        on_failure: on_failure.transpose()?,
    }))
}

pub(super) fn decode_invocation(wire: &InvocationWire) -> Result<Invocation, Diags> {
    let trigger = wire.trigger.as_ref().map(|trigger| {
        decode_caller(&CallerWire {
            resource: trigger.resource.clone(),
            deposed: None,
            block: trigger.block,
            entry: trigger.entry,
            event: Some(trigger.event),
            on_failure: None,
        })
    });

    Ok(Invocation {
        action: parse(&wire.action)?,
        trigger: wire.caller.as_ref().map(decode_caller).or(trigger).transpose()?,
        provider: parse(&wire.provider)?,
        config: decode_value(&wire.config)?,
    })
}

pub(super) fn encode_output(output: &OutputChange) -> Result<OutputWire, Diags> {
    Ok(OutputWire {
        action: encode_variant(&ACTIONS, &output.action),
        before: encode_value(&output.before)?,
        after: encode_value(&output.after)?,
        sensitive: output.sensitive,
    })
}

pub(super) fn decode_output(wire: &OutputWire) -> Result<OutputChange, Diags> {
    Ok(OutputChange {
        action: decode_variant(&ACTIONS, wire.action)?,
        before: decode_value(&wire.before)?,
        after: decode_value(&wire.after)?,
        sensitive: wire.sensitive,
    })
}
