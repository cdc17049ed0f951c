//! The digest that identifies a plan for approval. Two plans with the same digest make the same changes.
//!
//! The digest covers the configuration, variables, providers, options, changes and steps. It also covers the stored
//! objects that expressions refer to when apply evaluates them again. Values and private data enter as keyed hashes, so
//! the digest reveals nothing about them without the key.
//!
//! The digest also covers the workspace's UID and the last plan whose apply began. Once an apply begins, later plans
//! therefore get different digests, so an approval can be used only once. The digest excludes the root source's
//! revision, timestamps, serials, and objects that no planned change depends on.
//!
//! The digest is the SHA-256 hash of a canonical JSON document, and has two versions. [`digest`] covers every attribute
//! of the referenced objects. [`digest_v2`] covers only the values that apply uses.

mod stream;

use std::{
    collections::{BTreeMap, HashSet},
    fmt,
    sync::Arc,
};

use ashlar_addr::{ConfigResource, DeposedKey, Mode as ResourceMode, ResourceInstance, Target};
use ashlar_state::Object;
use ashlar_value::Value;
use hmac::{Hmac, KeyInit, Mac};
use serde_json::{Value as Json, json};
use sha2::{Digest, Sha256};

use crate::model::{
    Action, Change, Invocation, Mode, Op, OutputChange, Plan, Step, StepId, encoding::fingerprint_bytes,
};

/// Increment this only when the same inputs would be evaluated or applied differently.
const SEMANTICS_VERSION: u32 = 1;

/// The inputs of the digest other than the plan.
#[derive(Clone, Copy)]
pub struct Seed<'a> {
    /// An opaque text that binds the digest to a workspace, and to any other context that an approval must cover.
    ///
    /// The CLI passes only the workspace's UID. The controller appends the hashes of the run's files, the run's
    /// ServiceAccount, its *bindings* (the names of its provider configurations, and its Job's image) and a hash of the
    /// provider inputs.
    pub workspace_uid: &'a str,
    /// The digest of the last plan whose apply began.
    pub last_begun: Option<&'a str>,
    /// The workspace's key for hashes of values.
    pub key: &'a [u8],
}

/// Computes the digest: `sha256:` followed by 64 hex digits.
pub fn digest(plan: &Plan, seed: Seed<'_>) -> String {
    let mut document = canonical_document(plan, seed);
    document["lookedAt"] = referenced_objects(plan, seed.key).into();
    document["functions"] = hex::encode(Sha256::digest(plan.functions.to_bytes())).into();
    finish(plan, seed, document)
}

/// Computes version 2 of the digest, which covers `evaluated` in the place of whole objects and function results.
///
/// `evaluated` must be a keyed hash of every planned value that the apply evaluates again. The caller can obtain these
/// values through [`Hooks`](crate::Hooks). The seed must cover the files that functions can read.
pub fn digest_v2(plan: &Plan, seed: Seed<'_>, evaluated: &str) -> String {
    let mut document = canonical_document(plan, seed);
    document["version"] = 2.into();
    document["evaluated"] = evaluated.into();
    finish(plan, seed, document)
}

fn finish(plan: &Plan, seed: Seed<'_>, document: Json) -> String {
    format!("sha256:{}", hex::encode(stream::hash(plan, seed.key, document)))
}

/// The digest of the configuration's files.
pub fn config_digest<'a>(files: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let mut hash = Sha256::new();
    for (name, text) in files {
        for part in [name, text] {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part.as_bytes());
        }
    }
    format!("sha256:{}", hex::encode(hash.finalize()))
}

/// A keyed hash of a value: type, content and marks.
pub fn keyed_hash(key: &[u8], value: &Value) -> String {
    keyed_bytes(key, &fingerprint_bytes(value))
}

/// A keyed hash of bytes, 64 hex digits.
pub fn keyed_bytes(key: &[u8], bytes: &[u8]) -> String {
    match <Hmac<Sha256> as KeyInit>::new_from_slice(key) {
        Ok(mut mac) => {
            mac.update(bytes);
            hex::encode(mac.finalize().into_bytes())
        }
        // Unreachable, because HMAC accepts keys of any length. The fallback still distinguishes values.
        Err(_) => hex::encode(Sha256::digest([key, bytes].concat())),
    }
}

