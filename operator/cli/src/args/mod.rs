//! The commands and their arguments. The doc comments are the source of `--help` and `docs/reference/cli-reference.md`.
//!
//! | Module | Purpose |
//! |---|---|
//! | `run`, `preview` | The commands that plan, and the options of `plan -f` |
//! | `inspect` | The read-only commands, such as `show` and `validate` |
//! | `state`, `workspace`, `providers`, `sidecar` | The commands of the same names. `state` also has `taint` and `force-unlock` |
//! | `shared` | The arguments that several commands take |
//! | `normalize` | Converts Terraform-style arguments before clap parses them |

mod inspect;
mod normalize;
mod preview;
mod providers;
mod run;
mod shared;
mod sidecar;
mod state;
mod workspace;

use std::ffi::OsString;

use clap::{Parser, Subcommand};

pub(crate) use self::{
    inspect::{
        ConsoleArgs, GraphArgs, GraphFormat, OutputArgs, QueryArgs, ShowArgs, ValidateArgs, VersionArgs,
    },
    normalize::{Arguments, normalize_flags, not_unicode},
    preview::PreviewArgs,
    providers::{
        ProvidersArgs, ProvidersCommand, ProvidersLockArgs, ProvidersMirrorArgs, ProvidersUnpackArgs,
    },
    run::{ApplyArgs, ImportArgs, PlanArgs, PlanOptions, RefreshArgs},
    shared::{BackendArgs, DownloadArgs, LanguageArgs, RootArgs, RunArgs, TargetArgs, VariableArgs},
    sidecar::SidecarArgs,
    state::{
        ForceUnlockArgs, ListArgs, MoveArgs, PushArgs, RemoveArgs, ReplaceProviderArgs, ShowInstanceArgs,
        StateArgs, StateCommand, TaintArgs,
    },
    workspace::{
        DeleteWorkspaceArgs, NewWorkspaceArgs, SelectWorkspaceArgs, WorkspaceArgs, WorkspaceCommand,
    },
};

/// Plan and apply Terraform configurations, locally or as a Kubernetes operator.
#[derive(Parser)]
#[command(name = "ashlar", version = ashlar_command::VERSION, args_override_self = true)]
pub(crate) struct Cli {
    /// Disable colored output. A non-empty NO_COLOR environment variable has the same effect.
    #[arg(long, global = true)]
    pub(crate) no_color: bool,
    /// Show only warning summaries, unless there are errors.
    #[arg(long, global = true)]
    pub(crate) compact_warnings: bool,
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Preview the changes for a configuration, or for a Workspace manifest with -f.
    Plan(PlanArgs),
    /// Plan changes and apply them after approval.
    Apply(ApplyArgs),
    /// Destroy all managed resources after approval.
    Destroy(ApplyArgs),
    /// Evaluate expressions against the configuration and state.
    ///
    /// The console is interactive in a terminal. With piped input, it prints the result of the last expression.
    Console(ConsoleArgs),
    /// List the remote objects that match the list blocks in .tfquery.hcl files.
    Query(QueryArgs),
    /// Record the current attributes of remote objects in the state, without confirmation.
    Refresh(RefreshArgs),
    /// Import an existing remote object into the state.
    Import(ImportArgs),
    /// Show the current state, a state file or a saved plan.
    Show(ShowArgs),
    /// Print the root module's output values.
    Output(OutputArgs),
    /// List the providers that the configuration and state require.
    Providers(ProvidersArgs),
    /// Inspect or edit a local or in-cluster state without changing infrastructure.
    #[command(subcommand)]
    State(StateCommand),
    /// Mark a resource instance as tainted, so that the next plan replaces it.
    Taint(TaintArgs),
    /// Clear the tainted status of a resource instance.
    Untaint(TaintArgs),
    /// Release the lock that a command left on a state in a cluster. Make sure that the command has ended.
    ///
    /// Unlike `kubectl ashlar force-unlock`, this needs no Workspace and no operator. It updates the Lease with your own
    /// permissions. A local lock is released when its process exits.
    ForceUnlock(ForceUnlockArgs),
    /// Manage local Terraform workspaces (separate states for one configuration).
    #[command(subcommand)]
    Workspace(WorkspaceCommand),
    /// Check the configuration and its child modules without planning.
    Validate(ValidateArgs),
    /// Print the dependency graph.
    Graph(GraphArgs),
    /// Run the Kubernetes operator.
    Run(Box<ashlar_controller::OperatorArgs>),
    /// Execute one run. The operator starts this command in the Pods of its Jobs.
    #[command(hide = true)]
    Job(Box<ashlar_controller::OperatorArgs>),
    /// Fetch the plan for a check. The operator starts this command in the check's init container.
    #[command(hide = true)]
    FetchPlan(ashlar_controller::FetchPlanArgs),
    /// Serve the hosted web console. The chart runs this command if `console.enabled` is set.
    ServeConsole(Box<ashlar_console::HostedArgs>),
    /// Stop the operator's Pods. The chart runs this command before it is uninstalled.
    #[command(hide = true)]
    StopOperator(ashlar_controller::StopOperatorArgs),
    /// Check that providers can run on this node. `helm test` runs this command.
    #[command(hide = true)]
    CheckNode(CheckNodeArgs),
    /// Serve a provider at a fixed address, typically as a sidecar of the operator.
    ///
    /// Connections are neither authenticated nor encrypted, so any client can use the provider's credentials. Listen
    /// only on loopback or on a Unix socket in a private volume.
    Sidecar(SidecarArgs),
    /// Print the CustomResourceDefinitions as YAML.
    Crd,
    /// Print the versions of Ashlar and of the locked providers.
    Version(VersionArgs),
    /// An unsupported Terraform command, or a typo.
    #[command(external_subcommand)]
    Other(Vec<OsString>),
}

