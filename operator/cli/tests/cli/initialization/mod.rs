//! The working directory, and the providers and modules that are installed in it.

mod data_dir;
mod install;
mod modules;
mod working_directory;
