//! Makes previews give way to the other runs of this process.
//!
//! A preview is stopped, and later repeated, if another run needs its memory or the Workspace's working directory.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_port::StopFlag;
use parking_lot::{Mutex, MutexGuard};

#[derive(Clone, Default)]
pub struct Precedence(Arc<Mutex<Table>>);

#[derive(Default)]
struct Table {
    next: u64,
    users: BTreeMap<u64, User>,
}

struct User {
    directory: PathBuf,
    /// Set for a preview.
    stop: Option<StopFlag>,
}

/// Registers a run until it is dropped.
pub(super) struct Claim {
    all: Precedence,
    id: u64,
}

impl Precedence {
    /// Claims a working directory for a run, and stops the preview that uses it.
    pub(super) fn claim(&self, directory: &Path) -> Claim {
        let mut table = self.table();
        let others = table.users.values().filter(|user| user.directory == directory);
        others.flat_map(|user| &user.stop).for_each(StopFlag::set);
        self.insert(&mut table, directory, None)
    }

    /// Claims a working directory for a preview, unless it is in use.
    pub(super) fn borrow(&self, directory: &Path, stop: &StopFlag) -> Option<Claim> {
        let mut table = self.table();
        let is_free = table.users.values().all(|user| user.directory != directory);
        is_free.then(|| self.insert(&mut table, directory, Some(stop.clone())))
    }

    pub(super) fn stop_previews(&self) {
        let table = self.table();
        let previews = table.users.values().flat_map(|user| &user.stop);
        previews.for_each(StopFlag::set);
    }

    fn insert(&self, table: &mut Table, directory: &Path, stop: Option<StopFlag>) -> Claim {
        let (id, directory) = (table.next, directory.to_owned());
        table.next += 1;
        table.users.insert(id, User { directory, stop });
        let all = self.clone();
        Claim { all, id }
    }

    fn table(&self) -> MutexGuard<'_, Table> {
        self.0.lock()
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.all.table().users.remove(&self.id);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_takes_its_directory_from_a_preview_and_never_the_reverse() {
        let (all, [same, other]) = (Precedence::default(), [StopFlag::new(), StopFlag::new()]);
        let previews = [(Path::new("a"), &same), (Path::new("b"), &other)]
            .map(|(directory, stop)| all.borrow(directory, stop).unwrap());
        let run = all.claim(Path::new("a"));
        assert!(same.is_set() && !other.is_set());
        all.stop_previews();
        assert!(other.is_set());
        drop(previews);
        assert!(all.borrow(Path::new("a"), &StopFlag::new()).is_none());
        drop(run);
        assert!(all.borrow(Path::new("a"), &StopFlag::new()).is_some());
    }
}
