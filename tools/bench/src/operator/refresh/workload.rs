//! The configurations, their one-line change, and the APIs that hold their objects.
//!
//! A root module calls one child module for each team. A team has four services, and a service has five resources that
//! refer to each other. The change is a new release of one service, which updates one resource.

use std::path::Path;
use std::time::Duration;

use anyhow::Result;
use ashlar_testkit::testbed::Scratch;
use ashlar_testkit::testbed::kiln::{self, World};
use ashlar_testkit::tools::{self, Group, Tools};

use crate::cli::shapes::Files;
use crate::operator::fleet::StandIn;

/// The number of resource instances of a team, and of the network that the `kiln` teams share.
const UNIT: usize = 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Provider {
    Kiln,
    Aws,
}

enum Cloud {
    Kiln { world: World, _directory: Scratch },
    Aws(StandIn),
}

pub(super) struct Workload {
    /// The number of resource instances.
    pub(super) size: usize,
    pub(super) parallelism: u16,
    pub(super) tools: Tools,
    latency: Duration,
    cloud: Cloud,
}

/// The value in the changed line. Revision 0 is the applied one.
pub(super) fn release(revision: u32) -> String {
    format!("release-{revision:04}")
}

impl Workload {
    /// Starts an API without objects.
    pub(super) fn start(
        provider: Provider,
        size: usize,
        latency: Duration,
        parallelism: u16,
    ) -> Result<Self> {
        let (group, minimum) = match provider {
            Provider::Kiln => (Group::Providers, 2 * UNIT),
            Provider::Aws => (Group::Clouds, UNIT),
        };
        let tools = tools::build(&[Group::Terraform, group])?;
        let cloud = match provider {
            Provider::Kiln => {
                let directory = Scratch::new()?;
                Cloud::Kiln {
                    world: World::create(directory.path.clone())?,
                    _directory: directory,
                }
            }
            Provider::Aws => Cloud::Aws(StandIn::start(&tools, std::net::Ipv4Addr::LOCALHOST, latency)?),
        };
        Ok(Self {
            size: size.next_multiple_of(UNIT).max(minimum),
            parallelism,
            tools,
            latency,
            cloud,
        })
    }

    pub(super) fn files(&self, revision: u32) -> Files {
        let units = self.size / UNIT;
        let (teams, header, root, team) = match self.cloud {
            Cloud::Kiln { .. } => (
                units - 1,
                kiln::REQUIRED_PROVIDERS,
                include_str!("kiln.tf"),
                include_str!("kiln_team.tf"),
            ),
            Cloud::Aws(_) => (units, "", include_str!("aws.tf"), include_str!("aws_team.tf")),
        };
        let settings = format!(
            "locals {{\n  teams    = {teams}\n  releases = {{ 0 = {{ api = \"{}\" }} }}\n}}\n",
            release(revision)
        );
        vec![
            ("settings.tf", settings),
            ("main.tf", format!("{header}{root}")),
            ("team/main.tf", format!("{header}{team}")),
        ]
    }

    pub(super) fn changed_address(&self) -> &'static str {
        match self.cloud {
            Cloud::Kiln { .. } => r#"module.team[0].kiln_pot.service["api"]"#,
            Cloud::Aws(_) => r#"module.team[0].aws_iam_role_policy.service["api"]"#,
        }
    }

    /// The provider's environment variables.
    pub(super) fn environment(&self) -> Vec<(&'static str, String)> {
        match &self.cloud {
            Cloud::Kiln { world, .. } => vec![
                ("KILN_DIR", world.path().display().to_string()),
                ("KILN_READ_MS", self.latency.as_millis().to_string()),
                // Logging every call would slow down the plan without a refresh, and so improve the ratio.
                ("KILN_LOG_OP", "read".to_owned()),
            ],
            Cloud::Aws(stand_in) => vec![
                ("AWS_ACCESS_KEY_ID", "benchmark".to_owned()),
                ("AWS_SECRET_ACCESS_KEY", "benchmark".to_owned()),
                ("AWS_EC2_METADATA_DISABLED", "true".to_owned()),
                ("AWS_ENDPOINT_URL", stand_in.url()),
                // The stand-in rejects a request for any other host.
                ("HTTP_PROXY", stand_in.url()),
                ("HTTPS_PROXY", stand_in.url()),
            ],
        }
    }

    /// The provider mirror, and the peers' CLI configuration that selects it.
    pub(super) fn mirror(&self) -> Result<(&Path, &Path)> {
        let (mirror, settings) = match self.cloud {
            Cloud::Kiln { .. } => ("ASHLAR_PLUGIN_MIRROR", "ASHLAR_TERRAFORM_CONFIG"),
            Cloud::Aws(_) => ("ASHLAR_CLOUD_MIRROR", "ASHLAR_CLOUD_TERRAFORM_CONFIG"),
        };
        Ok((self.tools.path(mirror)?, self.tools.path(settings)?))
    }

    pub(super) fn chart_values(&self) -> Result<Vec<String>> {
        Ok(match &self.cloud {
            Cloud::Kiln { world, .. } => kiln::chart_values(&self.tools, world.path())?.into(),
            Cloud::Aws(_) => vec![format!("providerMirrors={{{}}}", self.mirror()?.0.display())],
        })
    }

    /// The number of reads that the API has served. For aws, these are HTTP requests.
    pub(super) fn reads(&self) -> Result<usize> {
        match &self.cloud {
            Cloud::Kiln { world, .. } => {
                Ok(world.log()?.iter().filter(|entry| entry.event == "start").count())
            }
            Cloud::Aws(stand_in) => stand_in.check_health().map(|()| stand_in.requests()),
        }
    }
}
