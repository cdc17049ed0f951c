//! One life of a Workspace under the production values, with outages, for each of several providers.
//!
//! To try another provider, implement [`Subject`], and write its module with the variables `name` and `revision`.

mod dns;
mod kubectl;
mod production;
mod restapi;
mod steps;

use anyhow::{Context, Result};
use ashlar_testkit::testbed::gateway::{Gateway, Outage};
use serde_json::Value;

use self::{production::Production, steps::Trial};

/// Each password in a module is this text, followed by the revision. A module joins it from parts, because its source is public.
const PASSWORD: &str = "Qv7Lm2Xw9Rt4Zk8Bn";

/// A provider, and its real server.
trait Subject {
    /// The name of the provider, and of its module in this directory.
    const PROVIDER: &str;

    /// The provider reaches its server through this gateway.
    fn gateway(&self) -> &Gateway;

    /// The module's other variables, by name.
    fn variables(&self) -> Result<Value>;

    /// Describes each real object, without the help of the provider.
    fn objects(&self) -> Result<Vec<String>>;

    /// The result of [`Self::objects`] after the module is applied with these variables.
    fn expected(name: &str, revision: u32) -> Vec<String>;
}

fn run(production: &Production, subject: &impl Subject) -> Result<()> {
    let mut trial = Trial::create(production, subject).context("creation")?;
    trial.stay_idle().context("idle drift checks")?;
    trial.fail_read().context("an outage during a read")?;

    for outage in [Outage::Total, Outage::WriteResponses] {
        trial.revision += 1;
        trial
            .fail_write(outage)
            .with_context(|| format!("an update with the outage {outage:?}"))?;
        trial.name.push('x');
        trial
            .fail_write(outage)
            .with_context(|| format!("a rename with the outage {outage:?}"))?;
    }

    trial.revision += 1;
    trial.approve_late().context("a late approval")?;
    trial
        .stay_idle()
        .context("idle drift checks after the failures")?;
    trial.check_unpublished()?;
    trial.destroy().context("the destroy")
}
