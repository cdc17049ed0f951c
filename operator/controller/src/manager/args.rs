//! The flags of `ashlar run`.

use std::{collections::BTreeMap, net::SocketAddr, num::NonZeroU32, path::PathBuf, time::Duration};

use ashlar_addr::Provider;
use ashlar_controller_reconciler::{
    cluster::inputs::service_accounts::ServiceAccountMode, resolve::execution::JobMode,
};
use ashlar_provider::{CgroupLimits, ProcessLimits, Sidecar, WarmLimits};
use ashlar_sources::Limits;

use super::evaluation::EvaluationArgs;

/// The format of log lines.
#[derive(clap::ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogFormat {
    /// One JSON object per line.
    Json,
    /// Human-readable text.
    Text,
}

/// Run the Kubernetes operator.
#[derive(clap::Args, Clone, Debug)]
pub struct OperatorArgs {
    /// Namespace to watch. Repeat for several. By default, all namespaces are watched.
    #[arg(long = "namespace", env = "ASHLAR_NAMESPACES", value_delimiter = ',')]
    pub namespaces: Vec<String>,
    /// Namespace of the operator's key Secret and of the Leases that show which replicas are alive.
    #[arg(long, env = "ASHLAR_OPERATOR_NAMESPACE", default_value = "ashlar-system")]
    pub operator_namespace: String,
    /// Name of the Secret with the key that encrypts stored plans. It is created if it does not exist.
    #[arg(long, env = "ASHLAR_KEY_SECRET", default_value = "ashlar-key")]
    pub key_secret: String,
    /// Filesystem mirror of provider packages. Repeat for several; they are searched in order.
    #[arg(long = "mirror", env = "ASHLAR_PLUGIN_MIRROR", value_delimiter = ':')]
    pub mirrors: Vec<PathBuf>,
    /// Cache directory for providers and sources. Its file system must allow execution.
    #[arg(long, env = "ASHLAR_CACHE_DIR", default_value = "/tmp/ashlar/cache")]
    pub cache_dir: PathBuf,
    /// Directory for the temporary files of runs and providers. Keep the path short, because it holds Unix sockets.
    #[arg(long, env = "ASHLAR_WORK_DIR", default_value = "/tmp/ashlar/work")]
    pub work_dir: PathBuf,
    /// Additional directory that the providers of all Workspaces can write to. Repeat for several.
    #[arg(long = "writable", env = "ASHLAR_WRITABLE", value_delimiter = ':')]
    pub writable: Vec<PathBuf>,
    /// Additional directory that the providers of all Workspaces can read and run programs from. Repeat for several.
    #[arg(long = "read-only", env = "ASHLAR_READ_ONLY", value_delimiter = ':')]
    pub read_only: Vec<PathBuf>,
    /// Maximum number of concurrent plans. Namespaces that are below their share of a concurrency limit can together
    /// exceed it by up to four runs, unless it is 1.
    #[arg(long, env = "ASHLAR_CONCURRENCY_PLAN", default_value_t = 8, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub concurrency_plan: u16,
    /// Maximum number of periodic checks that run in addition to `--concurrency-plan` while CPU and memory are free.
    /// The default is four times that value, or 0 if it is below 8.
    #[arg(long, env = "ASHLAR_CONCURRENCY_CHECK", value_parser = clap::value_parser!(u16).range(0..=4000))]
    pub concurrency_check: Option<u16>,
    /// Maximum number of concurrent applies.
    /// Namespaces below their share can exceed it, as with `--concurrency-plan`.
    #[arg(long, env = "ASHLAR_CONCURRENCY_APPLY", default_value_t = 8, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub concurrency_apply: u16,
    /// Maximum number of concurrent previews of pull requests, in addition to plans.
    /// Namespaces below their share can exceed it, as with `--concurrency-plan`.
    #[arg(long, env = "ASHLAR_CONCURRENCY_PREVIEW", default_value_t = 4, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub concurrency_preview: u16,
    /// Seconds that provider operations may continue after a run is cancelled. Providers are asked to stop after half
    /// of this time and are killed when it expires. Unfinished changes are reported as uncertain.
    #[arg(long, env = "ASHLAR_PROVIDER_GRACE", default_value_t = 300)]
    pub provider_grace: u32,
    /// Maximum number of concurrent source downloads, and of state replica checks.
    /// Namespaces below their share can exceed it, as with `--concurrency-plan`.
    #[arg(long, env = "ASHLAR_CONCURRENCY_FETCH", default_value_t = 4, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub concurrency_fetch: u16,
    /// Source download settings.
    #[command(flatten)]
    pub sources: SourceArgs,
    /// Provider sidecars, as a JSON object keyed by provider source address. Each entry has `network` (unix or tcp),
    /// `address`, `protocol` (5 or 6) and `version`. Optionally, `namespaces` restricts its use, and `remote: true`
    /// allows an address on another host.
    #[arg(long, env = "ASHLAR_SIDECARS", default_value = "{}")]
    pub sidecars: String,
    /// Limits for provider processes.
    #[command(flatten)]
    pub processes: ProcessArgs,
    /// Limits on evaluation.
    #[command(flatten)]
    pub evaluation: EvaluationArgs,
    /// Reuse of provider processes.
    #[command(flatten)]
    pub warm: WarmArgs,
    /// Address that serves Prometheus metrics (/metrics), such as 0.0.0.0:8080. Disabled by default.
    #[arg(long, env = "ASHLAR_METRICS_ADDRESS")]
    pub metrics_address: Option<SocketAddr>,
    /// Base URL of an OTLP/HTTP collector that receives a trace of each run, such as `http://collector:4318`.
    /// Disabled by default.
    #[arg(long, env = "ASHLAR_OTLP_ENDPOINT")]
    pub otlp_endpoint: Option<String>,
    /// URL of Flux's notification-controller, such as `http://notification-controller.flux-system.svc`, which then
    /// receives the events of Workspaces. Disabled by default.
    #[arg(long, env = "ASHLAR_EVENTS_ADDRESS")]
    pub events_address: Option<String>,
    /// Address that serves the liveness probe (/healthz) and the readiness probe (/readyz), such as 0.0.0.0:9440. Disabled by default.
    #[arg(long, env = "ASHLAR_HEALTH_ADDRESS")]
    pub health_address: Option<SocketAddr>,
    /// Address that receives the webhooks of Git hosts (/hooks/NAMESPACE/REPOSITORY), such as 0.0.0.0:9292. Disabled by default.
    #[arg(long, env = "ASHLAR_WEBHOOK_ADDRESS")]
    pub webhook_address: Option<SocketAddr>,
    /// Address of the hosted console, such as https://ashlar.example.com. Comments, commit statuses and notifications link to it.
    #[arg(long, env = "ASHLAR_CONSOLE_URL")]
    pub console_url: Option<ashlar_api::ConsoleUrl>,
    /// Preview a pull request only for Workspaces that set spec.pullRequests.serviceAccountName or configRefs.
    #[arg(long, env = "ASHLAR_PREVIEWS_REQUIRE_IDENTITY")]
    pub previews_require_identity: bool,
    /// Execute all previews of pull requests in Jobs.
    #[arg(long, env = "ASHLAR_PREVIEWS_REQUIRE_JOBS")]
    pub previews_require_jobs: bool,
    /// Provider installation settings.
    #[command(flatten)]
    pub providers: ProviderArgs,
    /// Name of this replica in state locks and events. Defaults to the host name.
    #[arg(long, env = "ASHLAR_REPLICA_ID")]
    pub replica_id: Option<String>,
    /// For tests only: a file with a number of seconds by which to advance the operator's clock.
    #[arg(long, hide = true, value_name = "FILE")]
    pub test_clock: Option<PathBuf>,
    /// Log format.
    #[arg(long, env = "ASHLAR_LOG_FORMAT", value_enum, default_value_t = LogFormat::Json)]
    pub log_format: LogFormat,
    /// Require the Landlock sandbox (Linux 5.13 or newer). Providers fail to start on nodes that do not support it.
    #[arg(long, env = "ASHLAR_REQUIRE_FENCE")]
    pub require_fence: bool,
    /// Allow local-exec provisioners. They run in the provider sandbox and fail if it is unavailable. Anyone who can
    /// write a Workspace can then run any program in the image, with the operator's network access.
    #[arg(long, env = "ASHLAR_ALLOW_LOCAL_EXEC")]
    pub allow_local_exec: bool,
    /// Providers that Workspaces may use, separated by commas, such as `hashicorp/aws,example.com/team/*`. The default
    /// host is registry.terraform.io. Without this option, all providers are allowed.
    #[arg(
        long,
        env = "ASHLAR_ALLOWED_PROVIDERS",
        value_name = "PATTERNS",
        value_delimiter = ','
    )]
    pub allowed_providers: Vec<ashlar_install::Pattern>,
    /// Approval and policy settings.
    #[command(flatten)]
    pub approvals: ApprovalArgs,
    /// Label selector for the Workspaces to manage, such as sharding.fluxcd.io/key=shard1. By default, all are managed.
    #[arg(long, env = "ASHLAR_WATCH_LABEL_SELECTOR")]
    pub watch_label_selector: Option<String>,
    /// Seconds between SIGTERM and SIGKILL: the Pod's terminationGracePeriodSeconds. During a shutdown, it replaces
    /// --provider-grace, so that provider operations in progress can use all but the last 45 seconds.
    #[arg(long, env = "ASHLAR_SHUTDOWN_GRACE")]
    pub shutdown_grace: Option<u32>,
    /// Whether Workspaces may or must set spec.serviceAccountName. Unless this is disabled, the operator needs
    /// permission to read and impersonate ServiceAccounts, and to create their tokens.
    #[arg(long, env = "ASHLAR_SERVICE_ACCOUNTS", value_enum, default_value = "disabled")]
    pub service_accounts: ServiceAccountMode,
    /// Names that spec.serviceAccountName may have, separated by commas. By default, all are allowed.
    #[arg(
        long,
        env = "ASHLAR_SERVICE_ACCOUNT_NAMES",
        value_name = "NAMES",
        value_delimiter = ','
    )]
    pub service_account_names: Vec<String>,
    /// Move states to the operator's namespace when their own namespace is deleted. This needs the chart's admission
    /// policies, which keep the states until then.
    #[arg(long, env = "ASHLAR_PROTECT_NAMESPACES")]
    pub protect_namespaces: bool,
    /// RoleBinding to delete from a terminating namespace once its states have been moved.
    #[arg(long, env = "ASHLAR_RESCUE_BINDING", value_name = "NAME")]
    pub rescue_binding: Option<String>,
    /// Prefix of the namespace annotations that the chart's admission policies read, such as ashlar.ashlar.dev. This
    /// needs permission to patch namespaces. By default, namespaces are not annotated.
    #[arg(long, env = "ASHLAR_NAMESPACE_ANNOTATION_PREFIX", value_name = "PREFIX")]
    pub namespace_annotation_prefix: Option<String>,
    /// Settings for runs in Jobs.
    #[command(flatten)]
    pub jobs: JobArgs,
    /// Settings for the checks of PlanPolicies.
    #[command(flatten)]
    pub checks: CheckArgs,
}

