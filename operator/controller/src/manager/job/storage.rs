//! Reads the limits for a Job's ephemeral storage from its environment.

use std::{collections::BTreeMap, env};

use ashlar_controller_model::{kubernetes::quantity, run::job::variable};
use ashlar_controller_runs::run::context::storage_limit::{LimitScope, StorageLimit};

use crate::manager::args::OperatorArgs;

/// The limit of the container, followed by those of the chart's volumes. A Job that an earlier release has created has
/// none.
pub(super) fn limits(args: &OperatorArgs) -> Vec<StorageLimit> {
    let volumes = [
        ("work", "work.sizeLimit", Some(&args.work_dir)),
        ("cache", "cache.sizeLimit", Some(&args.cache_dir)),
        (
            "sources",
            "sources.cache.sizeLimit",
            args.sources.source_cache_dir.as_ref(),
        ),
    ];

    let container = size(env::var(variable::STORAGE_LIMIT).ok().as_ref()).map(|bytes| StorageLimit {
        bytes,
        directories: Vec::from_iter(volumes.iter().filter_map(|(.., directory)| directory.cloned())),
        scope: LimitScope::Container,
    });

    let sizes: BTreeMap<String, String> = env::var(variable::VOLUME_LIMITS)
        .ok()
        .and_then(|text| serde_json::from_str(&text).ok())
        .unwrap_or_default();
    let of_volumes = volumes.into_iter().filter_map(|(name, chart_value, directory)| {
        Some(StorageLimit {
            bytes: size(sizes.get(name))?,
            directories: vec![directory?.clone()],
            scope: LimitScope::Volume { chart_value },
        })
    });
    container.into_iter().chain(of_volumes).collect()
}

/// A size of 0 is no limit. A node that does not limit ephemeral storage reports that size.
fn size(text: Option<&String>) -> Option<u64> {
    Some(quantity::parse(text?)? as u64).filter(|bytes| *bytes > 0)
}
