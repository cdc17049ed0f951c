//! The paths at which a written file may be kept, and those that resources refer to. Pure.

use std::{collections::BTreeSet, path::Path};

use ashlar_controller_model::{
    bundle::Bundle,
    path::{prefix, source_path},
};
use ashlar_runner::SourceView;
use ashlar_state::State;
use serde_json::{Map, Value};

/// A longer attribute value is not a path.
const MAX_PATH_BYTES: usize = 1024;

pub(super) struct SourcePaths<'a> {
    bundle: &'a Bundle,
    view: Option<SourceView>,
    /// The only configuration that the runner reads from the working directory.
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

    /// Whether naming a directory keeps its contents. The root module and its parents also contain unrelated files.
    pub(super) fn is_kept_whole(&self, path: &str) -> bool {
        !prefix(&self.bundle.root).starts_with(&prefix(path))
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

/// The top-level attribute values in a state that could be paths, relative to the source. An absolute path must be below `top`.
pub(super) fn named_in(state: &State, root: &str, top: Option<&Path>) -> BTreeSet<String> {
    let resolve = |value: Value| {
        let text = value.as_str().filter(|text| text.len() <= MAX_PATH_BYTES)?;
        match top.and_then(|top| Path::new(text).strip_prefix(top).ok()) {
            Some(inner) => source_path(".", inner.to_str()?),
            None => source_path(root, text),
        }
    };
    state
        .objects()
        .filter_map(|(_, _, object)| serde_json::from_slice::<Map<String, Value>>(&object.attributes).ok())
        .flatten()
        .filter_map(|(_, value)| resolve(value))
        .collect()
}
