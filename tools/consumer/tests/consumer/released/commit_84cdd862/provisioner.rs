//! Recorded by `cargo xtask record-api` from commit 84cdd862. Do not edit.

use ashlar_provisioner::LocalPrograms as _;
use ashlar_provisioner::LocalPrograms::{Allowed as _, Fenced as _, Refused as _};
use ashlar_provisioner::Rules as _;
use ashlar_provisioner::Runner as _;

// ashlar_provisioner::LocalPrograms
const _: () = {
    fn variants(value: &ashlar_provisioner::LocalPrograms) {
        match value {
            ashlar_provisioner::LocalPrograms::Allowed => {}
            ashlar_provisioner::LocalPrograms::Fenced => {}
            ashlar_provisioner::LocalPrograms::Refused(f_0) => {
                let _: *const &'static str = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_provisioner::LocalPrograms,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_provisioner::Rules
const _: () = {
    fn fields(value: ashlar_provisioner::Rules) {
        let _: *const ashlar_provisioner::LocalPrograms = &value.programs;
        let _: *const ashlar_sources::Reach = &value.reach;
        let _: *const Option<std::path::PathBuf> = &value.agent;
        let _ = ashlar_provisioner::Rules {
            programs: value.programs,
            reach: value.reach,
            agent: value.agent,
        };
    }
    fn traits_0(value: ashlar_provisioner::Rules) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_provisioner::Runner
const _: () = {
    fn call_new(
        a0: ashlar_provisioner::Rules,
        a1: ashlar_provider::LaunchOptions,
        a2: std::path::PathBuf,
        a3: std::sync::Arc<dyn ashlar_funcs::Caps>,
    ) -> ashlar_provisioner::Runner {
        <ashlar_provisioner::Runner>::new(a0, a1, a2, a3)
    }
    fn traits_0(value: ashlar_provisioner::Runner) -> impl Send + Sync + Unpin + ashlar_port::Provisioners {
        value
    }
};
