//! Summarizes any directory with configuration files, even invalid ones.
//!
//! `create` uses an outline where it does not need a complete `RootModule`: to distinguish root modules from child
//! modules, and to find what the local child modules of a root module need.

use std::collections::BTreeSet;

use ashlar_addr::Mode;
use ashlar_config::{Files, Module, read_root, unmet_version_constraints};
use ashlar_diag::Sources;
use ashlar_eval::evaluate_constant;
use ashlar_value::Dialect;

use super::{needs::Usage, values::first_error};

/// The facts about a module that determine whether it is a root module, and what its Workspace needs.
#[derive(Default)]
pub(super) struct Outline {
    pub(super) is_valid: bool,
    /// The first error of an invalid module.
    pub(super) error: Option<String>,
    /// Whether the module has a `backend` or `cloud` block.
    pub(super) has_backend: bool,
    pub(super) configures_providers: bool,
    /// Whether the module has a resource, a module call or an output.
    pub(super) has_content: bool,
    /// Like `has_content`, but data sources do not count.
    pub(super) manages: bool,
    /// Whether the directory only has declarations that other modules share, such as variables and provider blocks.
    pub(super) only_declares: bool,
    pub(super) variables: BTreeSet<String>,
    pub(super) requires_variables: bool,
    /// Whether the module mentions `terraform.workspace` or `tofu.workspace`.
    pub(super) reads_workspace: bool,
    /// Whether a child module comes from SSH or from HCP Terraform's private registry.
    pub(super) calls_private_modules: bool,
    pub(super) uses_local_exec: bool,
    /// The paths of the local child modules, relative to this one.
    pub(super) calls: BTreeSet<String>,
    /// The local paths in all `source` arguments, including those in comments.
    pub(super) mentioned: BTreeSet<String>,
    pub(super) usage: Usage,
    /// The `required_version` constraints that exclude every Terraform or OpenTofu release that Ashlar implements, as
    /// `FILE:LINE (CONSTRAINT)`.
    pub(super) pins: Vec<String>,
}

impl Outline {
    pub(super) fn parse(files: &Files, dialect: Dialect) -> Self {
        let mut sources = Sources::new();
        let (module, diags) = read_root(files, dialect, &mut sources);
        Self {
            is_valid: !diags.has_errors(),
            error: first_error(&diags, &sources),
            ..Self::new(&module, files, &sources)
        }
    }

    pub(super) fn new(module: &Module, files: &Files, sources: &Sources) -> Self {
        let addresses = module.calls.values().filter_map(|call| {
            let (value, _) = evaluate_constant(call.source.as_ref()?);
            Some(value.as_str()?.replace('\\', "/"))
        });
        let (calls, remote): (BTreeSet<_>, BTreeSet<_>) =
            addresses.partition(|address| matches!(address.split('/').next(), Some("." | "..")));
        let pins = unmet_version_constraints(module).filter_map(|(constraints, span)| {
            let range = sources.resolve(*span)?;
            Some(format!("{}:{} ({constraints})", range.file, range.start.line))
        });

        let has_backend = module.backend.is_some() || module.cloud.is_some();
        let manages = module
            .resources
            .keys()
            .any(|resource| resource.mode == Mode::Managed)
            || !(module.calls.is_empty() && module.outputs.is_empty());
        let is_blank = module.variables.is_empty()
            && module.providers.is_empty()
            && module.locals.is_empty()
            && module.resources.is_empty();

        Self {
            is_valid: true,
            error: None,
            has_backend,
            manages,
            only_declares: !has_backend && !manages && !is_blank,
            configures_providers: !module.providers.is_empty(),
            has_content: !(module.resources.is_empty()
                && module.calls.is_empty()
                && module.outputs.is_empty()),
            variables: module.variables.keys().map(ToString::to_string).collect(),
            requires_variables: module
                .variables
                .values()
                .any(|variable| variable.default.is_none()),
            reads_workspace: files.iter().any(|(_, text)| mentions_workspace(text)),
            calls_private_modules: remote.iter().any(|address| is_private(address)),
            uses_local_exec: module
                .provisioners()
                .any(|provisioner| &*provisioner.kind == "local-exec"),
            calls,
            mentioned: files.iter().flat_map(|(_, text)| local_sources(text)).collect(),
            usage: Usage::new(module),
            pins: pins.collect(),
        }
    }
}

fn local_sources(text: &str) -> impl Iterator<Item = String> {
    text.lines().filter_map(|line| {
        let (_, value) = line.split_once("source")?;
        let path = value
            .trim_start()
            .strip_prefix('=')?
            .trim_start()
            .strip_prefix('"')?
            .split('"')
            .next()?;
        path.starts_with('.').then(|| path.to_owned())
    })
}

fn mentions_workspace(text: &str) -> bool {
    let mentions = |text: &str| text.contains("terraform.workspace") || text.contains("tofu.workspace");
    let is_comment = |line: &str| line.starts_with('#') || line.starts_with("//");
    mentions(text)
        && text
            .lines()
            .any(|line| mentions(line) && !is_comment(line.trim_start()))
}

fn is_private(address: &str) -> bool {
    let address = address.trim_start_matches("git::");
    ["git@", "ssh://", "app.terraform.io/"]
        .iter()
        .any(|start| address.starts_with(start))
}
