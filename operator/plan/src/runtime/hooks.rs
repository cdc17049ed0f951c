//! Extension points for a caller that plans unattended.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_config::Tree;
use ashlar_value::{Data, Path, Value};

use super::values::Values;
use crate::model::{Change, Check, Invocation, OutputChange, Schemas};

/// Adjusts and observes a plan or an apply. By default, it has no effect.
pub trait Hooks: Sync {
    /// The attributes of an instance that keep their current values, in addition to those in `ignore_changes`.
    ///
    /// Paths are attribute names joined by dots, without keys or indexes. The empty path selects all attributes. A plan
    /// and its apply must get the same answers.
    fn preserved_attributes(&self, _address: &ResourceInstance) -> Vec<String> {
        Vec::new()
    }

    /// Whether to create a read-only plan, which only reads the objects to import into the targeted addresses. The
    /// caller must not apply such a plan.
    ///
    /// The plan has no changes and no root outputs. A managed instance that is not imported has its stored value, or is
    /// unknown if the state lacks it. Unlike in other targeted plans, a `moved` block may affect addresses outside the
    /// targets. It is still an error if an import would prevent such a move.
    fn only_reads(&self) -> bool {
        false
    }

    /// The objects that a plan reads if [`Options::refresh`](crate::Options::refresh) is set. An apply ignores it.
    fn refresh_scope(&self) -> RefreshScope {
        RefreshScope::All
    }

    /// Receives the result of a plan with [`RefreshScope::Referenced`]. It is not called for a plan that ignores the
    /// scope, such as a destroy, or if the plan fails before it builds the graph.
    fn refresh_finished(&self, _report: RefreshReport) {}

    /// Whether to ignore `prevent_destroy`. A caller needs this to destroy with an older configuration, after a user
    /// has removed `prevent_destroy` from the current one.
    fn ignores_prevent_destroy(&self) -> bool {
        false
    }

    /// Whether a destroy ignores `import` blocks after static validation. If false, the refresh before the destroy
    /// evaluates those blocks and reports their errors, although nothing is imported.
    fn destroy_ignores_imports(&self) -> bool {
        false
    }

    /// Whether the state remembers what a failed apply leaves in doubt, so that a later plan can repeat it. Terraform
    /// leaves that to a person. A plan and its apply must get the same answer. If it is true:
    ///
    /// - An update that does not succeed is stored as an [`UnconfirmedUpdate`](ashlar_state::UnconfirmedUpdate). A plan
    ///   always reads such an object, and plans the changes again unless the provider confirms them.
    /// - A [missing object](crate::missing_objects) stays in the state until a creation returns its successor, or the
    ///   whole apply has succeeded.
    fn remembers_failures(&self) -> bool {
        false
    }

    /// Receives the result of an ephemeral resource, with its marks.
    fn ephemeral_opened(&self, _address: &ResourceInstance, _result: &Value) {}

    /// Receives the evaluated arguments of a managed instance if any of them is ephemeral, even if the instance does not
    /// change.
    fn ephemeral_used(&self, _address: &ResourceInstance, _arguments: &Value) {}

    /// Receives the evaluated arguments of a provider configuration, with their marks.
    fn provider_evaluated(&self, _config: &ProviderConfig, _arguments: &Value) {}

    /// Receives the evaluated arguments of any block, with their marks, before they are sent to a provider or provisioner.
    fn arguments_evaluated(&self, _arguments: &Value) {}

    /// Receives the evaluated arguments, with their marks, before a data source or an ephemeral resource is read or
    /// deferred.
    fn read_evaluated(&self, _address: &ResourceInstance, _arguments: &Value) {}

    /// Receives the evaluated arguments, with their marks, of an instance that is to be created, updated or read.
    ///
    /// Ignored arguments have their prior values.
    fn change_planned(&self, _address: &ResourceInstance, _arguments: &Value) {}

    /// Receives the results of a planning *walk*, which is one pass over the dependency graph. If a plan needs several
    /// walks, this is called for each, and the plan is built from the last.
    fn walk_finished(&self, _walk: &FinishedWalk<'_, '_>) {}
}

/// The results of a planning walk, together with the values that it evaluated.
#[non_exhaustive]
pub struct FinishedWalk<'w, 'a> {
    /// The configuration.
    pub tree: &'w Tree,
    /// The schemas of the providers.
    pub schemas: &'w Schemas,
    /// The evaluated values.
    pub values: &'w Values<'a>,
    /// The changes in any order, including no-ops and deferred changes.
    pub changes: &'w [Change],
    /// The changes of root outputs.
    pub outputs: &'w BTreeMap<Arc<str>, OutputChange>,
    /// The actions to invoke.
    pub invocations: &'w [Invocation],
    /// The results of conditions, by address.
    pub checks: &'w BTreeMap<String, Check>,
}

/// The managed objects that a plan reads from their providers. Data sources are always read.
///
/// The scope is not stored in the plan, and is not part of its digest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum RefreshScope {
    /// Every object.
    #[default]
    All,
    /// Terraform's `-minimal-refresh`: the objects that the plan updates, replaces, imports or upgrades to a newer
    /// schema. A destroy is planned with refreshing turned off, and a refresh-only plan reads every object.
    Changed,
    /// The objects of `Changed`, the objects that the plan deletes or moves, and those that any change refers to,
    /// directly or indirectly. It also includes all objects of the providers `archive`, `local`, `time` and `tls`,
    /// which detect changes only during a read. A destroy or a refresh-only plan reads every object.
    Referenced,
}

/// The result of a refresh with [`RefreshScope::Referenced`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RefreshReport {
    /// The number of managed objects that were read.
    pub read: usize,
    /// Whether the caller must discard the plan and its diagnostics, and plan again with [`RefreshScope::All`].
    ///
    /// This is the case if an object is missing or has drifted, or if a change is deferred. It is also the case after
    /// an error, because the outdated value of an unread object may have caused the error. An object does not count as
    /// drifted if it needs no change, neither with its stored values nor with the values that were read.
    pub needs_full_plan: bool,
}

/// Plans and applies exactly as Terraform does.
pub struct NoHooks;

impl Hooks for NoHooks {}

/// Converts a dotted attribute path to the matching `ignore_changes` paths in `object`. For example, `rule.port`
/// becomes `rule[0].port` and `rule[1].port` if `rule` is a list of two objects.
pub(crate) fn expand_path(object: &Value, dotted: &str) -> Vec<Path> {
    let names: Vec<&str> = dotted.split('.').collect();
    let mut paths = Vec::new();
    expand(object, &names, Path::root(), &mut paths);
    paths
}

/// Adds the paths that the remaining `names` select within `value`, which is at `path`.
fn expand(value: &Value, names: &[&str], path: Path, paths: &mut Vec<Path>) {
    let Some((name, rest)) = names.split_first() else {
        return paths.push(path);
    };
    match value.data() {
        Data::Object(members) => {
            if let Some(member) = members.get(*name) {
                expand(member, rest, path.attr(*name), paths);
            }
        }
        Data::List(_, items) | Data::Tuple(items) if !items.is_empty() => {
            for (item, index) in items.iter().zip(0_i64..) {
                expand(item, names, path.index(Value::number(index)), paths);
            }
        }
        Data::Map(_, entries) if !entries.is_empty() => {
            for (key, entry) in entries.iter() {
                expand(entry, names, path.index(Value::string(key)), paths);
            }
        }
        // The elements of a set have no address, so the whole set is preserved.
        Data::Set(..) => paths.push(path),
        _ => {}
    }
}
