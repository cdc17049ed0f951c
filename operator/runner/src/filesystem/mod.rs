//! File access during a run: confinement to the source, and detection of files that changed after planning.

mod beneath;
mod file_results;
mod mode;
mod paths;
mod run_files;
mod source_view;
mod version;

pub use beneath::{entry_names, open_beneath};
pub use file_results::{FileResults, check_files};
pub(crate) use mode::RunMode;
pub use paths::change_directory;
pub(crate) use paths::resolve_links;
pub use run_files::RunFiles;
pub use source_view::{Omission, SourceView};