/// Settings for the checks of PlanPolicies.
#[derive(clap::Args, Clone, Debug)]
#[non_exhaustive]
pub struct CheckArgs {
    /// Dedicated namespace for the Jobs, ConfigMaps and Secrets of PlanPolicy checks. The operator ignores Workspaces,
    /// Repositories and Notifiers in it. Without this option, every check is inconclusive.
    #[arg(long, env = "ASHLAR_CHECKS_NAMESPACE", value_name = "NAMESPACE")]
    pub checks_namespace: Option<String>,
    /// Address from which checks fetch their plans, such as 0.0.0.0:9494.
    #[arg(long, env = "ASHLAR_CHECKS_ADDRESS", value_name = "ADDRESS")]
    pub checks_address: Option<SocketAddr>,
    /// URL under which Pods reach --checks-address, as `http://HOST:PORT`. Each plan is encrypted for its Pod.
    #[arg(long, env = "ASHLAR_CHECKS_URL", value_name = "URL")]
    pub checks_url: Option<String>,
    /// Image of the init container that fetches a check's plan. Use the operator's image.
    #[arg(long, env = "ASHLAR_CHECKS_IMAGE", value_name = "IMAGE")]
    pub checks_image: Option<String>,
    /// Maximum number of concurrent PlanPolicy checks.
    #[arg(long, env = "ASHLAR_CHECKS_MAX_CONCURRENT", default_value_t = 4, value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub checks_max_concurrent: u16,
    /// Settings for the Pods of checks, as a JSON object with the optional fields `resources`, `imagePullSecrets`,
    /// `nodeSelector`, `tolerations`, and `imagePullPolicy` for the init container.
    #[arg(long, env = "ASHLAR_CHECKS_POD", value_name = "JSON", default_value = "{}")]
    pub checks_pod: String,
}

