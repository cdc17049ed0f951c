//! Remembers the last load of each Workspace, so that a commit that does not change its files is not loaded again.
//!
//! A *load* parses the modules of a downloaded revision, and collects the Workspace's files. Its [`Footprint`] is the
//! set of paths that it read. A [`Listing`] has the hashes of all files of a revision. Before a fetch or a preview
//! loads a revision, [`KnownLoads::find`] checks whether the revision's listing matches an earlier footprint.

use std::{os::unix::fs::MetadataExt, sync::Arc};

use ashlar_api::ModulePin;
use ashlar_clock::Instant;
use ashlar_controller_model::{
    hash::canonical, kubernetes::workspace_ref::WorkspaceRef, settings::variables::value_parts,
    sources::source::FetchRequest,
};
use ashlar_sources::{Content, omitted_entries};
use serde_json::json;

use super::{
    flights::{Accept, Flights, Key, Recent, key_of},
    footprint::{Footprint, Reads},
    listing::Listing,
};

const MAX_LOADS: usize = 8192;
/// A listing takes about 150 bytes for each file.
const MAX_LISTINGS: usize = 16;
const MAX_TREES: usize = 1024;

/// The result of a load without its files.
#[derive(Clone)]
pub(super) struct Summary {
    pub(super) config_digest: String,
    pub(super) depends_on_variables: bool,
    pub(super) pins: Vec<ModulePin>,
    pub(super) destroy_settings: Vec<String>,
}

/// Why a source was loaded. Each Workspace has one entry for each purpose, so that the load of a preview does not
/// displace that of the Workspace's own revision.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Purpose {
    Fetch,
    Preview,
}

/// An earlier load. Its summary holds for any source that matches its footprint, if the inputs are the same.
struct Load {
    inputs: Key,
    footprint: Footprint,
    summary: Summary,
}

/// Identifies an unpacked package in the source cache.
///
/// The digest does not cover empty directories. If a package is evicted, another one with the same digest but other
/// empty directories can take its place. The directory's change time distinguishes the two.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct TreeId {
    digest: String,
    changed_seconds: i64,
    changed_nanoseconds: i64,
}

#[derive(Default)]
pub(super) struct KnownLoads {
    /// By the UID of the Workspace.
    loads: Recent<(String, Purpose), Arc<Load>, MAX_LOADS>,
    listings: Flights<TreeId, Arc<Listing>, (), MAX_LISTINGS>,
    /// The cached results of `is_complete`.
    completeness: Recent<TreeId, bool, MAX_TREES>,
}

impl KnownLoads {
    /// The result that loading `content` would have, if an earlier load shows it.
    pub(super) async fn find(
        &self,
        workspace: &WorkspaceRef,
        request: &FetchRequest,
        content: &Content,
    ) -> Option<Summary> {
        if request.reloads || (request.has_untrusted_pins && !request.pins.is_empty()) {
            return None;
        }

        let inputs = inputs(workspace, request, &request.pins);
        for purpose in [Purpose::Fetch, Purpose::Preview] {
            let load = self.loads.get(&(workspace.uid.clone(), purpose));
            if let Some(load) = load.filter(|load| load.inputs == inputs)
                && load.footprint.matches(&*self.listing(content).await?)
            {
                return Some(load.summary.clone());
            }
        }
        None
    }

    /// Remembers a load of `content`. A load that read the whole source is skipped, because no other revision could
    /// match its footprint.
    pub(super) async fn record(
        &self,
        (workspace, purpose): (&WorkspaceRef, Purpose),
        request: &FetchRequest,
        (content, reads): (&Content, &Reads),
        summary: &Summary,
    ) {
        if !reads.is_whole_source()
            && let Some(listing) = self.listing(content).await
        {
            let load = Load {
                // A module's version or branch can resolve differently later, so the result holds only with these pins.
                inputs: inputs(workspace, request, &summary.pins),
                footprint: reads.footprint(&listing),
                summary: summary.clone(),
            };
            self.loads
                .update((workspace.uid.clone(), purpose), |_| Arc::new(load));
        }
    }

    /// Whether a package is known to have no entry that unpacking omitted, such as an unsafe link. The first call for a
    /// package does blocking I/O.
    pub(super) fn is_complete(&self, content: &Content) -> bool {
        let Some(id) = tree_id(content) else { return false };
        self.completeness.get(&id).unwrap_or_else(|| {
            let is_complete = omitted_entries(&content.folder).is_ok_and(|entries| entries.is_empty());
            self.completeness.update(id, |_| is_complete)
        })
    }

    /// The hashes of a package's files, or `None` if the package cannot be read. The caller then does an ordinary load,
    /// which reports the read error if it concerns the Workspace's own files.
    async fn listing(&self, content: &Content) -> Option<Arc<Listing>> {
        let read = async {
            let top = content.folder.clone();
            let listing = tokio::task::spawn_blocking(move || Listing::read(&top)).await;
            listing.ok().and_then(Result::ok).map(Arc::new).ok_or(())
        };
        let accept = Accept::Immutable(Instant::now());
        self.listings.join(tree_id(content)?, accept, read).await.ok()
    }
}

fn tree_id(content: &Content) -> Option<TreeId> {
    let metadata = content.folder.metadata().ok()?;
    Some(TreeId {
        digest: content.digest.clone(),
        changed_seconds: metadata.ctime(),
        changed_nanoseconds: metadata.ctime_nsec(),
    })
}

/// Everything that a successful load depends on, apart from the source.
///
/// The selector covers the path, the dialect, and the listed and extra files.
fn inputs(workspace: &WorkspaceRef, request: &FetchRequest, pins: &[ModulePin]) -> Key {
    let hash = |bytes: &[u8]| blake3::hash(bytes).to_string();
    let variables = request.variables.as_ref().ok();
    let variables = variables.map(|values| hash(&canonical(value_parts(values))));
    key_of(&json!([
        hash(&request.key.selector),
        variables,
        workspace.terraform_workspace,
        pins
    ]))
}
