//! The arguments of a `cloud` block or the `remote` backend, and the variables that contain a host's token.

use std::collections::BTreeMap;

use crate::backends::SecretString;

/// The host of HCP Terraform.
pub const HCP_HOSTNAME: &str = "app.terraform.io";

const TOKEN_PREFIX: &str = "TF_TOKEN_";

/// Workspaces in HCP Terraform or Terraform Enterprise.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct HcpBackend {
    /// Whether this is a `cloud` block, whose arguments default to the `TF_CLOUD_*` variables.
    pub is_cloud: bool,
    /// `HOST[:PORT]`. Defaults to [`HCP_HOSTNAME`].
    pub hostname: Option<String>,
    /// The organization that owns the workspaces.
    pub organization: Option<String>,
    /// The API token. It takes precedence over the host's variable.
    pub token: Option<SecretString>,
    /// The workspaces that the configuration can use.
    pub workspaces: HcpWorkspaces,
    /// The project in which tags select workspaces.
    pub project: Option<String>,
}

/// The selector in a `workspaces` block.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum HcpWorkspaces {
    /// Any workspace of the organization.
    #[default]
    Any,
    /// One workspace.
    Name(String),
    /// The workspaces whose names start with this text.
    Prefix(String),
    /// The workspaces that have all of these tags.
    Tags(Vec<String>),
    /// The workspaces that have all of these keys and values as tags.
    TagValues(BTreeMap<String, String>),
}

/// Decodes the host in the name of a `TF_TOKEN_` variable, where `_` is a dot and `__` is a hyphen.
pub fn token_host(variable: &str) -> Option<String> {
    let host = variable.strip_prefix(TOKEN_PREFIX)?;
    if host.is_empty() {
        return None;
    }
    Some(host.replace("__", "-").replace('_', ".").to_lowercase())
}

/// The variable for the token of `HOST[:PORT]`. It omits the port, because a portable name cannot contain a colon.
pub fn token_variable(host: &str) -> String {
    let name = host.split(':').next().unwrap_or(host).to_lowercase();
    format!("{TOKEN_PREFIX}{}", name.replace('-', "__").replace('.', "_"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_variable_names_encode_the_host() {
        for (name, expected) in [
            ("TF_TOKEN_app_terraform_io", Some("app.terraform.io")),
            ("TF_TOKEN_MY__HOST_test", Some("my-host.test")),
            ("TF_TOKEN_my-host.test:8443", Some("my-host.test:8443")),
            ("TF_TOKEN_xn____mnchen__3ya_test", Some("xn--mnchen-3ya.test")),
            ("TF_TOKEN_", None),
            ("TF_VAR_x", None),
        ] {
            assert_eq!(token_host(name).as_deref(), expected, "{name}");
        }
        assert_eq!(token_variable("My-host.test:8443"), "TF_TOKEN_my__host_test");
    }
}