/// The part of the hashed document that all versions share, without the `changes` and `steps` that [`stream`] adds.
///
/// Object keys are sorted by `serde_json::Map`, which is a B-tree here, so the text is canonical.
fn canonical_document(plan: &Plan, seed: Seed<'_>) -> Json {
    let outputs: Vec<Json> = plan
        .outputs
        .iter()
        .filter(|(_, output)| output.action != Action::NoOp)
        .map(|(name, output)| output_json(name, output, seed.key))
        .collect();
    let variables: Vec<Json> = plan
        .variables
        .iter()
        .map(|(name, value)| json!([&**name, keyed_hash(seed.key, value)]))
        // Ephemeral variables are supplied again for apply, so only their names are covered.
        .chain(plan.given_again.iter().map(|name| json!([&**name])))
        .collect();
    let invocations: Vec<Json> = plan
        .invocations
        .iter()
        .map(|invocation| invocation_json(invocation, seed.key))
        .collect();

    let modules: Vec<Json> = plan
        .modules
        .iter()
        .map(|(path, directory)| json!([path.to_string(), &**directory]))
        .collect();
    let packages: Vec<Json> = plan
        .packages
        .iter()
        .map(|(path, pin)| {
            json!([
                path.to_string(),
                pin.source,
                pin.version,
                pin.revision,
                pin.digest
            ])
        })
        .collect();
    let providers: Vec<Json> = plan
        .providers
        .iter()
        .map(|pin| json!([pin.provider.to_string(), pin.version, pin.digest]))
        .collect();

    let drift = match plan.options.mode {
        Mode::RefreshOnly => refresh_results(plan, seed.key),
        Mode::Normal | Mode::Destroy => Vec::new(),
    };
    let vanished: Vec<Json> = plan
        .vanished()
        .iter()
        .map(|(address, deposed)| json!([stable_text(address), deposed.map(|key| key.to_string())]))
        .collect();

    let mut document = json!({
        "semantics": SEMANTICS_VERSION,
        "workspace": seed.workspace_uid,
        "lastBegun": seed.last_begun,
        "config": config_digest(plan.config.iter().map(|(name, text)| (&**name, &**text))),
        "modules": modules,
        "packages": packages,
        "variables": variables,
        "providers": providers,
        "options": {
            "mode": match plan.options.mode {
                Mode::Normal => "normal",
                Mode::Destroy => "destroy",
                Mode::RefreshOnly => "refresh-only",
            },
            "refresh": plan.options.refresh,
            "replace": plan.options.replace.iter().map(stable_text).collect::<Vec<_>>(),
            "workspace": plan.options.workspace,
            "dialect": plan.options.dialect.name(),
            "invoke": plan.options.invoke.iter().map(stable_text).collect::<Vec<_>>(),
            "targets": addresses(&plan.options.selection.targets),
            "excludes": addresses(&plan.options.selection.excludes),
        },
        "drift": drift,
        "vanished": vanished,
        "outputs": outputs,
        "invocations": invocations,
    });
    if plan.options.allow_deferral {
        // Deferred changes are not applied, so their values are not covered.
        let deferred = plan.deferred.iter();
        document["deferred"] = deferred
            .map(|deferred| json!([stable_text(&deferred.change.address), deferred.reason.as_str()]))
            .collect();
    }
    document
}

fn output_json(name: &str, output: &OutputChange, key: &[u8]) -> Json {
    let (sensitive_before, sensitive_after) = output.sensitive;
    json!({
        "name": name,
        "action": output.action.words(),
        "before": keyed_hash(key, &output.before),
        "after": keyed_hash(key, &output.after),
        "sensitive": [sensitive_before, sensitive_after],
    })
}

/// The drift and the managed objects of a refresh-only plan. Its apply saves them, so the digest must cover them.
fn refresh_results(plan: &Plan, key: &[u8]) -> Vec<Json> {
    let mut encoder = stream::ChangeEncoder::new(key);
    let changes = plan.drift.iter().filter(|change| change.is_effective());
    let changes = changes.map(|change: &Change| json!(encoder.encode(change)));

    let managed = plan
        .prior_state
        .objects()
        .filter(|(address, ..)| address.resource.resource.mode == ResourceMode::Managed);
    let objects = managed.map(|(address, deposed, object)| {
        let identity = object.identity.as_ref().map(|identity| &identity.json);
        json!([
            object_json(&address, deposed, object, key),
            keyed_bytes(key, &object.private),
            identity.map(|identity| keyed_bytes(key, identity)),
            object.create_before_destroy,
        ])
    });

    changes.chain(objects).collect()
}

/// Formats text that contains addresses, and undoes the Unicode escapes of all but control characters.
///
/// A printed instance key escapes the characters that are not printable, and that set depends on the Unicode version.
/// The digest of a stored plan must not change with that version. For example, `a["\u200b"]` gets the character U+200B
/// itself in place of its escape, whereas the control character in `a["\u0007"]` stays escaped.
fn stable_text(addresses: &impl fmt::Display) -> String {
    /// Enough for most addresses and steps.
    const INITIAL_CAPACITY: usize = 96;

    let mut text = String::with_capacity(INITIAL_CAPACITY);
    // Writing to a string cannot fail.
    let _ = fmt::write(&mut text, format_args!("{addresses}"));
    if !text.contains('\\') {
        return text;
    }

    let mut stable = String::new();
    let mut rest = text.as_str();
    while let Some((before, escape)) = rest.split_once('\\') {
        stable.push_str(before);
        let length = match escape.as_bytes().first() {
            Some(b'u') => "uXXXX".len(),
            Some(b'U') => "UXXXXXXXX".len(),
            _ => 1,
        };
        let (sequence, after) = escape.split_at_checked(length).unwrap_or(("", escape));
        let code = sequence
            .get(1..)
            .and_then(|digits| u32::from_str_radix(digits, 16).ok());
        match code.and_then(char::from_u32).filter(|c| !c.is_control()) {
            Some(c) => stable.push(c),
            None => stable.extend(["\\", sequence]),
        }
        rest = after;
    }
    stable + rest
}

