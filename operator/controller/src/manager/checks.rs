//! Sets up the checks of PlanPolicy rules, which run as Jobs in a reserved namespace.
//!
//! The *checker* manages those Jobs. Each Job fetches its plan from an HTTP endpoint of the operator, in exchange for a
//! single-use *ticket*.

use std::{net::SocketAddr, path::PathBuf, sync::Arc};

use anyhow::{Context as _, bail, ensure};
use ashlar_controller_checks::{JobChecker, Settings, transfer};
use ashlar_controller_reconciler::{
    cluster::watches::{index::ObjectKey, trigger::ReconcileTrigger},
    workspace::context::Context,
};
use ashlar_store::kube::OperatorKey;
use kube::Client;
use reqwest::Url;
use tokio::{sync::broadcast::error::RecvError, task::JoinSet};

use super::{args::OperatorArgs, http::listen};

/// The message for an object in the namespace of checks. The operator ignores such an object, because it could refer to
/// the Secrets of checks.
pub(super) const RESERVED_NAMESPACE: &str = "The operator ignores this object, because its namespace is reserved for checks \
    (checks.namespace in the chart). Its status is no longer updated, and a Workspace's deletion cannot finish. To recover, \
    set checks.namespace to a dedicated namespace. Create new objects in another namespace.";

/// The arguments of `ashlar fetch-plan`.
#[derive(clap::Args, Clone, Debug)]
#[non_exhaustive]
pub struct FetchPlanArgs {
    /// File with the ticket.
    #[arg(long, value_name = "FILE")]
    ticket: PathBuf,
    /// File to write the plan to.
    #[arg(long, value_name = "FILE")]
    output: PathBuf,
}

/// Fetches the plan of a check from the operator.
pub async fn fetch_plan(args: FetchPlanArgs) -> anyhow::Result<()> {
    transfer::fetch_plan(&args.ticket, &args.output).await
}

/// The validated `--checks-*` flags.
pub(super) struct CheckSettings {
    address: SocketAddr,
    checker: Settings,
}

impl CheckSettings {
    /// Returns `None` if checks are disabled.
    pub(super) fn new(args: &OperatorArgs) -> anyhow::Result<Option<Self>> {
        let checks = &args.checks;
        let Some(namespace) = &checks.checks_namespace else {
            return Ok(None);
        };

        ensure!(
            !namespace.is_empty(),
            "--checks-namespace is empty; omit it to disable checks"
        );
        ensure!(
            *namespace != args.operator_namespace,
            "--checks-namespace is the operator's namespace, where a check could read the master key; use a dedicated namespace"
        );
        ensure!(
            !args.namespaces.contains(namespace),
            "--checks-namespace is also a --namespace for Workspaces; use a dedicated namespace"
        );

        let (Some(address), Some(url), Some(image)) =
            (checks.checks_address, &checks.checks_url, &checks.checks_image)
        else {
            bail!("--checks-namespace needs --checks-address, --checks-url and --checks-image");
        };
        let checker = Settings {
            namespace: namespace.clone(),
            image: image.clone(),
            url: origin(url).context("--checks-url must have the form http://HOST:PORT")?,
            max_concurrent: checks.checks_max_concurrent.into(),
            pod: serde_json::from_str(&checks.checks_pod).context("invalid --checks-pod")?,
        };
        Ok(Some(Self { address, checker }))
    }

    /// The checker and the endpoint run until the returned tasks are dropped.
    pub(super) async fn start(
        self,
        client: &Client,
        key: &OperatorKey,
    ) -> anyhow::Result<(Arc<JobChecker>, JoinSet<()>)> {
        let listener = listen(self.address)
            .await
            .with_context(|| format!("failed to listen on {}; check --checks-address", self.address))?;

        let router = transfer::router(client.clone(), key.clone(), &self.checker.namespace);
        let (checker, mut tasks) = JobChecker::start(client.clone(), key.clone(), self.checker);
        tasks.spawn(ashlar_server::serve(
            listener,
            router,
            transfer::MAX_REQUEST_BYTES,
        ));
        Ok((checker, tasks))
    }
}

/// Returns `None` unless the text consists of an HTTP origin.
fn origin(text: &str) -> Option<String> {
    let url = Url::parse(text).ok()?;
    let origin = url.origin().ascii_serialization();
    (url.scheme() == "http" && url.as_str() == format!("{origin}/")).then_some(origin)
}

/// Triggers a reconcile of each Workspace whose checks can advance, and notifies the tasks that preview that Workspace.
/// This continues until the returned task is dropped.
pub(super) fn forward_progress(
    checker: &JobChecker,
    context: Arc<Context>,
    trigger: ReconcileTrigger,
) -> JoinSet<()> {
    let mut events = checker.subscribe();

    let mut task = JoinSet::new();
    task.spawn(async move {
        loop {
            match events.recv().await {
                Ok((namespace, name)) => {
                    trigger.send(&namespace, &name);
                    context
                        .changes
                        .publish(&ObjectKey::new("Workspace", &namespace, &name));
                }
                // Missed events only cause a delay, because unfinished checks are also polled.
                Err(RecvError::Lagged(count)) => tracing::debug!(count, "missed events of checks"),
                Err(RecvError::Closed) => return,
            }
        }
    });
    task
}

#[cfg(test)]
mod tests {
    use clap::{Args, Command, FromArgMatches};

    use super::*;

    const VALID: &str = "--checks-namespace=checks --checks-address=[::]:9494 --checks-url=http://a.test:9494/ --checks-image=ashlar";

    fn parse(flags: &str) -> anyhow::Result<Option<Settings>> {
        let command = OperatorArgs::augment_args(Command::new("run"));
        let command = command.no_binary_name(true).args_override_self(true);
        let args = OperatorArgs::from_arg_matches(&command.try_get_matches_from(flags.split_whitespace())?)?;
        Ok(CheckSettings::new(&args)?.map(|settings| settings.checker))
    }

    #[test]
    fn checks_need_a_namespace_and_an_endpoint() {
        assert!(parse("").unwrap().is_none());
        assert!(parse("--checks-namespace=checks").is_err());
        assert_eq!(parse(VALID).unwrap().unwrap().url, "http://a.test:9494");
    }

    #[test]
    fn unusable_flags_are_rejected() {
        for (flag, expected) in [
            ("--operator-namespace=checks", "master key"),
            ("--namespace=team,checks", "dedicated namespace"),
            ("--checks-namespace=", "omit it"),
            ("--checks-url=a.test:9494", "http://HOST:PORT"),
            ("--checks-url=https://a.test", "http://HOST:PORT"),
            ("--checks-url=http://a.test/path", "http://HOST:PORT"),
            ("--checks-pod=1", "--checks-pod"),
            ("--checks-max-concurrent=0", "--checks-max-concurrent"),
        ] {
            let error = parse(&format!("{VALID} {flag}")).map(drop).unwrap_err();
            assert!(error.to_string().contains(expected), "{flag}: {error}");
        }
    }
}
