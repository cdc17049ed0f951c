//! The limits on the evaluation of one plan or apply, and the errors that report them.

use std::time::Duration;

use ashlar_diag::{Diag, DiagKind};

const MIB: u64 = 1 << 20;

/// The limits on one plan or apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EvaluationLimits {
    /// Total instances of resources, data sources, module calls, actions and imports.
    pub instances: u64,
    /// Total size of resource arguments, data source results and root outputs. Shared values count each time.
    pub planned_bytes: u64,
    /// Total size of the strings and collections that expressions have created and that are still in use.
    pub memory_bytes: u64,
    /// Levels of collections in one value.
    pub depth: u32,
    /// Total time in expressions. Resource operations of providers do not count.
    pub time: Duration,
}

impl Default for EvaluationLimits {
    fn default() -> Self {
        Self {
            instances: 150_000,
            planned_bytes: 256 * MIB,
            memory_bytes: 1024 * MIB,
            depth: 512,
            time: Duration::from_secs(30),
        }
    }
}

impl EvaluationLimits {
    /// The defaults, lowered so that one run fits in `bytes` of memory.
    ///
    /// An instance takes up to 25 KiB. A planned value takes up to 30 times its size, because the plan, the state, the
    /// journal and provider messages all contain copies of it. Instances and planned values may therefore each take
    /// less than half of `bytes`, and the results of expressions a quarter.
    pub fn for_memory(bytes: u64) -> Self {
        let defaults = Self::default();
        let share = |divisor: u64| (bytes / divisor / MIB).max(1) * MIB;
        Self {
            instances: defaults.instances.min(bytes / (64 << 10)),
            planned_bytes: defaults.planned_bytes.min(share(64)),
            memory_bytes: defaults.memory_bytes.min(share(4)),
            ..defaults
        }
    }

    /// The maximum size of one value or block. It leaves memory for converting and encoding the value.
    pub fn value_bytes(&self) -> u64 {
        self.memory_bytes / 8
    }

    pub(crate) fn instances_error(&self, block: &str, added: u64, total: u64) -> Diag {
        let detail = format!(
            "{block} adds {added} to the number of instances, for a total of {total}. The limit is {}. Reduce \
             count or for_each, or {}.",
            self.instances,
            raise_hint("max-instances", "maxInstances")
        );
        Diag::error(DiagKind::InstanceLimit, detail)
    }

    pub(crate) fn planned_error(&self, block: &str, total: u64) -> Diag {
        let detail = format!(
            "{block} increases the size of the planned values to {total} bytes. The limit is {}. A shared value \
             counts each time it is used. Use fewer or smaller values, or {}.",
            format_size(self.planned_bytes),
            raise_hint("max-planned-mib", "maxPlannedMiB")
        );
        Diag::error(DiagKind::PlannedSizeLimit, detail)
    }

    pub(crate) fn memory_error(&self, total: u64) -> Diag {
        let detail = format!(
            "The strings and collections that the configuration creates need at least {total} bytes. The limit \
             is {}. Reduce their number or size, or {}.",
            format_size(self.memory_bytes),
            raise_hint("max-evaluation-mib", "maxMemoryMiB")
        );
        Diag::error(DiagKind::MemoryLimit, detail)
    }

    pub(crate) fn value_error(&self, bytes: u64) -> Diag {
        let detail = format!(
            "This value needs at least {bytes} bytes, counting repeated elements each time. The limit for one \
             value or block is {}, which is an eighth of the memory limit. Reduce its size, or {}.",
            format_size(self.value_bytes()),
            raise_hint("max-evaluation-mib", "maxMemoryMiB")
        );
        Diag::error(DiagKind::MemoryLimit, detail)
    }

    pub(crate) fn depth_error(&self, depth: u32) -> Diag {
        let detail = format!(
            "This value is nested {depth} levels deep. The limit is {}. Flatten the value, or {}.",
            self.depth,
            raise_hint("max-value-depth", "maxValueDepth")
        );
        Diag::error(DiagKind::DepthLimit, detail)
    }

    pub(crate) fn time_error(&self) -> Diag {
        let detail = format!(
            "The expressions of this run need more than the limit of {} s. Simplify the loops and function \
             calls, or {}.",
            self.time.as_secs(),
            raise_hint("max-evaluation-seconds", "maxSeconds")
        );
        Diag::error(DiagKind::TimeLimit, detail)
    }
}

pub(crate) fn cancellation_error() -> Diag {
    Diag::error(
        DiagKind::Canceled,
        "The run was cancelled while this expression was being evaluated.",
    )
}

pub(crate) fn unavailable_error(detail: String) -> Diag {
    Diag::error(DiagKind::FileUnavailable, detail)
}

pub(crate) fn shortage_error() -> Diag {
    let detail = "This plan is large, and other large plans are using the operator's memory. It will be retried. If this \
                  recurs, raise resources.limits.memory in the chart, or execute large Workspaces as Jobs.";
    Diag::error(DiagKind::MemoryShortage, detail)
}

/// Whether a diagnostic reports that other runs left too little memory.
pub fn is_memory_shortage(diag: &Diag) -> bool {
    diag.kind() == Some(DiagKind::MemoryShortage)
}

/// Whether a diagnostic reports an exceeded evaluation limit, or an access beyond the files that the run received.
pub fn is_limit_error(diag: &Diag) -> bool {
    matches!(
        diag.kind(),
        Some(
            DiagKind::MemoryLimit
                | DiagKind::InstanceLimit
                | DiagKind::PlannedSizeLimit
                | DiagKind::DepthLimit
                | DiagKind::TimeLimit
                | DiagKind::FileUnavailable
        )
    )
}

/// Whether a diagnostic reports an evaluation that stopped because the run was canceled.
pub fn is_cancellation(diag: &Diag) -> bool {
    diag.kind() == Some(DiagKind::Canceled)
}

fn raise_hint(flag: &str, chart_value: &str) -> String {
    format!("raise --{flag} (evaluation.{chart_value} in the chart)")
}

fn format_size(bytes: u64) -> String {
    if bytes.is_multiple_of(MIB) {
        format!("{} MiB", bytes / MIB)
    } else {
        format!("{bytes} bytes")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_shrink_with_the_available_memory() {
        let small = EvaluationLimits::for_memory(512 * MIB);
        assert_eq!(
            (small.instances, small.planned_bytes, small.memory_bytes),
            (8192, 8 * MIB, 128 * MIB)
        );
        assert_eq!(
            EvaluationLimits::for_memory(u64::MAX),
            EvaluationLimits::default()
        );
    }

    #[test]
    fn defaults_admit_50000_resources_with_a_module_and_an_import_each() {
        let limits = EvaluationLimits::default();
        assert!(limits.instances >= 3 * 50_000);
        assert!(limits.planned_bytes >= 50_000 * 5 * 1024);
    }
}
