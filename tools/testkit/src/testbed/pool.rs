//! Runs many trials concurrently, but lets only a few be in their CPU-intensive start.

use std::sync::mpsc::{self, Sender};
use std::sync::{Mutex, PoisonError};
use std::thread;

/// Admits the next trial when it is dropped.
pub struct Permit(Sender<()>);

impl Drop for Permit {
    fn drop(&mut self) {
        let _ = self.0.send(());
    }
}

/// Calls `work` with each index below `count`, in order, on `threads` threads. At most `permits` calls hold a [`Permit`].
pub fn run<T: Send>(
    count: usize,
    threads: usize,
    permits: usize,
    work: impl Fn(usize, Permit) -> T + Sync,
) -> Vec<T> {
    let (release, available) = mpsc::channel();
    (0..permits).for_each(|_| drop(Permit(release.clone())));
    let queue = Mutex::new((0..count).zip(available));
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    let (sender, receiver) = mpsc::channel();
    thread::scope(|scope| {
        for _ in 0..threads.min(count) {
            scope.spawn(|| {
                while let Some((index, ())) = next() {
                    let _ = sender.send((index, work(index, Permit(release.clone()))));
                }
            });
        }
    });
    let mut results = Vec::from_iter(receiver.try_iter());
    results.sort_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}
