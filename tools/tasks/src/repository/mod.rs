//! The tasks that check the repository's files, or generate files from them.

pub(crate) mod generate;
pub(crate) mod lint;
pub(crate) mod site;
pub(crate) mod tidy;
