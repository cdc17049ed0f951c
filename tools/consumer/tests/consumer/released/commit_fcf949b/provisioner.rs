//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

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
            ashlar_provisioner::LocalPrograms::Refused { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_provisioner::Rules
const _: () = {
    fn fields(value: ashlar_provisioner::Rules) {
        let _ = &value.programs;
        let _ = &value.reach;
        let _ = &value.agent;
    }
};

// ashlar_provisioner::Runner
const _: () = {
    fn name_new() {
        let _ = <ashlar_provisioner::Runner>::new;
    }
};
