//! The options that select an environment, and the placeholders that let one value serve many root modules.

use std::collections::BTreeSet;

use anyhow::{bail, ensure};

use crate::{
    create::{
        answer::option,
        backend,
        checkout::{Checkout, file_name, parent},
        glob,
        infer::FileKind,
        words::{is_listed, words},
    },
    generated::relative_path,
};

pub(in crate::create) const ENVIRONMENT: &str = "{environment}";

#[derive(Clone, clap::Args)]
#[command(next_help_heading = "Environment options")]
pub(in crate::create) struct EnvironmentArgs {
    /// Variable file, relative to each root module or to the current directory. Repeat for several; later files take precedence.
    #[arg(long, value_name = "FILE")]
    pub(super) var_file: Vec<String>,
    /// Backend file, relative like --var-file, or one setting, as for `terraform init`. Credentials are rejected. Repeat for several.
    ///
    /// If a script generates the backend block, name its type with `type=TYPE`.
    #[arg(long, value_name = "FILE|NAME=VALUE")]
    pub(super) backend_config: Vec<String>,
    /// Terraform workspace, as `terraform workspace list` shows it. Required if the checkout has selected one other than `default`.
    ///
    /// With --recursive, a comma-separated list prints a Workspace for each.
    #[arg(long, value_name = "NAME")]
    pub(in crate::create) terraform_workspace: Option<String>,
    /// With --recursive, print only these environments of each root module. They are the values of `{environment}`.
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', requires = "recursive")]
    pub(in crate::create) environment: Vec<String>,
    /// Do not look for variable files and backend files.
    #[arg(long)]
    pub(super) no_detect: bool,
}

impl EnvironmentArgs {
    pub(super) fn backend_files(&self) -> impl Iterator<Item = &String> {
        self.backend_config.iter().filter(|value| !value.contains('='))
    }

    pub(super) fn files(&self) -> impl Iterator<Item = &String> {
        self.var_file.iter().chain(self.backend_files())
    }

    /// The type of backend for a module without a backend block.
    pub(in crate::create) fn backend_type(&self) -> anyhow::Result<Option<String>> {
        let ty = self
            .backend_config
            .iter()
            .find_map(|value| value.strip_prefix(backend::TYPE_OPTION));
        ensure!(
            ty.is_none_or(|ty| backend::is_readable(Some(ty)) && ty != "cloud"),
            "--backend-config type= expects s3, gcs, azurerm, http, kubernetes or remote."
        );
        Ok(ty.map(str::to_owned))
    }

    /// Whether the options determine the files of this kind.
    pub(super) fn declares(&self, kind: FileKind) -> bool {
        self.no_detect
            || match kind {
                FileKind::Variables => !self.var_file.is_empty(),
                FileKind::Backend => self.backend_files().next().is_some(),
            }
    }

    pub(in crate::create) fn values(&self) -> impl Iterator<Item = &String> {
        self.var_file
            .iter()
            .chain(&self.backend_config)
            .chain(&self.terraform_workspace)
    }

    /// Checks what does not depend on a module, so that a mistake is reported once.
    pub(in crate::create) fn check(&self) -> anyhow::Result<()> {
        self.backend_type()?;
        for (position, value) in (1..).zip(&self.backend_config) {
            if let Some((name, value)) = value.split_once('=').filter(|(name, _)| *name != "type") {
                backend::check_setting(name.trim(), value, position)?;
            }
        }
        for name in &self.environment {
            ensure!(
                !words(name).is_empty() && !name.contains(['/', '{']),
                "--environment expects names such as dev,prod, without slashes."
            );
        }
        Ok(())
    }

    pub(in crate::create) fn expand(&self, placeholders: &Placeholders) -> anyhow::Result<Self> {
        let mut args = self.clone();
        for value in args
            .var_file
            .iter_mut()
            .chain(&mut args.backend_config)
            .chain(&mut args.terraform_workspace)
        {
            *value = placeholders.expand(value)?;
        }
        Ok(args)
    }

    /// Removes the backend options that do not apply to this type of backend, and describes each.
    pub(in crate::create) fn remove_inapplicable(&mut self, ty: Option<&str>) -> Vec<String> {
        let inapplicable = self
            .backend_config
            .extract_if(.., |value| match value.split_once('=') {
                Some(("type", value)) => ty != Some(value),
                Some((name, value)) => !ty.is_some_and(|ty| backend::is_public(ty, name.trim(), value)),
                None => !backend::is_readable(ty),
            });
        inapplicable
            .map(|value| value.split('=').next().unwrap_or_default().to_owned())
            .collect()
    }

    /// The options other than `--environment`, for another command.
    pub(in crate::create) fn repeat(&self) -> Vec<String> {
        let mut options = Vec::from_iter(self.no_detect.then(|| "--no-detect".to_owned()));
        options.extend(self.var_file.iter().map(|value| option("--var-file", value)));
        options.extend(
            self.backend_config
                .iter()
                .map(|value| option("--backend-config", value)),
        );
        options.extend(
            self.terraform_workspace
                .iter()
                .map(|value| option("--terraform-workspace", value)),
        );
        options
    }