/// Settings for runs in Jobs.
#[derive(clap::Args, Clone, Debug)]
pub struct JobArgs {
    /// Whether plans and applies may or must execute as Jobs. Unless this is disabled, the operator needs the
    /// permissions that the chart grants with jobs.mode.
    #[arg(long, env = "ASHLAR_JOBS", value_enum, default_value = "disabled")]
    pub jobs: JobMode,
    /// Pod template of Jobs, as JSON. Its first container executes the run, and inherits the operator's settings for
    /// providers, sources and evaluation, except those that the template sets as environment variables.
    #[arg(long, env = "ASHLAR_JOB_TEMPLATE")]
    pub job_template: Option<String>,
    /// Images that spec.execution.image may name, separated by commas. A trailing `*` matches any suffix.
    #[arg(
        long,
        env = "ASHLAR_JOB_ALLOWED_IMAGES",
        value_name = "PATTERNS",
        value_delimiter = ','
    )]
    pub job_allowed_images: Vec<String>,
    /// Hashes with which a Job verifies its Secret. The operator sets this flag in a Job that has an apply identity.
    #[arg(long, hide = true)]
    pub job_pin: Option<String>,
    /// File with additional CA certificates for Jobs.
    #[arg(long, env = "ASHLAR_JOB_CA_FILE")]
    pub job_ca_file: Option<PathBuf>,
    /// Copy the credentials in --provider-secret-dir to the namespace of each Job. Otherwise, Jobs get only its ca.crt.
    #[arg(long, env = "ASHLAR_JOB_SHARE_PROVIDER_SECRET")]
    pub job_share_provider_secret: bool,
    /// Address at which Jobs receive providers and schemas from the operator's cache, such as 0.0.0.0:9393. Disabled by default.
    #[arg(
        long,
        env = "ASHLAR_JOB_PROVIDER_CACHE_ADDRESS",
        requires = "job_provider_cache_host"
    )]
    pub job_provider_cache_address: Option<SocketAddr>,
    /// Host name under which Jobs reach the port of --job-provider-cache-address, such as that of a Service.
    #[arg(long, env = "ASHLAR_JOB_PROVIDER_CACHE_HOST", value_name = "HOST")]
    pub job_provider_cache_host: Option<String>,
    /// Let one Job execute the plans and drift checks of all Workspaces whose Pods would be equal. It needs Landlock on
    /// the Job's node. Applies, Operations and previews still get a Pod each.
    #[arg(long, env = "ASHLAR_JOB_REUSE")]
    pub job_reuse: bool,
}

