//! Identifies the `prevent_destroy` arguments, `destroy = false` arguments and destroy events of a configuration. Pure.
//!
//! If the source is unavailable, a destroy uses the configuration of the last applied plan. Adding one of these
//! settings changes no object and causes no apply, so that configuration may lack the setting. The destroy must then
//! stop instead of ignoring the setting.
//!
//! To detect this, each setting has an *identifier*. Plans record the identifiers in the *baseline*, which is stored
//! with the state. Fetches also record them in `status.source`, because a plan may never follow. A destroy compares the
//! recorded identifiers with those of its own configuration.
//!
//! An identifier is a hash of the setting and its address. It is a stored format, and short because the baseline must fit
//! in an annotation.

pub(in crate::run) mod text;

use std::{collections::BTreeSet, iter};

use ashlar_addr::{ConfigResource, Module, Resource};
use ashlar_config::{ActionTrigger, Endpoint, LifecycleEvent, Tree};
use ashlar_controller_model::sources::bundle::Bundle;
use ashlar_diag::Diags;
use sha2::{Digest, Sha256};

use self::text::{PREVENTS_DESTROY, SETTINGS, SKIPS_DESTROY};

/// Limits the search for the addresses that a resource had before its moves. Invalid `moved` blocks can produce
/// addresses without end.
const MAX_FORMER_ADDRESSES: usize = 2000;
/// Stands for the former addresses beyond that limit.
const ANY_ADDRESS: &str = "*";
/// A source with more identifiers counts as having added every setting.
const MAX_SETTINGS: usize = 4000;

pub(in crate::run) type DestroySettings = BTreeSet<String>;

/// The settings of a planned configuration, without `prevent_destroy`, which `Baseline::protected` records instead.
pub(in crate::run) fn of_planned(tree: &Tree) -> DestroySettings {
    let mut settings = declared(tree);
    settings.retain(|(_, setting)| *setting != PREVENTS_DESTROY);
    identify(tree, settings)
}

/// The settings of a source. If loading the source has failed, `tree` is incomplete, so the text of the files is
/// searched for settings too.
pub(in crate::run) fn of_source(bundle: &Bundle, tree: &Tree, diags: &Diags) -> DestroySettings {
    let mut settings = identify(tree, declared(tree));
    if diags.has_errors() {
        let dialect = tree.root().dialect;
        let files = match bundle.modules {
            Some(_) => bundle.config_files(dialect),
            None => bundle.root_files(dialect),
        };
        settings.extend(text::mentions(bundle, files, dialect));
    }

    if settings.len() > MAX_SETTINGS {
        return SETTINGS.map(|setting| format!("{setting}:{ANY_ADDRESS}")).into();
    }
    settings
}

/// Describes one of the `later` settings that a destroy of `resources` with the `earlier` configuration would ignore.
pub(in crate::run) fn ignored(
    later: &DestroySettings,
    earlier: &Tree,
    resources: impl Iterator<Item = ConfigResource>,
) -> Option<String> {
    let known = identify(earlier, declared(earlier));
    let added = later - &known;

    for resource in resources {
        let modules = iter::successors(Some(resource.module.clone()), Module::parent)
            .filter(|module| !module.is_root());
        for address in iter::once(resource.to_string()).chain(modules.map(|module| module.to_string())) {
            let is_ignored =
                |setting: &&str| has(&added, &address, setting) && !known.contains(&hash(&address, setting));
            if let Some(setting) = SETTINGS.into_iter().find(is_ignored) {
                return Some(format!("{setting} on {address}"));
            }
        }
    }
    None
}

/// Whether `prevent_destroy` is set on one of `resources`, or is mentioned in a configuration that does not load.
pub(in crate::run) fn may_prevent_destroy(
    settings: &DestroySettings,
    mut resources: impl Iterator<Item = ConfigResource>,
) -> bool {
    let is_mentioned = settings
        .iter()
        .any(|id| text::setting(id) == Some(PREVENTS_DESTROY));
    is_mentioned || resources.any(|resource| has(settings, &resource.to_string(), PREVENTS_DESTROY))
}

