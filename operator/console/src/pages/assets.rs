//! The style sheet, the script and the icon, which are embedded in the binary.

use std::sync::LazyLock;

use axum::{
    Router,
    http::header::{CACHE_CONTROL, CONTENT_TYPE},
    routing::get,
};
use sha2::{Digest, Sha256};

const STYLES: &str = concat!(
    include_str!("../../assets/base.css"),
    include_str!("../../assets/navigation.css"),
    include_str!("../../assets/components.css"),
    include_str!("../../assets/pages.css"),
    include_str!("../../assets/narrow.css")
);

struct Asset {
    path: &'static str,
    content_type: &'static str,
    content: &'static str,
}

const ASSETS: [Asset; 3] = [
    Asset {
        path: "/assets/console.css",
        content_type: "text/css; charset=utf-8",
        content: STYLES,
    },
    Asset {
        path: "/assets/console.js",
        content_type: "text/javascript; charset=utf-8",
        content: include_str!("../../assets/console.js"),
    },
    Asset {
        path: "/assets/icon.svg",
        content_type: "image/svg+xml",
        content: include_str!("../../assets/icon.svg"),
    },
];

/// Part of each asset's URL, so that a browser does not use those of another release.
pub(super) static VERSION: LazyLock<String> = LazyLock::new(|| {
    let hash = hex::encode(Sha256::digest(ASSETS.map(|asset| asset.content).concat()));
    format!("{hash:.12}")
});

pub(crate) fn router() -> Router {
    let mut router = Router::new();
    for asset in ASSETS {
        let headers = [
            (CONTENT_TYPE, asset.content_type),
            (CACHE_CONTROL, "max-age=3600"),
        ];
        router = router.route(asset.path, get((headers, asset.content)));
    }
    router
}
