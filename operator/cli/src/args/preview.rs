//! Options of `ashlar plan -f`.

use std::path::PathBuf;

use clap::Args;

/// Options that the manifest replaces, or that would write a file.
const CONFLICTS: [&str; 18] = [
    "dir",
    "vars",
    "var_files",
    "dialect",
    "required_version",
    "parallelism",
    "refresh",
    "refresh_only",
    "minimal_refresh",
    "replace",
    "invoke",
    "allow_deferral",
    "targets",
    "excludes",
    "destroy",
    "out",
    "compare",
    "generate_config_out",
];

/// Selects the Workspace, source and state to preview.
#[derive(Args, Default, PartialEq)]
#[command(next_help_heading = "Workspace preview")]
pub(crate) struct PreviewArgs {
    /// Preview the Workspace in this YAML file, or `-` for standard input. Repeat to supply its ConfigMaps and
    /// Secrets. Variables and plan options come from the manifest, and the plan cannot be saved.
    #[arg(short = 'f', long = "filename", alias = "f", value_name = "FILE", conflicts_with_all = CONFLICTS)]
    pub(crate) filenames: Vec<PathBuf>,
    /// Workspace to preview if the files contain several, as NAME or NAMESPACE/NAME.
    #[arg(long)]
    pub(crate) name: Option<String>,
    /// Root of a local checkout to preview instead of the git, OCI or Flux source. Required for Flux sources.
    #[arg(long, value_name = "DIR")]
    pub(crate) source_dir: Option<PathBuf>,
    /// Preview against this state file instead of an empty state.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["namespace", "suffix"])]
    pub(crate) state: Option<PathBuf>,
    /// Preview against a state Secret in this namespace, using the current kubeconfig context. Requires --suffix.
    #[arg(long, requires = "suffix")]
    pub(crate) namespace: Option<String>,
    /// Name suffix of the state Secret to preview against: `network` for `tfstate-default-network`.
    #[arg(long, requires = "namespace")]
    pub(crate) suffix: Option<String>,
}

impl PreviewArgs {
    /// Whether any preview option is set. Clap's `requires` cannot enforce `-f`, because clap waives a required
    /// option when a conflicting one is present.
    pub(crate) fn is_requested(&self) -> bool {
        *self != Self::default()
    }
}
