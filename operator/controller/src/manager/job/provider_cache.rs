//! Connects a Job to the operator's provider cache.

use std::{fs, sync::Arc};

use ashlar_controller_model::run::job::{self, key};
use ashlar_runner::Settings;
use k8s_openapi::api::core::v1::Secret;

use crate::manager::{args::ProviderArgs, installer::credential_files, provider_cache::CacheClient};

/// Makes a Job request schemas and providers from the operator's cache. Has no effect if a Secret has no *ticket*, which
/// holds the cache's address and the credentials for it.
pub(super) struct ProviderCache {
    supplies_packages: bool,
}

impl ProviderCache {
    /// Connects the schemas, which all runs of the Job share. `secret` owns the Job.
    pub(super) fn connect(settings: &Settings, args: &ProviderArgs, secret: &Secret) -> Self {
        let Some(client) = client(secret) else {
            return Self {
                supplies_packages: false,
            };
        };

        settings.schemas.use_upstream(client);
        let supplies_packages = !has_own_settings(args, secret);
        if !supplies_packages {
            tracing::info!(
                "installing providers without the cache, because this Job has its own credentials or methods"
            );
        }
        Self { supplies_packages }
    }

    /// The settings for the run with this Secret. Each run has its own connection, so that an outage of the cache does
    /// not affect later runs.
    pub(super) fn for_run(&self, shared: &Settings, secret: &Secret) -> Settings {
        let mut settings = shared.clone();
        if let Some(client) = client(secret).filter(|_| self.supplies_packages) {
            settings.installer = settings.installer.with_upstream(client);
        }
        settings
    }
}

fn client(secret: &Secret) -> Option<Arc<CacheClient>> {
    Some(Arc::new(CacheClient(job::decode(secret, key::PROVIDER_CACHE)?)))
}

/// Whether the Job has registry credentials or installation methods from its image or Pod template, and not from the
/// operator. Such a Job could get different packages than the operator does, so it must not use the cached packages.
fn has_own_settings(args: &ProviderArgs, secret: &Secret) -> bool {
    let files =
        credential_files().filter_map(|name| fs::read(args.provider_secret_dir.as_ref()?.join(name)).ok());
    let installation = args.provider_installation.clone().map(String::into_bytes);
    let mut settings = files.chain(installation);

    // The operator passes its own settings in the Job's Secret.
    let is_from_operator = |bytes: &Vec<u8>| secret.data.iter().flatten().any(|(_, value)| value.0 == *bytes);
    settings.any(|bytes| !is_from_operator(&bytes))
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};
    use k8s_openapi::ByteString;

    use super::*;

    #[test]
    fn only_settings_that_the_secret_lacks_are_the_jobs_own() {
        let directory = tempfile::tempdir().unwrap();
        let secret = Secret {
            data: Some([("a".to_owned(), ByteString(b"inherited".to_vec()))].into()),
            ..Secret::default()
        };
        let check = |installation: &str, credentials: &str| {
            fs::write(directory.path().join("terraformrc"), credentials).unwrap();
            let matches = ProviderArgs::augment_args(Command::new("job")).get_matches_from(["job"]);
            let args = ProviderArgs {
                provider_installation: Some(installation.to_owned()),
                provider_secret_dir: Some(directory.path().to_owned()),
                ..ProviderArgs::from_arg_matches(&matches).unwrap()
            };
            has_own_settings(&args, &secret)
        };
        assert!(!check("inherited", "inherited"));
        assert!(check("own", "inherited"));
        assert!(check("inherited", "own"));
    }
}
