//! Determines the host, workspace and token from a block's arguments and the environment. Pure.

use std::fmt;

use ashlar_port::{HCP_HOSTNAME, HcpBackend, HcpWorkspaces, SecretString};
use url::Url;

use crate::{
    backend::BackendEnvironment,
    error::{FetchError, Result},
};

const DEFAULT_WORKSPACE: &str = "default";

/// The state of one workspace in HCP Terraform or Terraform Enterprise. It is displayed as `hcp://HOST/ORGANIZATION/NAME`.
#[derive(Clone, Debug)]
pub struct HcpState {
    /// `HOST[:PORT]`, in lowercase ASCII and without the default port.
    pub(super) host: String,
    pub(super) organization: String,
    /// `None` if the block admits several workspaces and none is selected.
    pub(super) name: Option<String>,
    pub(super) token: Option<SecretString>,
    pub(super) selector: HcpWorkspaces,
    pub(super) project: Option<String>,
}

impl HcpState {
    /// Finds the state of the Terraform workspace `selected`. An error does not quote the arguments, which can be sensitive.
    pub fn locate(
        backend: &HcpBackend,
        selected: &str,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self> {
        // Only a `cloud` block reads variables; the `remote` backend does not.
        let setting = |argument: &Option<String>, variable: &str| {
            let default = environment.variable(variable).filter(|_| backend.is_cloud);
            argument.clone().or(default.map(|value| value.trim().to_owned()))
        };

        let hostname = setting(&backend.hostname, "TF_CLOUD_HOSTNAME");
        let host = normalize_host(hostname.as_deref().unwrap_or(HCP_HOSTNAME))?;
        let organization = setting(&backend.organization, "TF_CLOUD_ORGANIZATION").ok_or_else(|| {
            FetchError::invalid(
                "The cloud block has no organization. Set that argument or TF_CLOUD_ORGANIZATION.",
            )
        })?;
        let name = full_name(&backend.workspaces, selected)?;
        if !is_name(&organization) || !name.as_deref().is_none_or(is_name) {
            return Err(FetchError::invalid(
                "The name of the organization or workspace is invalid. Use only letters, digits, '-' and '_'.",
            ));
        }

        let state = Self {
            host,
            organization,
            name,
            token: backend.token.clone(),
            selector: backend.workspaces.clone(),
            project: setting(&backend.project, "TF_CLOUD_PROJECT"),
        };
        // The name of a variable in `spec.env` cannot contain a port, so fall back to the token of the host without its port.
        Ok(state.or_token(|host| {
            environment
                .token(host)
                .or_else(|| environment.token(host.split_once(':')?.0))
        }))
    }

    /// Looks up the token of `HOST[:PORT]`, unless the state has one.
    pub fn or_token(mut self, lookup: impl FnOnce(&str) -> Option<SecretString>) -> Self {
        self.token = self.token.or_else(|| lookup(&self.host));
        self
    }
}

impl fmt::Display for HcpState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "hcp://{}/{}", self.host, self.organization)?;
        match &self.name {
            Some(name) => write!(f, "/{name}"),
            None => Ok(()),
        }
    }
}

/// Whether `text` is safe as one segment of a URL's path, and in a message.
pub(super) fn is_name(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    (1..=255).contains(&text.len()) && !text.starts_with('.') && text.bytes().all(is_allowed)
}

fn normalize_host(hostname: &str) -> Result<String> {
    let is_plain = hostname.chars().all(|c| c.is_alphanumeric() || "-.:".contains(c));
    let url = Url::parse(&format!("https://{hostname}/"))
        .ok()
        .filter(|_| is_plain);
    url.map(|url| url.authority().to_owned()).ok_or_else(|| {
        FetchError::invalid("The hostname is invalid. Write HOST or HOST:PORT, without a scheme or a path.")
    })
}

/// The name in HCP Terraform of the Terraform workspace `selected`. `None` if that does not select one.
fn full_name(selector: &HcpWorkspaces, selected: &str) -> Result<Option<String>> {
    Ok(match selector {
        HcpWorkspaces::Name(name) if selected == DEFAULT_WORKSPACE || selected == name => Some(name.clone()),
        HcpWorkspaces::Name(_) => {
            return Err(FetchError::invalid(
                "The selected Terraform workspace differs from workspaces.name. Use that name in \
                 spec.terraformWorkspace, or remove the workspace argument of terraform_remote_state.",
            ));
        }
        _ if selected == DEFAULT_WORKSPACE => None,
        HcpWorkspaces::Prefix(prefix) => Some(format!(
            "{prefix}{}",
            selected.strip_prefix(prefix.as_str()).unwrap_or(selected)
        )),
        _ => Some(selected.to_owned()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Environment;

    impl BackendEnvironment for Environment {
        fn variable(&self, name: &str) -> Option<String> {
            Some(name.strip_prefix("TF_CLOUD_")?.to_lowercase() + "\n")
        }

        fn token(&self, host: &str) -> Option<SecretString> {
            matches!(host, "a.test" | "a.test:1").then(|| SecretString(host.to_owned()))
        }

        fn read_file(&self, _: &str, _: Option<&str>) -> Result<Option<String>, String> {
            Ok(None)
        }

        fn has_home(&self) -> bool {
            false
        }
    }

    fn locate(selected: &str, edit: impl FnOnce(&mut HcpBackend)) -> Option<HcpState> {
        let mut backend = HcpBackend::default();
        backend.organization = Some("org".to_owned());
        edit(&mut backend);
        HcpState::locate(&backend, selected, &Environment).ok()
    }

    #[test]
    fn the_terraform_workspace_selects_among_the_admitted_ones() {
        let (name, prefix) = (
            HcpWorkspaces::Name("app".into()),
            HcpWorkspaces::Prefix("app-".into()),
        );
        for (selector, selected, expected) in [
            (&name, "default", Some("/app")),
            (&name, "app", Some("/app")),
            (&name, "prod", None),
            (&prefix, "prod", Some("/app-prod")),
            (&prefix, "app-prod", Some("/app-prod")),
            (&prefix, "default", Some("")),
            (&HcpWorkspaces::Any, "Prod_EU", Some("/Prod_EU")),
            (&HcpWorkspaces::Any, "..", None),
            (&HcpWorkspaces::Any, "a/b?c", None),
        ] {
            let state = locate(selected, |backend| backend.workspaces = selector.clone());
            let expected = expected.map(|path| format!("hcp://app.terraform.io/org{path}"));
            assert_eq!(state.map(|state| state.to_string()), expected, "{selected}");
        }
    }

    #[test]
    fn variables_complete_a_cloud_block() {
        let state = locate("app", |backend| backend.is_cloud = true).unwrap();
        assert_eq!(state.to_string(), "hcp://hostname/org/app");
        assert_eq!(state.project.as_deref(), Some("project"));
    }

    #[test]
    fn a_host_receives_only_its_own_token() {
        for (hostname, expected) in [
            ("A.test:443", Some(("a.test", "a.test"))),
            ("a.test:1", Some(("a.test:1", "a.test:1"))),
            ("a.test:2", Some(("a.test:2", "a.test"))),
            ("b.a.test", Some(("b.a.test", ""))),
            ("münchen.test", Some(("xn--mnchen-3ya.test", ""))),
            ("a.test:1@b.test", None),
            ("a_test", None),
            ("https://a.test", None),
        ] {
            let state = locate("app", |backend| backend.hostname = Some(hostname.to_owned()));
            let actual = state.map(|state| (state.host, state.token.unwrap_or_default().0));
            assert_eq!(actual.as_ref().map(|(host, token)| (&**host, &**token)), expected);
        }
    }
}