/// Approval and policy settings.
#[derive(clap::Args, Clone, Debug)]
pub struct ApprovalArgs {
    /// Name of the ValidatingAdmissionPolicy, and of its binding, that verifies approvers and authors. PlanApprovals do
    /// not count unless it is enforced.
    #[arg(long, env = "ASHLAR_ADMISSION_POLICY", default_value = "ashlar-identity")]
    pub admission_policy: String,
    /// Hold all plans if the operator lacks permission to list PlanPolicies or PlanApprovals. Without this flag, it
    /// assumes that there are none until a list succeeds.
    #[arg(long, env = "ASHLAR_REQUIRE_POLICY_ACCESS")]
    pub require_policy_access: bool,
    /// State that an admission policy lets only approvers change spec.approval. Otherwise, a Workspace whose editors can
    /// remove its requirement gets a warning.
    #[arg(long, env = "ASHLAR_RESTRICTED_SPEC")]
    pub restricted_spec: bool,
    /// User that creates Operations for others, so that their authors are unknown. A trailing * matches any suffix.
    /// Repeat for several.
    #[arg(
        long = "automation-user",
        env = "ASHLAR_AUTOMATION_USERS",
        value_delimiter = '\n'
    )]
    pub automation_users: Vec<String>,
}

/// Source download settings.
#[derive(clap::Args, Clone, Debug)]
pub struct SourceArgs {
    /// Allow references to Flux sources in other namespaces. Anyone who can write a Workspace can then read every
    /// Flux source.
    #[arg(long, env = "ASHLAR_ALLOW_CROSS_NAMESPACE_REFS")]
    pub allow_cross_namespace_refs: bool,
    /// Loopback or link-local network, such as 127.0.0.0/8, that downloads and provisioners may connect to. Repeat
    /// for several. These networks are denied by default.
    #[arg(
        long = "permit-network",
        env = "ASHLAR_PERMIT_NETWORKS",
        value_delimiter = ','
    )]
    pub permit_networks: Vec<ipnet::IpNet>,
    /// Registry for the providers and modules on registry.terraform.io, the default host: terraform or opentofu. Each
    /// registry has its own terms of use.
    #[arg(long, env = "ASHLAR_PUBLIC_REGISTRY", default_value = "terraform")]
    pub public_registry: ashlar_sources::PublicRegistry,
    /// Directory of the source cache, which replicas may share. Defaults to `sources` in --cache-dir.
    #[arg(long, env = "ASHLAR_SOURCE_CACHE_DIR")]
    pub source_cache_dir: Option<PathBuf>,
    /// Maximum size of the source cache, in MiB. Packages in use are not evicted.
    #[arg(long, env = "ASHLAR_SOURCE_CACHE_MIB", default_value_t = 2048)]
    pub source_cache_mib: u32,
    /// Maximum download size of one source or module package, in MiB.
    #[arg(long, env = "ASHLAR_SOURCE_PACKAGE_MIB", default_value_t = 256)]
    pub source_package_mib: u32,
    /// Maximum unpacked size of one source or module package, in MiB.
    #[arg(long, env = "ASHLAR_SOURCE_UNPACKED_MIB", default_value_t = 1024)]
    pub source_unpacked_mib: u32,
    /// Maximum number of files, directories and links in one source or module package.
    #[arg(long, env = "ASHLAR_SOURCE_FILES", default_value_t = 50_000)]
    pub source_files: u32,
    /// Maximum amount of data in one Git fetch, in MiB.
    #[arg(long, env = "ASHLAR_SOURCE_GIT_MIB", default_value_t = 512)]
    pub source_git_mib: u32,
    /// Timeout for downloading one source or module package, in seconds.
    #[arg(long, env = "ASHLAR_SOURCE_TIMEOUT", default_value_t = 300, value_parser = clap::value_parser!(u32).range(1..))]
    pub source_timeout: u32,
}

