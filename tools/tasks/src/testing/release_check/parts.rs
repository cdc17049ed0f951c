//! The list of parts, which the workflows also use. Pure.
//!
//! With short campaigns, a part should take less than 25 minutes on two cores, so that an interruption loses little. Only
//! `arm` takes much longer, because it emulates the processor.

mod ignored;
#[cfg(test)]
mod tests;

use anyhow::{Result, ensure};

use super::work::Work;
use crate::testing::platform::Check;

/// The name of the part that builds the release binary.
pub(super) const BUILD: &str = "release-build";

/// The oldest minor version that the chart accepts, with a patch release that conda-forge has.
const OLDEST_KUBERNETES: &str = "1.30.3";
/// The scenarios that depend most on the API server: the CRDs' validation rules and the admission policies.
const ADMISSION_SCENARIOS: [&str; 3] = ["admission::", "deletion::protection::", "reviews::"];

/// A unit of the check, which has its own result and log.
pub(super) struct Part {
    pub(super) name: &'static str,
    pub(super) description: &'static str,
    pub(super) work: Work,
}

impl Part {
    /// Whether the names on the command line select this part. An empty list selects every part.
    pub(super) fn is_among(&self, names: &[String]) -> bool {
        names.is_empty() || names.iter().any(|name| name == self.name)
    }
}

/// The options of the parts that generate or sample their cases.
#[derive(Clone, Copy)]
pub(super) struct Campaigns {
    pub(super) size: Size,
    pub(super) seed: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Size {
    Short,
    Full,
}

impl Size {
    fn choose<T>(self, short: T, full: T) -> T {
        match self {
            Self::Short => short,
            Self::Full => full,
        }
    }
}

/// All parts, in the order in which they run.
pub(super) fn all(options: Campaigns) -> Vec<Part> {
    let mut parts = vec![
        part(
            BUILD,
            "Build the static binary, as the Dockerfile does",
            Work::Build,
        ),
        part(
            "archive",
            "Both quickstarts, from a release archive with that binary",
            Work::Archive,
        ),
    ];
    parts.extend(ignored::parts());
    parts.extend(scenarios(options.size));
    parts.extend(platforms());
    parts.extend(written_stories());
    parts.extend(campaigns(options));
    parts.extend(comparisons(options));

    // The fuzzers need their own optimized build, and no seed repeats their results. They run last, because they add
    // a failing input to the checkout.
    if options.size == Size::Full {
        parts.push(part("fuzz", "Two minutes for each fuzz target", Work::Fuzz));
    }
    parts
}

/// The parts with these names, and the build if one of them needs it.
pub(super) fn select<'a>(all: &'a [Part], names: &[String]) -> Result<Vec<&'a Part>> {
    let known = Vec::from_iter(all.iter().map(|part| part.name));
    for name in names {
        ensure!(
            known.contains(&name.as_str()),
            "there is no part {name:?} with these options; the parts are {}",
            known.join(", ")
        );
    }

    let needs_build = all
        .iter()
        .any(|part| part.is_among(names) && part.work.needs_binary());
    let is_selected = |part: &&Part| part.is_among(names) || (needs_build && part.work == Work::Build);
    Ok(all.iter().filter(is_selected).collect())
}

fn part(name: &'static str, description: &'static str, work: Work) -> Part {
    Part {
        name,
        description,
        work,
    }
}

/// Scenarios that CI runs in another environment.
fn scenarios(size: Size) -> [Part; 2] {
    let admission = ADMISSION_SCENARIOS.map(|name| Some(name.to_owned()));
    [
        part(
            "scenarios-with-jobs",
            "The scenarios of state edits and late approvals, with Jobs",
            Work::ScenariosWithJobs(
                "test(operations::the_state_is_edited) | test(gate::late_approval::)".to_owned(),
            ),
        ),
        part(
            "oldest-kubernetes",
            size.choose(
                "Validation rules and admission policies on the oldest supported Kubernetes",
                "All scenarios, upgrade tests and chart tests on the oldest supported Kubernetes",
            ),
            Work::OtherKubernetes {
                version: OLDEST_KUBERNETES.to_owned(),
                names: size.choose(admission.to_vec(), vec![None]),
            },
        ),
    ]
}