fn addresses(targets: &[Target]) -> Vec<String> {
    targets.iter().map(stable_text).collect()
}

/// The stored objects that can affect the expressions that apply evaluates again, as entries of the hashed document.
fn referenced_objects(plan: &Plan, key: &[u8]) -> Vec<Json> {
    if plan.prior_state.resources.is_empty() {
        return Vec::new();
    }
    let resources = effect_dependencies(&plan.steps, &plan.changes, &plan.outputs, WholeModules::Skip);
    let objects = plan.prior_state.objects();
    let referenced_objects = objects.filter(|(address, ..)| resources.contains(&address.resource.config()));
    referenced_objects
        .map(|(address, deposed, object)| object_json(&address, deposed, object, key))
        .collect()
}

/// The resources whose values the apply of a plan can use.
///
/// These are the resources that the digest covers, and also those that are used through a reference to a whole module.
/// The digest omits that second group, because adding it would change the digests of pending plans.
pub(crate) fn used_resources(
    steps: &[Step],
    changes: &[Change],
    outputs: &BTreeMap<Arc<str>, OutputChange>,
) -> HashSet<ConfigResource> {
    effect_dependencies(steps, changes, outputs, WholeModules::Follow)
}

/// Whether `effect_dependencies` follows a reference to a whole module, such as `module.network`, into that module.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WholeModules {
    Follow,
    Skip,
}

/// The resources on which the steps with an effect depend, directly or indirectly.
///
/// A step has an *effect* if it configures a provider, changes or reads an object, opens an ephemeral resource,
/// evaluates or invokes an action, or changes a root output. A resource counts even if such a step only waits for it,
/// as with `depends_on`.
fn effect_dependencies(
    steps: &[Step],
    changes: &[Change],
    outputs: &BTreeMap<Arc<str>, OutputChange>,
    whole_modules: WholeModules,
) -> HashSet<ConfigResource> {
    let has_effect = |op: &Op| match op {
        Op::Configure(_)
        | Op::Write(_)
        | Op::Read(_)
        | Op::Delete(_)
        | Op::Invoke(_)
        | Op::Action(_)
        | Op::Open(_) => true,
        Op::Output(module, name) => {
            module.is_root()
                && outputs
                    .get(name)
                    .is_some_and(|change| change.action != Action::NoOp)
        }
        _ => false,
    };
    // These steps produce no value, so the search does not follow a dependency on them. A reference to a whole module
    // is a dependency on the module's `Close` step.
    let is_ordering_only = |op: &Op| match op {
        Op::Delete(_) | Op::Drop(_) | Op::Forget(_) | Op::Join(_) | Op::Release(_) => true,
        Op::Close(_) => whole_modules == WholeModules::Skip,
        _ => false,
    };

    let numbered = (0..).map(StepId).zip(steps);
    let mut stack: Vec<(StepId, &Step)> = numbered.filter(|(_, step)| has_effect(&step.op)).collect();
    let mut seen: HashSet<StepId> = stack.iter().map(|(id, _)| *id).collect();
    let mut resources: HashSet<ConfigResource> = HashSet::new();
    while let Some((_, step)) = stack.pop() {
        if let Op::Settle(resource) = &step.op {
            resources.insert(resource.clone());
        }
        for id in &step.after {
            let Some(dependency) = steps.get(id.0 as usize) else {
                continue;
            };
            if is_ordering_only(&dependency.op) {
                continue;
            }

            // A reference with a key, such as `a.b[0]`, depends on the step of that instance and not on the resource's
            // `Settle` step. The whole resource still counts, because the key can match in several module instances.
            if let Op::Write(index) | Op::Read(index) | Op::Assert(index) = dependency.op
                && let Some(change) = changes.get(index)
            {
                resources.insert(change.address.resource.config());
            }
            if seen.insert(*id) {
                stack.push((*id, dependency));
            }
        }
    }
    resources
}

fn object_json(address: &ResourceInstance, deposed: Option<DeposedKey>, object: &Object, key: &[u8]) -> Json {
    let deposed = deposed.map(|key| key.to_string());
    // Normalize the JSON, whose formatting depends on the program that wrote the state.
    let attributes = match serde_json::from_slice::<Json>(&object.attributes) {
        Ok(parsed) => keyed_bytes(key, parsed.to_string().as_bytes()),
        Err(_) => keyed_bytes(key, &object.attributes),
    };
    json!([stable_text(address), deposed, attributes])
}

fn invocation_json(invocation: &Invocation, key: &[u8]) -> Json {
    let trigger = invocation.caller().map(|caller| {
        let cause = match caller.basic_event() {
            Some(event) => event.keyword().to_owned(),
            None => stable_text(&caller.describe()),
        };
        json!([stable_text(&caller.resource), caller.block, caller.entry, cause])
    });
    json!({
        "action": stable_text(&invocation.action),
        "trigger": trigger,
        "provider": stable_text(&invocation.provider),
        "config": keyed_hash(key, &invocation.config),
    })
}

#[cfg(test)]
mod tests;