/// Provider installation settings.
#[derive(clap::Args, Clone, Debug)]
pub struct ProviderArgs {
    /// Provider installation methods: a Terraform CLI configuration with a `provider_installation` block, or a JSON
    /// list such as `[{"network_mirror": {"url": "https://mirror.example.com/"}}, {"direct": {}}]`. --mirror
    /// directories are searched first. If no method, mirror or sidecar is configured, providers are downloaded from
    /// their registries.
    #[arg(long, env = "ASHLAR_PROVIDER_INSTALLATION")]
    pub provider_installation: Option<String>,
    /// Allow provider downloads. If false, only filesystem mirrors and sidecars are used.
    #[arg(long, env = "ASHLAR_PROVIDER_DOWNLOADS", default_value_t = true, action = clap::ArgAction::Set)]
    pub provider_downloads: bool,
    /// Reject the providers for which OpenTofu's registry has no signing key. Other registries always need a signature.
    #[arg(long, env = "OPENTOFU_ENFORCE_GPG_VALIDATION")]
    pub require_provider_signatures: bool,
    /// Mount path of a Secret for provider downloads. Its optional keys are terraformrc or terraformrc.json (CLI
    /// configuration), .dockerconfigjson (OCI credentials) and ca.crt (additional certificate authorities).
    #[arg(long, env = "ASHLAR_PROVIDER_SECRET_DIR")]
    pub provider_secret_dir: Option<PathBuf>,
    /// Maximum size of the provider cache, in MiB, including packages being unpacked. Providers in use are not
    /// evicted, so an installation that does not fit fails.
    #[arg(long, env = "ASHLAR_PROVIDER_CACHE_MIB", default_value_t = 3072)]
    pub provider_cache_mib: u32,
    /// Maximum download size of one provider package, in MiB.
    #[arg(long, env = "ASHLAR_PROVIDER_PACKAGE_MIB", default_value_t = 512)]
    pub provider_package_mib: u32,
    /// Maximum unpacked size of a provider package, in MiB. Concurrent installations share this limit, and it
    /// cannot exceed the cache size.
    #[arg(long, env = "ASHLAR_PROVIDER_UNPACKED_MIB", default_value_t = 2048)]
    pub provider_unpacked_mib: u32,
    /// Timeout for downloading one provider package, in seconds.
    #[arg(long, env = "ASHLAR_PROVIDER_TIMEOUT", default_value_t = 600, value_parser = clap::value_parser!(u32).range(1..))]
    pub provider_timeout: u32,
}

