//! Arguments of the commands that plan: `plan`, `apply`, `destroy`, `refresh` and `import`.

use std::path::PathBuf;

use ashlar_addr::{ActionInstance, Mode, ParseError, ResourceInstance};
use clap::{ArgAction, Args};

use super::{
    preview::PreviewArgs,
    shared::{RunArgs, TargetArgs, parse_bool},
};

/// Options that determine the content of a plan.
#[derive(Args)]
pub(crate) struct PlanOptions {
    /// Read remote objects before planning. Set to false to plan against the stored state only.
    #[arg(
        long,
        value_name = "BOOL",
        default_value = "true",
        default_missing_value = "true",
        num_args = 0..=1,
        require_equals = true,
        value_parser = parse_bool,
        action = ArgAction::Set
    )]
    pub(crate) refresh: bool,
    /// Plan to record drift in the state without changing infrastructure.
    #[arg(long)]
    pub(crate) refresh_only: bool,
    /// Read a remote object only if the plan would update or replace it. Drift in other objects is not detected.
    #[arg(long)]
    pub(crate) minimal_refresh: bool,
    /// Force replacement of this resource instance. Repeatable.
    #[arg(long = "replace", value_name = "ADDRESS", value_parser = parse_managed_instance)]
    pub(crate) replace: Vec<ResourceInstance>,
    /// Invoke only this action, without changing resources.
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) invoke: Option<ActionInstance>,
    /// Defer resources that cannot be planned yet, and their dependents, to a later run. This covers an unknown count
    /// or for_each, and changes that a provider defers.
    #[arg(long, conflicts_with = "invoke")]
    pub(crate) allow_deferral: bool,
    #[command(flatten)]
    pub(crate) targeting: TargetArgs,
    /// Set by the `refresh` command, which also works without configuration files.
    #[arg(skip)]
    pub(crate) is_refresh: bool,
}

fn parse_managed_instance(text: &str) -> Result<ResourceInstance, String> {
    let instance: ResourceInstance = text.parse().map_err(|error: ParseError| error.to_string())?;
    match instance.resource.resource.mode {
        Mode::Managed => Ok(instance),
        Mode::Data | Mode::Ephemeral | Mode::List => {
            Err("only instances of managed resources can be replaced".to_owned())
        }
    }
}

impl PlanOptions {
    /// The options of a normal plan with these targets.
    pub(crate) fn with_targets(targeting: TargetArgs) -> Self {
        Self {
            refresh: true,
            refresh_only: false,
            minimal_refresh: false,
            replace: Vec::new(),
            invoke: None,
            allow_deferral: false,
            targeting,
            is_refresh: false,
        }
    }

    /// Returns an error message if the options are incompatible.
    ///
    /// Behavior reference: Terraform `internal/command/arguments/extended.go`.
    pub(crate) fn conflict(&self, destroy: bool) -> Option<&'static str> {
        let Self {
            refresh_only,
            refresh,
            replace,
            invoke,
            ..
        } = self;
        if *refresh_only && destroy {
            Some(
                "--refresh-only cannot be combined with destroy mode, because a refresh-only plan does not \
                 change infrastructure.",
            )
        } else if *refresh_only && !*refresh {
            Some("--refresh-only cannot be combined with --refresh=false. Remove one of the options.")
        } else if *refresh_only && !replace.is_empty() {
            Some(
                "--refresh-only cannot be combined with --replace, because a refresh-only plan does not \
                 change infrastructure.",
            )
        } else if invoke.is_some() && (destroy || !replace.is_empty()) {
            Some(
                "--invoke cannot be combined with destroy mode or --replace. Invoke the action in a \
                 separate run.",
            )
        } else if destroy && !replace.is_empty() {
            Some(
                "--replace cannot be combined with destroy mode, because a destroy plan does not create \
                 resources.",
            )
        } else if self.minimal_refresh && (*refresh_only || invoke.is_some()) {
            Some(
                "--minimal-refresh cannot be combined with --refresh-only or --invoke, because those plans \
                 have no resource changes. Remove one of the options.",
            )
        } else if self.minimal_refresh && !*refresh {
            Some("--minimal-refresh cannot be combined with --refresh=false. Remove one of the options.")
        } else {
            None
        }
    }
}

