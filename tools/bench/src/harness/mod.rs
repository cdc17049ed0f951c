//! Shared by the benchmarks: running Ashlar and its peers, measuring them, and storing the results.

mod backend;
pub(crate) mod measure;
pub(crate) mod table;
pub(crate) mod watch;
pub(crate) mod workdir;