impl OperatorArgs {
    pub(crate) fn offered_sidecars(&self) -> anyhow::Result<BTreeMap<Provider, Sidecar>> {
        Sidecar::parse_config(&self.sidecars).map_err(|error| anyhow::anyhow!("invalid --sidecars: {error}"))
    }

    pub(crate) fn shutdown_period(&self) -> Option<Duration> {
        self.shutdown_grace
            .map(|seconds| Duration::from_secs(seconds.into()))
    }

    /// The watched namespaces. A single `None` entry means all namespaces.
    pub(crate) fn scopes(&self) -> Vec<Option<String>> {
        let mut scopes: Vec<_> = self.namespaces.iter().cloned().map(Some).collect();
        scopes.sort();
        scopes.dedup();
        if scopes.is_empty() { vec![None] } else { scopes }
    }
}

impl SourceArgs {
    pub(crate) fn limits(&self) -> Limits {
        let bytes = |mib: u32| u64::from(mib) << 20;
        Limits {
            package_bytes: bytes(self.source_package_mib),
            unpacked_bytes: bytes(self.source_unpacked_mib),
            file_bytes: bytes(self.source_unpacked_mib).min(Limits::default().file_bytes),
            files: usize::try_from(self.source_files).unwrap_or(usize::MAX),
            git_bytes: bytes(self.source_git_mib),
            time: Duration::from_secs(self.source_timeout.into()),
            cache_bytes: bytes(self.source_cache_mib),
            ..Limits::default()
        }
    }
}

/// Limits for the processes of providers and local-exec provisioners.
#[derive(clap::Args, Clone, Debug)]
pub struct ProcessArgs {
    /// User and group ID that providers run as. Requires the operator to run as root. Mirrors must be world-readable,
    /// and --writable directories writable by this user. With 0, providers run as the operator's user.
    #[arg(long, env = "ASHLAR_PROVIDER_UID", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..4_294_967_295))]
    pub provider_uid: u32,
    /// Maximum private memory of one provider process, in MiB. Set it well above normal usage. 0 means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_MEMORY_MIB", default_value_t = 0)]
    pub provider_memory_mib: u32,
    /// Maximum number of open files and connections of one provider process. 0 means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_OPEN_FILES", default_value_t = 0)]
    pub provider_open_files: u32,
    /// Maximum size of a file that a provider writes, in MiB. 0 means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_FILE_MIB", default_value_t = 0)]
    pub provider_file_mib: u32,
    /// Maximum total size, in MiB, of the files that a plan writes to its working directory. They are stored with the plan.
    /// A quarter of this size limits the files that are kept after an apply.
    #[arg(long, env = "ASHLAR_PLAN_FILES_MIB", default_value_t = 64, value_parser = clap::value_parser!(u32).range(1..=256))]
    pub plan_files_mib: u32,
    /// Maximum total number of provider processes and threads. Effective only with --provider-uid. 0 means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_PROCESSES", default_value_t = 0)]
    pub provider_processes: u32,
    /// Memory limit of one provider and its child processes, in MiB. Requires a writable cgroup. 0 means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_CGROUP_MIB", default_value_t = 0)]
    pub provider_cgroup_mib: u32,
    /// CPU limit of one provider and its child processes, in millicores (at least 10). Requires a writable cgroup. 0
    /// means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_CGROUP_MILLICORES", default_value_t = 0)]
    pub provider_cgroup_millicores: u32,
    /// Maximum number of processes and threads of one provider. Requires a writable cgroup. 0 means no limit.
    #[arg(long, env = "ASHLAR_PROVIDER_CGROUP_TASKS", default_value_t = 0)]
    pub provider_cgroup_tasks: u32,
}

