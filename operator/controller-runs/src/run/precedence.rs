//! Makes previews give way to the other runs of this process.
//!
//! A preview is stopped, and later repeated, if another run needs its memory or the Workspace's working directory.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, Weak},
};

use ashlar_port::StopFlag;
use parking_lot::Mutex;

/// The claims of this process's runs on working directories.
#[derive(Default)]
pub struct Precedence(Mutex<Vec<Weak<Claim>>>);

/// A run's use of a working directory. Dropping the claim releases the directory.
pub(super) struct Claim {
    directory: PathBuf,
    /// The flag that stops the run, if it is a preview.
    stop: Option<StopFlag>,
}

impl Precedence {
    /// Claims a working directory for a run that is not a preview, and stops any preview that uses the directory.
    pub(super) fn claim(&self, directory: &Path) -> Arc<Claim> {
        let mut claims = self.0.lock();
        stop_all(active(&claims).filter(|claim| claim.directory == directory));
        insert(&mut claims, directory, None)
    }

    /// Claims a working directory for a preview, unless it is in use.
    pub(super) fn borrow(&self, directory: &Path, stop: &StopFlag) -> Option<Arc<Claim>> {
        let mut claims = self.0.lock();
        let is_free = active(&claims).all(|claim| claim.directory != directory);
        is_free.then(|| insert(&mut claims, directory, Some(stop.clone())))
    }

    pub(super) fn stop_previews(&self) {
        stop_all(active(&self.0.lock()));
    }
}

fn active(claims: &[Weak<Claim>]) -> impl Iterator<Item = Arc<Claim>> {
    claims.iter().filter_map(Weak::upgrade)
}

/// Stops the previews among `claims`.
fn stop_all(claims: impl Iterator<Item = Arc<Claim>>) {
    for claim in claims {
        if let Some(stop) = &claim.stop {
            stop.set();
        }
    }
}

fn insert(claims: &mut Vec<Weak<Claim>>, directory: &Path, stop: Option<StopFlag>) -> Arc<Claim> {
    let directory = directory.to_owned();
    let claim = Arc::new(Claim { directory, stop });
    claims.retain(|claim| claim.strong_count() > 0);
    claims.push(Arc::downgrade(&claim));
    claim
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