/// `ashlar plan`
#[derive(Args)]
pub(crate) struct PlanArgs {
    #[command(flatten)]
    pub(crate) run: RunArgs,
    #[command(flatten)]
    pub(crate) options: PlanOptions,
    /// Plan to destroy all managed resources.
    #[arg(long)]
    pub(crate) destroy: bool,
    /// Generate resource blocks for import targets that have none, and write them to this new file.
    #[arg(long, value_name = "FILE", conflicts_with = "allow_deferral")]
    pub(crate) generate_config_out: Option<PathBuf>,
    /// Exit with status 0 for no changes, 1 for errors and 2 for changes.
    #[arg(long)]
    pub(crate) detailed_exitcode: bool,
    /// Compare the plan with this output of `terraform show -json`, masking sensitive values. Exit with status 0 if the
    /// changes are the same, 1 for errors and 2 if they differ.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["detailed_exitcode", "refresh_only"])]
    pub(crate) compare: Option<PathBuf>,
    /// Save the plan for `ashlar apply FILE` or `ashlar show FILE`. The file contains unencrypted sensitive values.
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
    /// Print JSON messages, one per line, in Terraform's machine-readable UI format. Disables prompts.
    #[arg(long)]
    pub(crate) json: bool,
    /// Also print the apply steps in order, with their dependencies. A `settle` step waits for all instances of a resource.
    #[arg(long)]
    pub(crate) steps: bool,
    #[command(flatten)]
    pub(crate) preview: PreviewArgs,
}

/// `ashlar apply`, `ashlar destroy`
#[derive(Args)]
pub(crate) struct ApplyArgs {
    #[command(flatten)]
    pub(crate) run: RunArgs,
    #[command(flatten)]
    pub(crate) options: PlanOptions,
    /// Print JSON messages, one per line, in Terraform's machine-readable UI format. Disables prompts.
    #[arg(long)]
    pub(crate) json: bool,
    /// Plan to destroy all managed resources.
    #[arg(long)]
    pub(crate) destroy: bool,
    /// Apply only if the plan has this digest: the full `sha256:...` value that `ashlar plan` printed.
    #[arg(long, value_name = "DIGEST", conflicts_with = "auto_approve")]
    pub(crate) approve: Option<String>,
    /// Skip the approval prompt.
    #[arg(long)]
    pub(crate) auto_approve: bool,
    /// Accepted for compatibility with OpenTofu. A destroy that forgets objects succeeds without this option too.
    #[arg(long = "suppress-forget-errors")]
    pub(crate) _suppress_forget_errors: bool,
    /// Saved plan from `ashlar plan --out` to apply without a prompt. Plans do not store ephemeral variables, so set
    /// those again.
    #[arg(value_name = "FILE", conflicts_with_all = ["replace", "invoke", "targets", "excludes", "refresh_only", "approve"])]
    pub(crate) plan: Option<PathBuf>,
}

/// `ashlar refresh`
#[derive(Args)]
pub(crate) struct RefreshArgs {
    #[command(flatten)]
    run: RunArgs,
    #[command(flatten)]
    targeting: TargetArgs,
    /// Defer resources that cannot be planned yet, and their dependents, to a later run. This covers an unknown count
    /// or for_each, and changes that a provider defers.
    #[arg(long)]
    allow_deferral: bool,
    /// Print JSON messages, one per line, in Terraform's machine-readable UI format. Disables prompts.
    #[arg(long)]
    pub(crate) json: bool,
}

impl RefreshArgs {
    /// Converts the command to the equivalent `apply --refresh-only --auto-approve`.
    pub(crate) fn into_apply(self) -> ApplyArgs {
        let Self {
            run,
            targeting,
            allow_deferral,
            json,
        } = self;
        ApplyArgs {
            run,
            options: PlanOptions {
                refresh_only: true,
                is_refresh: true,
                allow_deferral,
                ..PlanOptions::with_targets(targeting)
            },
            json,
            destroy: false,
            approve: None,
            auto_approve: true,
            _suppress_forget_errors: false,
            plan: None,
        }
    }
}

/// `ashlar import`
#[derive(Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    pub(crate) run: RunArgs,
    /// Address of the resource instance to import into. Its resource block must exist.
    pub(crate) address: ResourceInstance,
    /// Provider-specific ID of the remote object.
    #[arg(allow_hyphen_values = true)]
    pub(crate) id: String,
}
