//! The module's workspace in HCP Terraform, and whether `terraform.workspace` has the same value there as in Ashlar.

use ashlar_config::is_config;
use ashlar_controller_model::sources::bundle::Bundle;
use ashlar_port::{HcpBackend, HcpWorkspaces};
use ashlar_sources::{BackendEnvironment, HcpState};
use ashlar_value::Dialect;

use super::error::BackendError;

const DEFAULT_WORKSPACE: &str = "default";

pub(super) struct HcpTarget {
    backend: HcpBackend,
    pub(super) state: HcpState,
}

impl HcpTarget {
    /// `workspace` is `spec.terraformWorkspace`.
    pub(super) fn new(
        backend: HcpBackend,
        workspace: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self, String> {
        let variable = environment.variable("TF_WORKSPACE");
        let selected = variable.as_deref().map_or(workspace, str::trim);
        if selected != workspace && workspace != DEFAULT_WORKSPACE {
            return Err(
                "TF_WORKSPACE in spec.env differs from spec.terraformWorkspace. Remove the variable."
                    .to_owned(),
            );
        }

        let state = HcpState::locate(&backend, selected, environment).map_err(|error| error.text)?;
        Ok(Self { backend, state })
    }

    /// Compares `workspace`, which is the value of `terraform.workspace` in Ashlar, with the value that it has in the
    /// runs of the HCP workspace `name`. Resource names often contain that value, so a difference could rename them.
    ///
    /// A difference is an error if the module has a `cloud` block and a file uses the value. In the other cases, this
    /// returns a warning:
    ///
    /// - If no file uses the value, a downloaded module still may.
    /// - With the `remote` backend, the expected value is uncertain. It depends on whether the last apply was executed
    ///   remotely or locally.
    pub(super) fn compare_name(
        &self,
        workspace: &str,
        name: &str,
        executes_remotely: bool,
        bundle: &Bundle,
    ) -> Result<Option<String>, BackendError> {
        let expected = terraform_workspace(&self.backend, name, executes_remotely);
        if expected == workspace {
            return Ok(None);
        }

        let difference =
            format!("terraform.workspace is {expected:?} in Terraform, but {workspace:?} in this Workspace");
        let remedy = format!("create the Workspace again with spec.terraformWorkspace: {expected:?}.");
        match file_with_reference(bundle) {
            Some(file) if self.backend.is_cloud => Err(BackendError::Invalid(format!(
                "{difference}, and {file:?} uses it. To keep the names of the resources, {remedy}"
            ))),
            _ => Ok(Some(format!(
                "{difference}. If any module uses that value, {remedy}"
            ))),
        }
    }
}

/// The value that Terraform gives `terraform.workspace` in the HCP workspace `name`.
fn terraform_workspace<'a>(backend: &HcpBackend, name: &'a str, executes_remotely: bool) -> &'a str {
    if backend.is_cloud || executes_remotely {
        return name;
    }
    match &backend.workspaces {
        HcpWorkspaces::Prefix(prefix) => name.strip_prefix(prefix.as_str()).unwrap_or(name),
        _ => DEFAULT_WORKSPACE,
    }
}

/// The first configuration file that mentions `terraform.workspace` or `tofu.workspace`.
fn file_with_reference(bundle: &Bundle) -> Option<&str> {
    bundle.files.iter().find_map(|(path, bytes)| {
        let name = path.rsplit('/').next()?;
        if !is_config(name, Dialect::OpenTofu) {
            return None;
        }
        let text = String::from_utf8_lossy(bytes);
        (text.contains("terraform.workspace") || text.contains("tofu.workspace")).then_some(path.as_str())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The values for remote execution come from Terraform's documentation, and are not recorded.
    #[test]
    fn the_remote_backend_shortens_the_name_only_for_local_execution() {
        for (workspaces, local) in [
            (HcpWorkspaces::Name("app-prod".into()), "default"),
            (HcpWorkspaces::Prefix("app-".into()), "prod"),
        ] {
            let mut backend = HcpBackend::default();
            backend.workspaces = workspaces;
            let values = [false, true].map(|is_remote| terraform_workspace(&backend, "app-prod", is_remote));
            assert_eq!(values, [local, "app-prod"]);
        }
    }
}
