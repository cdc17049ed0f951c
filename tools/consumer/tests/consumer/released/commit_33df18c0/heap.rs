//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_heap::configure as _;
use ashlar_heap::trim as _;

// ashlar_heap::configure
const _: () = {
    fn call_configure() {
        ashlar_heap::configure()
    }
};

// ashlar_heap::trim
const _: () = {
    fn call_trim() {
        ashlar_heap::trim()
    }
};
