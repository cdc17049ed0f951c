//! Connects a Job to the operator's provider cache.

use std::{fs, sync::Arc};

use ashlar_controller_model::run::job::{self, key};
use ashlar_runner::Settings;
use k8s_openapi::api::core::v1::Secret;

use crate::manager::{args::ProviderArgs, installer::credential_files, provider_cache::CacheClient};

/// Makes the Job request schemas and providers from the operator's cache. Does nothing if the Job's Secret has no
/// *ticket*, which holds the cache's address and the credentials for it.
pub(super) fn connect(settings: &mut Settings, args: &ProviderArgs, secret: &Secret) {
    let Some(ticket) = job::decode(secret, key::PROVIDER_CACHE) else {
        return;
    };

    let client = Arc::new(CacheClient(ticket));
    settings.schemas.use_upstream(client.clone());
    if has_own_settings(args, secret) {
        tracing::info!(
            "installing providers without the cache, because this Job has its own credentials or methods"
        );
    } else {
        settings.installer = settings.installer.clone().with_upstream(client);
    }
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
