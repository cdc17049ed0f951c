//! File access during a run: confinement to the source, and detection of files that changed after planning.
//!
//! - `run_files`: [`RunFiles`], through which functions read files
//! - `mode`: whether a run is local or confined to its source
//! - `beneath`: opens files without following symbolic links
//! - `source_view`: which parts of the source a confined run received
//! - `file_results`: detects files that were edited between a plan and its apply
//! - `version`: detects whether a file has changed since it was last read
//! - `paths`: spells `path.cwd` and `path.module` as Terraform does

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