#[derive(clap::Args)]
pub(crate) struct CheckNodeArgs {
    /// Fail if providers cannot run in the sandbox.
    #[arg(long)]
    pub(crate) require_fence: bool,
    /// Fail if local-exec cannot run in the sandbox.
    #[arg(long)]
    pub(crate) allow_local_exec: bool,
}

impl Command {
    /// Whether the command prints all of its output as a stream of JSON messages.
    pub(crate) fn is_json(&self) -> bool {
        match self {
            Self::Plan(args) => args.json,
            Self::Apply(args) | Self::Destroy(args) => args.json,
            Self::Refresh(args) => args.json,
            Self::Query(args) => args.json,
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn incompatible_options_are_rejected() {
        let check = |arguments: &str, destroy: bool, is_valid: bool| {
            let words = format!("ashlar plan {arguments}");
            let parsed = Cli::try_parse_from(words.split_whitespace());
            let Ok(Cli {
                command: Command::Plan(args),
                ..
            }) = parsed
            else {
                panic!("{words}");
            };
            assert_eq!(args.options.conflict(destroy).is_none(), is_valid, "{words}");
        };
        check("", true, true);
        check("--refresh-only", false, true);
        check("--refresh-only", true, false);
        check("--minimal-refresh", true, true);
        check("--minimal-refresh --replace a.b", false, true);
        check("--minimal-refresh --refresh-only", false, false);
        check("--minimal-refresh --refresh=false", false, false);
        check("--minimal-refresh --invoke action.a.b", false, false);
        check("--refresh-only --refresh=false", false, false);
        check("--refresh-only --refresh=true", false, true);
        check("--refresh-only --replace a.b", false, false);
        check("--replace a.b", true, false);
        check("--replace a.b", false, true);
    }

    #[test]
    fn refresh_accepts_no_plan_or_approval() {
        let parses = |words: &str| Cli::try_parse_from(words.split_whitespace()).is_ok();
        assert!(parses("ashlar refresh --var a=b --target a.b --parallelism 3"));
        for extra in [
            "plan",
            "--approve sha256:x",
            "--auto-approve",
            "--invoke action.a.b",
            "--replace a.b",
        ] {
            assert!(!parses(&format!("ashlar refresh {extra}")), "{extra}");
        }
        assert!(parses("ashlar apply --var a=b --var-file c plan"));
        assert!(!parses("ashlar import --replace a.b a.b id"));
    }

    #[test]
    fn terraform_style_options_are_accepted() {
        let parse = |arguments: &str| {
            let words = format!("ashlar plan {arguments}");
            let raw = words.split_whitespace().map(OsString::from).collect();
            let words = Arguments::expand(raw, |_| None).unwrap().words;
            match Cli::try_parse_from(words) {
                Ok(Cli {
                    command: Command::Plan(args),
                    ..
                }) => Some(args),
                _ => None,
            }
        };
        let parsed =
            parse("-refresh=false -parallelism=3 -target=module.m[0] -target a.b -replace=a.b[0]").unwrap();
        assert!(!parsed.options.refresh);
        assert_eq!(parsed.run.parallelism, 3);
        let targets: Vec<String> = parsed
            .options
            .targeting
            .targets
            .iter()
            .map(ToString::to_string)
            .collect();
        assert_eq!(targets, ["module.m[0]", "a.b"]);
        assert!(parse("-refresh").unwrap().options.refresh);
        assert!(parse("").unwrap().options.refresh);
        assert_eq!(
            parse("-exclude=data.a.b")
                .unwrap()
                .options
                .targeting
                .excludes
                .len(),
            1
        );
        for invalid in [
            "-refresh=maybe",
            "-replace=data.a.b",
            "-target=a",
            "-target=a.b -exclude=a.c",
        ] {
            assert!(parse(invalid).is_none(), "{invalid}");
        }
    }

    #[test]
    fn a_state_is_selected_by_directory_or_by_namespace_and_suffix() {
        Cli::command().debug_assert();
        let check = |arguments: &str, expected: bool| {
            let words = format!("ashlar state {arguments}");
            let parsed = Cli::try_parse_from(words.split_whitespace());
            assert_eq!(parsed.is_ok(), expected, "{arguments}");
        };
        check("pull", true);
        check("list --dir x", true);
        check("pull --namespace n --suffix s", true);
        check("pull --namespace n --workspace w --suffix s", true);
        check("pull --namespace n", false);
        check("pull --suffix s", false);
        check("pull --workspace w", false);
        check("pull --dir x --namespace n --suffix s", false);
    }
}
