//! The flags of the hosted console. The doc comments are the source of `--help`.

use std::{net::SocketAddr, path::PathBuf};

use ashlar_api::ConsoleUrl;

/// Settings of the hosted console.
#[derive(clap::Args, Debug)]
pub struct HostedArgs {
    /// Address at which users open the console, such as https://ashlar.example.com. Requests for other hosts are rejected.
    #[arg(long, env = "ASHLAR_CONSOLE_URL")]
    pub(crate) url: ConsoleUrl,
    /// Address on which to serve plain HTTP.
    #[arg(long, default_value = "[::]:8470")]
    pub(crate) address: SocketAddr,
    /// URL of the OIDC issuer.
    #[arg(long, value_name = "URL")]
    pub(crate) issuer: String,
    /// Client ID. Unless the console is read-only, the API server must accept it as an audience.
    #[arg(long)]
    pub(crate) client_id: String,
    /// Directory with the optional files clientSecret, cookieKey (at least 32 random bytes) and ca.crt (the issuer's CA).
    /// Without cookieKey, a restart ends all sessions.
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) secret_dir: Option<PathBuf>,
    /// Scopes to request in addition to openid.
    #[arg(long, value_delimiter = ',', default_value = "email,profile")]
    pub(crate) scopes: Vec<String>,
    /// Show only these namespaces.
    #[arg(long, value_delimiter = ',')]
    pub(crate) namespaces: Vec<String>,
    /// Read with the console's own ServiceAccount, after a SubjectAccessReview for the user. Set this if the API server does
    /// not trust the issuer.
    #[arg(long)]
    pub(crate) read_only: bool,
    #[command(flatten)]
    pub(crate) claims: ClaimMapping,
}

/// How a read-only console derives a Kubernetes user from an ID token.
#[derive(clap::Args, Clone, Debug)]
pub(crate) struct ClaimMapping {
    /// With --read-only, the claim that holds the username.
    #[arg(long, default_value = "email")]
    pub(crate) username_claim: String,
    /// With --read-only, text to put before the username.
    #[arg(long, default_value = "")]
    pub(crate) username_prefix: String,
    /// With --read-only, the claim that holds the groups.
    #[arg(long, default_value = "groups")]
    pub(crate) groups_claim: String,
    /// With --read-only, text to put before each group.
    #[arg(long, default_value = "")]
    pub(crate) groups_prefix: String,
}
