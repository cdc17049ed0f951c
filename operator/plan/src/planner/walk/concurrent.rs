//! Runs many futures with bounded memory. Only a few of them can call a provider concurrently, and each takes kilobytes.

use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, join_all},
    stream,
};

/// Like [`join_all`], but creates each future only when fewer than `limit` are running.
pub(crate) fn join_limited<'f, I>(limit: usize, futures: I) -> BoxFuture<'f, Vec<<I::Item as Future>::Output>>
where
    I: Iterator<Item: Future<Output: Send> + Send> + Send + 'f,
{
    if futures.size_hint().1.is_some_and(|most| most <= limit) {
        return join_all(futures).boxed();
    }

    // Collect the results as they finish and sort them afterwards, so that a slow future does not delay the start of
    // others.
    let numbered = futures
        .enumerate()
        .map(|(index, future)| future.map(move |result| (index, result)));
    let results = stream::iter(numbered).buffer_unordered(limit).collect::<Vec<_>>();
    let in_order = results.map(|mut results| {
        results.sort_unstable_by_key(|(index, _)| *index);
        results.into_iter().map(|(_, result)| result).collect()
    });
    in_order.boxed()
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

    use futures::{channel::oneshot, executor::block_on};

    use super::*;

    #[test]
    fn a_slow_future_occupies_one_slot_and_results_keep_their_order() {
        let (sender, receiver) = oneshot::channel();
        let (mut sender, mut receiver) = (Some(sender), Some(receiver));
        let (running, most) = (&AtomicUsize::new(0), &AtomicUsize::new(0));
        // The first future ends only after the last one.
        let futures = (0..100).map(move |index| {
            let (receiver, sender) = (receiver.take(), sender.take_if(|_| index == 99));
            most.fetch_max(running.fetch_add(1, Relaxed) + 1, Relaxed);
            async move {
                if let Some(receiver) = receiver {
                    receiver.await.unwrap();
                }
                if let Some(sender) = sender {
                    sender.send(()).unwrap();
                }
                running.fetch_sub(1, Relaxed);
                index
            }
        });
        assert_eq!(block_on(join_limited(4, futures)), Vec::from_iter(0..100));
        assert_eq!(most.load(Relaxed), 4);
    }
}
