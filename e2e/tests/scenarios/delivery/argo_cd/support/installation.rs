//! A control plane with Argo CD, and a cluster-wide operator that has only the permissions of the chart.

use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use anyhow::Result;
use ashlar_e2e::tool;
use ashlar_testkit::{
    argo_cd::{self, ArgoCd},
    cluster::{Api, Cluster, Program},
    process,
    release::Release,
    testbed::{Scratch, kiln},
    tools::{self, Group},
};
use serde_json::json;

pub(crate) use ashlar_testkit::testbed::OPERATOR_NAMESPACE;

/// The settings that apply to a whole installation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Variant {
    /// The defaults of Argo CD and of the chart.
    Plain,
    /// The chart does not let the operator read Applications.
    UnreadableApplications,
    /// Like `UnreadableApplications`, with `approvals.confirmDestroys`. No move is then stopped by an Application's status.
    ConfirmedDestroys,
    /// Argo CD tracks objects by a label, and not by its annotation.
    LabelTracking,
    /// The case installs the chart and starts the operator. Argo CD sees the CRDs before they are established.
    WithoutChart,
}

/// Dropping it kills its processes, and then deletes its files other than the logs.
pub(crate) struct Installation {
    pub(crate) argo_cd: ArgoCd,
    /// An administrator's client.
    pub(crate) api: Api,
    /// The chart's values, as `name=value`.
    pub(crate) values: Vec<String>,
    pub(super) logs: PathBuf,
    /// Has a directory for each case, in which the test provider stores its objects.
    pub(super) worlds: PathBuf,
    pub(super) cluster: Cluster,
    release: Release,
    ashlar: PathBuf,
    pub(super) scratch: Scratch,
}

impl Installation {
    /// All programs write their logs to the directory `logs`, which is emptied first.
    pub(super) fn start(variant: Variant, logs: &Path) -> Result<Self> {
        let ashlar = tool("ASHLAR_BIN")?;
        let tools = tools::build(&[argo_cd::TOOLS.as_slice(), &[Group::Providers]].concat())?;
        let scratch = Scratch::new()?;
        let worlds = scratch.path.join("worlds");
        process::remove_directory(logs)?;
        for directory in [logs, worlds.as_path(), scratch.cluster().as_path()] {
            fs::create_dir(directory)?;
        }
        symlink(logs, scratch.cluster().join("logs"))?;
        let cluster = Cluster::up_strict(&scratch.cluster(), &tools)?;
        if variant == Variant::WithoutChart {
            cluster.imitate_high_availability()?;
        }

        let mut values = kiln::chart_values(&tools, &worlds)?.to_vec();
        values.push("identity.serviceAccounts=optional".to_owned());
        values.push("log.filter=info\\,ashlar_controller=debug".to_owned());
        if matches!(
            variant,
            Variant::UnreadableApplications | Variant::ConfirmedDestroys
        ) {
            values.push("gitops.read=false".to_owned());
        }
        if variant == Variant::ConfirmedDestroys {
            values.push("approvals.confirmDestroys=true".to_owned());
        }
        let release = Release {
            helm: tools.path("ASHLAR_HELM")?.to_owned(),
            kubeconfig: cluster.kubeconfig(),
            namespace: OPERATOR_NAMESPACE.to_owned(),
        };
        if variant != Variant::WithoutChart {
            process::output(release.install(&values).arg("--disable-openapi-validation"))?;
        }

        let mut settings = json!({});
        if variant == Variant::LabelTracking {
            settings["application.resourceTrackingMethod"] = json!("label");
        }
        let argo_cd = ArgoCd::start(&cluster, &tools, &settings)?;
        symlink(&ashlar, argo_cd.programs().join("kubectl-ashlar"))?;

        let installation = Self {
            argo_cd,
            api: cluster.api(),
            values,
            logs: logs.to_owned(),
            worlds,
            cluster,
            release,
            ashlar,
            scratch,
        };
        if variant != Variant::WithoutChart {
            installation.start_operator()?;
        }
        Ok(installation)
    }

    /// Starts the operator as its Deployment would, with empty volumes.
    pub(crate) fn start_operator(&self) -> Result<()> {
        // The path must be short, because the directory contains Unix sockets.
        let directory = self.scratch.path.join("o");
        process::remove_directory(&directory)?;
        fs::create_dir(&directory)?;
        let mut command = self.release.operator(&self.ashlar, &directory)?;
        command.args(["--log-format", "text"]);
        self.cluster.start_operator(command)
    }

    pub(crate) fn stop_operator(&self) -> Result<()> {
        self.cluster.stop(Program::Operator)
    }
}
