//! The flags for evaluation limits, which the operator and the CLI share, and their defaults in a container.

use std::time::Duration;

use ashlar_provider::container_memory_limit;
use ashlar_runner::{EvaluationLimits, EvaluationSettings};

/// Limits on the evaluation of each plan and apply.
#[derive(clap::Args, Clone, Debug, Default)]
pub struct EvaluationArgs {
    /// Maximum total number of resource, data source, module, action and import instances. Defaults to 150000, or 16
    /// per MiB of the container's memory limit if that is less.
    #[arg(long, env = "ASHLAR_MAX_INSTANCES", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub max_instances: Option<u32>,
    /// Maximum total size of planned values, in MiB. Defaults to 256, or 1/64 of the container's memory limit if that
    /// is less.
    #[arg(long, env = "ASHLAR_MAX_PLANNED_MIB", value_name = "MIB", value_parser = clap::value_parser!(u32).range(1..))]
    pub max_planned_mib: Option<u32>,
    /// Maximum total size of the strings and collections that expressions hold at one time, in MiB. One value can use
    /// an eighth of it. Defaults to 1024, or 1/4 of the container's memory limit if that is less.
    #[arg(long, env = "ASHLAR_MAX_EVALUATION_MIB", value_name = "MIB", value_parser = clap::value_parser!(u32).range(1..))]
    pub max_evaluation_mib: Option<u32>,
    /// Maximum nesting depth of a value, up to 1024. Defaults to 512.
    #[arg(long, env = "ASHLAR_MAX_VALUE_DEPTH", value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub max_value_depth: Option<u32>,
    /// Maximum total time for evaluating expressions, in seconds. Resource operations do not count. Defaults to 30.
    #[arg(long, env = "ASHLAR_MAX_EVALUATION_SECONDS", value_name = "SECONDS", value_parser = clap::value_parser!(u32).range(1..))]
    pub max_evaluation_seconds: Option<u32>,
}

impl EvaluationArgs {
    /// The settings for this process. Defaults depend on the memory limit of its cgroup.
    pub fn settings(&self) -> EvaluationSettings {
        EvaluationSettings::for_process(self.limits(container_memory_limit()))
    }

    fn limits(&self, memory: Option<u64>) -> EvaluationLimits {
        let defaults = memory.map_or_else(EvaluationLimits::default, EvaluationLimits::for_memory);
        let bytes = |mib: u32| u64::from(mib) << 20;
        EvaluationLimits {
            instances: self.max_instances.map_or(defaults.instances, u64::from),
            planned_bytes: self.max_planned_mib.map_or(defaults.planned_bytes, bytes),
            memory_bytes: self.max_evaluation_mib.map_or(defaults.memory_bytes, bytes),
            depth: self.max_value_depth.unwrap_or(defaults.depth),
            time: self
                .max_evaluation_seconds
                .map_or(defaults.time, |seconds| Duration::from_secs(seconds.into())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_overrides_only_its_own_default() {
        let args = EvaluationArgs {
            max_instances: Some(50_000),
            ..EvaluationArgs::default()
        };
        let limits = args.limits(Some(512 << 20));
        assert_eq!((limits.instances, limits.planned_bytes), (50_000, 8 << 20));
    }
}
