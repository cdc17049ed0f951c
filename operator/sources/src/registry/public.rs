//! The public registries of Terraform and OpenTofu.

use std::{fmt, str::FromStr};

use ashlar_addr::Provider;

use crate::auth::Keyring;

/// The registry that serves the providers and modules whose address is on `registry.terraform.io`, the default host.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PublicRegistry {
    /// `registry.terraform.io`.
    #[default]
    Terraform,
    /// `registry.opentofu.org`.
    OpenTofu,
}

impl PublicRegistry {
    /// The registry's host name.
    pub fn host(self) -> &'static str {
        match self {
            Self::Terraform => Provider::DEFAULT_HOST,
            Self::OpenTofu => "registry.opentofu.org",
        }
    }

    /// The host to query for an address on `host`.
    ///
    /// The selected registry, `self`, normally replaces the default host. However, a `host` block in the CLI
    /// configuration can point the default host to a mirror. The default host is then not replaced, so that the mirror
    /// is still used. If the selected registry has a `host` block too, the selected registry wins.
    pub(crate) fn resolve<'a>(self, host: &'a str, keyring: &Keyring) -> &'a str {
        let is_mirrored =
            keyring.configured_services(host).is_some() && keyring.configured_services(self.host()).is_none();
        if host == Provider::DEFAULT_HOST && !is_mirrored {
            self.host()
        } else {
            host
        }
    }
}

impl FromStr for PublicRegistry {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match &*text.to_ascii_lowercase() {
            "terraform" => Ok(Self::Terraform),
            "opentofu" => Ok(Self::OpenTofu),
            _ => Err(format!(
                "unknown public registry {text:?}; use terraform or opentofu"
            )),
        }
    }
}

impl fmt::Display for PublicRegistry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Terraform => "terraform",
            Self::OpenTofu => "opentofu",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_default_host_is_replaced_and_only_if_it_is_not_mirrored() {
        let (terraform, opentofu) = ("registry.terraform.io", "registry.opentofu.org");
        let check = |registry: &str, host: &str, overridden: &[&str], expected: &str| {
            let services = overridden
                .iter()
                .map(|host| ((*host).to_owned(), Default::default()));
            let keyring = Keyring::default().with_services(services.collect());
            let registry: PublicRegistry = registry.parse().unwrap();
            assert_eq!(
                registry.resolve(host, &keyring),
                expected,
                "{registry} {overridden:?}"
            );
        };
        check("terraform", terraform, &[], terraform);
        check("terraform", opentofu, &[], opentofu);
        check("OpenTofu", terraform, &[], opentofu);
        check("opentofu", "private.test", &[], "private.test");
        check("opentofu", terraform, &[terraform], terraform);
        check("opentofu", terraform, &[terraform, opentofu], opentofu);
        assert!("tofu".parse::<PublicRegistry>().is_err());
    }
}
