//! Summarizes any directory with configuration files, even invalid ones.
//!
//! `create` uses an outline where it does not need a complete `RootModule`: to distinguish root modules from child
//! modules, and to find what the local child modules of a root module need.

use std::collections::BTreeSet;

use ashlar_config::{Files, Module, read_root, unmet_version_constraints};
use ashlar_diag::Sources;
use ashlar_eval::evaluate_constant;
use ashlar_value::Dialect;

/// The facts about a module that determine whether it is a root module, and what its Workspace needs.
#[derive(Default)]
pub(super) struct Outline {
    pub(super) is_valid: bool,
    /// Whether the module has a `backend` or `cloud` block.
    pub(super) has_backend: bool,
    pub(super) configures_providers: bool,
    /// Whether the module has a resource, a module call or an output.
    pub(super) has_content: bool,
    pub(super) has_variables: bool,
    pub(super) requires_variables: bool,
    /// Whether the module mentions `terraform.workspace` or `tofu.workspace`.
    pub(super) reads_workspace: bool,
    /// Whether a child module comes from SSH or from HCP Terraform's private registry.
    pub(super) calls_private_modules: bool,
    pub(super) uses_local_exec: bool,
    /// The paths of the local child modules, relative to this one.
    pub(super) calls: BTreeSet<String>,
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

        Self {
            is_valid: true,
            has_backend: module.backend.is_some() || module.cloud.is_some(),
            configures_providers: !module.providers.is_empty(),
            has_content: !(module.resources.is_empty()
                && module.calls.is_empty()
                && module.outputs.is_empty()),
            has_variables: !module.variables.is_empty(),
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
            pins: pins.collect(),
        }
    }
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
