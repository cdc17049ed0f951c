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
const FILES: [(&str, &str, &str); 3] = [
    ("/assets/console.css", "text/css; charset=utf-8", STYLES),
    (
        "/assets/console.js",
        "text/javascript; charset=utf-8",
        include_str!("../../assets/console.js"),
    ),
    (
        "/assets/icon.svg",
        "image/svg+xml",
        include_str!("../../assets/icon.svg"),
    ),
];

/// Part of each asset's URL, so that a browser does not use those of another release.
pub(super) static VERSION: LazyLock<String> = LazyLock::new(|| {
    let hash = format!("{:x}", Sha256::digest(FILES.map(|file| file.2).concat()));
    format!("{hash:.12}")
});

pub(crate) fn router() -> Router {
    let mut router = Router::new();
    for (path, ty, content) in FILES {
        let headers = [(CONTENT_TYPE, ty), (CACHE_CONTROL, "max-age=3600")];
        router = router.route(path, get((headers, content)));
    }
    router
}