impl ProcessArgs {
    pub(crate) fn bounds(&self) -> ProcessLimits {
        let limit = |number: u32| (number > 0).then(|| u64::from(number));
        let bytes = |mib: u32| limit(mib).map(|mib| mib << 20);
        ProcessLimits {
            user: NonZeroU32::new(self.provider_uid),
            memory: bytes(self.provider_memory_mib),
            open_files: limit(self.provider_open_files),
            file_size: bytes(self.provider_file_mib),
            processes: limit(self.provider_processes),
            cgroup: CgroupLimits {
                memory: bytes(self.provider_cgroup_mib),
                millicores: limit(self.provider_cgroup_millicores),
                tasks: limit(self.provider_cgroup_tasks),
            },
        }
    }
}

/// Reuse of provider processes by later runs of the same Workspace with the same files and variables.
#[derive(clap::Args, Clone, Debug)]
pub struct WarmArgs {
    /// Seconds before an idle provider process is stopped. 0 disables process reuse.
    #[arg(long, env = "ASHLAR_WARM_IDLE", default_value_t = 600)]
    pub warm_idle: u32,
    /// Maximum age of a provider process that is reused, in seconds.
    #[arg(long, env = "ASHLAR_WARM_AGE", default_value_t = 600, value_parser = clap::value_parser!(u32).range(1..))]
    pub warm_age: u32,
    /// Maximum total memory of idle provider processes, in MiB. The default is lowered to half of the container's
    /// memory limit if that is less.
    #[arg(long, env = "ASHLAR_WARM_MIB", default_value_t = 1024)]
    pub warm_mib: u32,
    /// Maximum memory of one idle provider process, in MiB.
    #[arg(long, env = "ASHLAR_WARM_PROVIDER_MIB", default_value_t = 512)]
    pub warm_provider_mib: u32,
    /// Maximum number of idle provider processes per Workspace.
    #[arg(long, env = "ASHLAR_WARM_PER_WORKSPACE", default_value_t = 8)]
    pub warm_per_workspace: u16,
    /// Maximum total number of idle provider processes.
    #[arg(long, env = "ASHLAR_WARM_COUNT", default_value_t = 64)]
    pub warm_count: u16,
    /// Let the periodic checks of Workspaces with the same namespace, identity and provider configuration share a process.
    #[arg(long, env = "ASHLAR_WARM_SHARE_FOR_CHECKS")]
    pub warm_share_for_checks: bool,
}

impl WarmArgs {
    /// Returns `None` if process reuse is disabled.
    pub(crate) fn limits(&self) -> Option<WarmLimits> {
        let bytes = |mib: u32| u64::from(mib) << 20;
        (self.warm_idle > 0).then(|| WarmLimits {
            idle: Duration::from_secs(self.warm_idle.into()),
            age: Duration::from_secs(self.warm_age.into()),
            held: bytes(self.warm_provider_mib),
            memory: bytes(self.warm_mib),
            per_tenant: self.warm_per_workspace.into(),
            all: self.warm_count.into(),
        })
    }
}
