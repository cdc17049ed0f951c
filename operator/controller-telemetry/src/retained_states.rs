//! The gauge of the states that no Workspace uses.

use std::{collections::BTreeMap, fmt, sync::Arc};

use parking_lot::Mutex;
use prometheus_client::{
    collector::Collector,
    encoding::{DescriptorEncoder, EncodeMetric},
    metrics::{MetricType, gauge::ConstGauge},
};

const NAME: &str = "ashlar_retained_states";
const HELP: &str =
    "States that no Workspace uses, by the namespace that they come from. Updated every 5 minutes.";

#[derive(Clone, Debug, Default)]
pub struct RetainedStatesGauge(Arc<Mutex<BTreeMap<String, i64>>>);

impl RetainedStatesGauge {
    /// Replaces the counts of all namespaces.
    pub fn set(&self, counts: BTreeMap<String, i64>) {
        *self.0.lock() = counts;
    }
}

impl Collector for RetainedStatesGauge {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let counts = self.0.lock();
        if counts.is_empty() {
            return Ok(());
        }

        let mut family = encoder.encode_descriptor(NAME, HELP, None, MetricType::Gauge)?;
        for (namespace, count) in counts.iter() {
            let labels = [("namespace", namespace.as_str())];
            ConstGauge::new(*count).encode(family.encode_family(&labels)?)?;
        }
        Ok(())
    }
}