    /// The values of `{environment}` for which one of the files exists, or `None` if no file has that placeholder.
    pub(super) fn environments_with_files(
        &self,
        root: &Checkout,
    ) -> anyhow::Result<Option<BTreeSet<String>>> {
        let placeholders = Placeholders {
            path: &root.path,
            environment: Some(ENVIRONMENT),
        };
        let files: Vec<_> = self
            .files()
            .map(|file| placeholders.expand(file))
            .collect::<Result<_, _>>()?;
        let (patterns, fixed): (Vec<_>, Vec<_>) = files.iter().partition(|file| file.contains(ENVIRONMENT));
        let fixed: BTreeSet<_> = fixed.into_iter().flat_map(|file| root.readings(file)).collect();

        let mut names = BTreeSet::new();
        for pattern in patterns.iter().flat_map(|pattern| root.readings(pattern)) {
            let Some(expression) = glob::compile(pattern.split(ENVIRONMENT), "([^/]+)") else {
                continue;
            };
            let files = root.repository.files.iter().filter(|file| !fixed.contains(*file));
            names.extend(files.filter_map(|file| {
                let name = expression.captures(file)?.get(1)?.as_str();
                (pattern.replace(ENVIRONMENT, name) == *file).then(|| name.to_owned())
            }));
        }
        if self.environment.is_empty() {
            names.retain(|name| {
                !words(name)
                    .iter()
                    .any(|word| is_listed("example sample template", word))
            });
        }
        Ok((!patterns.is_empty()).then_some(names))
    }
}

/// The values of the placeholders for one Workspace.
pub(in crate::create) struct Placeholders<'a> {
    /// The directory of the root module or unit, relative to the root of the repository.
    pub(in crate::create) path: &'a str,
    pub(in crate::create) environment: Option<&'a str>,
}

impl Placeholders<'_> {
    /// Replaces each placeholder. Other text in braces, such as the object `{name="a"}`, is unchanged.
    pub(in crate::create) fn expand(&self, text: &str) -> anyhow::Result<String> {
        self.expand_where(text, |_| true)
    }

    /// Like [`Self::expand`], for a value in which an unknown name in braces is ordinary text.
    pub(in crate::create) fn expand_known(&self, text: &str) -> anyhow::Result<String> {
        self.expand_where(text, |name| {
            is_listed("directory environment parent path", name) || name.starts_with("path:")
        })
    }

    fn expand_where(&self, text: &str, is_placeholder: fn(&str) -> bool) -> anyhow::Result<String> {
        let mut parts = text.split('{');
        let mut expanded = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let is_name = |name: &str| {
                name.starts_with(|first: char| first.is_ascii_lowercase())
                    && name
                        .bytes()
                        .all(|byte| byte.is_ascii_alphanumeric() || byte == b':')
            };
            match part
                .split_once('}')
                .filter(|(name, _)| is_name(name) && is_placeholder(name) && !expanded.ends_with(['$', '{']))
            {
                Some((name, rest)) => expanded.extend([&self.value(name)?, rest]),
                None => expanded.extend(["{", part]),
            }
        }
        Ok(expanded)
    }

    fn value(&self, name: &str) -> anyhow::Result<String> {
        let skipped = name.strip_prefix("path:").and_then(|count| count.parse().ok());
        let value = match (name, skipped) {
            ("environment", _) => match self.environment {
                Some(name) => name.to_owned(),
                None => bail!(
                    "No file shows an environment for {ENVIRONMENT}. Pass --environment, or --exclude this directory."
                ),
            },
            ("directory", _) => file_name(self.path).to_owned(),
            ("parent", _) => file_name(parent(self.path)).to_owned(),
            ("path", _) => self.path.to_owned(),
            (_, Some(count)) => Vec::from_iter(self.path.split('/').skip(count)).join("/"),
            _ => bail!(
                "An option has an unknown placeholder. Use {ENVIRONMENT}, {{directory}}, {{parent}}, {{path}} or {{path:N}}."
            ),
        };
        ensure!(
            !value.is_empty(),
            "{{{name}}} is empty for this directory. Pass it in a separate command."
        );
        Ok(value)
    }

    /// Checks the placeholders of a value without a module.
    pub(in crate::create) fn check(text: &str) -> anyhow::Result<()> {
        let placeholders = Placeholders {
            path: &["a"; 32].join("/"),
            environment: Some("a"),
        };
        placeholders.expand(text).map(drop)
    }

    /// Reverses [`Self::expand`] for a file that is relative to the module, so that similar modules get the same option.
    pub(super) fn generalize(&self, file: &str) -> String {
        let mut pattern = relative_path(self.path, &format!("{}/{file}", self.path));
        for (value, placeholder) in [
            (self.environment, ENVIRONMENT),
            (Some(file_name(self.path)), "{directory}"),
        ] {
            let Some(value) = value.filter(|value| !value.is_empty()) else {
                continue;
            };
            let is_boundary = |next: Option<char>| next.is_none_or(|next| "/.-_".contains(next));
            let whole: Vec<_> = pattern
                .rmatch_indices(value)
                .map(|(start, _)| start..start + value.len())
                .filter(|range| is_boundary(pattern[..range.start].chars().next_back()))
                .filter(|range| is_boundary(pattern[range.end..].chars().next()))
                .collect();
            for range in whole {
                pattern.replace_range(range, placeholder);
            }
        }
        pattern
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLACEHOLDERS: Placeholders = Placeholders {
        path: "live/shop/net",
        environment: Some("prod"),
    };

    #[test]
    fn placeholders_are_replaced_and_other_braces_are_kept() {
        for (text, expected) in [
            ("{path}/{environment}", Some("live/shop/net/prod")),
            ("{path:1},{parent}-{directory}", Some("shop/net,shop-net")),
            (
                "w={name=\"{directory}\"} ${a} {} {",
                Some("w={name=\"net\"} ${a} {} {"),
            ),
            ("{env}", None),
            ("{path:3}", None),
        ] {
            assert_eq!(PLACEHOLDERS.expand(text).ok().as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn only_whole_words_become_placeholders() {
        let pattern = PLACEHOLDERS.generalize("../production/prod/net-prod.network");
        assert_eq!(
            pattern,
            "../production/{environment}/{directory}-{environment}.network"
        );
    }
}
