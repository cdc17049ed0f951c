//! Decides at which paths a file that an apply wrote may be kept, and finds the paths that resources refer to. It does
//! no I/O.
//!
//! A *kept* file is one that an apply wrote and that later runs receive, such as that of a `local_file`. A file is kept
//! only if the state *names* it: a top-level attribute of a resource has the path of the file, or of a directory above
//! the file.
//!
//! A kept file must not replace a file of the source. A run receives only a part of the source, its *bundle*, so a path
//! that the bundle lacks may still exist in the source.

use std::{collections::BTreeSet, path::Path};

use ashlar_addr::ResourceInstance;
use ashlar_controller_model::sources::{
    bundle::Bundle,
    path::{parents, prefix, source_path},
};
use ashlar_runner::SourceView;
use ashlar_state::State;
use serde_json::{Map, Value};

/// A longer attribute value is not a path.
const MAX_PATH_BYTES: usize = 1024;

/// Answers where a written file could conflict with the source of a bundle.
pub(super) struct SourcePaths<'a> {
    bundle: &'a Bundle,
    /// Describes which parts of the source the bundle has.
    view: Option<SourceView>,
    /// The path of the dependency lock file, which is the only configuration file that the runner reads from the
    /// working directory.
    lock_file: String,
}

impl<'a> SourcePaths<'a> {
    pub(super) fn of(bundle: &'a Bundle) -> Self {
        Self {
            bundle,
            view: SourceView::decode(&bundle.directory_paths()),
            lock_file: format!("{}.terraform.lock.hcl", prefix(&bundle.root)),
        }
    }

    pub(super) fn is_lock_file(&self, path: &str) -> bool {
        Path::new(path).starts_with(&self.lock_file)
    }

    /// Whether all files in the directory `path` are kept if the state names it. That is not so for the root module's
    /// directory and its parents, because they also contain unrelated files.
    pub(super) fn is_kept_whole(&self, path: &str) -> bool {
        !prefix(&self.bundle.root).starts_with(&prefix(path))
    }

    /// The paths by which a resource can refer to a file.
    pub(super) fn names<'p>(&self, file: &'p str) -> impl Iterator<Item = &'p str> {
        parents(file)
            .filter(move |parent| self.is_kept_whole(parent))
            .chain([file])
    }

    /// Whether the source is known to have no file at `path`.
    pub(super) fn is_free(&self, path: &str) -> bool {
        !self.bundle.files.contains_key(path)
            && self
                .view
                .as_ref()
                .is_none_or(|view| view.check_absent(path).is_ok())
    }
}

/// The top-level attribute values in a state that could be paths, relative to the source.
///
/// A relative value is resolved against `root`, the root module's directory. An absolute value counts only if it is
/// below the working directory `top`.
pub(super) fn named_in(state: &State, root: &str, top: Option<&Path>) -> BTreeSet<String> {
    let objects = state.objects();
    objects
        .flat_map(|(_, _, object)| named_by(&object.attributes, root, top))
        .collect()
}

/// The instances that name one of `paths`.
pub(in crate::run) fn users_of(
    paths: &BTreeSet<String>,
    state: &State,
    root: &str,
    top: &Path,
) -> BTreeSet<ResourceInstance> {
    if paths.is_empty() {
        return BTreeSet::new();
    }
    let users = state
        .objects()
        .filter(|(_, _, object)| !named_by(&object.attributes, root, Some(top)).is_disjoint(paths));
    users.map(|(address, ..)| address).collect()
}

fn named_by(attributes: &[u8], root: &str, top: Option<&Path>) -> BTreeSet<String> {
    let resolve = |value: Value| {
        let text = value.as_str().filter(|text| text.len() <= MAX_PATH_BYTES)?;
        match top.and_then(|top| Path::new(text).strip_prefix(top).ok()) {
            Some(inner) => source_path(".", inner.to_str()?),
            None => source_path(root, text),
        }
    };
    let attributes = serde_json::from_slice::<Map<String, Value>>(attributes).unwrap_or_default();
    attributes
        .into_iter()
        .filter_map(|(_, value)| resolve(value))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_instance_uses_the_paths_in_its_attributes() {
        let paths = ["./out/a", "/source/app/out/a", "out/b", "/other/app/out/a"];
        let instances = paths
            .iter()
            .enumerate()
            .map(|(key, path)| json!({"index_key": key, "schema_version": 0, "attributes": {"path": path}}));
        let resource = json!({
            "mode": "managed", "type": "kiln_file", "name": "f", "provider": "provider[\"h.example/n/kiln\"]",
            "instances": Vec::from_iter(instances),
        });
        let file = json!({"version": 4, "terraform_version": "1.15.5", "lineage": "l", "serial": 1, "resources": [resource]});
        let state = ashlar_state::read(file.to_string().as_bytes()).unwrap();
        let users = users_of(
            &["app/out/a".to_owned()].into(),
            &state,
            "app",
            Path::new("/source"),
        );
        assert_eq!(
            Vec::from_iter(users.iter().map(ToString::to_string)),
            ["kiln_file.f[0]", "kiln_file.f[1]"]
        );
    }
}
