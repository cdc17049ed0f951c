//! The environment and files that only one provider receives.
//!
//! They hold credentials that the run's other providers must not read. `Plugins` adds them to the run's launch options
//! when it starts that provider.

use std::{ffi::OsString, path::PathBuf};

use crate::process::{Environment, LaunchOptions};

/// Additions to the launch options of one provider.
#[derive(Clone, Default)]
pub struct PrivateInputs {
    /// Variables that take precedence over those of the run.
    pub env: Vec<(OsString, OsString)>,
    /// A directory that the provider may read.
    pub directory: PathBuf,
}

impl PrivateInputs {
    pub(crate) fn add_to(&self, launch: &mut LaunchOptions) {
        let (Environment::Inherited(env) | Environment::Only(env)) = &mut launch.environment;
        // The dynamic loader's variables would let a configuration's author run code in the process.
        env.retain(|(name, _)| {
            let is_for_loader = name.as_encoded_bytes().starts_with(b"LD_");
            let is_overridden = self.env.iter().any(|(own, _)| own == name);
            !is_for_loader && !is_overridden
        });
        env.extend(self.env.iter().cloned());
        launch.readable.push(self.directory.clone());
    }
}
