//! Reports when objects that a page shows have changed.

use std::fmt::Debug;

use futures::{StreamExt, stream::BoxStream};
use kube::{
    Api, Resource,
    core::PartialObjectMeta,
    runtime::watcher::{self, Event, watcher},
};
use serde::de::DeserializeOwned;

/// The number of seconds after which a watch is renewed. The API server authorizes a watch only when it starts, so the
/// renewal detects that a user has lost access. The period is also shorter than the client's read timeout.
const WATCH_SECONDS: u32 = 50;

/// Yields `Ok` for each change. `Err` means that the watch has failed, or that the user has lost access.
pub(crate) type Changes = BoxStream<'static, Result<(), ()>>;

pub(crate) fn config() -> watcher::Config {
    watcher::Config::default().timeout(WATCH_SECONDS)
}

/// Whether the error is only that the resource version has expired. The watcher recovers by listing the objects again.
pub(super) fn is_expired(error: &watcher::Error) -> bool {
    matches!(error, watcher::Error::WatchError(status) if status.code == 410)
}

/// Watches the metadata of the objects that `config` selects. The first item is yielded after the initial list, even without
/// a change, because an object may have changed between the rendering of the page and the start of the watch.
pub(crate) fn changes<K>(api: Api<PartialObjectMeta<K>>, config: watcher::Config) -> Changes
where
    K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned + Send + 'static,
{
    let select = |event| match event {
        Ok(Event::Init | Event::InitApply(_)) => None,
        Ok(_) => Some(Ok(())),
        Err(error) if is_expired(&error) => None,
        Err(_) => Some(Err(())),
    };
    watcher(api, config)
        .filter_map(move |event| std::future::ready(select(event)))
        .boxed()
}
