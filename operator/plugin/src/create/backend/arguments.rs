//! The arguments of each type of backend: which locate a state, which are safe to print, and which are credentials.

use std::collections::BTreeSet;

use anyhow::{bail, ensure};

use crate::create::{credentials::embeds_credentials, module::RootModule, words::is_listed};

/// The placeholder for a value that is not printed because it may be secret. Omitting the setting instead could select
/// another state.
pub(in crate::create) const MISSING: &str = "<missing>";

/// The arguments of one type of backend.
pub(super) struct Arguments {
    pub(super) backend: &'static str,
    /// The arguments that together locate the state.
    pub(super) required: &'static [&'static str],
    /// The other arguments that are safe to print, separated by spaces.
    public: &'static str,
    /// Each credential, and the environment variable that can replace it.
    credentials: &'static [(&'static str, &'static str)],
}

pub(super) const BACKENDS: &[Arguments] = &[
    Arguments {
        backend: "s3",
        required: &["bucket", "key"],
        public: "acl allowed_account_ids assume_role dynamodb_endpoint dynamodb_table encrypt endpoint endpoints \
            forbidden_account_ids force_path_style iam_endpoint kms_key_id max_retries profile region retry_mode \
            role_arn session_name sts_endpoint sts_region workspace_key_prefix",
        credentials: &[
            ("access_key", "AWS_ACCESS_KEY_ID"),
            ("secret_key", "AWS_SECRET_ACCESS_KEY"),
            ("token", "AWS_SESSION_TOKEN"),
            ("sse_customer_key", "AWS_SSE_CUSTOMER_KEY"),
        ],
    },
    Arguments {
        backend: "gcs",
        required: &["bucket"],
        public: "impersonate_service_account impersonate_service_account_delegates kms_encryption_key prefix \
            storage_custom_endpoint universe_domain",
        credentials: &[
            ("credentials", "GOOGLE_BACKEND_CREDENTIALS"),
            ("access_token", "GOOGLE_OAUTH_ACCESS_TOKEN"),
            ("encryption_key", "GOOGLE_ENCRYPTION_KEY"),
        ],
    },
    Arguments {
        backend: "azurerm",
        required: &["storage_account_name", "container_name", "key"],
        public: "client_id endpoint environment metadata_host resource_group_name subscription_id tenant_id \
            timeout_seconds",
        credentials: &[
            ("access_key", "ARM_ACCESS_KEY"),
            ("sas_token", "ARM_SAS_TOKEN"),
            ("client_secret", "ARM_CLIENT_SECRET"),
            ("oidc_token", "ARM_OIDC_TOKEN"),
        ],
    },
    Arguments {
        backend: "http",
        required: &["address"],
        public: "lock_address lock_method retry_max retry_wait_max retry_wait_min unlock_address unlock_method \
            update_method",
        credentials: &[("username", "TF_HTTP_USERNAME"), ("password", "TF_HTTP_PASSWORD")],
    },
    Arguments {
        backend: "kubernetes",
        required: &["secret_suffix"],
        public: "config_context config_context_cluster config_path host labels namespace",
        credentials: &[],
    },
    Arguments {
        backend: "remote",
        required: &["organization", "workspaces"],
        public: "hostname",
        credentials: &[("token", "TF_TOKEN_<host>")],
    },
    Arguments {
        backend: "cloud",
        required: &["organization"],
        public: "hostname workspaces",
        credentials: &[("token", "TF_TOKEN_<host>")],
    },
];

/// The arguments of a type of backend. Returns `None` without a backend, or for one that the operator cannot read.
pub(super) fn arguments(ty: Option<&str>) -> Option<&'static Arguments> {
    BACKENDS.iter().find(|arguments| Some(arguments.backend) == ty)
}

/// Fails unless a setting is known not to be a credential in some type of backend.
pub(in crate::create) fn check_setting(name: &str, value: &str, position: usize) -> anyhow::Result<()> {
    let has_name = |arguments: &&Arguments| {
        arguments.is_known(name) || credential_variable(arguments.backend, name).is_some()
    };
    match BACKENDS.iter().find(has_name) {
        Some(arguments) => arguments.check_public(name, value, position),
        None if matches!(value, "true" | "false") => Ok(()),
        None => bail!(
            "--backend-config number {position} is not a known public setting of any backend. Check its name. Pass \
             credentials with --env-from, and other settings in a file."
        ),
    }
}

/// Whether a setting is known not to be a credential.
pub(in crate::create) fn is_public(ty: &str, name: &str, value: &str) -> bool {
    arguments(Some(ty)).is_some_and(|arguments| arguments.check_public(name, value, 0).is_ok())
}

/// The environment variable that can replace an argument, if that is a credential.
pub(in crate::create) fn credential_variable(ty: &str, name: &str) -> Option<&'static str> {
    let mut credentials = arguments(Some(ty))?.credentials.iter();
    credentials
        .find(|(argument, _)| *argument == name)
        .map(|(_, variable)| *variable)
}

/// Whether all `names`, which a file assigns, are arguments of this type of backend.
pub(in crate::create) fn accepts_all(ty: Option<&str>, names: &BTreeSet<String>) -> bool {
    arguments(ty).is_some_and(|arguments| {
        names.iter().all(|name| {
            arguments.is_known(name)
                || credential_variable(arguments.backend, name).is_some()
                || ["use_", "skip_", "workspaces."]
                    .iter()
                    .any(|start| name.starts_with(start))
        })
    })
}

/// Whether the operator can read a state from this type of backend.
pub(in crate::create) fn is_readable(ty: Option<&str>) -> bool {
    arguments(ty).is_some()
}

/// Whether the backend block locates a state without further settings.
pub(in crate::create) fn is_complete(module: &RootModule) -> bool {
    arguments(module.backend.as_deref()).is_some_and(|arguments| {
        arguments.required.iter().all(|name| {
            module
                .backend_arguments
                .get(*name)
                .is_some_and(|value| value.as_deref() != Some(""))
        })
    })
}

/// Whether a file sets an argument that locates a state in this type of backend.
pub(in crate::create) fn selects_state(ty: Option<&str>, assigned: &BTreeSet<String>) -> bool {
    arguments(ty).is_some_and(|arguments| assigned.iter().any(|name| arguments.locates(name)))
}

impl Arguments {
    /// Whether an argument is part of the state's location.
    pub(super) fn locates(&self, name: &str) -> bool {
        (name == "prefix" && self.backend == "gcs") || self.required.contains(&name)
    }

    fn is_known(&self, name: &str) -> bool {
        self.required.contains(&name) || is_listed(self.public, name)
    }

    /// Fails unless a setting is known not to be a credential. An unknown name may itself be a credential, so the error for it
    /// gives the option's `position` instead of the name.
    pub(super) fn check_public(&self, name: &str, value: &str, position: usize) -> anyhow::Result<()> {
        if let Some(variable) = credential_variable(self.backend, name) {
            bail!(
                "--backend-config: {name} is a credential. Store it in a Secret under the key {variable}, \
             and pass --env-from SECRET."
            );
        }
        // A boolean cannot be a credential, whatever its name.
        ensure!(
            self.is_known(name) || matches!(value, "true" | "false"),
            "--backend-config number {position} is not a known public setting of the {} backend. Check \
             its name. Pass credentials with --env-from, and other settings in a file.",
            self.backend
        );
        ensure!(
            !embeds_credentials(value),
            "--backend-config: {name} has a URL with a user or a query, or another part that may be a \
             credential. Store the backend's environment variable for it in a Secret, and pass --env-from \
             SECRET."
        );
        Ok(())
    }
}