/// Whether `setting` applies to `address`, which can be its current address or a former one.
fn has(settings: &DestroySettings, address: &str, setting: &str) -> bool {
    let ids = [
        hash(address, setting),
        former_hash(address, setting),
        former_hash(ANY_ADDRESS, setting),
    ];
    ids.iter().any(|id| settings.contains(id))
}

/// Each setting, with the address of its resource or removed module.
fn declared(tree: &Tree) -> Vec<(String, &'static str)> {
    let mut found = Vec::new();
    for (path, member) in &tree.members {
        for removed in member.module.removed.iter().filter(|removed| !removed.destroy) {
            let module = Module(path.0.iter().chain(&*removed.module.0).cloned().collect());
            found.push((address(module, removed.resource.as_ref()), SKIPS_DESTROY));
        }

        for (resource, config) in &member.module.resources {
            let lifecycle = &config.lifecycle;
            let prevents =
                lifecycle.prevent_destroy == Some(true) || lifecycle.prevent_destroy_when.is_some();
            let events = lifecycle
                .action_triggers
                .iter()
                .flat_map(ActionTrigger::destroy_events);
            let settings = events
                .map(LifecycleEvent::keyword)
                .chain(lifecycle.skips_destroy().then_some(SKIPS_DESTROY))
                .chain(prevents.then_some(PREVENTS_DESTROY));
            found.extend(settings.map(|setting| (address(path.clone(), Some(resource)), setting)));
        }
    }
    found
}

/// The identifiers of settings. Until a `moved` block is applied, the state has the former address, so a setting is also
/// identified by that address.
fn identify(tree: &Tree, mut pending: Vec<(String, &'static str)>) -> DestroySettings {
    let mut ids: DestroySettings = pending
        .iter()
        .map(|(address, setting)| hash(address, setting))
        .collect();
    let moves = moves(tree);
    let limit = ids.len() + MAX_FORMER_ADDRESSES;

    while let Some((address, setting)) = pending.pop() {
        let former_addresses = moves
            .iter()
            .filter_map(|[from, to]| before_move(&address, from, to));
        for former in former_addresses {
            if ids.len() >= limit {
                ids.insert(former_hash(ANY_ADDRESS, setting));
            } else if ids.insert(former_hash(&former, setting)) {
                pending.push((former, setting));
            }
        }
    }
    ids
}

/// The source and destination of each `moved` block, without instance keys.
fn moves(tree: &Tree) -> BTreeSet<[String; 2]> {
    let mut moves = BTreeSet::new();
    for (path, member) in &tree.members {
        let resolve = |endpoint: &Endpoint| {
            let calls = endpoint.module.iter().map(|(name, _)| name);
            let module = Module(path.0.iter().chain(calls).cloned().collect());
            address(module, endpoint.resource.as_ref().map(|(resource, _)| resource))
        };
        for moved in &member.module.moved {
            moves.insert([resolve(&moved.from), resolve(&moved.to)]);
        }
    }
    moves
}

/// The address from which a move takes objects to `address`.
///
/// For example, after a move from `module.old` to `module.new`, the former address of `module.new.aws_vpc.a` is
/// `module.old.aws_vpc.a`.
fn before_move(address: &str, from: &str, to: &str) -> Option<String> {
    // A move from a module to its parent would match its own result, and yield ever longer addresses.
    if below(from, to).is_some() && below(address, from).is_some() {
        return None;
    }

    if let Some(rest) = below(address, to) {
        return Some(format!("{from}{rest}"));
    }
    // `address` is a module that contains the destination.
    below(to, address).map(|_| from.to_owned())
}

/// The rest of `address` after `outer`, if it is `outer` or is within it.
fn below<'a>(address: &'a str, outer: &str) -> Option<&'a str> {
    address
        .strip_prefix(outer)
        .filter(|rest| rest.is_empty() || rest.starts_with('.'))
}

fn address(module: Module, resource: Option<&Resource>) -> String {
    match resource {
        Some(resource) => resource.within_config(module).to_string(),
        None => module.to_string(),
    }
}

fn hash(address: &str, setting: &str) -> String {
    hex::encode(&Sha256::digest(format!("{address} {setting}"))[..5])
}

fn former_hash(address: &str, setting: &str) -> String {
    hash(&format!("moved {address}"), setting)
}

#[cfg(test)]
mod tests;
