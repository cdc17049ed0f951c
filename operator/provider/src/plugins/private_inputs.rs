//! The environment and files that only one provider receives.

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
            !name.as_encoded_bytes().starts_with(b"LD_") && self.env.iter().all(|(own, _)| own != name)
        });
        env.extend(self.env.iter().cloned());
        launch.readable.push(self.directory.clone());
    }
}
