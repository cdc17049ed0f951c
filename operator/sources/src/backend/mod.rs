//! Reads states from Terraform's `s3`, `gcs`, `azurerm`, `http` and `remote` backends, and writes them to the first three.
//! Locks are observed, but never taken. Every write is conditional on the content that the caller expects.
//!
//! Variables and files come only from the caller's [`BackendEnvironment`]. No metadata service is ever contacted.
//!
//! | Module | Contents |
//! |---|---|
//! | `objects` | Reads and conditional writes for the three object stores |
//! | `aws`, `google`, `azure` | The settings, credentials and requests of `s3`, `gcs` and `azurerm` |
//! | `connection` | Requests and errors that those three share |
//! | `http` | The `http` backend |
//! | `hcp` | The `remote` backend and the `cloud` block |
//! | `lock` | Describes the holder of a backend's lock |

mod aws;
mod azure;
mod connection;
mod google;
mod hcp;
mod http;
mod lock;
mod objects;

use std::time::Instant;

use ashlar_net::address::Address;
use ashlar_port::SecretString;

use self::connection::Connection;
pub use self::{
    hcp::{HcpState, HcpWorkspace},
    lock::BackendLock,
    objects::{ObjectVersion, StateObject, WriteOutcome},
};
use crate::{
    auth::Credentials,
    egress::EgressPolicy,
    error::{FetchError, Result, quoted},
    http::{HttpClient, Turns},
    limits::Limits,
};

/// Upper bound for `max_retries` and `retry_max`.
const MAX_RETRIES: u32 = 5;

/// The variables and files that a backend may use.
pub trait BackendEnvironment: Send + Sync {
    /// The value of a variable, unless it is unset or empty.
    fn variable(&self, name: &str) -> Option<String>;

    /// The value of the `TF_TOKEN_` variable whose name encodes exactly this lowercase `HOST[:PORT]`.
    fn token(&self, _host: &str) -> Option<SecretString> {
        None
    }

    /// The content of a file, or `None` if it does not exist. `variable` names the variable that supplied the path.
    fn read_file(&self, path: &str, variable: Option<&str>) -> Result<Option<String>, String>;

    /// Whether `~` refers to a home directory with the user's own files.
    fn has_home(&self) -> bool;
}

/// Reads and writes the states in Terraform's backends.
pub struct BackendClient {
    http: HttpClient,
    azure_responses: azure::ResponseCache,
}

impl BackendClient {
    /// Creates a client. `limits.package_bytes` limits the size of a state, and `limits.time` limits the total time of all
    /// requests for one state.
    pub fn new(limits: Limits, egress: EgressPolicy) -> Result<Self> {
        Ok(Self {
            http: HttpClient::new(egress, limits)?,
            azure_responses: azure::ResponseCache::default(),
        })
    }

    /// Limits the memory of concurrent downloads. All clients in this process that have a tenant share one memory
    /// capacity, and a download of over 8 MiB waits until enough of it is free. A slow server blocks only the downloads
    /// of its own `tenant`.
    pub fn with_tenant(mut self, tenant: &str) -> Self {
        self.http.turns = Some(Turns::of(tenant));
        self
    }

    fn connection(&self) -> Connection {
        Connection {
            client: self.http.clone(),
            trust: Credentials::default(),
            deadline: self.deadline(),
        }
    }

    fn with_retries(&self, retries: Option<u32>) -> HttpClient {
        let mut client = self.http.clone();
        client.retries = retries.map_or(client.retries, |retries| retries.min(MAX_RETRIES));
        client
    }

    /// Fails if the CA certificates are invalid. The HTTP client's own error would refer to a Secret key instead of
    /// `setting`.
    fn check_authorities(&self, credentials: &Credentials, setting: &str) -> Result<()> {
        match &credentials.authorities {
            Some(pem) if !self.http.accepts_authorities(pem) => Err(FetchError::invalid(format!(
                "{setting} must contain valid PEM certificates."
            ))),
            _ => Ok(()),
        }
    }

    fn deadline(&self) -> Instant {
        Instant::now() + self.http.limits.time
    }

    fn max_state_bytes(&self) -> usize {
        usize::try_from(self.http.limits.package_bytes).unwrap_or(usize::MAX)
    }
}

/// The value of a backend's argument. If the argument is absent, the value comes from the first of its environment
/// variables that is set.
struct Setting {
    value: String,
    /// The variable that supplied the value, or `None` for an argument.
    variable: Option<String>,
}

impl Setting {
    fn find(
        argument: Option<&SecretString>,
        variables: &[&str],
        environment: &dyn BackendEnvironment,
    ) -> Option<Self> {
        let lookup = |name: &&str| Some((environment.variable(name)?, Some((*name).to_owned())));
        let (value, variable) = match argument {
            Some(argument) => (argument.0.clone(), None),
            None => variables.iter().find_map(lookup)?,
        };
        // A value from a Secret often ends with a newline.
        Some(Self {
            value: value.trim().to_owned(),
            variable,
        })
    }
}

/// Like [`BackendEnvironment::read_file`], but a missing file is an error.
fn read_required(environment: &dyn BackendEnvironment, path: &str, variable: Option<&str>) -> Result<String> {
    let text = environment
        .read_file(path, variable)
        .map_err(FetchError::invalid)?;
    text.ok_or_else(|| {
        let origin = variable.unwrap_or("the backend's settings");
        FetchError::invalid(format!(
            "The file {} does not exist. Check the path in {origin}.",
            quoted(path)
        ))
    })
}

/// Parses the URL in `setting`. The error omits the URL, which may contain a password.
fn parse_url(url: &SecretString, setting: &str) -> Result<Address> {
    let address = Address::parse(&url.0).ok();
    address
        .filter(|address| address.http_url().is_ok())
        .ok_or_else(|| FetchError::invalid(format!("The {setting} is not a valid HTTP or HTTPS URL.")))
}
