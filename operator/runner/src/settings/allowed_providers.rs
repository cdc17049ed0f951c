//! An administrator's list of the providers that runs may use.

use ashlar_addr::Provider;
use ashlar_diag::{Diag, Diags};
use ashlar_install::Pattern;

/// The providers that runs may use. An empty list allows all.
#[derive(Clone, Debug, Default)]
pub struct AllowedProviders(pub Vec<Pattern>);

impl AllowedProviders {
    /// Fails with one error per provider that is not allowed. Call this before any provider is installed or started.
    pub(crate) fn check<'a>(
        &self,
        providers: impl Iterator<Item = &'a Provider>,
        locate: impl Fn(&Provider, Diag) -> Diag,
    ) -> Result<(), Diags> {
        let denied = providers.filter(|provider| !self.allows(provider));
        let errors: Diags = denied
            .map(|provider| locate(provider, self.error(provider)))
            .collect();
        if errors.has_errors() { Err(errors) } else { Ok(()) }
    }

    /// Whether runs may use this provider.
    pub fn allows(&self, provider: &Provider) -> bool {
        self.0.is_empty() || self.0.iter().any(|pattern| pattern.matches(provider))
    }

    fn error(&self, provider: &Provider) -> Diag {
        let patterns: Vec<String> = self.0.iter().map(Pattern::to_string).collect();
        let allowed = patterns.join(", ");
        let detail = format!(
            "The configuration or its state uses {provider}, but only these providers are allowed: {allowed}. Ask an \
             administrator to add it to --allowed-providers (providers.allowed in the chart)."
        );
        Diag::error("Provider not allowed", detail)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_provider_must_match_a_pattern_including_its_host() {
        let list = AllowedProviders(
            ["hashicorp/aws", "example.com/team/*"]
                .map(|text| text.parse().unwrap())
                .into(),
        );
        for (address, expected) in [
            ("hashicorp/aws", true),
            ("HashiCorp/AWS", true),
            ("example.com/team/anything", true),
            ("hashicorp/awscc", false),
            ("example.com/hashicorp/aws", false),
            ("team/anything", false),
        ] {
            let provider: Provider = address.parse().unwrap();
            assert_eq!(
                list.check([&provider].into_iter(), |_, error| error).is_ok(),
                expected,
                "{address}"
            );
            assert!(AllowedProviders::default().allows(&provider));
        }
    }
}
