//! One operator for many cases, which run concurrently so that their waits overlap.
//!
//! With `ASHLAR_E2E_CASE=TEXT`, only the cases whose name contains the text run.

use std::{env, fs, thread};

use anyhow::{Result, anyhow, ensure};
use ashlar_e2e::{Bench, Namespace, Operator};
use ashlar_testkit::cluster::quota;

use super::tenant::Tenant;

/// How many of the operator's log lines a failure shows.
const LOG_LINES: usize = 30;

pub(crate) struct Installation<Case> {
    operator: Operator,
    /// The operator's namespace.
    pub(crate) namespace: Namespace,
    cases: Vec<(Tenant, Case)>,
}

impl<Case: Copy + Sync> Installation<Case> {
    /// Creates a namespace for each named case, and starts an operator that watches them.
    /// `more` are additional chart values.
    pub(crate) fn start(
        bench: &Bench,
        prefix: &str,
        more: &[&str],
        all: &[(&'static str, Case)],
    ) -> Result<Self> {
        let filter = env::var("ASHLAR_E2E_CASE").unwrap_or_default();
        let (mut cases, mut names, mut worlds) = (Vec::new(), Vec::new(), Vec::new());
        for &(name, case) in all.iter().filter(|(name, _)| name.contains(filter.as_str())) {
            let namespace = Namespace::without_release(bench, name)?;
            names.push(namespace.name.clone());
            worlds.push(namespace.world.path().display().to_string());
            cases.push((
                Tenant {
                    case: name,
                    namespace,
                },
                case,
            ));
        }
        ensure!(!cases.is_empty(), "ASHLAR_E2E_CASE matches no case: {filter}");
        let mut values = vec![
            format!("watchNamespaces={{{}}}", names.join(",")),
            format!("writableFolders={{{}}}", worlds.join(",")),
            "identity.serviceAccounts=optional".to_owned(),
        ];
        values.extend(more.iter().copied().map(str::to_owned));
        let namespace = Namespace::with_values(bench, prefix, &values)?;
        Ok(Self {
            operator: Operator::start(&namespace, &[])?,
            namespace,
            cases,
        })
    }

    /// Runs every case to its end, and returns a report for each one that failed.
    pub(crate) fn run(&self, run_case: impl Fn(&Tenant, Case) -> Result<()> + Sync) -> Vec<String> {
        let run_case = &run_case;
        thread::scope(|scope| {
            let mut threads = Vec::new();
            for (tenant, case) in &self.cases {
                let run = move || run_case(tenant, *case).map_err(|error| self.report(tenant, &error));
                threads.push((tenant, scope.spawn(run)));
            }
            let failures = threads
                .into_iter()
                .filter_map(|(tenant, thread)| match thread.join() {
                    Ok(result) => result.err(),
                    Err(_) => Some(self.report(tenant, &anyhow!("the case panicked"))),
                });
            failures.collect()
        })
    }

    fn report(&self, tenant: &Tenant, error: &anyhow::Error) -> String {
        let objects = tenant
            .describe()
            .unwrap_or_else(|error| format!("Cannot read the namespace: {error:#}"));
        let log = fs::read_to_string(self.operator.log()).unwrap_or_default();
        let lines = Vec::from_iter(log.lines().filter(|line| line.contains(&tenant.namespace.name)));
        format!(
            "==== The case {} failed: {error:#}\n{objects}\nThe operator's log ends:\n{}\n",
            tenant.case,
            lines[lines.len().saturating_sub(LOG_LINES)..].join("\n")
        )
    }
}

/// Helm does not retry a conflict of quota admission when it stores a revision.
pub(crate) fn remove_quota(namespace: &Namespace) -> Result<()> {
    if !namespace.bench.is_strict() {
        return Ok(());
    }
    let path = format!(
        "/api/v1/namespaces/{}/resourcequotas/{}",
        namespace.name,
        quota::NAME
    );
    namespace.api().delete(&path)
}
