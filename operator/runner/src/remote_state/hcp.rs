//! Reads the outputs of a state in HCP Terraform.

use ashlar_port::{HcpBackend, RemoteStateReader};
use ashlar_sources::HcpState;

use super::backends::{Backends, Outputs};

/// Downloads the state of an HCP Terraform workspace, and returns its outputs. If neither the arguments nor the run's
/// variables have a token, `user` supplies the token of the user's login.
pub(super) async fn read(
    backends: &Backends,
    user: Option<&dyn RemoteStateReader>,
    backend: &HcpBackend,
    workspace: &str,
) -> Result<Outputs, String> {
    let state = HcpState::locate(backend, workspace, &backends.access.environment("remote"));
    let state = state
        .map_err(|error| error.text)?
        .or_token(|host| user?.login_token(host));

    let client = backends.client()?;
    let download = Box::pin(async { client.open_hcp(&state).await?.read().await });
    backends.decode(download.await).await
}
