//! Cross-builds the operator for arm64 with the Dockerfile's flags, and tests it in a machine.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::{cargo, layout, tools};

use super::machine::{Container, Kernel, Machine, Processor};
use super::operator::run_with_operator;
use crate::step::Run;
use crate::testing::test::core::{PENDING, RECORDED};

const TARGET: &str = "aarch64-unknown-linux-gnu";
const COMPILER: &str = "aarch64-linux-gnu-gcc";
const KERNEL: Kernel = Kernel {
    release: "trixie",
    processor: Processor::Arm64,
    landlock: 6,
    options: "",
};
/// Five recorded cases require one of these providers, but use none of its types. They get a test provider instead.
const SUBSTITUTED: [(&str, &str); 2] = [("random", "3.9.0"), ("tls", "4.3.0")];
const SUBSTITUTE: &str = "forge.test/studio/snoop/1.0.0/linux_arm64/terraform-provider-snoop_v1.0.0";

pub(super) fn test(run: &mut Run<'_>) -> Result<()> {
    super::need(&[COMPILER])?;
    super::debian::check_prerequisites()?;
    let mut machine = Machine::new(KERNEL)?;
    super::add_target(run, TARGET)?;

    let build = || {
        let mut build = cargo::image_build_for(TARGET);
        build.args(["--package", "ashlar-conformance"]);
        build.env("CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER", COMPILER);
        build
    };
    run.command(&mut build())?;

    let conformance = cargo::executable(build(), "ashlar-conformance")?;
    machine.add(&conformance, "/usr/local/bin/ashlar-conformance")?;
    add_providers(&machine)?;
    for cases in ["tests/lang", "tests/oracle"] {
        machine.add(&layout::root().join(cases), Path::new("/").join(cases))?;
    }
    for (suite, cases) in RECORDED {
        // The variable selects the directory that has `tests`.
        let command = format!("CARGO_MANIFEST_DIR=/ ashlar-conformance {suite} {cases} --pending {PENDING}");
        machine.add_case(Container::Restricted, &command);
    }
    run_with_operator(run, machine, &cargo::executable(build(), "ashlar")?)
}

fn add_providers(machine: &Machine) -> Result<()> {
    let mirror = tools::test_providers_for("arm64")?;
    machine.add(&mirror, "/mirror")?;

    for (name, version) in SUBSTITUTED {
        let directory = format!("/mirror/registry.terraform.io/hashicorp/{name}/{version}/linux_arm64");
        let target = format!("{directory}/terraform-provider-{name}_v{version}");
        machine.add(&mirror.join(SUBSTITUTE), target)?;
    }
    Ok(())
}