fn platforms() -> [Part; 6] {
    [
        (
            "plugin-targets",
            "Type-check the plugin for macOS and Windows",
            Check::PluginTargets,
        ),
        (
            "plugin-windows",
            "The Windows plugin under Wine",
            Check::PluginWindows,
        ),
        (
            "plugin-install",
            "The plugin from `cargo install --git`",
            Check::PluginInstall,
        ),
        (
            "dockerfile",
            "Every stage of the Dockerfile, and the tutorial with its image. Needs root",
            Check::Dockerfile,
        ),
        (
            "kernels",
            "The sandbox and the operator on four kernels, with cgroup v2. Needs root",
            Check::Kernels,
        ),
        (
            "arm",
            "The recorded Terraform cases and the operator on arm64. Needs root",
            Check::Arm64,
        ),
    ]
    .map(|(name, description, check)| part(name, description, Work::Platform(check)))
}

fn written_stories() -> [Part; 4] {
    let stories = |arguments: &str| Work::Campaign(format!("stories {arguments}"));
    [
        part(
            "written-stories",
            "The written single, fleet and review stories",
            stories("tests/stories --set warmProviders.shareForChecks=true"),
        ),
        part(
            "written-mixed-stories",
            "The written mixed stories",
            stories("tests/stories/mixed"),
        ),
        part(
            "written-argo-cd-stories",
            "The written stories with the imitation of Argo CD",
            stories("tests/stories/argo-cd"),
        ),
        part(
            "written-production-stories",
            "The written stories under the production values",
            stories("tests/stories/production"),
        ),
    ]
}

fn campaigns(Campaigns { size, seed }: Campaigns) -> [Part; 3] {
    // Each story uses one seed, so the campaigns of consecutive seeds would otherwise play mostly the same stories.
    let first_story = u64::from(seed) * 1000;
    let stories = size.choose(20, 300);
    let sample = size.choose(" --sample 5", "");
    let seconds = size.choose(120, 300);

    [
        part(
            "random-stories",
            "Random stories of all families",
            Work::Campaign(format!("stories --seed {first_story} --count {stories}")),
        ),
        part(
            "faults",
            "Faults at the operator's API requests",
            Work::Campaign(format!("faults --seed {seed}{sample}")),
        ),
        part(
            "chaos",
            "Replicas that are killed during applies",
            Work::Chaos(format!("--seed {seed} --seconds {seconds}")),
        ),
    ]
}

fn comparisons(Campaigns { size, seed }: Campaigns) -> [Part; 5] {
    let generated = |suite: &str, count: u32| {
        Work::Comparison(format!(
            "{suite} --seed {seed} --count {count} --out target/differences"
        ))
    };
    let sample = size.choose(" --filter lifecycle/", "");

    [
        part(
            "real-providers",
            "Compare with Terraform on published providers, including aws and kubernetes",
            Work::Comparison("real tests/real".to_owned()),
        ),
        part(
            "random-configurations",
            "Compare with Terraform on random configurations and edits",
            generated("random", size.choose(10, 200)),
        ),
        part(
            "random-schemas",
            "Compare with Terraform on random resources of kilnv5, aws and google",
            generated("schemas", size.choose(40, 200)),
        ),
        part(
            "show-json",
            "Compare `show -json` with Terraform on the recorded scenarios",
            Work::Comparison(format!("show-json tests/oracle/scenarios{sample}")),
        ),
        part(
            "functions",
            "Compare the built-in functions with Terraform and OpenTofu",
            Work::Functions,
        ),
    ]
}
